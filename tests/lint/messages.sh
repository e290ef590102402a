#!/bin/sh
# SPDX-License-Identifier: MIT
# Each message that a program can print is in a test that provokes it: all its parts without a conversion
# that are more than two words are, and the longest one whatever it is. What a test is called or a comment says
# does not count. Exempt are option tables, and all that memory.bats provokes by refusing memory.
#
# usage: messages.sh [TREE]

cd "${1:-.}" || exit
tmp=$(mktemp) || exit
trap 'rm -f "$tmp"' EXIT

# On one line, without quotes, so that it does not matter how a text is quoted or where it is broken.
find tests -name fuzz -prune -o -name lint -prune -o -type f \( -name '*.[bcp]*' -o -path '*/links/*.md' \) \
	-exec cat {} + |
	sed -e '/^@test /d; /^[[:space:]]*#/d; /^[[:space:]]*"""/d' \
		-e '\|^[[:space:]]*/\*.*\*/|d; \|^[[:space:]]*/\*|,\|\*/|d' |
	tr -d "\\\\'\"\`" | tr -s '[:space:]' ' ' >"$tmp"

# shellcheck disable=SC2046 # names of files, none with a blank
awk -v tests="$tmp" '
# The pieces of a text that are the same whenever it is printed, into part[1..n].
function split_text(text, part, i, n) {
	gsub(/%%/, "\001", text)
	gsub(/\\\\/, "", text)
	gsub(/(\\n|\\t| )+/, " ", text)
	gsub(/[\\"'\''`]/, "", text)
	n = split(text, part, /: |%[-+.*0-9]*[hljzt]*[a-zA-Z]/)
	for (i = 1; i <= n; i++) {
		gsub(/\001/, "%", part[i])
		gsub(/^[^a-zA-Z-]+|[^a-zA-Z]+$/, "", part[i])
	}
	return n
}
function check_text(file, text, part, i, n, longest) {
	if (file ~ /info.print/) gsub(/[{][^}]*[}]|[][]/, "%s", text)	# the conversions of its templates
	n = split_text(text, part)
	longest = 1
	for (i = 2; i <= n; i++)
		if (length(part[i]) > length(part[longest])) longest = i
	for (i = 1; i <= n; i++) {
		if (part[i] !~ (i == longest ? " " : " .* ") || index(all, part[i])) continue
		printf "%s: no test has \"%s\"\n", file, part[i]
		bad = 1
	}
}
function check(file, code, text) {
	gsub(/'\''\\?"'\''/, "", code)
	gsub(/(rmq_bytes_contain|strstr)\([^,]*, *"[^"]*"/, "", code)	# what a broker says
	gsub(/" *PRI[a-zA-Z0-9]+ *"/, "d", code)	# a conversion in the middle,
	gsub(/" *PRI[a-zA-Z0-9]+/, "d\"", code)		# at the end
	gsub(/" +"/, "", code)				# a text in several pieces
	while (match(code, /"([^"\\]|\\.)*"/)) {
		text = substr(code, RSTART + 1, RLENGTH - 2)
		code = substr(code, RSTART + RLENGTH)
		if (text !~ /out of( memory|$)|^{|^@|\\b/) check_text(file, text)
	}
}
BEGIN { getline all < tests }
FNR == 1 { check(last, code); code = ""; last = FILENAME }
/^(static )?const struct (opt|tool|commands) .*\{$/, /^}.*;/ { next }
/\.(help|about|operands) = "/ { next }
FILENAME ~ /c$/ && /^#define/, !/\\$/ { next }
/^\t*\/\*/, /\*\// { next }
{ sub(/\/\*.*\*\//, ""); gsub(/\t/, " "); code = code " " $0 }
END {
	check(last, code)
	exit bad
}
' $(find cmd lib -name '*.[ch]' ! -name help.c ! -name opt_print.c | sort)
