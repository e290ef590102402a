# SPDX-License-Identifier: MIT
# What queue info observes of consumers. A case sets up several queues, which share the wait for statistics.
# bats file_tags=slow

bats_require_minimum_version 1.5.0
load ../broker
load queue_info

# From RabbitMQ 4.4 on, a quorum queue may list a cancelled consumer until its messages are settled.
may_list_cancelled() { [ "$1" = quorum ] && peer version | grep -qE '^(4\.[4-9]|4\.[1-9][0-9]|[5-9])'; } # TYPE

# bats test_tags=oldbroker
@test "one consumer works, one hangs, and one has cancelled" {
	for type in classic quorum; do
		fill "three_$type" 5000 --queue-type "$type"
		consume "three_$type" ack 1
		consume "three_$type" hold 1
		consume "three_$type" cancel 5
		fill "left_$type" 5 --queue-type "$type"
		consume "left_$type" cancel 5
		await_depth 60 0 "left_$type"
		consume "left_$type" ack 1
		fill "got_$type" 1 --queue-type "$type"
		consume "got_$type" get 1
	done
	shows_all_three() {
		says "$1" 'holds 1, no acks, idle for ' ' acks a second' || return
		[[ $output == *'consumers     hold, '*'  5 more are held by no listed consumer'*'Messages are held by hold at '* ]] ||
			{ may_list_cancelled "$type" && [[ $output == *' cancel, '*'Messages are held by '*'hold at '* ]]; }
	}
	shows_cancelled() {
		says "$1" 'holds 0' '  5 more are held by no listed consumer' ||
			{ may_list_cancelled "$type" && says "$1" 'holds 0' ' cancel, '; }
	}
	for type in classic quorum; do
		soon shows_all_three "three_$type"
		[[ $output != *'ack at '* ]]
		soon shows_cancelled "left_$type"
		[[ $output != *'no room'* ]] || { may_list_cancelled "$type" && [[ $output == *'held by cancel at '* ]]; }
		soon says "got_$type" 'consumers     1 is held by no listed consumer'
	done
}

@test "a worker that holds or keeps requeuing messages: its log and fleet are named" {
	for name in holding requeuing slow foreign; do fill "$name" 3 --queue-type classic; done
	spawn slow worker -q slow --exit-map 1=nack-requeue -- sh -c 'sleep 8; exit 1'
	spawn holding worker -q holding -- sleep 600
	spawn requeuing worker -q requeuing --fleet info -- sh -c 'echo no database >&2; exit 1'
	consume foreign hold 1
	for name in holding requeuing; do
		soon says "$name" "If an rmq worker's jobs are failing, its log says why, and so does 'rmq fleet -J NAME' for a worker with --fleet."
	done
	[[ $(rmq fleet -J info -c 1 -W 60) == *'"last_error"'*'exit status 1'* ]]
	soon says slow 'Messages were redelivered in the last few seconds, and none was acknowledged. If an rmq'
	soon says foreign 'A long job looks the same.'
	[[ $output != *fleet* ]]
}

# Quick jobs raise the prefetch. The long job then lasts until the worker is gone.
# bats test_tags=oldbroker
@test "workers that have yielded still hold their messages" {
	cat >handler <<-'END'
		while read -r id envelope; do
			case $envelope in *'"long"'*) exec cat >/dev/null ;; esac
			echo "$id 0" >&3
		done
	END
	queue declare --queue-type quorum yielded
	for name in first second; do spawn "$name" worker -q yielded --resident -- sh handler; done
	await_consumers 60 2 yielded
	{ seq 2000; printf 'long\n%.0s' {1..5000}; } | send -l -q yielded
	shows_yielded() {
		says "$1" 'out 0.0, delivered 0.0' 'its log says why' || return
		if may_list_cancelled quorum && [[ $output == *'consumers     worker['* ]]; then return; fi
		[[ $output == *'an rmq worker that has unsubscribed'* ]] &&
			grep -E '^consumers +[0-9]+ (is|are) held by no listed consumer' <<<"$output"
	}
	soon shows_yielded yielded
}

@test "a shared channel has joint figures, and is fetched once" {
	fill crowded 100 --queue-type classic
	consume crowded crowd 1
	soon says crowded 'channel of 100 consumers holds 100, no acks' 'held by the channel of crowd at ' ' and 97 more, '
	[[ $output != *'no listed consumer'* ]]
	queue info -v crowded 2>requests
	grep /api/channels/ requests
	[ -z "$(grep GET requests | sort | uniq -d)" ]
}

