# shellcheck shell=bash
# SPDX-License-Identifier: MIT
# worker whose command takes longer than the broker waits for acknowledgements. The broker must be
# one's own.
# bats file_tags=harm,oldbroker

# Assigned in broker.bash and by spawn; for await.
# shellcheck disable=SC2154,SC2016

bats_require_minimum_version 1.5.0
load ../broker

setup_file() { new_vhost; }
setup() { cd "$BATS_TEST_TMPDIR" || return; }
teardown() {
	end_spawned
	be_patient
}

lines_are() { # N PATTERN FILE
	[ "$(grep -c "$2" "$3" 2>/dev/null)" = "$1" ]
}

# The job keeps its command, its message is there for others, and nothing waits here meanwhile.
too_slow() { # TYPE
	local q=$1
	need_control ctl
	be_impatient 1000 500
	declare_queue "$q" "{\"x-queue-type\": \"$q\"}"
	publish_pika "" "$q" task	# without an id
	spawn w worker -q "$q" --delivery-limit 20 sh -c 'echo begin >>log; until [ -e go ]; do sleep 0.02; done; echo end >>log'
	await_log '^worker: the broker requeued the unacknowledged messages.*: .*; the messages of running commands will be delivered again' w.err 20
	await_depth 10 1 "$q"
	await_consumers 10 0 "$q"
	lines_are 1 begin log
	be_patient
	touch go
	await 10 lines_are 2 end log
	await_depth 10 0 "$q"
	await_consumers 10 1 "$q"
	kill -TERM "$w_pid"
	expect_status 0 w
	[ "$(wc -l <w.err)" -eq 1 ]
	lines_are 2 begin log
}

@test "a command past the consumer timeout, from a quorum queue" { too_slow quorum; }

@test "a command past the consumer timeout, from a classic queue" {
	limits_classic || skip "these brokers do not limit it"
	too_slow classic
}

# The first redelivery comes while the command runs, as there is another job for it.
done_once() { # JOBS LINES
	need_control ctl
	be_impatient 1000 500
	worker --setup -q "known$1"
	send -q "known$1" --message-id m-1 task
	spawn w worker -q "known$1" -P "$1" sh -c 'echo begin >>log; until [ -e go ]; do sleep 0.02; done; echo end >>log'
	await_log "broker requeued the" w.err 20
	[ "$1" -eq 1 ] || await 20 eval '[ "$(grep -c "broker requeued the" w.err)" -ge 2 ]'
	be_patient
	if [ "$1" -eq 2 ]; then # a channel keeps its timeout, which could void the acknowledgement
		"$broker" ctl close_all_connections --vhost "${VHOST:-/}" bye
		await_log 'reconnected after' w.err 30
		await_depth 20 0 known2
	fi
	touch go
	await_log end log
	await_depth 20 0 "known$1"
	[ "$1" -ne 1 ] || await_log "^worker: message 'm-1' was redelivered after its job ended; acknowledged without running it$" w.err
	kill -TERM "$w_pid"
	expect_status 0 w
	lines_are 1 begin log
	[ "$(depth "known$1")$(depth "known$1.dead")" = 00 ]
}

@test "a message with an id that is done too late is acknowledged when it comes back" { done_once 1; }

@test "a message with an id that comes back while its command runs belongs to that again" { done_once 2; }

@test "a message that takes too long once is done the second time" {
	need_control ctl
	be_impatient 2000 500
	worker --setup -q once
	publish_pika "" once slow
	spawn w worker -q once sh -c 'cat >>log; echo >>log; [ "$(wc -l <log)" -gt 1 ] || until [ -e go ]; do sleep 0.02; done'
	await_log "broker requeued the" w.err 20
	touch go
	await 20 lines_are 2 slow log
	await_depth 20 0 once
	kill -TERM "$w_pid"
	expect_status 0 w
	[ "$(depth once)" -eq 0 ]
	[ "$(depth once.dead)" -eq 0 ]
}

@test "a message that takes too long at its first attempt, then at its second, goes to the dead" {
	need_control ctl
	be_impatient 4000 500 # the second and third commands must both start within this time
	worker --setup -q later
	publish_pika "" later task
	# The second command of all fails, so that the third is the second attempt at the second delivery.
	spawn w worker -q later --delays 100ms sh -c 'taken() { grep -c "broker requeued the" w.err; }
		echo "$AMQP_ATTEMPT" >>log; [ "$(wc -l <log)" -ne 2 ] || exit 1
		n=$(taken); until [ "$(taken)" -gt "$n" ]; do sleep 0.05; done'
	await_depth 40 1 later.dead
	[ "$(paste -s -d ' ' log)" = "1 1 2" ]
	peer get-json later.dead | grep -q '"x-dead-reason": "timeout"'
	kill -TERM "$w_pid"
	expect_status 0 w
	[ "$(depth later)" -eq 0 ]
}

@test "with --dead-letter=broker, a delay beyond the consumer timeout keeps the attempts, and ends in a dead letter" {
	need_control ctl
	be_impatient 1000 500
	worker --setup -q held --attempts 1
	publish_pika "" held task
	spawn w worker -q held --dead-letter=broker --attempts 2 --delays 1h sh -c 'echo "$AMQP_ATTEMPT" >>log; false'
	await_depth 40 1 held.dead
	[ "$(paste -s -d ' ' log)" = "1 2" ]
}

@test "messages that take too long twice go to the dead" {
	need_control ctl
	be_impatient 8000 500 # both jobs are blamed only if they start within a tenth of this time
	worker --setup -q twice
	publish_pika "" twice a
	publish_pika "" twice b
	# Each command ends when messages were taken back once more.
	spawn w worker -q twice -P 2 sh -c 'taken() { grep -c "broker requeued the" w.err; }
		n=$(taken); until [ "$(taken)" -gt "$n" ]; do sleep 0.05; done; cat >>log; echo >>log'
	await_depth 40 2 twice.dead
	await_log "exceeded the broker's consumer timeout twice; it goes to 'twice.dead'" w.err
	lines_are 2 a log
	lines_are 2 b log
	[ "$(peer get-json twice.dead 2 | grep -c '"x-dead-reason": "timeout"')" -eq 2 ]
	kill -TERM "$w_pid"
	expect_status 0 w
	[ "$(depth twice)" -eq 0 ]
}

# Each run of a batch waits for its own file, such as "go.a1.2" for the second one. Only the oldest job is blamed for a
# timeout, so the second batch begins a second later.
@test "a batch is not blamed for the consumer timeouts of an older one" {
	need_control ctl
	be_impatient 3000 250
	worker --setup -q batches --attempts 3
	for body in a1 a2; do publish_pika "" batches $body; done
	spawn w worker -q batches -P 2 --batch 2,60 --attempts 3 sh -c 'first=$(sort | head -n 1); echo $first >>log
		run=$(grep -c $first log); until [ -e go ] || [ -e go.$first.$run ]; do sleep 0.02; done'
	await 10 lines_are 1 a1 log
	sleep 1
	for body in b1 b2; do publish_pika "" batches $body; done
	await 10 lines_are 1 'broker requeued the' w.err
	touch go.b1.1
	await 10 lines_are 2 a1 log
	sleep 1
	touch go.a1.1
	await 10 eval '[ "$(grep -c "broker requeued the" w.err)" -ge 2 ]'
	be_patient
	touch go
	await 10 is_settled batches
	[ "$(receive -q batches.dead --until-empty | sort | xargs)" = 'a1 a2' ]
}
