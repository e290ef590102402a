# shellcheck shell=bash
# SPDX-License-Identifier: MIT
# The queues that end with a connection: a listener's temporary queue, and a named one with --exclusive.
# shellcheck disable=SC2154 # variables of run and of the helpers

bats_require_minimum_version 1.5.0
load ../broker

setup_file() { new_vhost; }

setup() {
	cd "$BATS_TEST_TMPDIR" || return
	q=q$BATS_TEST_NUMBER x=x$BATS_TEST_NUMBER user=rmq-test-temporary-queue
	exchange declare "$x" fanout
}

teardown() {
	end_spawned
	[ -z "${guest_url:-}" ] || delete_guest "$user"
}

start_listener() { # OPTION...
	spawn listener receive -e "$x" --chat=always "$@"
	await_log Waiting listener.out
}

# Prints the arguments of the temporary queues.
arguments() { "$broker" ctl list_queues -p "$VHOST" name arguments | grep '^amq[.]gen'; }

# bats test_tags=oldbroker
@test "under a policy that rejects, a stalled read-only listener causes no nack and no dead letter" {
	need_control ctl vhosts
	exchange declare "$x.dead" fanout
	queue declare "$q.dead"
	queue bind "$q.dead" "$x.dead"
	"$broker" ctl set_policy -p "$VHOST" --apply-to queues limit '^amq[.]gen' \
		"{\"max-length\": 2, \"overflow\": \"reject-publish\", \"dead-letter-exchange\": \"$x.dead\"}"
	start_listener --read-only -p 1
	kill -STOP "$listener_pid"
	for n in {1..6}; do publish_pika "$x" '' "$n"; done
	kill -CONT "$listener_pid"
	await_log 'Received 6' listener.out
	"$broker" ctl clear_policy -p "$VHOST" limit
	run -1 grep 'Received 3' listener.out
	[ "$(depth "$q.dead")" -eq 0 ]
	[ ! -s listener.err ]
}

@test "only --read-only adds those arguments, and --arg overrides them" {
	need_control ctl vhosts
	start_listener
	[[ $(arguments) != *x-overflow* && $(arguments) != *x-dead-letter-exchange* ]]
	end_spawned
	start_listener --read-only --arg x-overflow=reject-publish --arg x-dead-letter-exchange=mine
	arguments | grep reject-publish | grep mine
}

# bats test_tags=oldbroker
@test "a read-only listener needs no more permissions than any other" {
	local name
	need_control ctl vhosts
	for name in '^amq[.]gen-[A-Za-z0-9_-]{22}$' '^amq[.]gen-(?!0{22})'; do
		add_guest "$user" "$name" "$name" "$name|^$x\$"
		start_listener --read-only -u "$guest_url" -c 1
		arguments | grep drop-head >found
		if [[ $name == *'?!'* ]]; then run -1 grep x-dead-letter found; else grep 'amq[.]gen-0\{22\}' found; fi
		publish_pika "$x" '' hello
		expect_status 0 listener
		grep 'Received hello' listener.out
		[ ! -s listener.err ]
	done
	run -77 receive --read-only -u "$guest_url" -e "$x" --arg x-dead-letter-exchange=mine
	permit "$user" '' '' '.*'
	run -77 receive --read-only -u "$guest_url" -e "$x"
	[[ $output == *'cannot declare queue'*ACCESS_REFUSED* ]]
}

# bats test_tags=oldbroker
@test "a read-only listener gives up its own dead-letter exchange after any refusal, but not the user's" {
	local row
	for row in 404:67 406:78 530:77; do # the broker's reply code, and the exit status for it
		spawn_proxy --refuse-dlx "${row%:*}"
		start_listener --read-only -u "$through$vhost" -c 1
		publish_pika "$x" '' hello
		expect_status 0 listener
		grep 'Received hello' listener.out
		[ ! -s listener.err ]
		run "-${row#*:}" receive --read-only -u "$through$vhost" -e "$x" --arg x-dead-letter-exchange=mine
		[[ $output == *x-dead-letter-exchange* ]]
		end_spawned
		rm proxy.* listener.*
	done
}

