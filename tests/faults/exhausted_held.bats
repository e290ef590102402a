# shellcheck shell=bash
# SPDX-License-Identifier: MIT
# How a run gives back or saves the exhausted dead letters that it holds; see also exhausted.bats.
# shellcheck disable=SC2016,SC2030,SC2031,SC2034,SC2086,SC2154 # code for other shells; variables of tests, run and spawn; words

bats_require_minimum_version 1.5.0
load ../broker
load exhausted

# The output exceeds a pipe. In the second round, the last message also fills the program's own buffer.
@test "a peek that has read everything holds nothing while its pager waits" {
	for shape in '40 2500' '3 50000'; do
		read -r count width <<<"$shape"
		q=$q.x
		add_dead_letters "$q" 1 "$count"
		mkfifo "$q"
		spawn pager sh -c 'exec sleep 600 <"$0"' "$q"
		spawn peek sh -c 'exec receive --peek -q "$0" >"$0"' "$q"
		await_log 'are moved to the end of the queue' peek.err
		await_depth 60 "$count" "$q"
		await_consumers 60 0 "$q"
		kill -KILL "$peek_pid"
		expect_numbers "$q" 1 "$count"
	done
}

@test "a slow reader still gets the whole output of a peek that has given its messages back" {
	width=2500 add_dead_letters "$q" 1 40
	spawn peek bash -o pipefail -c 'receive --peek -q "$0" | { until [ -e go ]; do sleep 0.05; done; cat; }' "$q"
	await_log 'are moved to the end of the queue' peek.err
	touch go
	expect_status 0 peek
	tr -d ' ' <peek.out | sort -n | diff - <(seq 40)
}

@test "a run that loses its connection saves the dead letters that it holds" {
	local wait="sh -c 'grep -qx 40 && touch judging && until [ -e go ]; do sleep 0.05; done; exit 1'"
	for command in 'receive --peek -q' 'move --dry-run -e amq.direct' 'move -e amq.direct'; do
		q=$q.x
		rm -rf rmq-tools judging go
		add_dead_letters "$q" 1 40
		spawn scan $command "$q" --judge "$wait"
		await 60 test -e judging
		await_depth 60 0 "$q"
		"$broker" ctl close_all_connections -p "$VHOST" test
		touch go
		await_log 'to send the whole backup again' scan.err
		end_spawned
		grep 'saved a backup of 40 messages' scan.err
		follow_advice "$(cat scan.err)"
		expect_numbers "$q" 1 40
	done
}

# A judge or a rate holds up each run, so that it has not examined its last delivery when the connection ends.
@test "a run that is suspended until its heartbeats run out also saves the dead letters that it has not examined" {
	need_steady_broker
	add_dead_letters "$q.peek" 1 3
	add_dead_letters "$q.taker" 1 3
	spawn peek receive --heartbeat 2 --peek --judge "$(slow_judge)" -q "$q.peek"
	spawn taker receive --heartbeat 2 -p 3 --rate 1/h -q "$q.taker"
	for row in peek taker; do await_depth 60 0 "$q.$row"; done
	kill -STOP "$peek_pid" "$taker_pid"
	for row in peek taker; do await_consumers 60 0 "$q.$row"; done
	kill -CONT "$peek_pid" "$taker_pid"
	for row in peek taker; do await_log 'to send the whole backup again' "$row.err"; done
	end_spawned
	follow_advice "$(cat peek.err)"
	expect_numbers "$q.peek" 1 3
	follow_advice "$(cat taker.err)"
	receive -q "$q.taker" --until-empty | cat taker.out - | sort -nu | diff - <(seq 3)
}

@test "on a terminal, a peek names its backup again at its end, after a pager has left the screen" {
	need_steady_broker
	width=70000 add_dead_letters "$q" 1 3
	spawn_terminal peek "receive --heartbeat 2 --peek --judge $(slow_judge) -q $q | sh -c 'until [ -e go ]; do sleep 0.05; done; echo pager-ends'"
	await_depth 60 0 "$q"
	"$broker" ctl close_all_connections -p "$VHOST" test
	await_log 'saved a backup' peek.out
	touch go
	await_end "$peek_pid"
	sed -n '/pager-ends/,$p' peek.out | grep "saved a backup of $(backed_up) messages"
}

@test "expect -q saves the dead letters that it holds when it loses its connection" {
	add_dead_letters "$q" 1 40
	spawn scan expect -q "$q" -W 600 -- touch watching
	await 60 test -e watching
	"$broker" ctl close_all_connections -p "$VHOST" test
	expect_status 75 scan
	follow_advice "$(cat scan.err)"
	expect_numbers "$q" 1 40
}

