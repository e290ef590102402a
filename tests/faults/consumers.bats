# shellcheck shell=bash
# SPDX-License-Identifier: MIT
# What programs that consume say of a connection that was not there when they ended.
# bats file_tags=slow

# Assigned in broker.bash and by spawn; each test is a shell of its own.
# shellcheck disable=SC2154,SC2153,SC2030,SC2031

bats_require_minimum_version 1.5.0
load ../broker

setup_file() { new_vhost; }

setup() {
	q=consumers_$BATS_TEST_NUMBER
	cd "$BATS_TEST_TMPDIR" || return
}

teardown() { end_spawned; }

# A program takes messages, its connection is cut, and no other one is to be had until its time is over.
# If a busy machine uses up half of $limit before the cut, the run is repeated with a higher one.
cut_off() { # STATUS PROGRAM ARG...
	local status=$1 start
	shift
	for limit in 4 16 64; do
		spawn_proxy
		start=$SECONDS
		spawn it "$1" -u "$through$vhost" -q "$q" -W "$limit" "${@:2}"
		queue wait -W "$limit" --consumers 1 "$q" || true
		kill -KILL "$proxy_pid"
		wait "$proxy_pid" || true
		[ $((SECONDS - start)) -ge $((limit / 2)) ] || break
		end_spawned
	done
	expect_status "$status" it $((limit + 60))
}

@test "the time limit passes while there is no connection: the reason is said" {
	local refused
	declare_queue "$q"
	cut_off 0 receive
	refused="stopped while disconnected: cannot connect to 127.0.0.1:$(cat proxy.out): Connection refused"
	[ "$(tail -n 1 it.err)" = "receive: $refused" ]
	cut_off 0 worker true
	refused="stopped while disconnected: cannot connect to 127.0.0.1:$(cat proxy.out): Connection refused"
	[ "$(tail -n 1 it.err)" = "worker: $refused" ]
}

# The program empties the queue, slowly, and the queue's leader stops in the middle.
# It needs a fixed prefetch, or the leader may stop during a new subscription, which times out instead.
pause_leader() { # LINE COMMAND...
	local line=$1
	shift
	seq 40000 | send -q "$q" -l
	spawn it "$@"
	await 20 eval '[ "$(depth "$q")" -lt 40000 ]'
	"$broker" ctl eval "sys:suspend('${VHOST}_$q')."
	await_log "$line" it.err 30
	"$broker" ctl eval "sys:resume('${VHOST}_$q')."
}

# For the broker it has no messages then, and no consumers.
@test "a quorum queue whose leader does not answer is not empty" {
	need_control ctl vhosts
	queue declare --queue-type=quorum "$q"
	queue declare "$q.to"
	pause_leader "receive: cannot tell whether queue '$q' is empty: it has no leader, or is too busy to answer; waiting" \
		receive -p 512 --rate 500 --until-empty -q "$q"
	kill -TERM "$it_pid"
	expect_status 1 it
	queue purge "$q"
	pause_leader "move: cannot tell whether queue '$q' is empty: it has no leader, or is too busy to answer" \
		move -p 2000 --rate 500 "$q" "$q.to"
	# Whether the leader answers again before move ends decides whether its acks are in doubt.
	await_end "$it_pid" 60
	if grep -q 'in-doubt=[1-9]' it.err; then expect_status 75 it; else expect_status 1 it; fi
}

@test "fewer than were asked for while there is no connection: 1, and the reason" {
	local why
	declare_queue "$q"
	cut_off 1 receive -c 3
	why="there is no connection: cannot connect to 127.0.0.1:$(cat proxy.out): Connection refused"
	[ "$(tail -n 1 it.err)" = "receive: no message arrived within $limit s; disconnected: ${why#*connection: }" ]
	cut_off 1 worker -c 3 true
	why="there is no connection: cannot connect to 127.0.0.1:$(cat proxy.out): Connection refused"
	[ "$(tail -n 1 it.err)" = "worker: no message arrived; disconnected: ${why#*connection: }" ]
}

@test "no connection before the time limit: 69, and each program says why" {
	local why='cannot connect to 127.0.0.1:1: Connection refused' away=amqp://127.0.0.1:1
	run -69 worker -u $away -W 0.3
	[ "$output" = "worker: could not subscribe within the time limit: $why" ]
	run -69 receive_logs -u $away -W 0.3
	[ "$output" = "receive_logs: could not subscribe within the time limit: $why" ]
	run -69 move -u $away --timeout 0.3 "$q" "$q.other"
	[ "$output" = "move: cannot move messages of queue '$q': no connection before the time limit: $why" ]
}

@test "a broker that does not answer before the time limit: 69, and whom it waited for" {
	spawn_proxy
	pause_proxy
	run -69 receive -u "$through$vhost" -W 0.5
	[[ $output == "receive: "*": no answer from 127.0.0.1:$(cat proxy.out) so far" ]]
	run -69 worker -u "$through$vhost" -W 0.5
	[[ $output == "worker: "*": no answer from 127.0.0.1:$(cat proxy.out) so far" ]]
}
