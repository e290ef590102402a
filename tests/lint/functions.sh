#!/bin/sh
# SPDX-License-Identifier: MIT
# No function has more than 40 lines, from its return type to its last brace. The name of one that other files can
# call tells where to look for it: it begins as its file does, the header that declares it, or its room.
#
# usage: functions.sh [FOLDER that holds cmd and lib]

cd "${1:-.}" || exit

# shellcheck disable=SC2016,SC2046 # the program is awk's; names of files, none with a blank
awk -v most=40 '
# Its first word, in the singular: task_keep() is at home in tasks.c.
function stem(word) {
	sub(/[_.].*/, "", word)
	sub(/s$/, "", word)
	return word
}
function refuse(what) {
	print FILENAME ":" first ": " name "() " what
	bad = 1
}
FNR == 1 {
	n = split(FILENAME, path, "/")
	file = stem(path[n])
	room = stem(path[n - 1])
}
FILENAME ~ /h$/ && /^[a-z]/ && match($0, /[a-z0-9_]+\(/) {
	header[substr($0, RSTART, RLENGTH - 1)] = file
}
match($0, /^[a-z][a-z0-9_]*\(/) {
	name = substr($0, 1, RLENGTH - 1)
	first = FNR - 1
	if (type !~ /(^| )static / && stem(name) !~ "^(main|rmq|" file "|" room ")$" && stem(name) != header[name])
		refuse("is not named after its file, its header or its room")
}
/^}$/ && FNR - first + 1 > most {
	refuse("has " (FNR - first + 1) " lines, more than " most)
}
{ type = $0 }
END { exit bad }' $(find cmd lib -name '*.h') $(find cmd lib -name '*.c') >&2