@test "a scan gives its dead letters back although its pager has taken little of the output" {
	for command in 'receive --peek --long -q' 'move --dry-run --long -e amq.direct'; do
		q=$q.x
		width=4000 add_dead_letters "$q" 1 100
		mkfifo "$q"
		spawn pager sh -c 'exec sleep 600 <"$0"' "$q"
		spawn scan sh -c 'exec $1 "$0" >"$0"' "$q" "$command"
		await_log 'are moved to the end of the queue' scan.err
		await 60 eval '[ -z "$(ls rmq-tools)" ]'
		kill -KILL "$scan_pid"
		expect_numbers "$q" 1 100
	done
}

@test "a scan that is killed leaves a backup of the dead letters that it held" {
	add_dead_letters "$q" 1 40
	spawn scan expect -q "$q" -W 600 -- touch watching
	await 60 test -e watching
	await 60 eval '[ "$(backed_up)" -eq 40 ]'
	kill -KILL "$scan_pid"
	await_consumers 60 0 "$q"
	send -J --restore -f rmq-tools/rescued-*.jsonl
	expect_numbers "$q" 1 40
}

# The filter selects the numbers below 100, and the rate lets only the first one go.
@test "a move that is killed leaves backups of the dead letters that it has skipped and of those that wait" {
	add_dead_letters "$q" 1 120
	queue declare "$q.to"
	spawn mover move --rate 1/h --filter 'body<100' "$q" "$q.to"
	await 60 eval '[ "$(backed_up)" -ge 119 ]'
	await_depth 60 1 "$q.to"
	kill -KILL "$mover_pid"
	await_consumers 60 0 "$q"
	[ "$(backed_up)" -le 120 ]
	for file in rmq-tools/*; do send -J --restore -q "$q.to" -f "$file"; done
	receive -q "$q.to" --until-empty | sort -nu | diff - <(seq 120)
}

# The messages are more than a move otherwise reads ahead of its target.  With the fixed prefetch, one page has all.
@test "a move behind a slow target leaves no dead letter outside its backup" {
	width=200000 add_dead_letters "$q" 1 60
	queue declare "$q.to"
	spawn_proxy --rate 400000
	spawn mover move --prefetch 60 --target-url "$through$vhost" "$q" "$q.to"
	await 60 eval '(($(depth "$q.to") >= 2))'
	pause_proxy
	await 15 grep -rqF '"payload":"60 ' rmq-tools
	kill -KILL "$mover_pid"
	await_end "$mover_pid"
	for file in rmq-tools/*; do send -J --restore -q "$q.to" -f "$file"; done
	receive -q "$q.to" --until-empty | tr -d ' ' | sort -nu | diff - <(seq 60)
}

@test "a move's backup forgets the dead letters that it has moved, and is gone at its end" {
	add_dead_letters "$q" 1 40
	queue declare "$q.to"
	spawn mover move "$q" "$q.to" --judge "sh -c 'grep -qx 36 && until [ -e go ]; do sleep 0.05; done; exit 0'"
	await_depth 60 35 "$q.to"
	await 60 eval '[ "$(backed_up)" -lt 10 ] && grep -qF "\"payload\":\"40\"" rmq-tools/*'
	touch go
	expect_status 0 mover
	[[ ! -s mover.err && -z $(ls rmq-tools) ]]
	expect_numbers "$q.to" 1 40
}

@test "a scan notices that a limit in bytes drops messages for its copies" {
	width=200 add_dead_letters "$q" 1 40 '' --max-length-bytes 12000
	run -75 receive --peek -q "$q"
	[[ $output == *"queue '$q' has only "*" of 40 messages left: unless the others have expired or were consumed, a limit in bytes has dropped them for the copies, which are larger; raise that limit first"* ]]
	[ "$(backed_up)" -eq 40 ]
	receive -q "$q" --until-empty >left
	queue delete --force "$q"
	queue declare --queue-type quorum "$q"
	follow_advice "$output"
	expect_numbers "$q" 1 40
}

@test "a scan leaves no file if a limit in bytes has room for its copies" {
	width=200 add_dead_letters "$q" 1 40 '' --max-length-bytes 1000000
	run -0 receive --peek -q "$q"
	[ -z "$(ls rmq-tools)" ]
	expect_numbers "$q" 1 40
}

@test "a partial scan keeps no backup if a limit in bytes has dropped only unread messages" {
	width=200 add_dead_letters "$q" 1 40 '' --max-length-bytes 12000
	run -75 receive --peek -c 12 -q "$q"
	[[ $output == *'; messages that the scan did not copy are in no backup'* ]]
	[ -z "$(ls rmq-tools)" ]
}

@test "a scan makes room for its copies in an overfull queue" {
	for command in 'receive --peek -c 300 -q' 'move --dry-run -e amq.direct' 'expect --none -W 1 -q'; do
		q=$q.x
		add_dead_letters "$q" 1 500 '' --max-length 20 --overflow reject-publish
		run -0 $command "$q"
		[ -z "$(ls rmq-tools)" ]
		expect_numbers "$q" 1 500
	done
}

@test "a scan that holds little of an overfull queue does not take the rest to make room" {
	add_dead_letters "$q" 1 500 '' --max-length 20 --overflow reject-publish
	run -75 receive --peek -c 5 -q "$q"
	receive -q "$q" --until-empty -F '%s %{x-delivery-count}\n' >left
	[ "$(grep -c ' 21$' left)" -ge 495 ]
	follow_advice "$output"
	{ cut -d ' ' -f 1 left; receive -q "$q" --until-empty; } | sort -n | diff - <(seq 500)
}

# bats test_tags=slow
@test "a scan makes no further room after an overfull queue has refused its copies for good" {
	add_dead_letters "$q.small" 1 3
	add_dead_letters "$q.full" 1 100 '' --max-length 5 --overflow reject-publish
	run -75 timeout --foreground -s KILL 60 receive --peek -c 8 -q "$q.small" -q "$q.full"
	[ "$(depth "$q.full")" -ge 80 ]
	expect_numbers "$q.small" 1 3
	{ jq -r .payload rmq-tools/*; receive -q "$q.full" --until-empty; } | sort -n | diff - <(seq 100)
}

@test "a run whose backup stays exits with 75, although it has gone on after the lost connection" {
	add_dead_letters "$q" 1 3
	spawn taker receive -p 3 --rate 1/h -q "$q"
	await_depth 60 0 "$q"
	await_log 1 taker.out
	"$broker" ctl close_all_connections -p "$VHOST" test
	await_log 'reconnected' taker.err
	kill -TERM "$taker_pid"
	expect_status 75 taker
	follow_advice "$(cat taker.err)"
	expect_numbers "$q" 2 3
}

@test "a move deletes the backup of a lost connection when the messages come back" {
	queue declare --queue-type quorum --delivery-limit -1 "$q"
	add_dead_letters "$q" 1 40
	queue declare "$q.to"
	spawn scan move "$q" "$q.to" --judge "sh -c 'grep -qx 20 && touch judging && until [ -e go ]; do sleep 0.05; done; exit 0'"
	await 60 test -e judging
	await_depth 60 19 "$q.to"
	"$broker" ctl close_all_connections -p "$VHOST" test
	await_log 'shorter than the messages that this run took can explain' scan.err
	touch go
	expect_status 0 scan
	grep 'has kept the messages of the lost connection, so their backup is deleted' scan.err
	[ -z "$(ls rmq-tools)" ]
	expect_numbers "$q.to" 1 40
}

@test "the failed copies of one queue do not delete the backup of another" {
	width=200 add_dead_letters "$q.bytes" 1 40 '' --max-length-bytes 12000
	add_dead_letters "$q.full" 1 200 '' --max-length 20 --overflow reject-publish
	run -75 receive --peek -p 40 -q "$q.bytes" -q "$q.full"
	[[ $output == *"queue '$q.bytes' has only "* ]]
	[ "$(cat rmq-tools/rescued-"$q".bytes-* | wc -l)" -eq 40 ]
}

@test "a peek of two queues deletes the backups of a lost connection when the messages come back" {
	for name in a b; do add_dead_letters "$q.$name" 1 3 '' --delivery-limit -1; done
	spawn scan receive --peek -q "$q.a" -q "$q.b" --judge "$(slow_judge)"
	for name in a b; do await 60 eval "grep -qs payload rmq-tools/rescued-$q.$name-*"; done
	"$broker" ctl close_all_connections -p "$VHOST" test
	touch go
	expect_status 0 scan
	[ -z "$(ls rmq-tools)" ]
}

@test "expect exits with 75 if it leaves a backup, even after a signal" {
	width=200 add_dead_letters "$q" 1 40 '' --max-length-bytes 12000
	spawn scan expect -q "$q" -W 600 -- touch watching
	await 60 test -e watching
	kill -TERM "$scan_pid"
	expect_status 75 scan
	[ "$(backed_up)" -eq 40 ]
}

# The session sends the nacks for so many messages only when it closes.
@test "a scan of one dead letter and thousands of other messages reports no loss" {
	add_dead_letters "$q" 1 1
	seq 2 6000 | send -l -q "$q"
	run -0 move "$q" -e amq.direct --filter body=none
	run -0 receive --peek --until-done -q "$q"
	[ -z "$(ls rmq-tools)" ]
	expect_numbers "$q" 1 6000
}
