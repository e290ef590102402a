#!/usr/bin/env bats
# SPDX-License-Identifier: MIT
# worker -e, and what consumers say of a queue that has vanished.
# shellcheck disable=SC2016,SC2154 # code for other shells; variables of run and spawn

bats_require_minimum_version 1.5.0
load ../broker

setup_file() { new_vhost; }

setup() {
	cd "$BATS_TEST_TMPDIR" || return
	name=exchange_$BATS_TEST_NUMBER
	touch log
	install /dev/stdin note <<<$'#!/bin/sh\necho "$AMQP_ROUTING_KEY $(cat)" >>log'
}

teardown() {
	touch go
	end_spawned
}

start_worker() { # OPTION... COMMAND
	rm -f ready
	spawn w worker --notify-fd 9 "$@" 9>ready
	await 10 test -s ready
}

logged() { [ "$(wc -l <log)" -ge "$1" ]; } # N

# The program reconnects only after the command has run.
during_outage() { # PID COMMAND...
	need_control ctl vhosts
	kill -STOP "$1"
	"$broker" ctl close_all_connections -p "$VHOST" 'closed by a test'
	"${@:2}"
	kill -CONT "$1"
}

delete_unused() { await_consumers 60 0 "$1" && drop "$1"; } # QUEUE

@test "a temporary queue gets the messages of each key from the moment of readiness" {
	start_worker -e amq.topic -r 'kern.*' -r '*.critical' -c 3 --job-timeout 1m --joblog jobs --joblog-format json ./note
	for key in kern.info app.info app.critical kern.critical; do emit_log_topic -e amq.topic $key x; done
	expect_status 0 w
	[ "$(<log)" = $'kern.info x\napp.critical x\nkern.critical x' ]
	[ ! -s w.err ]
	queue=$(jq -r .queue jobs | sort -u)
	[[ $queue == amq.gen-* ]]
	await 10 eval '! depth "$queue"'
}

@test "the exchange follows the rules of receive-logs" {
	run -64 worker -e "$name" -r key ./note
	[[ $output == *"exchange '$name' does not exist, so its application must start first (to wait for it, add --declare=passive --keep-trying); to create it, add --type=direct or --type=topic"* ]]
	run -64 worker -e "$name" -q "$name" -r key ./note
	[[ $output == *"must start first; to create it, add --type=direct or --type=topic"* ]]
	run -67 worker -e "$name" --declare passive ./note
	run -64 worker -e "$name" --type direct ./note
	[[ $output == *'needs at least one routing key (-r)'* ]]
	run -0 worker -e "$name" --type direct --durable -r key --idle-timeout 1ms ./note
	peer exchange "$name" direct '{"durable": true}'
	run -64 worker -e "$name" ./note
	[[ $output == *"'$name' is a direct exchange, which has no wildcard: name the routing keys"* ]]
	run -78 worker -e "$name" --type topic -r key ./note
	[[ $output == *"'$name' is a direct exchange; add --type=direct" ]]

	peer exchange "$name.topic" topic
	start_worker -e "$name.topic" -c 1 ./note
	send -e "$name.topic" -r any.key x
	expect_status 0 w
	[ "$(<log)" = 'any.key x' ]
}

@test "what cannot work is 64, and creates nothing" {
	peer exchange "$name" headers
	while IFS='|' read -r options expected; do
		eval "run -64 worker $options" </dev/null
		[[ $output == *"$expected"* ]] || { echo "$options: $output"; false; }
	done <<-EOF
		-r key cat|--routing-key needs --exchange
		--setup -r key|--routing-key needs --exchange
		--type topic cat|--type needs --exchange
		-e '' cat|the default exchange takes no bindings; use -q QUEUE without -e
		-e amq.fanout -q $name -q b cat|--exchange binds one queue; for several, omit -e and -r, after: queue bind QUEUE EXCHANGE KEY
		-e $name cat|a headers exchange ignores keys; use -q QUEUE without -e and -r, after: queue bind QUEUE $name --arg NAME=VALUE
		-e amq.match -q $name -r a=b --setup|queue bind QUEUE amq.match
		-e amq.fanout --setup|--setup needs a queue that outlives the worker: name one with -q
		-e amq.fanout --attempts 2 cat|--attempts needs a queue that outlives
		-e amq.fanout --delays 1m cat|--delays needs a queue that outlives
		-e amq.fanout --hold 1 cat|--hold needs a queue that outlives
		-e amq.fanout --retry-type classic cat|--retry-type needs a queue that outlives
		-e amq.fanout --once file cat|--once needs a queue that outlives
		-e amq.fanout --until-empty cat|--until-empty and --until-done need a queue that outlives the worker: name one with -q
		-e amq.fanout --until-done cat|--until-done need a queue that outlives
		-e amq.fanout --queue-type quorum cat|--queue-type needs a queue that outlives
	EOF
	run ! depth "$name"
	run ! depth task_queue
}

@test "a list of keys, as amqp-consume takes it, gets a warning" {
	run -0 worker -e amq.topic -r a.x,b.x --idle-timeout 1ms ./note
	[ "$output" = "worker: warning: 'a.x,b.x' is bound as one key; repeat -r for several" ]
}

