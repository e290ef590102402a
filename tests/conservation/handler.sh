#!/bin/sh
# SPDX-License-Identifier: MIT
# A job that appends each message's number to ./processed, and a line to ./jobs.succeeded or ./jobs.failed.
#
# usage: handler.sh lines|resident ok|flaky|later|poison|slow|uneven
#   Multiples of 7 fail once (flaky), are postponed once (later), or are refused and noted in ./refused (poison).
#   The first run of 7 outlasts a consumer timeout of one second (slow).
#   15 and 50 take a second, so a worker lowers the prefetch that the quick jobs have raised (uneven).

behaviour=$2

failure() { # NUMBER: sets status
	status=0
	case $behaviour.$1 in uneven.15 | uneven.50) sleep 1 ;; esac
	[ $(($1 % 7)) -eq 0 ] || return 0
	case $behaviour in
	poison) status=65; echo "$1" >>refused ;;
	flaky) [ -e "tried.$1" ] || { status=1; : >"tried.$1"; } ;;
	later) [ -e "tried.$1" ] || { status=75; : >"tried.$1"; } ;;
	slow) [ "$1" -ne 7 ] || [ -e tried.7 ] || { : >tried.7; sleep 1.6; } ;;
	esac
	[ "$status" -eq 0 ] || echo "$1" >>jobs.failed
}

success() { # NUMBER...
	printf '%s\n' "$@" >>processed
	echo "$*" >>jobs.succeeded
}

if [ "$1" = resident ]; then
	while read -r id envelope; do
		number=${envelope##*\"payload\":\"}
		number=${number%%\"*}
		failure "$number"
		[ "$status" -ne 0 ] || success "$number"
		echo "$id $status" >&3
	done
	exit 0
fi

# A batch has its effect as a whole or not at all.
set --
while read -r number || [ -n "$number" ]; do
	failure "$number"
	[ "$status" -eq 0 ] || exit "$status"
	set -- "$@" "$number"
done
success "$@"
