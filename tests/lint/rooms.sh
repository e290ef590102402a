#!/bin/sh
# SPDX-License-Identifier: MIT
# Each room includes what lies below it and nothing else, cmd/ knows no AMQP library, and lib/ no user.
#
# usage: rooms.sh [FOLDER that holds CMakeLists.txt, cmd and lib]

# shellcheck disable=SC2086 # names of files, none with a blank

cd "${1:-.}" || exit
bad=0
cmd=$(find cmd -name '*.[ch]')
lib=$(find lib -name '*.[ch]')

# Each line has a room, and those that it may include beside itself. "programs" are the files of cmd/ itself.
# An include leaves out cmd/, cmd/common/ or lib/. A room in cmd/common/ may include only other rooms there.
rooms="$(sed -n 's|^add_room(\([a-z]*\) \([^)]*\)).*|\1/\2|p' CMakeLists.txt)
programs tool bundle complete message loop connect settle tap input output publish consume rpc move order queue
programs exchange spool expect sandbox worker worker/outcome worker/retry fleet fleet/request match"

# refuse WHAT PATTERN FILE...: the pattern must be nowhere outside comments.
refuse() {
	what=$1 pattern=$2
	shift 2
	if grep -nE "$pattern" "$@" /dev/null | grep -vE ':[0-9]+:[[:space:]]*(/\*|\*)'; then
		echo "^ $what" >&2
		bad=1
	fi
}

# shellcheck disable=SC2016 # the program is awk's
grep -n '^#include "' $cmd $lib /dev/null | awk -v rooms="$rooms" '
function room(path) {
	sub("/[^/]*$", "", path)
	return path == "cmd" ? "programs" : path
}
BEGIN {
	for (n = split(rooms, lines, "\n"); n > 0; n--)
		for (words = split(lines[n], word, " "); words > 0; words--) {
			known[word[1]] = 1
			name = word[words]
			sub("^(cmd/common|cmd|lib)/", "", name)
			may[word[1], name] = 1
		}
}
{
	split($0, part, ":")
	split($0, quoted, "\"")
	from = room(part[1])
	to = quoted[2] ~ "/" ? room(quoted[2]) : "programs"
	if (!(from in known)) {
		print part[1] ": its folder has no add_room() line in CMakeLists.txt"
		bad = 1
	} else if (from ~ "^cmd/common/" && ("cmd/" to) in known) {
		print part[1] ":" part[2] ": includes " quoted[2] ", which is not in cmd/common"
		bad = 1
	} else if (!((from, to) in may)) {
		print part[1] ":" part[2] ": includes " quoted[2] ", which is not below " from
		bad = 1
	}
}
END { exit bad }' >&2 || bad=1

refuse 'cmd/ includes amqp.h' '#include[[:space:]]*<(rabbitmq-c/)?amqp' $cmd
refuse 'lib/ prints' '\b(v?f?printf|puts|putchar|fputs|perror|v?warnx?|v?dprintf|syslog)\(|\b(stdout|stderr)\b' $lib
refuse 'lib/ exits' '\b(_?exit|quick_exit|_Exit|v?errx?)\(' $lib
refuse 'lib/ reads the environment' '\b(secure_)?getenv\(|\benviron\b' $lib

others=$(printf '%s\n' $lib $cmd | grep -v -e '^lib/wire/refusal\.c$' -e '^cmd/bundle/') # the texts of a bundle are pages
search='(strstr|strcasestr|memmem|rmq_bytes_(contain|equal)|strn?cmp|memcmp|sscanf|[a-z]+s_with)\('
text='(\b(e|ev|error|event|answer|r)|\))(->|\.)text|refused_text|reply_text|rmq_trouble|(->|\.)(lost|trouble)\b'
words='inequivalent|invalid arg |current is|rabbit_[a-z]+_queue|(FOUND|FAILED|REFUSED|ALLOWED) - '
refuse "only lib/wire/refusal.c may match a broker's error text" "${search}[^,]*($text)|\"[^\"]*($words)" $others

# A file that included both headers could pass one type for the other.
grep -E '^(struct|enum|union) [a-z_0-9]+ \{' $lib $cmd | awk -F '[: ]' '
{ count[$3]++; files[$3] = files[$3] " " $1 }
END {
	for (tag in count)
		if (count[tag] > 1 && files[tag] ~ /\.h/) {
			print "several types have the tag " tag ":" files[tag]
			bad = 1
		}
	exit bad
}' >&2 || bad=1

for file in $lib $cmd; do
	head -n 1 "$file" | grep -q 'SPDX-License-Identifier: MIT' || {
		echo "$file: no licence in its first line" >&2
		bad=1
	}
done
others=$(find bench -name '*.[ch]' 2>/dev/null)
if expand -t 8 $lib $cmd $others | grep -nE '^.{121}'; then
	echo '^ longer than 120 columns' >&2
	bad=1
fi
exit "$bad"
