# SPDX-License-Identifier: MIT
# --delay and --at: messages that wait in the broker. tests/faults/delay.bats kills it meanwhile.

bats_require_minimum_version 1.5.0
load ../broker

setup_file() { new_vhost; }
setup() { cd "$BATS_TEST_TMPDIR" || return; }
teardown() { end_spawned; }

# bats test_tags=slow,timing
@test "the shorter delay comes first, with all that the message had" {
	send -q later --delay 5 -H n:int=5 --message-id a --priority 3 five
	send -q later --delay 2s two
	send -q later --delay 0 none
	receive -q later -c 3 --timeout 60 -J >got
	[ "$(jq -r .payload got)" = $'none\ntwo\nfive' ]
	[ "$(jq -c '[.exchange, .routing_key]' got | sort -u)" = '["","later"]' ]
	tail -n 1 got >last
	[ "$(json '[it["properties"][k] for k in ("message_id", "priority", "delivery_mode")]' last)" = '["a", 3, 2]' ]
	[ "$(json 'it["properties"]["headers"]["n"]' last)" = 5 ]
}

# bats test_tags=slow
@test "nothing comes early, from work-publish neither" {
	local begin=${EPOCHREALTIME/./}
	work-publish --delay 3 x
	receive -q task_queue -c 1 --timeout 60
	[ $((${EPOCHREALTIME/./} - begin)) -ge 3000000 ]
}

@test "an exchange gets the routing key that was asked for" {
	queue declare seen
	queue bind seen amq.topic 'order.*'
	seq 3 | send -l -e amq.topic -r order.new --delay 1
	run -0 --separate-stderr receive -q seen -c 3 --timeout 60 -F '%e %r %s\n'
	[ "$output" = $'amq.topic order.new 1\namq.topic order.new 2\namq.topic order.new 3' ]
}

# bats test_tags=slow
@test "--at: a time of day, and a date" {
	local format due
	for format in %T '%F %T'; do
		due=$((EPOCHSECONDS + 4))
		send -q at --at "$(date -d "@$due" "+$format")" "$format"
		[ "$(receive -q at -c 1 --timeout 60)" = "$format" ]
		[ "$(date +%s)" -ge "$due" ]
	done
}

@test "what was delayed once can be delayed again" {
	send -q delay_again --delay 1 x
	receive -q delay_again -c 1 --timeout 60 -J >got
	grep -q x-death got
	send -J -f got -q delay_again --delay 1
	[ "$(receive -q delay_again -c 1 --timeout 60)" = x ]
}

# bats test_tags=slow
@test "one that died afterwards goes back to its queue, not to where it waited" {
	queue declare --dead-letter-exchange '' --dead-letter-routing-key buried --message-ttl 1ms ill
	queue declare buried
	send -q ill --delay 1 x
	await_depth 60 1 buried
	run -0 move --dry-run --to-origin buried
	[[ $output == "1 bytes to queue 'ill' (id "*')' ]]
	send -q well --delay 1 x
	await_depth 60 1 well
	run move --dry-run --to-origin well
	[[ $output != *rmq-delay* ]]
}

# A removed binding stands in for one that another client is still creating.
# bats test_tags=slow
@test "a message is sent again until the binding of its delay queue takes effect" {
	local q=unbound
	declare_queue "$q"
	mkfifo lines
	spawn sender send -q "$q" --delay 0 -l -f lines
	exec 4>lines
	echo first >&4
	receive -q "$q" -c 1 -W 60
	queue unbind "rmq-delay.queue.$q" rmq-delay.due "$(printf '*.%.0s' {1..23})rmq-delay.queue.$q"
	echo second >&4
	exec 4>&-
	expect_status 0 sender
	grep 'refused a message' sender.err
	[ "$(receive -q "$q" -c 1 -W 60)" = second ]
	[ "$(depth "$q")" = 0 ]
}

@test "a sender that cannot bind its delay queue gives 67" {
	declare_queue unbindable
	declare_queue rmq-delay.queue.unbindable
	run -67 send -q unbindable --delay 0 --declare=none x
	[[ $output == *NO_ROUTE* ]]
}

@test "what cannot be delayed is refused" {
	run -65 send -q later --delay 1 --expiration 1s x
	[ "$output" = "send: cannot send the message: a message with an expiration cannot be delayed" ]
	run -65 send -q later --delay 1 -H 'CC:json=["a"]' x
	[ "$output" = "send: cannot send the message: a message with a CC or BCC header cannot be delayed" ]
	run -67 send -r nowhere --delay 1 x
	[[ $output == *"cannot find queue 'nowhere'"* ]]
}

@test "amq.default is explained, and a missing amq. exchange fails before a delayed message is lost" {
	local q=aliased
	local warning="warning: in AMQP the default exchange is not named 'amq.default'; use an empty name, or give only the queue"
	for delay in '' --delay=1; do
		run -67 send -e amq.default -r "$q" ${delay:+"$delay"} x
		[ "${lines[0]}" = "send: $warning" ]
		[[ ${lines[1]} == "send: cannot find exchange 'amq.default': NOT_FOUND"* ]]
	done
	run -67 send -e amq.topics -r "$q" --delay 1 x
	run queue declare "$q.dlx" --dead-letter-exchange amq.default
	[[ ${lines[0]} == *": $warning" ]]
}

@test "--declare=none uses a delay queue that has other arguments" {
	send -q customized --delay 1 first
	receive -q customized -c 1 --timeout 60
	drop rmq-delay.queue.customized
	declare_queue rmq-delay.queue.customized \
		'{"x-message-ttl": 0, "x-dead-letter-exchange": "", "x-dead-letter-routing-key": "customized"}'
	queue bind rmq-delay.queue.customized rmq-delay.due '#.customized'
	run -78 send -q customized --delay 1 refused
	send -q customized --delay 1 --declare=none second
	[ "$(receive -q customized -c 1 --timeout 60)" = second ]
}

@test "the manual's commands show a delayed message and cancel it" {
	send -q cancelled --delay 10m --message-id ID 'call back'
	send -q cancelled --delay 10m --message-id other 'go home'
	run -0 sh -ec "$(grep '^rmq .* rmq-delay.512s' "$BATS_TEST_DIRNAME/../../docs/recipes.md")"
	[[ $output == *'call back'*'discarded 1'* ]]
	run -0 receive -q rmq-delay.512s --peek
	[[ $output == *'go home'* && $output != *'call back'* ]]
	queue purge rmq-delay.512s
}

# bats test_tags=slow
@test "--delay with --declare=none creates the delay queues, but not the destination" {
	local q=undeclared
	run -67 send -q "$q" --delay 1 --declare=none x
	queue declare "$q"
	send -q "$q" --delay 1 --declare=none x
	[ "$(receive -q "$q" -c 1 -W 60)" = x ]
}
