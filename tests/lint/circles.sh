#!/bin/sh
# SPDX-License-Identifier: MIT
# There is no call cycle between rooms. rooms.sh cannot see an upward call that a public header declares.
#
# usage: circles.sh [LIBRARY...]; without, those of the build that $RMQ_BIN is in

[ $# -gt 0 ] || set -- "$RMQ_BIN"/../liblib_*.a "$RMQ_BIN"/../libcmd_*.a
[ -e "$1" ] || exit 77

command -v nm >/dev/null || exit 77

# shellcheck disable=SC2016 # the program is awk's
arrows=$(nm -A -g "$@" 2>/dev/null | awk '
NF > 1 {
	split($1, part, ":")
	room = part[1]
	sub(".*/lib", "", room)
	if ($(NF - 1) == "U")
		wanted[room, $NF] = 1
	else if ($(NF - 1) ~ /^[TDBRVW]$/)
		home[$NF] = room
}
END {
	for (pair in wanted) {
		split(pair, part, SUBSEP)
		if (part[2] in home && home[part[2]] != part[1])
			print part[1], home[part[2]]
	}
}' | sort -u)
[ -n "$arrows" ] || exit 77
if ! circle=$(echo "$arrows" | tsort 2>&1 >/dev/null); then
	echo "$circle" >&2
	exit 1
fi
