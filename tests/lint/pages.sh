#!/bin/sh
# SPDX-License-Identifier: MIT
# Each manual page agrees with its source in docs/ and with the option tables, has no warning, and reads the same by
# mandoc and by groff. A program's page names no option that the program lacks. $RMQ_BIN, $RMQ_MAN: the build's.

command -v mandoc > /dev/null || exit 77
bad=0
scripts/docs --check || bad=1

# Long options, one a line, of a finished page and of what a program says for one. A page may name these of others.
others="(send|publish) --spool|move --to-origin|worker --(fleet|order-by)|queue declare --dead-letter-exchange= --dead-letter-routing-key|queue wait --(messages|done)|send -J --restore|send -J --on-error=skip --reject-file|emit-log.s --prio-prefix|rmq --context|exchange declare --type"
options_of_page() {
	mandoc -Tascii -O width=1000 "$1" | col -b | sed -E "s/$others//g" |
	grep -oE '(^|[[:space:](,])--[a-z][a-z-]+' | grep -oE -- '--[a-z-]+' | sort -u
}

options_of_program() {
	"$1" --help=mdoc | grep -oE 'Fl -[a-z-]+' | sed 's/Fl /-/' | sort -u
}

# What remains when it does not matter how lines are filled, nor which bullets, quotes and brackets around addresses
# a version of groff has: for a table that one of the two does not understand, the columns run into each other.
letters() {
	col -bx | sed '1d; $d; s/^ *o / /' | tr '`' "'" | tr -d ' "*\n-' |
	sed 's/<\(https:[^>]*\)>/:\1/g; s/[:;,.)]/&\n/g'
}

check_groff() {
	command -v groff > /dev/null || return 0
	groff -man -ww -Tascii -P-c -rHY=0 -rU0 "$1" 2> "$tmp/said" | letters > "$tmp/groff"
	grep -v 'cannot adjust line' "$tmp/said" > "$tmp/warnings" # a long word, and a short line before it
	mandoc -Tascii "$1" | letters > "$tmp/mandoc"
	diff "$tmp/mandoc" "$tmp/groff" > "$tmp/diff" && [ ! -s "$tmp/warnings" ] && return
	echo "$1 is not the same by mandoc (<) and by groff (>)" >&2
	cat "$tmp/warnings" "$tmp/diff" >&2
	bad=1
}

check_options() {
	options_of_page "$1" > "$tmp/page"
	options_of_program "$2" > "$tmp/program"
	# Shared options are listed on the pages that this one links to.
	sed -n '/^### Shared options/,/<!-- end/p' "docs/reference/$(basename "$2" | sed 's/^amqp-//').md" | grep -oE '[a-z./-]+\.md' |
		while read -r linked; do grep '^| `-' "docs/reference/$linked" | cut -d '|' -f 2; done |
		grep -oE -- '--[a-z-]+' | sort -u | comm -12 - "$tmp/program" | sort -u - "$tmp/page" > "$tmp/listed"
	diff "$tmp/listed" "$tmp/program" > "$tmp/diff" && return
	echo "$1 (<) and $2 (>) differ in" >&2
	grep '^[<>]' "$tmp/diff" >&2
	bad=1
}

tmp=$(mktemp -d) || exit 71
trap 'rm -rf "$tmp"' EXIT

for page in "$RMQ_MAN"/*.[157]; do
	[ -h "$page" ] && continue
	mandoc -Tlint -Wwarning "$page" || bad=1
	check_groff "$page"
	if grep -n '@[A-Z]*@' "$page"; then
		echo "$page: not filled in" >&2
		bad=1
	fi
	name=$(basename "$page" .1)
	name=${name#rmq-}
	[ -x "$RMQ_BIN/$name" ] || continue
	check_options "$page" "$RMQ_BIN/$name"
done
for page in docs/reference/*.md; do
	[ "$(grep '^## ' "$page" | head -n 5 | xargs)" = '## Synopsis ## Description ## Examples ## Options ## Exit status' ] &&
		continue
	echo "$page does not begin with the synopsis, description, examples, options and exit status" >&2
	bad=1
done
exit "$bad"