@test "a temporary queue survives a pause and a change of prefetch" {
	spawn_proxy --trace trace
	peer exchange "$name" fanout
	# Only quick jobs raise the prefetch, and on a busy machine the start of a process is too slow for that.
	AMQP_URL=$through$vhost start_worker -e "$name" --resident sh -c 'while read -r id envelope; do
		body=${envelope##*\"payload\":\"}; echo "${body%%\"*}" >>log; echo "$id 0" >&3; done'
	seq 300 | send -l -e "$name"
	await 30 logged 300
	[ "$(grep -c subscribed trace)" -gt 1 ]
	kill -USR1 "$w_pid"
	await_log paused w.err
	seq 301 310 | send -l -e "$name"
	kill -USR1 "$w_pid"
	await 30 logged 310
	[ "$(sort -n log)" = "$(seq 310)" ]
	[ "$(<w.err)" = $'worker: paused\nworker: resumed' ]
}

@test "a pause that comes while the exchange's type is looked up takes effect" {
	peer exchange "$name" fanout
	spawn_proxy --stall 40.10:1
	AMQP_URL=$through$vhost spawn w worker -e "$name" ./note
	await 10 catches_signals "$w_pid"
	kill -USR1 "$w_pid"
	await_log '^worker: paused$' w.err
}

@test "a failed job returns to the temporary queue" {
	start_worker -e amq.topic -r "$name" sh -c '! mkdir once 2>/dev/null && ./note'
	send -e amq.topic -r "$name" x
	await 30 logged 1
	grep -q 'without limit: a temporary queue has no retry queues (name a queue with -q, and give --attempts)$' w.err
}

@test "after a lost connection a temporary queue is bound again, and the gap is reported" {
	start_worker -e amq.topic -r "$name" sh -c './note; until [ -e go ]; do sleep 0.1; done'
	send -e amq.topic -r "$name" before
	await 10 logged 1
	during_outage "$w_pid" true
	await_log '^worker: reconnected after .*; messages published meanwhile were not received$' w.err
	grep -q '; the messages that were waiting in the temporary queue are lost$' w.err
	run ! grep 'delivered again\|vanished' w.err
	send -e amq.topic -r "$name" after
	touch go
	await 10 logged 2
	[ "$(<log)" = "$name before"$'\n'"$name after" ]
}

@test "a named queue that vanished is bound again" {
	start_worker -e amq.topic -r "$name" -q "$name" -c 1 ./note
	during_outage "$w_pid" delete_unused "$name"
	await_log reconnected w.err
	grep -qx "worker: warning: queue '$name' had vanished, and is created and bound again: it has lost its messages and any other bindings and arguments" w.err
	run ! grep meanwhile w.err
	send -e amq.topic -r "$name" x
	expect_status 0 w
}

@test "--setup binds the queue, and a retry reaches no other queue" {
	for type in quorum classic; do
		options=(-e "$name.$type" -r order.new -q "$name.$type" --delays 100ms --hold 0 --retry-type "$type")
		run -0 worker --setup "${options[@]}" --type topic --durable
		[ -z "$output" ]
		declare_queue "$name.other"
		peer bind "$name.other" "$name.$type" '#'
		send -e "$name.$type" -r order.new "$type"
		run -0 worker "${options[@]}" --max-jobs 2 sh -c "! mkdir $type 2>/dev/null && ./note"
		[ "$(receive -q "$name.other" --until-empty)" = "$type" ]
	done
	[ "$(<log)" = $'order.new quorum\norder.new classic' ]
}

# bats test_tags=oldbroker
@test "a lasting queue on a transient exchange gets a warning where a restart can unbind it" {
	peer exchange "$name" fanout
	run -0 worker --setup -e "$name" -q "$name"
	if limits_classic; then [[ $output == *"exchange '$name' is transient"* ]]; else [ -z "$output" ]; fi
	run -0 worker -e "$name" -q "$name" --until-empty cat
	if limits_classic; then [[ $output == *"exchange '$name' is transient"* ]]; else [ -z "$output" ]; fi
}

@test "without -e, each consumer warns of a queue that vanished, and only then" {
	for line in "receive -q $name" "receive -q $name --arg x-max-length=9" "worker -q $name cat" 'worker cat'; do
		queue=$name
		[[ $line == *-q* ]] || queue=task_queue
		# shellcheck disable=SC2086
		spawn c $line
		await_consumers 30 1 "$queue"
		during_outage "$c_pid" true
		await_log reconnected c.err
		run ! grep vanished c.err
		during_outage "$c_pid" delete_unused "$queue"
		await_log ": warning: queue '$queue' had vanished, and is created again: it has lost its messages, bindings and arguments$" c.err
		send -q "$queue" x
		await_log x c.out
		end_spawned
		drop "$queue"
	done
}

# bats test_tags=harm
@test "a pager works through a restart of the broker" {
	need_control stop start
	start_worker -e "$name" --type topic -r '*.critical' ./note
	"$broker" stop
	"$broker" start 3>&-
	await_log 'messages published meanwhile were not received' w.err
	emit_log_topic -e "$name" --require-route kern.critical fire
	await 10 logged 1
	[ "$(<log)" = 'kern.critical fire' ]
}
