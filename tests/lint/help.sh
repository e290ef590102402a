#!/bin/sh
# SPDX-License-Identifier: MIT
# What --help says fits a terminal: one screen, no line over 72 columns, and --help=all has all options
# and what exit statuses mean. Shells complete the same options. $RMQ_BIN: the build's.

tmp=$(mktemp -d) || exit 71
trap 'rm -rf "$tmp"' EXIT
bad=0

complain() { # WHAT
	echo "$1" >&2
	bad=1
}

# Options, one a line: of --help=all, and of what shells complete from.
shown() { sed -nE 's/^  (-.)?,? {1,4}(--[a-z-]+)?.*/\1\n\2/p' | grep . | sort -u; }
completed() { sed 's/[=\t].*//' | grep '^-.*[^-]' | sort -u; }

check() { # PROGRAM [COMMAND]
	"$RMQ_BIN/$1" ${2:+"$2"} --help >"$tmp/brief" 2>&1 || complain "$*: --help fails"
	"$RMQ_BIN/$1" ${2:+"$2"} --help=all >"$tmp/all" 2>&1 || complain "$*: --help=all fails"
	if expand "$tmp/brief" "$tmp/all" | grep -E '^.{73}'; then
		complain "^ $*: longer than 72 columns"
	fi
	[ "$(wc -l <"$tmp/brief")" -le 24 ] || complain "$*: --help has more than 24 lines"
	grep -q '^Exit status:' "$tmp/all" || complain "$*: --help=all has no exit statuses"
	"$RMQ_BIN/$1" ${2:+"$2"} --help=complete | completed >"$tmp/completed"
	shown <"$tmp/all" | diff - "$tmp/completed" || complain "^ $*: --help=all (<) and completion (>) differ"
	# Whoever reads --help must find the same words in --help=all.
	grep -E '^  (-.|   ) .*--' "$tmp/brief" | grep -vxFf "$tmp/all" && complain "^ $*: in --help only"
}

for program in "$RMQ_BIN"/*; do
	check "$(basename "$program")"
done
for command in declare bind unbind delete purge stat check wait list info; do
	check queue "$command"
done
for command in declare bind unbind delete stat list; do
	check exchange "$command"
done
exit "$bad"
