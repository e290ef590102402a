# shellcheck shell=bash
# SPDX-License-Identifier: MIT
# What becomes of the records that a sender has read beyond its window.

# shellcheck disable=SC2154,SC2119 # assigned in follow.bash and by spawn; the arguments are optional

bats_require_minimum_version 1.5.0
load ../broker
load ../follow

records() { seq -f "%0$2.0f" "$1"; } # COUNT BYTES
queue_equals() { receive -q "$q" --until-empty | cmp - "$1"; } # FILE

# Starts a follower, pauses its proxy, and lets it read the file "burst" from its log.
follow_burst_in_outage() { # OPTION...
	echo first >app.log
	spawn sender send -u "$through$vhost" -q "$q" -l -f app.log --follow --report report "$@"
	arrives first
	pause_proxy
	cat burst >>app.log
	await 10 sleeps "$sender_pid"
}

start_on_pipe() { # OPTION...
	mkfifo fifo
	exec 7<>fifo
	spawn sender send -q "$q" -l -f fifo --connect-timeout 60 --report report "$@"
	echo first >&7
	arrives first
}

pipe_is_empty() { ! read -r -t 0 -u 7; }

stop_after_burst() { # COUNT BYTES
	records "$@" >burst
	timeout 60 cat burst >&7
	await 10 pipe_is_empty
	stop
	[ "$(reported in_doubt unsent)" = '0 0' ]
	queue_equals burst
}

# bats test_tags=timing
@test "a stopped follower sends the lines that it has read" {
	need_steady_broker
	spawn_proxy --delay 0.05
	for row in '800 200' '800 200 --checkpoint=state' '1100 10'; do
		read -r count bytes option <<<"$row"
		records "$count" "$bytes" >burst
		follow_burst_in_outage --transient ${option:+"$option"}
		kill "$sender_pid"
		kill -CONT "$proxy_pid"
		expect_status 143 sender
		queue_equals burst
	done
}

# bats test_tags=slow
@test "what a stopped follower cannot send in two seconds is unsent, and the next run sends it once" {
	need_steady_broker
	spawn_proxy --rate 8000
	records 800 200 >app.log
	start -u "$through$vhost" --report report
	await 10 holds 1 "$q"
	stop
	[ "$(reported in_doubt unsent)" = "0 $((800 - $(depth "$q")))" ]
	[ "$(reported unsent)" -gt 0 ]
	quietly_once
	queue_equals app.log
}

@test "a follower keeps the lines of a log that is truncated during an outage" {
	spawn_proxy --delay 0
	records 800 1000 >burst
	for option in '' --checkpoint=state; do
		follow_burst_in_outage ${option:+"$option"}
		: >app.log
		kill -CONT "$proxy_pid"
		await_depth 10 800 "$q"
		stop
		queue_equals burst
	done
}

# bats test_tags=slow
@test "a stop sends the large records of a pipe although confirms are late" {
	need_steady_broker
	spawn_proxy --delay 2
	start_on_pipe -u "$through$vhost"
	stop_after_burst 48 50000
}

# bats test_tags=timing
@test "a stop sends a pipe's records that are still in the input buffer" {
	spawn_proxy --delay 0.3
	start_on_pipe -u "$through$vhost"
	stop_after_burst 3000 4
}

# The reject file keeps the window in force during the stop.
# bats test_tags=slow
@test "the window grows as usual 15 seconds after a lost connection" {
	need_steady_broker
	spawn_proxy --silence 60.80
	local first=$through first_pid=$proxy_pid
	rm proxy.out
	spawn_proxy --delay 0.5
	start_on_pipe -u "$first,${through##*@}$vhost" --reject-file rejects
	kill "$first_pid"
	arrives first
	sleep 15
	stop_after_burst 900 4000
}

@test "a sender that stops at an undeliverable record says whether input remains" {
	local advice='; the rest of the input was not sent; to set such records aside, use --on-error=skip --reject-file FILE'
	{ echo nowhere:x; records 499 200 | sed "s/^/$q:/"; } >input
	run -67 send -e '' -l -K : -f input --window 10
	[[ ${lines[0]} == *"the first is line 1 of input$advice; a new run repeats up to "*" messages" ]]
	[[ ${lines[1]} == 'send: confirmed='*' returned=1 nacked=0 in-doubt=0 unsent=0 next-input-offset=0' ]]
	run -67 send -e '' -l -K : -f input --on-error=skip --reject-file rejects
	[[ $output == *confirmed=499* && $output != *'the rest'* ]]
	run -67 send -e '' -l -K : -f rejects --window 1
	[[ $output != *'the rest'* ]]
	declare_queue "$q.full" '{"x-max-length": 1, "x-overflow": "reject-publish"}'
	run -75 send -q "$q.full" -l -f input --window 10 --retry-time 0.1
	[[ ${lines[0]} == *"$advice; a new run repeats up to 1 message" ]]
}

@test "a signal that also ends a pipe's writer publishes no half line" {
	mkfifo fifo
	spawn writer sh -c 'exec >fifo; printf "whole\nhal"; exec sleep 600'
	spawn sender send -q "$q" -l -f fifo --connect-timeout 60
	arrives whole
	kill -STOP "$sender_pid"
	await 10 grep -q '^State:.T' "/proc/$sender_pid/status"
	kill -INT "$sender_pid" "$writer_pid"
	await_end "$writer_pid"
	kill -CONT "$sender_pid"
	expect_status 130 sender
	grep 'an incomplete record of 3 bytes' sender.err
	queue_has
}

# The follower reads hundreds of these lines ahead, and its first window has room for 16.
@test "a follower that stops at a failed line sends the lines before it, but not all that it has read ahead" {
	local expected line queued
	records 3000 900 | sed "s/.*/{\"routing_key\":\"$q\",\"payload\":\"&\"}/" >good
	for row in '67 {"routing_key":"nowhere","payload":""}' '65 {"routing_key":"x","properties":{"user_id":"x"},"payload":""}'; do
		read -r expected line <<<"$row"
		sed "6i $line" good >app.log
		rm -f state
		run "-$expected" send -e '' -J -f app.log --follow --checkpoint state
		[[ $output == *"in-doubt=0 "*"next-input-offset=$(head -n 5 good | wc -c)" ]]
		queued=$(queue purge "$q")
		[ "$queued" -lt 300 ]
		[[ $expected != 67 || $output == *"1 of $((queued + 1)) messages were unroutable"* ]]
	done
	sed '500i malformed' good >app.log
	run -65 send -e '' -J -f app.log --follow
	[ "$(depth "$q")" -eq 499 ]
}

# bats test_tags=slow
@test "on a terminal, a slow stop says once what it awaits" {
	local notice='send: waiting for the broker to confirm 1 message; a second signal ends the wait'
	spawn_proxy --silence 60.80
	echo x >input
	spawn script send -u "$through$vhost" -q "$q" -l -f input --connect-timeout 60
	spawn_terminal sender "echo \$\$ >pid; exec send -u '$through$vhost' -q $q -l -f input --connect-timeout 60"
	arrives x x
	kill -INT "$(<pid)" "$script_pid"
	expect_status 75 sender
	expect_status 75 script
	[ "$(grep -c "$notice" sender.out)" -eq 1 ]
	run -1 grep waiting script.err
}
