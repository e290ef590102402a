# shellcheck shell=bash disable=SC2016,SC2034,SC2154 # code for other shells; variables of the cases and of broker.bash
# SPDX-License-Identifier: MIT
# For the cases about exhausted dead letters. They take minutes, so they are in two files, which run side by side.

setup_file() { new_vhost; }
teardown_file() { delete_guest "rmq-test-$VHOST" 2>/dev/null || true; }

setup() {
	can_delay || skip 'dead letters keep their count since RabbitMQ 4.3'
	need_control ctl vhosts
	cd "$BATS_TEST_TMPDIR" || return
	export XDG_STATE_HOME=$PWD
	q=pay.$BATS_TEST_NUMBER
	stopped='may drop each dead letter that is examined, and no copy can be published'
}

teardown() {
	touch go
	end_spawned
	[ -z "${alarmed:-}" ] || end_alarm
}

# Appends the numbers from FIRST to LAST to the quorum queue as exhausted dead letters, each padded to $width bytes.
# They have the queue's name as their key and come through the default exchange, unless another key is given.
add_dead_letters() { # QUEUE FIRST LAST [KEY [DECLARE-OPTION...]]
	local origin=$1.origin.$2 exchange=${4:+amq.direct} before
	queue declare --if-missing --queue-type quorum "${@:5}" "$1"
	[ -z "$exchange" ] || queue bind "$1" "$exchange" "$4"
	queue declare --queue-type quorum --dead-letter-exchange "$exchange" --dead-letter-routing-key "${4:-$1}" "$origin"
	before=$(depth "$1")
	seq -f "%-${width:-1}g" "$2" "$3" | send -l -q "$origin"
	peer exhaust "$origin" "$1" $((before + $3 - $2 + 1))
}

# Takes all messages of the queue, which must be the numbers from FIRST to LAST, each once.
expect_numbers() { # QUEUE FIRST LAST
	await_depth 60 $(($3 - $2 + 1)) "$1"
	receive -q "$1" --until-empty | tr -d ' ' | sort -n | diff - <(seq "$2" "$3")
}

# Prints a command for --judge that selects each message, but message 2 only when the file "go" exists.
slow_judge() {
	printf '%s\n' '#!/bin/sh' 'grep -q "^2 *$" && until [ -e go ]; do sleep 0.05; done' 'exit 0' >judge
	chmod +x judge
	echo ./judge
}

backed_up() { cat rmq-tools/rescued-*.jsonl | wc -l; }
add_reader() { add_guest "rmq-test-$VHOST" '^$' '^$' '.*'; }
add_team() { add_guest "rmq-test-$VHOST" '^pay\.' '^pay\.' '^pay\.'; }

# Runs the two commands that the output of a run advises for its backup.
follow_advice() { # OUTPUT
	eval "$(sed -n 's/.*the queue may still have .*: \(queue stat .*\)/\1/p' <<<"$1")" >counted
	eval "$(sed -n 's/.*with a login that may publish to amq.default, and run: //p' <<<"$1")"
}

raise_alarm() {
	alarmed=1
	"$broker" ctl set_disk_free_limit 1000000GB
	await 60 alarms_are '[^[]*disk'
}

end_alarm() {
	"$broker" ctl set_disk_free_limit 50MB
	await 60 alarms_are ']'
	alarmed=
}

alarms_are() { "$broker" ctl eval 'rabbit_alarm:get_alarms().' | grep -q "^\[$1"; } # PATTERN
