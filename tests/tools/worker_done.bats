#!/usr/bin/env bats
# SPDX-License-Identifier: MIT
# worker --until-done, and the progress of a worker that has an end.
# shellcheck disable=SC2016,SC2030,SC2031,SC2154 # code for other shells; each case has its own variables; run and spawn

bats_require_minimum_version 1.5.0
load ../broker

setup_file() { new_vhost; }

setup() {
	cd "$BATS_TEST_TMPDIR" || return
	queue=done_$BATS_TEST_NUMBER
	touch log
	install /dev/stdin job <<-'EOF'
		#!/bin/sh
		body=$(cat)
		case $body in
		bad*) exit 65 ;;
		flaky*) ! mkdir "tried.$body" 2>/dev/null || exit 1 ;;
		gated*) touch started; until [ -e go ]; do sleep 0.1; done ;;
		esac
		echo "$body" >>log
	EOF
}

teardown() {
	touch go
	end_spawned
}

set_up() { # TYPE DELAY [SETUP-OPTION...]
	options=(-q "$queue" --retry-type "$1" --delays "$2" --hold 0 --attempts 3)
	worker --setup "${options[@]}" "${@:3}"
}

# One retry is left by an earlier run, and one is the worker's own.
finishes_retries() { # TYPE
	set_up "$1" 1500ms
	put flaky1
	run -1 worker "${options[@]}" -c 1 ./job
	run -0 worker "${options[@]}" --until-done ./job
	[ "$(<log)" = flaky1 ]
	put flaky2 bad1 ok bad2
	run -1 worker "${options[@]}" --until-done ./job
	[ "${lines[-1]}" = "worker: gave up on 2 jobs, now in queue '$queue.dead'; retry them with 'move --to-origin $queue.dead', or set them aside with 'move --discard=FILE $queue.dead'" ]
	[ "$(<log)" = $'flaky1\nok\nflaky2' ]
	await_depth 10 2 "$queue.dead"
}

# Do several progress lines show jobs done and left, and none of them more than there are?
progress_stays_within() { # JOBS
	tr '\r' '\n' <watched.out | sed -n 's/^[^0-9]*\([0-9]*\) done,.* \([0-9]*\) left.*/\1 \2/p' >figures
	awk -v jobs="$1" '{ print } $1 + $2 > jobs { exit 1 } END { if (NR < 3) exit 1 }' figures
}

@test "--until-done waits for quorum retry queues" { finishes_retries quorum; }

# bats test_tags=slow
@test "--until-done waits for classic retry queues" { finishes_retries classic; }

# bats test_tags=slow
@test "--until-done waits for a queue that delays by itself" {
	can_delay || skip "this broker does not delay what is rejected"
	finishes_retries native
}

# bats test_tags=slow,oldbroker
@test "three workers leave no job behind" {
	for type in quorum classic native; do
		[ $type != native ] || can_delay || continue
		queue=done_$type
		set_up $type 1100ms
		seq -f "flaky-$type%g" 15 | tee -a sent | work-publish -q "$queue" -l
		for name in a b c; do spawn $name worker "${options[@]}" --halt-after 99 --until-done ./job; done
		for name in a b c; do expect_status 0 $name; done
		[ "$(sort log)" = "$(sort sent)" ]
	done
}

# bats test_tags=harm
@test "--until-done ends soon after the last job without waiting out its delays, also on a distant broker" {
	need_steady_broker
	worker --setup -q "$queue"
	spawn_proxy --delay 0.02
	put last
	AMQP_URL=$through$vhost worker -q "$queue" --until-done sh -c 'now_ms >ended'
	[ $(($(now_ms) - $(<ended))) -lt 4000 ]
}

# The work queue is full when the retry is due, so the broker holds it where no count shows it.
strand_retry() {
	set_up quorum 3s --queue-type classic --arg x-max-length=1 --arg x-overflow=reject-publish
	put flaky
	spawn w worker "${options[@]}" --until-done -p 1 ./job
	await_depth 10 1 "$queue.retry.3s"
	put gated
	await 10 test -e started
	publish_pika '' "$queue" filler || skip "the retry was due before the queue was full"
	await_depth 10 0 "$queue.retry.3s"
	sleep 1 # for the broker's attempt, which nothing shows
	touch go
}

