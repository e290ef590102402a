#!/bin/sh
# SPDX-License-Identifier: MIT
# Each room includes what lies below it and nothing else, cmd/ knows no AMQP library, and lib/ no user.
#
# usage: rooms.sh [FOLDER that holds cmd and lib]

# shellcheck disable=SC2086 # names of files, none with a blank

cd "${1:-.}" || exit
bad=0
cmd=$(find cmd -name '*.[ch]')
lib=$(find lib -name '*.[ch]')

# A room, and those that it may include beside itself. "programs" are the files of cmd/ itself.
# An include leaves out cmd/, cmd/common/ or lib/. A room in cmd/common/ may include only other rooms there.
rooms='
programs                 tool bundle complete message loop connect settle tap input output publish consume rpc move order queue exchange spool expect sandbox worker worker/outcome worker/retry fleet fleet/request match
cmd/common/tool
cmd/bundle               tool
cmd/common/message       tool
cmd/common/loop          message tool
cmd/common/process       loop message tool
cmd/common/connect       process loop message tool
cmd/common/settle        connect loop message tool
cmd/common/tap           connect loop message tool
cmd/common/input         message tool
cmd/common/output        match loop message tool
cmd/common/spool/store   message tool
cmd/spool                spool/store connect loop message tool
cmd/common/follow        input tool
cmd/common/publish       follow spool/store input output connect loop message tool
cmd/common/consume       tap match output settle connect loop message tool
cmd/rpc                  input output connect loop message tool
cmd/move                 match output settle connect loop message tool
cmd/common/order         connect loop message tool
cmd/common/management    connect loop message tool
cmd/queue                management order output connect loop message tool
cmd/queue/info           queue management order connect loop message tool
cmd/exchange             management order connect message tool
cmd/complete             management connect tool
cmd/sandbox              management connect loop message tool
cmd/common/match         process settle message tool
cmd/expect               match process output settle connect loop message tool
cmd/worker/job           process output settle message tool
cmd/worker/retry         worker/job tap settle connect loop message tool
cmd/worker/runner        worker/job process output loop message tool
cmd/worker/schedule      worker/job tool
cmd/worker/control       loop tool
cmd/worker/outcome       worker/control worker/schedule worker/runner worker/retry worker/job settle loop message tool
cmd/common/fleet/request message tool
cmd/fleet                fleet/request connect loop message tool
cmd/worker               worker/outcome worker/control worker/schedule worker/runner worker/retry worker/job fleet/request tap match process output settle connect loop message tool
lib/base
lib/uri                  base
lib/data                 base
lib/text                 data base
lib/wire                 data base
lib/consumer             wire data base
lib/session              consumer wire data base
'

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
		print part[1] ": a room that the table of this lint does not have"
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