# bats test_tags=oldbroker
@test "a refused deletion of the temporary queue changes no status" {
	need_control ctl vhosts
	add_guest "$user" '.*' '.*' '.*'
	start_listener -u "$guest_url" -c 1
	permit "$user" '' '' '.*'
	publish_pika "$x" '' hello
	expect_status 0 listener
	[ ! -s listener.err ]
	await 10 eval '! arguments'
}

# bats test_tags=timing
@test "a listener does not wait long for the deletion of its temporary queue" {
	can_delay || skip 'older brokers may need no deletion'
	spawn_proxy --stall 50.40:30
	start_listener -u "$through$vhost" -c 1
	publish_pika "$x" '' hello
	strictly expect_status 0 listener 6
	[ ! -s listener.err ]
}

# Sends SIGTERM while a proxy holds back the command's queue.declare (50.10) or queue.bind (50.20).
stop_in_setup() { # METHOD:SECS STATUS COMMAND...
	rm -f trace proxy.*
	spawn_proxy --trace trace
	rm proxy.*
	AMQP_URL=$through$vhost spawn_proxy --stall "$1"
	spawn listener env AMQP_URL="$through$vhost" "${@:3}"
	await_log stalling proxy.err
	kill -TERM "$listener_pid"
	strictly expect_status "$2" listener 4
}

# bats test_tags=timing
@test "a listener that ends before it is ready still deletes its temporary queue" {
	can_delay || skip 'older brokers may need no deletion'
	stop_in_setup 50.10:0.5 0 receive -e "$x"
	await_log deleted trace
	stop_in_setup 50.20:0.5 0 worker -e "$x" cat
	await_log deleted trace
	stop_in_setup 50.20:0.5 0 worker -q "$q" --fleet "$q" cat
	await_log deleted trace
	stop_in_setup 50.20:0.5 143 expect -e "$x" -W 60
	await_log deleted trace
}

# bats test_tags=timing,oldbroker
@test "a listener that never gets ready does not wait long at its end" {
	stop_in_setup 50.20:30 0 worker -e "$x" cat
}

# bats test_tags=timing
@test "a worker in a fleet waits only once for its two temporary queues" {
	local began
	can_delay || skip 'older brokers may need no deletion'
	spawn_proxy --stall 50.40:30
	spawn worker worker -u "$through$vhost" -e "$x" --fleet "$q" cat
	await 60 fleet -c 1 -W 60 "$q"
	began=$(now_ms)
	kill -TERM "$worker_pid"
	expect_status 0 worker
	[ $(($(now_ms) - began)) -lt 3900 ]
}

# bats test_tags=oldbroker
@test "a named queue is not deleted, even with --exclusive" {
	fill "$q" 2
	[ "$(receive -q "$q" -x --declare=passive -c 1)" = 1 ]
	receive-logs -e "$x" -q "$q" -x --declare=passive --until-empty
	depth "$q"
}

@test "a reconnect warns of the lost messages of an exclusive queue, but only if the run declared it" {
	local name
	need_control ctl vhosts
	queue declare "$q.found"
	queue declare "$q.assumed"
	spawn receiver receive -x -q "$q.receiver"
	spawn tap receive-logs -x -e "$x" -q "$q.tap"
	spawn worker worker -x -q "$q.worker" cat
	spawn found receive -x --declare=passive -q "$q.found"
	spawn assumed worker -x --declare=none -q "$q.assumed" cat
	spawn temporary receive -x -e "$x"
	await 60 eval "[ \$(\"$broker\" ctl list_consumers -p $VHOST | grep -cE '^($q|amq)') -eq 6 ]"
	run -1 grep warning.*exclusive ./*.err
	"$broker" ctl close_all_connections -p "$VHOST" test
	for name in receiver tap worker found assumed temporary; do await_log reconnected "$name.err"; done
	for name in receiver tap worker; do
		[ "$(grep -c "warning: exclusive queue '$q.$name' was deleted with the lost connection, and is created again: any messages that it held are lost" "$name.err")" -eq 1 ]
	done
	run -1 grep warning.*exclusive found.err assumed.err temporary.err
}