# bats test_tags=slow
@test "--until-done waits for a job that is between a retry queue and its work queue" {
	need_steady_broker
	strand_retry
	await_log "^worker: 1 retried job did not return to queue '$queue' yet; waiting up to 200 s for the broker$" w.err
}

# bats test_tags=soak
@test "a job between a retry queue and its work queue is done when the broker tries again, and a purged one is 75" {
	strand_retry
	stranded=$queue
	queue=$queue.purged
	set_up quorum 5s
	put flaky-purged
	spawn purged worker "${options[@]}" --until-done ./job
	await_depth 10 1 "$queue.retry.5s"
	queue purge "$queue.retry.5s"
	expect_status 0 w 300
	grep -qx flaky log
	[ "$(depth "$stranded")" = 0 ]
	expect_status 75 purged 300
	grep -qx "worker: cannot tell whether all jobs are done: 1 never returned to queue '$queue'" purged.err
}

# bats test_tags=slow
@test "--until-done waits for a job that its half-open connection holds" {
	put ok1 held ok2
	spawn_proxy --reset held
	spawn w worker -u "$through$past$vhost" -q "$queue" -p 1 --until-done ./job
	await_log '^worker: the lost connection may still hold jobs; waiting up to [0-9]* s for them to return$' w.err
	await 10 grep -qx ok2 log
	kill -KILL "$proxy_pid"
	expect_status 0 w
	[ "$(sort -u log | xargs)" = 'held ok1 ok2' ]
}

# bats test_tags=slow
@test "--until-done waits for a half-open connection lost before its first delivery, also after a second loss" {
	put held
	spawn second /usr/bin/python3 -S "$tests/faults/proxy.py"
	await 5 test -s second.out
	spawn_proxy --reset held
	spawn w worker -u "$through,127.0.0.1:$(<second.out)$past$vhost" -q "$queue" --until-done ./job
	await_log '^worker: the lost connection may still hold jobs' w.err
	put gated
	await 10 test -e started
	kill -KILL "$second_pid"
	await 30 eval '[ "$(grep -c reconnected w.err)" -eq 2 ]'
	touch go
	await 10 grep -qx gated log
	sleep 3 # A worker that was done would end within two seconds.
	run ! gone "$w_pid"
	kill -KILL "$proxy_pid"
	expect_status 0 w
	grep -qx held log
}

