# SPDX-License-Identifier: MIT
# shellcheck shell=bash disable=SC2034 # the functions of the script use $q
# Functions for the scripts that plan.py writes. A lane is a workload with its own folder and its own queue $q; the
# script defines a function PHASE_LANE for each phase in which it acts. A lane ends at its first finding.
#
# usage: . lanes.bash NAME

name=$1
limit=${RMQ_PROGRESS_SECONDS:-150}
here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
PATH=$here/..:$here/../../../scripts:$PATH
IFS=, read -r -a hosts <<<"${AMQP_URL#*@}"
management=("$(cluster management-url 1)" "$(cluster management-url 2)" "$(cluster management-url 3)")
export no_proxy='*'
exec 7<> <(:)
trap 'for lane in */; do touch "$lane"{stop,release}; done; kill $(cat ./*/*.pid 2>/dev/null) 2>/dev/null' EXIT

# Reads from a pipe that stays empty, which is cheaper than a process.
nap() { # SECONDS
	read -r -t "$1" -u 7 || :
}

phase() { # PHASE LANE...: in parallel
	local lane
	local -a pids=()
	for lane in "${@:2}"; do
		mkdir -p "$lane"
		if [ -e "$lane/findings" ] || ! declare -F "$1_$lane" >/dev/null; then continue; fi
		(cd "$lane" && q=$name.$lane && "$1_$lane") &
		pids+=($!)
	done
	[ ${#pids[@]} -eq 0 ] || wait "${pids[@]}" || :
}

inflict() { # CLUSTER-COMMAND...
	echo "$SECONDS s: cluster $*" >>timeline
	cluster "$@" || exit
	fault="cluster $*" fault_at=$SECONDS
}

heal_after() { # SECONDS since the fault
	while [ $((SECONDS - fault_at)) -lt "$1" ]; do nap 0.3; done
	inflict heal
}

fail() { # TEXT
	echo "$* (at $SECONDS s)" >>findings
	exit 1
}

# Later commands get these nodes as their URL, and the management API of the first.
via() { # N...
	local n list=
	for n in "$@"; do list+=,${hosts[n - 1]}; done
	export AMQP_URL="amqp://guest:guest@${list#,}?heartbeat=5" AMQP_MANAGEMENT_URL=${management[$1 - 1]}
}

must() { # COMMAND...
	"$@" 2>>must.err || fail "status: $* exits with $?"
}

# Runs the command in the background, with the files NAME.pid and NAME.err, and NAME.status once it has ended.
start() { # NAME COMMAND...
	(
		"${@:2}" 2>"$1.err" <&0 &
		echo $! >"$1.pid"
		wait $!
		echo $? >"$1.status"
		rm "$1.pid"
	) <&0 &
}

await() { # WHAT CONDITION...
	local end=$((SECONDS + limit)) program
	until "${@:2}"; do
		[ ! -e findings ] || exit 1
		for program in ${running:-}; do
			[ ! -s "$program.status" ] || fail "status: the $program ended by itself with $(<"$program.status")"
		done
		[ "$SECONDS" -lt "$end" ] || fail "progress: $1 within $limit s"
		nap 0.3
	done
}

await_end() { # NAME STATUS...
	running='' await "the $1 did not end" test -s "$1.status"
	[[ " ${*:2} " == *" $(<"$1.status") "* ]] || fail "status: the $1 exits with $(<"$1.status")"
}

terminate() { # NAME STATUS...
	[ -e "$1.pid" ] || fail "status: the $1 ended by itself with $(<"$1.status")"
	kill -TERM "$(<"$1.pid")"
	await_end "$@"
}

# Prints numbers until ./stop exists, and records them in ./input.
feed() {
	local n=0
	while [ ! -e stop ]; do
		echo $((++n)) >>input
		echo "$n"
		nap 0.2
	done
}

# Runs the command with each number in turn until ./stop exists, and records the statuses in ./attempts.
attempt() { # COMMAND...
	local n=0
	while [ ! -e stop ]; do
		echo $((++n)) >>input
		"$@" "$n"
		echo "$n $?" >>attempts
		nap 0.7
	done
}

repeat() { # COMMAND...
	while [ ! -e stop ]; do "$@"; done
}

# The command's status and output, separated by a blank, must match the regular expression.
answers() { # PATTERN COMMAND...
	local output
	output=$("${@:2}")
	output="$?${output:+ $output}"
	[[ $output =~ ^($1)$ ]] || fail "truth: ${*:2} answers '$output'"
	nap 0.3
}

# The counts that a quorum queue with N messages may report. After an election, the basic.get of an earlier count can
# hold a message for a moment; before the first fault there is none.
ready_pattern() { # N
	if [ -e ../timeline ]; then echo "($1|$(($1 - 1))|$(($1 - 2)))"; else echo "$1"; fi
}

# The same with the count of consumers, among which the queue lists each basic.get that holds a message.
stat_pattern() { # N
	if [ -e ../timeline ]; then echo "($1.0|$(($1 - 1)).[01]|$(($1 - 2)).[012])"; else echo "$1.0"; fi
}

has_number_above() { # N FILE
	[ -e "$2" ] && awk -v n="$1" '$1 > n && !$2 { found = 1 } END { exit !found }' "$2"
}

# Waits until FILE has a number that is newer than this call, without a status other than 0.
await_new() { # FILE
	local last
	last=$(tail -n 1 input 2>/dev/null)
	await "nothing new in ./$1" has_number_above "${last:-0}" "$1"
	[ -z "${fault:-}" ] || echo "$((SECONDS - fault_at)) $fault" >>resumed
}

has_all() { # FILE
	! grep -qvxFf "$1" input
}
