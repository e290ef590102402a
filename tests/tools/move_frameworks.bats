# shellcheck shell=bash
# SPDX-License-Identifier: MIT
# move --routing-key-from and --exchange-from, and the recipes for the failed messages of frameworks.
# bats file_tags=slow

bats_require_minimum_version 1.5.0
load ../broker

setup_file() { new_vhost; }
teardown() { end_spawned; }

setup() {
	cd "$BATS_TEST_TMPDIR" || return
	q=move_frameworks_$BATS_TEST_NUMBER
	for name in "$q" "$q.a" "$q.b"; do queue declare "$name"; done
}

drain() { receive -q "$1" --until-empty "${@:2}"; }

@test "NServiceBus: each message goes to the queue in its header, and one without it stays" {
	for to in a b a; do
		send -q "$q" -H NServiceBus.FailedQ="$q.$to" -H NServiceBus.ExceptionInfo.Message=boom \
			-H NServiceBus.EnclosedMessageTypes=Sales.PlaceOrder "to $to"
	done
	send -q "$q" --message-id m4 other
	run -65 move --routing-key-from NServiceBus.FailedQ --unset 'NServiceBus.ExceptionInfo.*' "$q"
	[ "${lines[0]}" = "move: cannot move 1 message of queue '$q': field 'NServiceBus.FailedQ' is missing or null (message 'm4')" ]
	[ "$(drain "$q.a")" = $'to a\nto a' ]
	run -0 drain "$q.b" -F '%s %h'
	[[ $output == 'to b '*Sales.PlaceOrder* && $output != *ExceptionInfo* ]]
	[ "$(drain "$q")" = other ]
}

@test "Spring: exchange and key come from two headers, and a missing exchange keeps only its own message" {
	queue bind "$q.a" amq.topic "$q.#"
	spring() { send -q "$q" -H x-original-exchange="$1" -H x-original-routingKey="$2" -H x-exception-message=boom "$3"; }
	spring gone key lost
	spring amq.topic "$q.new" routed
	spring '' "$q.b" direct
	run -67 move --exchange-from x-original-exchange --routing-key-from x-original-routingKey "$q"
	[ "$(drain "$q.a" -F '%e %r %s')" = "amq.topic $q.new routed" ]
	[ "$(drain "$q.b")" = direct ]
	[ "$(drain "$q")" = lost ]
}

@test "Spring: --to-origin names the options that its headers need" {
	send -q "$q" -H x-original-exchange= -H x-original-routingKey="$q.b" direct
	for option in --to-origin --to-origin=exchange; do
		run -65 move "$option" "$q"
		[[ ${lines[0]} == *"; for Spring's headers, replace --to-origin with --exchange-from x-original-exchange --routing-key-from x-original-routingKey ("* ]]
	done
	queue purge "$q"
	send -q "$q" other
	run -65 move --to-origin "$q"
	[[ $output != *Spring* ]]
}

@test "Symfony: a transport is selected by its stamp, and the stamps of the failure go" {
	stamp='X-Message-Stamp-Symfony\Component\Messenger\Stamp'
	for transport in async mail; do
		send -q "$q" -H 'type=App\Message\Order' -H "$stamp\\RedeliveryStamp"'=[{"retryCount":3}]' \
			-H "$stamp\\SentToFailureTransportStamp=[{\"originalReceiverName\":\"$transport\"}]" "$transport"
	done
	move --filter "$stamp\\SentToFailureTransportStamp"'~*"async"*' \
		--unset '*FailureTransportStamp' --unset '*RedeliveryStamp' "$q" "$q.a"
	[ "$(drain "$q.a" -F '%s %h')" = 'async {"type":"App\\Message\\Order"}' ]
	[ "$(drain "$q")" = mail ]
}

@test "a field can be a path into the body, and mixes with -e and -r" {
	queue bind "$q.a" amq.direct "$q"
	queue bind "$q.b" amq.direct 17
	send -q "$q" '{"shard":17}'
	run -0 move --dry-run -e amq.direct --routing-key-from .shard "$q"
	[[ $output == "12 bytes to exchange 'amq.direct' with key '17' (id "*')' ]]
	move -e amq.direct --routing-key-from .shard "$q"
	[ "$(drain "$q.b")" = '{"shard":17}' ]
	send -q "$q" -H to=amq.direct x
	move --exchange-from to -r "$q" "$q"
	[ "$(drain "$q.a")" = x ]
}

@test "a value that cannot be a name stays" {
	send -q "$q" "$(printf %0256d 0)"
	run -65 move --routing-key-from body "$q"
	[[ $output == *"field 'body' is not UTF-8 of at most 255 bytes"* ]]
	[ "$(depth "$q")" = 1 ]
}

@test "a name has one source" {
	run -64 move -r key --routing-key-from to -e amq.topic "$q"
	[[ $output == *'--routing-key and --routing-key-from cannot be combined'* ]]
	run -64 move -e amq.topic --exchange-from to "$q"
	[[ $output == *'--exchange and --exchange-from cannot be combined'* ]]
	run -64 move --routing-key-from to "$q" "$q.a"
	run -64 move --routing-key-from '' "$q"
}