# bats test_tags=timing
@test "--until-done exits with 1 if it ends before all jobs are done" {
	set_up quorum 10m
	put flaky
	spawn w worker "${options[@]}" --until-done ./job
	await_depth 10 1 "$queue.retry.10m"
	kill -TERM "$w_pid"
	expect_status 1 w
	[ "$(tail -n 1 w.err)" = 'worker: stopped by a signal; jobs may be left' ]
	run -1 on_terminal "worker ${options[*]} --until-done -W 2 ./job"
	[ "$output" = "worker: waiting for 1 job in the retry queues of '$queue'
worker: stopped by the time limit; jobs may be left" ]
	run -0 worker "${options[@]}" --until-empty ./job
}

# Starts a worker, and waits for its first job, which runs until the file "go" exists.
spawn_busy() { # OPTION...
	rm -f begun go
	spawn w worker -q "$queue" "$@" -- sh -c 'touch begun; until [ -e go ]; do sleep 0.05; done'
	await 10 test -e begun
}

# bats test_tags=core
@test "--until-empty gives 1 after SIGTERM or SIGHUP, and does not claim that jobs are left after the last" {
	put 1 2
	for signal in TERM HUP; do
		spawn_busy --until-empty
		kill -$signal "$w_pid"
		touch go
		expect_status 1 w
		[ "$(cat w.err)" = 'worker: stopped by a signal; jobs may be left' ]
	done
	await_depth 10 0 "$queue"
}

@test "--until-empty keeps 0 after fleet drain, and after a signal in the last job that a limit allows" {
	put 1 2 3 4 5
	for limit in --count=1 --max-jobs=1; do
		spawn_busy --until-empty $limit
		kill -TERM "$w_pid"
		touch go
		expect_status 0 w
	done
	for run in empty:0 done:1; do
		spawn_busy --until-${run%:*} --fleet "$queue"
		await 20 fleet -c 1 "$queue" list # a job can begin before its worker has joined
		fleet "$queue" drain -c 1 -W 60
		touch go
		expect_status "${run#*:}" w
	done
	[ "$(tail -n 1 w.err)" = 'worker: stopped by fleet drain; jobs may be left' ]
}

@test "--count and --max-jobs give 1 if they leave jobs, and 0 if they do not" {
	put 1 2 3 4 5
	for limit in '-c 2' '--max-jobs 1' '--max-jobs 1 --order-by routing-key'; do
		# shellcheck disable=SC2086 # several words
		run -1 worker -q "$queue" --until-done $limit ./job
		[ "$output" = 'worker: stopped before all jobs were done' ]
	done
	run -0 worker -q "$queue" --until-done -c 1 ./job
	put 6
	run -0 worker -q "$queue" --until-done --max-jobs 1 ./job
	[ "$(xargs <log)" = '1 2 3 4 5 6' ]
	set_up quorum 10m
	put flaky
	run -1 worker "${options[@]}" --until-done --max-jobs 1 ./job
	[ "${lines[-1]}" = 'worker: stopped before all jobs were done' ]
}

never_returned() { # NAME
	expect_status 1 "$1" 300
	[ "$(tail -n 2 "$1.err")" = "worker: 1 requeued job never returned to queue '$queue.$1'; the cause can be expiry, a delivery limit, a long delay or another client
worker: stopped before all jobs were done" ]
}

# bats test_tags=slow
@test "a failed job that expires is status 1, also among messages that a peek has requeued" {
	queue declare "$queue.ttl" --queue-type classic
	work-publish -q "$queue.ttl" --expiration 5s doomed
	seq 20 | work-publish -q "$queue.ttl" -l
	receive -q "$queue.ttl" --peek >/dev/null
	spawn ttl worker -q "$queue.ttl" --until-done sh -c '[ "$(cat)" != doomed ] && sleep 0.4'
	never_returned ttl
}

# bats test_tags=slow,oldbroker
@test "a failed job that passes the delivery limit is status 1" {
	! can_delay || skip "this broker does not count the worker's requeues"
	queue declare "$queue.limit" --queue-type quorum --delivery-limit 1
	queue=$queue.limit put bad ok1 ok2
	spawn limit worker -q "$queue.limit" --until-done ./job
	never_returned limit
}

# The prefetch grows only if the first jobs are quick, and the later ones must end within the delay.
# bats test_tags=slow,timing
@test "--until-done waits for requeues that the queue delays" {
	can_delay || skip "this broker does not delay what is requeued"
	queue declare "$queue" --queue-type quorum --arg x-delayed-retry-type=all --arg x-delayed-retry-min:int=8000
	{ seq 300 && echo gated && seq 301 320 && echo flaky; } | work-publish -q "$queue" -l
	spawn w worker -q "$queue" --until-done ./job
	await 30 test -e started
	sleep 1 # a long job, behind which the worker requeues what it has prefetched
	touch go
	expect_status 0 w
	[ "$(sort -u log | wc -l)" = 322 ]
	grep -q "^worker: [0-9]* requeued jobs\? did not return to queue '$queue' yet; waiting up to 200 s" w.err
}

# bats test_tags=slow
@test "--until-done waits for the delayed requeues of a connection that the broker has closed" {
	can_delay || skip "this broker does not delay what is requeued"
	need_control ctl vhosts
	queue declare "$queue" --queue-type quorum --arg x-delayed-retry-type=all --arg x-delayed-retry-min:int=8000
	put gated 1 2 3
	spawn w worker -q "$queue" --until-done -p 10 ./job
	await 30 test -e started
	await_depth 10 0 "$queue"
	"$broker" ctl close_all_connections -p "$VHOST" test
	await_log reconnected w.err
	touch go
	expect_status 0 w
	[ "$(sort -u log | wc -l)" = 4 ]
}

# bats test_tags=slow
@test "a worker that lacks some retry queues still waits for those that it has found" {
	put flaky
	run -1 worker -q "$queue" --attempts 2 --delays 5s -c 1 ./job
	run -0 worker -q "$queue" --until-done ./job
	[ "$(<log)" = flaky ]
}

# bats test_tags=slow
@test "a requeued job that another worker has done is not missed" {
	need_steady_broker
	put flaky gated
	spawn w worker -q "$queue" --until-done ./job
	await 30 test -e started
	await_depth 10 1 "$queue"
	worker -q "$queue" --until-empty sh -c './job && sleep 0.4'
	touch go
	expect_status 0 w
}

@test "a batch gives 1 until its dead letters are retried or set aside, with the commands that it names" {
	batch() { worker -q "$queue" --attempts 1 "$@" </dev/null; }
	follow() { eval "$(sed -n "s/.*$1 with '\([^']*\)'.*/\1/p" <<<"$output")"; } # WORD
	put flaky bad1
	run -1 batch --until-done ./job
	put ok
	run -0 batch --until-empty ./job
	run -1 batch --until-eof ./job
	run -1 batch --until-done ./job
	[[ $output == "worker: queue '$queue.dead' holds 2 failed jobs; retry them with "* ]]
	follow 'retry them'
	run -1 batch --until-done ./job
	[ "$(xargs <log)" = 'ok flaky' ]
	put bad2
	run -1 batch --until-done ./job
	[[ ${lines[-1]} == "worker: gave up on 1 job, now in queue '$queue.dead' with 1 more; retry them with "* ]]
	follow aside
	[ "$(grep -c bad FILE)" = 2 ]
	run -0 batch --until-done ./job
	[ "$output" = '' ]
}

@test "a batch gives 1 for a dead letter that another client has added to any of its queues during the run" {
	for name in "$queue" "$queue.b"; do worker --setup -q "$name" --attempts 1; done
	put gated
	spawn w worker -q "$queue" -q "$queue.b" --attempts 1 --until-done ./job
	await 10 test -e started
	send -q "$queue.b.dead" bad
	touch go
	expect_status 1 w
	grep -q "^worker: queue '$queue.b.dead' holds 1 failed job; retry it with " w.err
}

# bats test_tags=slow
@test "a worker that may not count the dead-letter queue judges its own run" {
	need_control ctl
	can_delay || skip "this broker lets everybody count a queue"
	worker --setup -q "$queue" --attempts 1
	send -q "$queue.dead" bad
	add_guest "rmq-test-$queue" "^$queue\$" '^amq\.default$' "^$queue\$"
	put ok
	AMQP_URL=$guest_url run -0 worker -q "$queue" --attempts 1 --until-done ./job
	put bad
	AMQP_URL=$guest_url run -1 worker -q "$queue" --attempts 1 --until-done ./job
	delete_guest "rmq-test-$queue"
}

# bats test_tags=slow
@test "a dead-letter queue whose leader is busy is not empty" {
	need_control ctl vhosts
	for name in "$queue" "$queue.dead"; do queue declare "$name" --queue-type quorum; done
	send -q "$queue.dead" bad
	id="{ok, Q} = rabbit_amqqueue:lookup(rabbit_misc:r(<<\"$VHOST\">>, queue, <<\"$queue.dead\">>)), Id = amqqueue:get_pid(Q)"
	"$broker" ctl eval "$id, sys:suspend(Id)."
	spawn w worker -q "$queue" --attempts 1 --until-done ./job
	await_log "^worker: cannot tell whether queue '$queue.dead' is empty; waiting$" w.err
	"$broker" ctl eval "$id, sys:resume(Id)."
	expect_status 1 w
}

# bats test_tags=slow
@test "workers do not wait for connections that the broker has closed" {
	need_control ctl vhosts
	put gated1 gated2 gated3
	for name in a b c; do spawn $name worker -q "$queue" --until-done -p 1 ./job; done
	await_depth 10 0 "$queue"
	await_consumers 10 3 "$queue"
	put ok1 ok2 ok3
	"$broker" ctl close_all_connections -p "$VHOST" test
	for name in a b c; do await_log reconnected $name.err; done
	touch go
	for name in a b c; do strictly expect_status 0 $name 60; done
	[ "$(sort -u log | wc -l)" = 6 ]
	run ! grep 'may still hold' a.err b.err c.err
}

# bats test_tags=slow
@test "the progress line counts no job twice, and has no estimate while a retry waits" {
	set_up quorum 500ms,10m
	{ echo never && seq 60; } | work-publish -q "$queue" -l
	spawn_terminal watched "worker ${options[*]} --until-done >out sh -c '[ \"\$(cat)\" != never ] && sleep 0.05'"
	await_log '60 done, 98 %, [0-9.]*/s, 0 failed, 1 left' watched.out
	progress_stays_within 61
}

# A round trip outlasts the interval of the progress line, which is thus drawn before the retry queue is counted again.
# bats test_tags=slow
@test "the progress line does not count a finished retry as left" {
	set_up quorum 4s
	put flaky1
	spawn_proxy --delay 0.6
	spawn_terminal watched "worker -u $through$vhost ${options[*]} --connect-timeout 60 --until-done >out ./job"
	await_log '1 done, .* 0 left' watched.out 120
	progress_stays_within 1
}

# bats test_tags=slow
@test "rejected jobs and error replies are given up too, queue by queue" {
	put bad ok
	send -q "$queue.b" --reply-to "$queue.replies" bad
	declare_queue "$queue.replies"
	run -1 worker -q "$queue" -q "$queue.b" --reply --exit-map 65=reject --until-done ./job
	[ "${lines[-2]}" = "worker: gave up on 1 job, rejected to the dead-letter exchange of queue '$queue' if it has one" ]
	[ "${lines[-1]}" = "worker: gave up on 1 request of queue '$queue.b', answered with an error" ]
}

# bats test_tags=slow
@test "a deleted retry queue is empty, and the others are still awaited" {
	set_up quorum 3s,10m
	put flaky
	spawn w worker "${options[@]}" --until-done ./job
	await_depth 10 1 "$queue.retry.3s"
	drop "$queue.retry.10m"
	expect_status 0 w
	[ "$(<log)" = flaky ]
}

# bats test_tags=slow
@test "a retry queue whose leader is busy is not empty" {
	need_control ctl vhosts
	set_up quorum 3s
	put flaky
	run -1 worker "${options[@]}" -c 1 ./job
	id="{ok, Q} = rabbit_amqqueue:lookup(rabbit_misc:r(<<\"$VHOST\">>, queue, <<\"$queue.retry.3s\">>)), Id = amqqueue:get_pid(Q)"
	"$broker" ctl eval "$id, sys:suspend(Id)."
	spawn w worker "${options[@]}" --until-done ./job
	await_log "^worker: cannot tell whether the retry queues of '$queue' are empty; waiting$" w.err
	"$broker" ctl eval "$id, sys:resume(Id)."
	expect_status 0 w
	[ "$(<log)" = flaky ]
}

# bats test_tags=slow
@test "a user who may not look at the retry queues still gets every job done" {
	need_control ctl
	set_up quorum 2s
	add_guest "rmq-test-$queue" '' '^amq\.default$' "^$queue\$"
	put flaky1
	run -1 worker "${options[@]}" -c 1 ./job
	put flaky2
	AMQP_URL=$guest_url run -0 worker "${options[@]}" --until-done ./job
	delete_guest "rmq-test-$queue"
	[ "$(sort log)" = $'flaky1\nflaky2' ]
}

# bats test_tags=slow
@test "a long wait for delayed jobs that cannot be counted is announced" {
	can_delay || skip "this broker does not delay what is rejected"
	set_up native 1m
	spawn w worker "${options[@]}" --until-done ./job
	await_log "^worker: cannot count the delayed jobs of queue '$queue'; waiting [0-9]* s for any that return$" w.err
}

# bats test_tags=slow
@test "a terminal shows jobs done, failed and left, unless commands write to it directly" {
	set_up quorum 10m
	for output in '>out' --tag --collect; do
		rm -f go
		queue purge "$queue"
		queue purge "$queue.retry.10m"
		put ok1 ok2 bad "flaky${output#?}" gated ok3 ok4
		spawn_terminal watched "worker ${options[*]} -p 1 --until-done $output sh -c './job && printf whole'"
		await_log '2 done, 43 %, .*/s, 1 failed, 4 left' watched.out
		[ "$output" = '>out' ] || [ "$(tr '\r' '\n' <watched.out | grep -c 'whole$')" = 2 ]
		end_spawned
		touch go
		await_consumers 30 0 "$queue"
	done
	put ok5 ok6 ok7
	run -0 on_terminal "worker ${options[*]} --until-empty --rate 1 ./job"
	[[ $output != *done,* ]]
}
