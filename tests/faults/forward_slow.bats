# shellcheck shell=bash
# SPDX-License-Identifier: MIT
# Jobs of --forward, and outputs that wait for a full target, that outlast the broker's consumer timeout. The work queue
# is a quorum queue, because RabbitMQ 4.3 has no such timeout on classic ones.
# bats file_tags=harm,oldbroker
# shellcheck disable=SC2154,SC2016 # variables of broker.bash and spawn; code for other shells

bats_require_minimum_version 1.5.0
load ../broker

setup_file() { new_vhost; }

setup() {
	cd "$BATS_TEST_TMPDIR" || return
	need_control ctl
	be_impatient 2000 250 # an acknowledgement that crosses a timeout is lost, so leave it time
	q=slow_$BATS_TEST_NUMBER
	worker --setup -q "$q" --attempts 1
	touch runs
}

teardown() {
	touch go
	end_spawned
	be_patient
}

# The job notes its body in ./runs, waits for ./go, and echoes the body.
start_stage() { # [OPTION...]
	spawn stage worker -q "$q" --attempts 1 --forward "$q.next" "$@" -- sh -c 'body=$(cat); echo "$body" >>runs
		until [ -e go ]; do sleep 0.02; done; printf %s "$body"'
}

# The job notes its worker's name in ./runs, and lasts until that worker's next timeout.
start_outlasting() { # NAME
	spawn "$1" worker -q "$q" --attempts 1 --forward "$q.next" -- sh -c 'echo "$0" >>runs
		taken() { grep -c "broker requeued the" "$0.err"; }
		n=$(taken); until [ "$(taken)" -gt "$n" ]; do sleep 0.05; done; cat' "$1"
}

await_timeout() { await_log 'broker requeued the' stage.err; }

fill_target() {
	queue declare "$q.next" --queue-type classic --max-length 1 --overflow reject-publish
	send -q "$q.next" first
	touch go
}

# No job is left or dead.
finish() {
	await 60 is_settled "$q"
	kill -TERM "$stage_pid"
	expect_status 0 stage
	[ "$(depth "$q.dead")" -eq 0 ]
}

@test "a job with an id that outlasts the consumer timeout runs once, and its output is forwarded once" {
	send -q "$q" --message-id m-1 task
	start_stage
	await_timeout
	touch go
	finish
	[ "$(<runs)" = task ]
	[ "$(receive -q "$q.next" --until-empty)" = task ]
}

@test "a job without an id that outlasts the consumer timeout is forwarded once, and so is an equal one" {
	for _ in 1 2; do publish_pika '' "$q" task '{"headers": {"z": 1, "a": 2}}'; done
	start_stage --prefetch 2
	await_timeout
	touch go
	finish
	[ "$(xargs <runs)" = 'task task' ]
	[ "$(receive -q "$q.next" --until-empty | xargs)" = 'task task' ]
}

@test "a job without an id that comes back while it runs is not started again" {
	publish_pika '' "$q" task
	start_stage -P 2
	await 60 eval '[ "$(grep -c "broker requeued the" stage.err)" -ge 2 ]'
	touch go
	finish
	[ "$(<runs)" = task ]
	[ "$(receive -q "$q.next" --until-empty)" = task ]
}

@test "a job without an id is not taken for one that differs only in a header" {
	for n in 1 2; do publish_pika '' "$q" task "{\"headers\": {\"n\": $n}}"; done
	start_stage --prefetch 2
	await_timeout
	[ "$(receive -q "$q" -c 1 -F '%{header:n}')" = 1 ]
	touch go
	finish
	[ "$(receive -q "$q.next" --until-empty -F '%{header:n}\n' | xargs)" = '1 2' ]
}

@test "an equal job that fails is not taken for one that another consumer got after the timeout" {
	publish_pika '' "$q" task
	spawn stage worker -q "$q" --exit-map 3=nack-requeue --delivery-limit 20 --forward "$q.next" -- sh -c '
		echo run >>runs; until [ -e go ]; do sleep 0.02; done; [ "$(wc -l <runs)" -ne 2 ] || exit 3; cat'
	await_timeout
	[ "$(receive -q "$q" -c 1 -W 60)" = task ]
	be_patient
	publish_pika '' "$q" task
	touch go
	await_depth 10 2 "$q.next"
	finish
	[ "$(wc -l <runs)" = 3 ]
}

