# shellcheck shell=bash
# SPDX-License-Identifier: MIT
# Scans of a quorum queue whose delivery limit is low and not stated, where every requeue counts against it.
# shellcheck disable=SC2016,SC2030,SC2031,SC2086,SC2154 # code for other shells; variables of tests, run and spawn; words
# bats file_tags=oldbroker

bats_require_minimum_version 1.5.0
load ../broker

setup_file() { new_vhost; }
teardown() { touch go; end_spawned; }

setup() {
	limits_classic || skip 'this broker does not count basic.nack'
	cd "$BATS_TEST_TMPDIR" || return
	export XDG_STATE_HOME=$PWD
	q=unstated_$BATS_TEST_NUMBER
}

backups() { find . -name 'rescued-*'; }
restore() { eval "$(sed -n 's/.*with a login that may publish to amq.default, and run: //p' <<<"$1")"; } # OUTPUT

# Leaves the numbers up to N in the queue, each of which has been requeued so often.
add_peeked() { # N TIMES [DECLARE-OPTION...]
	queue declare --queue-type quorum "${@:3}" "$q"
	seq "$1" | send -l -q "$q"
	for _ in $(seq "$2"); do
		await_depth 60 "$1" "$q"
		receive --peek --until-empty -q "$q" >/dev/null
	done
	await_depth 60 "$1" "$q"
}

# bats test_tags=core
@test "the scan that exceeds an unstated delivery limit exits with 75, and its backup restores the queue" {
	for command in 'receive --peek -q' 'move --dry-run -e amq.direct' 'move --filter body=x -e amq.direct' \
		'expect --none -W 0.5 -q'; do
		q=$q.x
		add_peeked 100 3 --delivery-limit 3
		[ -z "$(backups)" ]
		run -75 $command "$q"
		[[ $output == *"queue '$q' has only 0 of 100 messages left: unless the others have expired or were consumed, its delivery limit has dropped them, as each scan counts against it; state that limit with --delivery-limit"* ]]
		restore "$output"
		receive -q "$q" --until-empty | cmp - <(seq 100)
		rm -r rmq-tools
	done
}

@test "the backup has only the messages that the limit has dropped" {
	add_peeked 10 2 --delivery-limit 3
	seq 11 60 | send -l -q "$q"
	receive --peek -q "$q" >/dev/null
	await_depth 60 60 "$q"
	run -75 receive --peek -q "$q"
	[[ $output == *'has only 50 of 60 messages left'*'saved a backup of 10 messages'* ]]
	[ "$(backups | wc -l)" -eq 1 ]
	restore "$output"
	receive -q "$q" --until-empty | sort -n | cmp - <(seq 60)
}

@test "scans below the limit keep the order, exit with 0 and leave no file" {
	add_peeked 500 5 --delivery-limit 100
	[ -z "$(backups)" ]
	receive -q "$q" --until-empty | cmp - <(seq 500)
}

@test "a scan that is killed at the limit leaves its backup" {
	add_peeked 40 3 --delivery-limit 3
	spawn scan expect -q "$q" -W 600 -- touch watching
	await 60 test -e watching
	await 60 eval '[ "$(cat rmq-tools/* | wc -l)" -eq 40 ]'
	kill -KILL "$scan_pid"
	await_consumers 60 0 "$q"
	send -J --restore -f rmq-tools/rescued-*.jsonl
	receive -q "$q" --until-empty | cmp - <(seq 40)
}

@test "after a lost connection, the backup stays only if its messages do not come back" {
	need_control ctl vhosts
	for limit in 3 100; do
		q=$q.x
		rm -rf go judging rmq-tools
		add_peeked 10 3 --delivery-limit $limit
		spawn scan move "$q" -e amq.direct --judge "sh -c 'grep -qx 10 && touch judging && until [ -e go ]; do sleep 0.05; done; exit 1'"
		await 60 test -e judging
		"$broker" ctl close_all_connections -p "$VHOST" test
		touch go
		expect_status $((limit == 3 ? 75 : 0)) scan
		[ "$(backups | wc -l)" -eq $((limit == 3)) ]
		restore "$(cat scan.err)"
		await_depth 60 10 "$q"
		receive -q "$q" --until-empty | sort -n | cmp - <(seq 10)
	done
}

@test "messages that a poller takes meanwhile are not reported as lost" {
	add_peeked 2000 1 --delivery-limit 100
	spawn poller sh -c 'while :; do receive -q "$0" -c 1 -W 1; done' "$q"
	for _ in 1 2 3 4 5; do
		run -0 receive --peek -c 50 -q "$q"
	done
	[ -z "$(backups)" ]
}

@test "a loss is noticed beside a busy worker, and although a message has arrived meanwhile" {
	queue declare --queue-type quorum --delivery-limit 3 "$q"
	send -q "$q" job
	spawn busy worker -q "$q" -p 1 -- sh -c 'touch working; until [ -e go ]; do sleep 0.05; done'
	await 60 test -e working
	add_peeked 1000 3 --delivery-limit 3
	run -75 receive --peek --until-empty -q "$q"
	[[ $output == *'saved a backup of 1000 messages'* ]]
	q=$q.arrival
	add_peeked 100 3 --delivery-limit 3
	run -75 move "$q" -e amq.direct --judge "sh -c 'grep -qx 50 && send -u $AMQP_URL -q $q new; exit 1'"
	[[ $output == *'saved a backup of 100 messages'* ]]
}

@test "messages that a worker takes after a scan are not reported as lost" {
	add_peeked 50 1 --delivery-limit 100
	spawn scan move "$q" -e amq.direct --judge "sh -c 'grep -qx 50 && touch judging && until [ -e go ]; do sleep 0.05; done; exit 1'"
	await 60 test -e judging
	spawn idle worker -q "$q" -p 1 --notify-fd 9 -- sleep 0.2 9>ready
	await 60 test -s ready
	touch go
	expect_status 0 scan
	[ -z "$(backups)" ]
}

# bats test_tags=slow
@test "scans of a long queue, which takes a while to get its messages back, report no loss and keep the order" {
	queue declare --queue-type quorum "$q"
	seq -f %0200g 70000 | send -l -q "$q"
	receive --peek -c 500 -q "$q" >/dev/null
	for _ in 1 2; do
		await_depth 120 70000 "$q"
		receive --peek --until-done -q "$q" >seen
	done
	[ -z "$(backups)" ]
	cmp seen <(seq -f %0200g 70000)
}

@test "a scan that cannot count its queue again keeps its backup" {
	add_peeked 10 1 --delivery-limit 100
	need_control ctl vhosts
	add_guest "rmq-test-$VHOST" '.*' '.*' '.*'
	spawn scan expect -u "$guest_url" -q "$q" -W 600 -- touch watching
	await 60 test -e watching
	"$broker" ctl change_password "rmq-test-$VHOST" other
	kill -TERM "$scan_pid"
	expect_status 75 scan
	delete_guest "rmq-test-$VHOST"
	grep 'cannot tell whether the scan has lost messages: cannot log in' scan.err
	[ "$(backups | wc -l)" -eq 1 ]
}
