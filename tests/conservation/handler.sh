#!/bin/sh
# SPDX-License-Identifier: MIT
# A job that appends each message's number to ./processed, and a line to ./jobs.succeeded or ./jobs.failed.
#
# usage: handler.sh lines|resident ok|flaky|later|poison|crash|slow|uneven|gated|planned [N]
#   Multiples of 7 fail once (flaky), are postponed once (later), or are refused and noted in ./refused (poison).
#   Multiples of 7 kill the handler once (crash). With N, so does a resident handler's Nth request.
#   The first run of 7 outlasts a consumer timeout of one second (slow).
#   15 and 50 take a second, so a worker lowers the prefetch that the quick jobs have raised (uneven).
#   A job lasts for as long as ./gate.NUMBER exists (gated).
#   A job fails while ./outage exists, and is also noted in ./refused if ./bad.NUMBER exists (planned).
# The file that JOURNAL names gets a line with the worker's process id for each start and each success.

behaviour=$2 requests=0 fatal_request=${3:-0}

note() { echo "$PPID $1 $2" >>"${JOURNAL:-/dev/null}"; } # EVENT NUMBER

# Only after a success, because a worker gives up on a resident handler that has never answered.
crash() { # NUMBER
	[ -s jobs.succeeded ] && [ ! -e "tried.$1" ] || return 0
	: >"tried.$1"
	kill -KILL $$
}

failure() { # NUMBER: sets status
	status=0 requests=$((requests + 1))
	note start "$1"
	[ "$requests" -ne "$fatal_request" ] || crash "$1"
	case $behaviour.$1 in
	uneven.15 | uneven.50) sleep 1 ;;
	gated.*) while [ -e "gate.$1" ]; do sleep 0.1; done ;;
	planned.*)
		[ ! -e "bad.$1" ] || echo "$1" >>refused
		if [ -e "bad.$1" ] || [ -e outage ]; then status=1; echo "$1" >>jobs.failed; fi
		return ;;
	esac
	[ $(($1 % 7)) -eq 0 ] || return 0
	case $behaviour in
	poison) status=65; echo "$1" >>refused ;;
	crash) crash "$1" ;;
	flaky) [ -e "tried.$1" ] || { status=1; : >"tried.$1"; } ;;
	later) [ -e "tried.$1" ] || { status=75; : >"tried.$1"; } ;;
	slow) [ "$1" -ne 7 ] || [ -e tried.7 ] || { : >tried.7; sleep 1.6; } ;;
	esac
	[ "$status" -eq 0 ] || echo "$1" >>jobs.failed
}

success() { # NUMBER...
	printf '%s\n' "$@" >>processed
	echo "$*" >>jobs.succeeded
	for each; do note success "$each"; done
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