# The stage is paused, so it gets the equal job only as a redelivery, and later than twice the timeout.
@test "a job that another consumer got after the timeout is forgotten after a while" {
	publish_pika '' "$q" task
	SECONDS=0
	start_stage
	await_timeout
	local took=$((SECONDS + 1))
	[ "$(receive -q "$q" -c 1 -W 60)" = task ]
	be_patient
	kill -USR1 "$stage_pid"
	touch go
	await_depth 10 1 "$q.next"
	publish_pika '' "$q" task
	receive -q "$q" --peek -c 1
	sleep $((2 * took + 1))
	kill -USR1 "$stage_pid"
	finish
	[ "$(xargs <runs), $(depth "$q.next")" = 'task task, 2' ]
}

@test "two workers end a job without an id that always outlasts the consumer timeout" {
	publish_pika '' "$q" task
	for name in stage peer; do start_outlasting $name; done
	await 10 holds 1 "$q.next"
	finish
	[ "$(wc -l <runs)" -le 2 ]
	await_depth 10 "$(wc -l <runs)" "$q.next"
}

@test "five workers run a job without an id at most once each, although a round of them takes five timeouts" {
	for name in stage b c d e; do start_outlasting $name; done
	await_consumers 10 5 "$q"
	publish_pika '' "$q" task
	await 10 holds 1 "$q.next"
	finish
	[ "$(sort runs | uniq -d)" = '' ]
	await_depth 10 "$(wc -l <runs)" "$q.next"
	[ "$(wc -l <runs)" -ge 4 ] || skip 'the broker gave too few timeouts'
}

# The stage gets each job from a peer, and another consumer takes it after the stage's own timeout. With retry
# queues, the third job would be dead-lettered for the timeouts of the first two.
# bats test_tags=slow
@test "three equal jobs that come 20 seconds apart, and that a peer holds first, all run" {
	drop "$q.dead"
	spawn stage worker -q "$q" --forward "$q.next" -- sh -c 'echo run >>runs; until [ -e go ]; do sleep 0.02; done; cat'
	for n in 1 2 3; do
		SECONDS=0
		await_consumers 10 1 "$q"
		kill -USR1 "$stage_pid"
		await_consumers 10 0 "$q"
		publish_pika '' "$q" task
		spawn peer worker -q "$q" --max-jobs 1 --on-lost kill -- sleep 60
		await_log 'broker requeued the' peer.err
		await_end "$peer_pid"
		rm -f go peer.err
		kill -USR1 "$stage_pid"
		await 60 eval '[ "$(grep -c "broker requeued the" stage.err)" -ge $n ]'
		[ "$(receive -q "$q" -c 1 -W 60)" = task ]
		touch go
		await_depth 10 $n "$q.next"
		[ $n -eq 3 ] || [ $SECONDS -ge 20 ] || sleep $((20 - SECONDS))
	done
	[ "$(wc -l <runs)" -eq 3 ]
}

@test "a job without an id runs again after a lost connection, even if the consumer timeout came first" {
	publish_pika '' "$q" task
	start_stage
	await_timeout
	"$broker" ctl close_all_connections -p "$VHOST" test
	await_log 'reconnected after' stage.err
	touch go
	finish
	[ "$(xargs <runs)" = 'task task' ]
}

@test "a target that stays full beyond the consumer timeout makes no job run twice or fail" {
	fill_target
	seq 3 | work-publish -q "$q" -l
	start_stage -P 2 --prefetch 3
	await_timeout
	await_log "cannot forward to queue '$q.next'" stage.err
	spawn next receive -q "$q.next"
	finish
	await_depth 10 0 "$q.next"
	await 10 eval '[ "$(sort -u next.out | xargs)" = "1 2 3 first" ]'
	[ "$(sort runs | xargs)" = '1 2 3' ]
}
