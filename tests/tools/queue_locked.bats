# SPDX-License-Identifier: MIT
# Another connection's exclusive queue exists and accepts messages, although the broker refuses to declare it.

bats_require_minimum_version 1.5.0
load ../broker

setup_file() { new_vhost; }
teardown() { end_spawned; }

setup() {
	cd "$BATS_TEST_TMPDIR" || return
	q=locked$BATS_TEST_NUMBER
	export AMQP_MANAGEMENT_URL=http://127.0.0.1:1 no_proxy='*'
	spawn owner receive -q "$q" -x --chat=always
	await_log Waiting owner.out
}

arrives() { await_log "Received $1" owner.out 30; } # BODY

@test "send delivers, also on a terminal, with a delay and from the spool" {
	run -0 send -q "$q" plain
	[ -z "$output" ]
	arrives plain
	run -0 on_terminal "send -q $q typed"
	[[ $output != *created* ]]
	arrives typed
	send -q "$q" --declare=passive passive
	arrives passive
	send -q "$q" --delay 1s delayed
	arrives delayed
	send -q "$q" -u amqp://127.0.0.1:1 --connect-timeout 0.1 --spool spool spooled
	spool flush spool
	arrives spooled
}

@test "a sender that needs certain settings is refused" {
	run -78 send -q "$q" --declare=strict x
	run -78 send -q "$q" -x x
	run -78 work-publish -q "$q" x
	[ "$output" = "work-publish: cannot declare queue '$q': it is exclusive to another connection, and so not durable (accept it with --declare=passive)" ]
	work-publish -q "$q" --declare=passive accepted
	arrives accepted
	run -78 queue declare "$q"
}

@test "move and rpc-call deliver" {
	send -q source moved
	move source "$q"
	arrives moved
	[ "$(depth source)" -eq 0 ]
	spawn caller rpc-call -q "$q" called
	arrives called
}

@test "the queue exists, but AMQP cannot count it" {
	queue wait "$q"
	queue declare --must-exist "$q"
	queue declare --if-missing "$q"
	for condition in --empty --drained --messages=1 --consumers=1; do
		run -78 queue wait "$condition" "$q"
		[[ $output == "queue wait: cannot count queue '$q': RESOURCE_LOCKED"* ]]
	done
	run -3 queue check "$q"
	[[ $output == "QUEUE UNKNOWN - $q: ready unknown, consumers unknown (RESOURCE_LOCKED"* ]]
	run -0 queue info "$q"
	[[ $output == *'ready unknown, unacked unknown, consumers unknown'* ]]
}

# bats test_tags=slow
@test "check gets the counts from the management API" {
	need_control management
	AMQP_MANAGEMENT_URL=$("$broker" management-url)
	is_counted() { queue check --min-consumers 1 "$q" || ! sleep 0.5; }
	await 60 is_counted
}
