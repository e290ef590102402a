# shellcheck shell=bash
# SPDX-License-Identifier: MIT
# RabbitMQ 4.4 closes a connection over large replies to basic.get, so scans subscribe there wherever that is harmless.
# shellcheck disable=SC2154 # variables of spawn_proxy and add_guest

bats_require_minimum_version 1.5.0
load ../broker

setup_file() { new_vhost; }
teardown() { end_spawned; }

setup() {
	cd "$BATS_TEST_TMPDIR" || return
	q=scan_subscription_$BATS_TEST_NUMBER
	queue declare "$q.to"
}

# Sets url to the broker behind two proxies: one reports this version, and one notes subscriptions in the file "trace".
pose_as() { # VERSION
	spawn_proxy --trace trace
	rm proxy.out
	AMQP_URL=$through$vhost spawn_proxy --product "RabbitMQ/$1"
	url=$through$vhost
}

subscribes() { : >trace && "$@" && grep -qx subscribed trace; } # COMMAND...
uses_get() { : >trace && "$@" && ! grep -qx subscribed trace; } # COMMAND...

@test "on 4.4, every scan subscribes to a classic queue, and keeps its order" {
	pose_as 4.4.2
	fill "$q" 30 --queue-type classic --max-length 100
	subscribes receive -u "$url" -q "$q" --peek >got
	seq 30 | cmp - got
	subscribes expect -u "$url" -q "$q" -W 60 -- send -q "$q" -H k=a 31
	subscribes move -u "$url" --filter 'body~1*' "$q" "$q.to"
	subscribes move -u "$url" "$q" "$q.to"
	get_pika "$q.to" 31 | cmp - <(seq 31 | grep ^1; seq 31 | grep -v ^1)
	[ "$(depth "$q")" = 0 ]
}

@test "on 4.4, a peek at several classic queues shows each message once" {
	pose_as 4.4.2
	fill "$q.plain" 5 --queue-type classic
	fill "$q.limited" 5 --queue-type classic --max-length 100
	fill "$q.temporary" 5 --queue-type classic --auto-delete
	run -0 --separate-stderr receive -u "$url" -q "$q.plain" -q "$q.limited" -q "$q.temporary" --peek -J
	[ "${#lines[@]}" = 15 ]
	[[ $output != *'"redelivered":true'* ]]
	[ -z "$stderr" ]
}

@test "before 4.4, only a long plain move subscribes to a classic queue" {
	pose_as 4.3.6
	fill "$q" 1000 --queue-type classic
	uses_get receive -u "$url" -q "$q" --peek -c 10
	uses_get move -u "$url" --dry-run "$q" "$q.to" >/dev/null
	subscribes move -u "$url" "$q" "$q.to"
	uses_get move -u "$url" -c 10 "$q.to" "$q"
}

@test "on 4.4, a scan of two messages and one with --read-only declare nothing, and use basic.get" {
	pose_as 4.4.2
	fill "$q" 5 --queue-type classic
	uses_get receive -u "$url" -q "$q" --peek -c 2
	uses_get receive -u "$url" -q "$q" --peek --read-only >got
	seq 5 | cmp - got
}

@test "on 4.4, an auto-delete queue survives a peek and a move" {
	pose_as 4.4.2
	fill "$q" 5 --auto-delete
	uses_get receive -u "$url" -q "$q" --peek
	uses_get move -u "$url" -c 4 "$q" "$q.to"
	await_depth 60 1 "$q"
}

@test "on 4.4, a peek shows a classic queue behind its single active consumer" {
	pose_as 4.4.2
	fill "$q" 6 --queue-type classic --single-active-consumer
	spawn active worker -q "$q" -p 1 --grace 0 -- sleep 600
	await_depth 60 5 "$q"
	uses_get receive -u "$url" -q "$q" --peek >got
	seq 2 6 | cmp - got
}

# bats test_tags=timing
@test "on 4.4, a move goes on with basic.get when a single active consumer takes over" {
	pose_as 4.4.2
	rm proxy.out
	AMQP_URL=$url spawn_proxy --stall 60.30:2 # the first basic.cancel
	fill "$q" 30 --queue-type classic --single-active-consumer
	spawn mover move -u "$through$vhost" "$q" "$q.to"
	await_log stalling proxy.err
	pause_proxy
	spawn active worker -q "$q" -p 1 --grace 0 -- sleep 600
	await_consumers 60 2 "$q"
	kill -CONT "$proxy_pid"
	expect_status 0 mover
	[ "$(depth "$q.to")" = 29 ]
}

@test "on 4.4, a login that may only read peeks with basic.get" {
	need_control ctl
	fill "$q" 5 --queue-type classic
	add_guest rmq-test-scan-subscription '' '' '.*'
	AMQP_URL=$guest_url pose_as 4.4.2
	uses_get receive -u "$url" -q "$q" --peek >got 2>err
	delete_guest rmq-test-scan-subscription
	seq 5 | cmp - got
	[ ! -s err ]
}