# bats test_tags=oldbroker
@test "a hung consumer whose prefetch is per channel, as Celery's is" {
	limits_classic || skip 'RabbitMQ 4.3 has no prefetch per channel'
	fill celery 10 --queue-type classic
	consume celery hold 4 channel
	soon finds celery at_prefetch
	soon says celery 'holds 4, no acks' 'no room for another message'
}

@test "one consumer holds everything, or is the single active one" {
	fill greedy 300 --queue-type classic
	fill capped 2100 --queue-type quorum
	fill shared 4100 --queue-type quorum
	fill single 3 --queue-type quorum --single-active-consumer
	for name in greedy capped shared shared; do consume "$name" hold 0; done
	await_depth 60 0 greedy
	consume greedy ack 0
	consume single hold 1
	consume single hold 1
	soon says greedy 'consumers 2' 'One consumer, ' 'has no prefetch limit of its own, and holds 300 unacknowledged messages.'
	soon finds greedy 'not_acknowledging no_prefetch'
	soon says capped 'holds 2000 unacknowledged messages.' 'no room'
	soon says shared 'unacked 4000' 'holds 2000 unacknowledged'
	soon says single 'consumers 1 active, 1 waiting' 'holds 1,' 'no room'
}

@test "consumers that requeue, reject, drain, fall behind or do not acknowledge" {
	for name in requeue reject ack; do
		fill "$name" 5000 --queue-type classic
		consume "$name" "$name" 1
	done
	for name in behind careless idle; do queue declare --queue-type classic "$name"; done
	fill mixed 5000 --queue-type classic
	for behaviour in requeue requeue ack; do consume mixed "$behaviour" 1; done
	fill half 5000 --queue-type classic
	consume half reject-half 1
	consume behind ack 1
	seq 20000 >numbers
	spawn sender sh -c 'exec send -l -q behind --delay 1s --rate 60 <numbers'
	consume careless no-ack 1
	consume idle ack 1
	soon says requeue 'Messages are redelivered ' ' times a second, and none is acknowledged.'
	[[ $output != *'no room'* ]]
	soon says mixed 'fewer are acknowledged.'
	soon says reject 'Consumers get ' ' messages a second, and have acknowledged none in the last few seconds.'
	for name in ack behind; do
		soon says "$name" 'Consumers are busy with ' " messages a second; 'queue stat --watch' shows whether the backlog shrinks."
		[[ $output != *drain* && $output != *'acknowledged none'* ]]
	done
	loses_half() { [[ $(queue info "$1") =~ out\ ([1-9][0-9]*)\..,\ delivered\ ([0-9]+) ]] && ((BASH_REMATCH[2] > BASH_REMATCH[1])); }
	soon loses_half half
	soon says careless ', does not acknowledge' 'A consumer does not acknowledge, so the messages sent to it are lost if it fails.'
	[[ $output != *prefetch* ]]
	soon says idle 'findings      No problem was found with alarms, consumers, held messages, limits, dead-letter routes or policies on retry queues.'
}

# shellcheck disable=SC2154 # set by spawn
@test "a consumer without acks that has stopped reading" {
	queue declare --queue-type classic blocked
	consume blocked no-ack 0
	await_consumers 60 1 blocked
	kill -STOP "$blocked_pid"
	printf '%020000d\n' {1..2000} | send -l -q blocked
	soon says blocked 'Messages are ready, but no consumer has taken one in the last few seconds.'
}

@test "another user's connection is not taken for an expired password" {
	need_control ctl
	fill foreign 3 --queue-type classic
	consume foreign hold 1
	consume foreign hold 1
	add_guest rmq-test-info_manager
	"$broker" ctl set_user_tags rmq-test-info_manager management
	soon says foreign 'Messages are held by hold at ' ', hold at '
	printf '#!/bin/sh\nmkdir asked && echo secret\n' >password
	chmod +x password
	AMQP_URL=${guest_url/:secret/} run -0 queue info -v --password-command ./password foreign
	delete_guest rmq-test-info_manager
	[[ $output == *'name unknown'*'holds unknown'*'Messages are held, with no'* && $output != *mkdir* && $output != *'not possible'* ]]
	[ "$(grep -cE '/api/(connections|channels)/' <<<"$output")" -eq 1 ]
}
