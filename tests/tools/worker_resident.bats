# SPDX-License-Identifier: MIT
# worker --resident. resident_handler.py does what each body says.
# shellcheck disable=SC2016 # the handlers' own shells

bats_require_minimum_version 1.5.0
load ../broker

setup_file() { new_vhost; }

setup() {
	cd "$BATS_TEST_TMPDIR" || return
	queue=resident_$BATS_TEST_NUMBER
	handler=$tests/tools/resident_handler.py
	resident=(worker --resident -q "$queue")
}

teardown() { end_spawned; }

bodies() { cut -d ' ' -f 1 seen; }
processes() { awk '{ print $NF }' seen | sort -u | wc -l; }
has_seen() { [ -e seen ] && [ "$(wc -l <seen)" -ge "$1" ]; }
each_once() { [ "$(bodies | grep '^[0-9]' | sort -n)" = "$(seq "$1")" ]; }

with_retries() { # OPTION...
	worker --setup -q "$queue" "$@"
	resident+=("$@")
}

dead_headers() { # N JQ-FILTER
	receive -q "$queue.dead" -c "$1" -W 60 -J | jq -r ".properties.headers | $2"
}

# bats test_tags=core
@test "N handlers do each message once" {
	seq 3000 | send -q "$queue" -l
	run -0 "${resident[@]}" -P 3 -c 3000 "$handler"
	each_once 3000
	[ "$(processes)" -eq 3 ]
	[ "$(depth "$queue")" -eq 0 ]
}

@test "a request is the envelope with the attempt; output and errors are only logs" {
	printf 'a\n\377' | send -q "$queue" -H k=v -
	run -0 "${resident[@]}" -c 1 sh -c 'read -r id m; printf "%s\n" "$m" >got
		echo "$id 1"; echo "$AMQP_QUEUE$AMQP_URL" >&2; echo "$id 0" >&3; cat'
	[ "$output" = "1 1"$'\n'"$queue" ]
	[ "$(jq -c '[.attempt, .payload, .properties.headers.k, .queue]' got)" = "[1,\"YQr/\",\"v\",\"$queue\"]" ]
	send -J -f got
}

@test "statuses follow the exit map, and the text is the reason" {
	with_retries --attempts 2 --delays 50ms
	put 'say:ID 65 no such user' 'say:ID 9' 'first:ID 1 busy'
	run -0 "${resident[@]}" --exit-map 9=ack --until-empty --joblog log --joblog-format json "$handler"
	[[ $output == *'command failed with status 1 (busy); trying again'* ]]
	[ "$(dead_headers 1 '."x-last-error"')" = 'no such user' ]
	[ "$(jq -r '"\(.exit),\(.attempt),\(.outcome)"' log | sort | xargs)" = '0,2,acked 1,1,retry 65,1,dead 9,1,acked' ]
	[ "$(processes)" -eq 1 ]
}

@test "after= chooses the pause, or the retry queue" {
	with_retries --attempts 4 --delays 5m,1h,2h
	put 'say:ID 75 after=10m' 'say:ID 75 after=1d' 'first:ID 1 after=70ms busy'
	run -0 "${resident[@]}" --until-empty "$handler"
	[[ $output == *'(busy); trying again in 0.07 s'* ]]
	await_depth 10 1 "$queue.retry.1h"
	await_depth 10 1 "$queue.retry.2h"
}

# bats test_tags=slow
@test "a broken answer or an exit fails that attempt and restarts the handler" {
	with_retries --attempts 1
	put 'say:999 0' 1 say:ok 2 endless 3 exit:0 4 close 5
	run -0 "${resident[@]}" --prefetch 1 --until-empty "$handler"
	[[ $output == *"terminating handler "*": bad answer '999 0': expected ID 1 (answer each request once, in order)"* ]]
	[[ $output == *"bad answer 'ok': expected ID STATUS [TEXT]"*'handler gave no valid answer'* ]]
	[[ $output == *"xxx...': the line is longer than 1 MiB"* ]]
	[[ $output == *'handler ended with exit status 0 without answering'*'it closed descriptor 3'* ]]
	each_once 5
	[ "$(processes)" -eq 6 ]
	dead_headers 5 '."x-last-error"' | grep -x 'last words'
}

@test "a second answer is refused" {
	put 1
	spawn worker "${resident[@]}" sh -c 'read -r id _ && printf "%s 0\n" "$id" "$id" >&3; cat'
	await_log 'no request is waiting for an answer' worker.err
	await_log 'restarting it in 0.05 s' worker.err
}

@test "a crash is charged only to the current message, not to those sent ahead" {
	with_retries --attempts 1
	seq 3000 | sed '/[27]50$/a exit:3' | send -q "$queue" -l
	run -0 "${resident[@]}" -P 2 --prefetch 500 --until-empty "$handler"
	each_once 3000
	[ "$(cut -d ' ' -f 2 seen | sort -u)" = 1 ]
	[ "$(receive -q "$queue.dead" --until-empty | uniq -c | xargs)" = '6 exit:3' ]
}

@test "a handler that exits after an answer harms no request that it has not read" {
	with_retries --attempts 1
	put leave leave leave
	run -0 "${resident[@]}" -c 3 "$handler"
	[ "$(processes)" -eq 3 ]
}

# bats test_tags=slow
@test "--job-timeout fails the attempt, and SIGKILL follows SIGTERM" {
	with_retries --attempts 1
	put slow quick
	run -0 "${resident[@]}" --job-timeout 1 --kill-after 0.1 --until-empty sh -c 'trap "" TERM
		while read -r id m; do case $m in *slow*) sleep 600 ;; esac; echo "$id 0" >&3; done'
	[[ $output == *'command did not end within 1 s'* ]]
	[ "$(dead_headers 1 '"\(."x-last-signal"[]) \(."x-last-error")"')" = '9 command did not end within 1 s (--job-timeout)' ]
}

@test "a handler that cannot start stops the worker and harms no message" {
	with_retries --attempts 1
	put 1 2 3
	run -127 "${resident[@]}" ./missing
	[ "$output" = 'worker: cannot run ./missing: No such file or directory' ]
	run -126 "${resident[@]}" -P 2 /usr/bin/python3 -c 'import no_such_module'
	[[ $output == *no_such_module*'cannot start '*': the handler ended 3 times before reading a message, last with exit status 1'* ]]
	await_depth 10 3 "$queue"
	[ "$(depth "$queue.dead")" -eq 0 ]
}

# bats test_tags=slow
@test "a handler that answers on standard output gets a hint, and nothing is acknowledged" {
	put 1
	spawn worker "${resident[@]}" sh -c 'while read -r id _; do echo "$id 0"; done'
	await_log 'no answer from sh so far: a resident handler must write "ID STATUS" and a newline to descriptor 3, and flush it' worker.err
	kill -TERM "$worker_pid"
	expect_status 0 worker
	await_depth 10 1 "$queue"
}

@test "--recycle replaces a handler after exactly N messages" {
	seq 900 | send -q "$queue" -l
	run -0 "${resident[@]}" --recycle 300 -c 900 "$handler"
	each_once 900
	[ "$(cut -d ' ' -f 3 seen | uniq -c | awk '{ print $1 }' | xargs)" = '300 300 300' ]
}

@test "a clean stop closes the input and waits, for --grace at most" {
	local loop='while read -r id _; do echo "$id 0" >&3; done'
	put 1 2
	run -0 "${resident[@]}" -c 1 sh -c "$loop; sleep 0.3; echo cleaned >&2; exit 4"
	[[ $output == cleaned*'ended with exit status 4' ]]
	run -0 "${resident[@]}" -c 1 --grace 0.2 sh -c "$loop; sleep 600"
	[[ $output == *'it did not exit within --grace after the end of its input' ]]
}

@test "a stop in the middle of a backlog neither loses nor repeats a message" {
	seq 4000 | sed '2000a wait:go' | send -q "$queue" -l
	spawn worker "${resident[@]}" "$handler"
	await_log wait:go seen
	kill -TERM "$worker_pid"
	touch go
	expect_status 0 worker
	"${resident[@]}" --until-empty "$handler"
	each_once 4000
}

@test "a job that outlasts --grace goes back: 75" {
	put wait:never
	spawn worker "${resident[@]}" --grace 0.1 "$handler"
	await_log wait seen
	kill -TERM "$worker_pid"
	strictly expect_status 75 worker 15
	await_depth 10 1 "$queue"
}

@test "long jobs are shared among the handlers" {
	put wait:go wait:go wait:go wait:go
	spawn worker "${resident[@]}" -P 3 --prefetch 100 "$handler"
	await 10 has_seen 3
	[ "$(processes)" -eq 3 ]
}

# The shell reads no further than the end of a line.
# bats test_tags=slow
@test "what was sent behind a long job goes to other workers, and no combined ack covers that job" {
	local script='while read -r id m; do
		case $m in *long*) echo long >>seen; sleep 600 ;; esac; echo short >>seen; echo "$id 0" >&3; done'
	seq 1500 | sed '1000a long' | send -q "$queue" -l
	spawn one "${resident[@]}" --grace 0 sh -c "$script"
	await_log long seen
	spawn two "${resident[@]}" sh -c "$script"
	await 60 has_seen 1499 # the first worker's consumer may keep a prefetch of one
	kill -TERM "$two_pid"
	expect_status 0 two
	sleeps "$one_pid"
	kill -TERM "$one_pid"
	expect_status 75 one
	receive -q "$queue" --until-empty >rest
	grep -x long rest
	[ $(($(grep -c short seen) + $(wc -l <rest))) -eq 1501 ]
}

@test "--order-by keeps the order of a key across a retry" {
	with_retries --attempts 2 --delays 50ms
	{ seq 100 && echo 'first:ID 1' && seq 101 200; } | send -q "$queue" -l -H k=a
	run -0 "${resident[@]}" -P 3 --order-by header:k --until-empty "$handler"
	[ "$(bodies | xargs)" = "$(seq -s ' ' 100) first:ID first:ID $(seq -s ' ' 101 200)" ]
}

@test "--once runs an id once, and --max-jobs counts only what began" {
	seq 600 | jq -c '{payload: tostring, properties: {message_id: tostring}} | ., .' | send -q "$queue" -J
	run -0 "${resident[@]}" --once ids --max-jobs 400 "$handler"
	[ "$(wc -l <seen)" -eq 400 ]
	run -0 "${resident[@]}" --once ids -P 2 --until-empty "$handler"
	each_once 600
}

@test "--rate limits requests" {
	put 1 2 3
	spawn worker "${resident[@]}" --rate 0.01 --prefetch 3 "$handler"
	await 10 has_seen 1
	sleeps "$worker_pid"
	each_once 1
}

@test "--reply sends the text, literal or decoded, and tells the caller of failures" {
	queue declare "$queue"
	spawn worker "${resident[@]}" --reply "$handler"
	[ "$(rpc-call -q "$queue" 'say:ID 0 {"a": "b\n"}')" = '{"a": "b\n"}' ]
	[ "$(rpc-call -q "$queue" 'say:ID 0 base64:YQpi')" = $'a\nb' ]
	head -c 3000000 /dev/zero | tr '\0' x >large
	{ printf 'say:ID 0 ' && cat large; } | rpc-call -q "$queue" --raw - | cmp - large
	run -1 rpc-call -q "$queue" 'say:ID 3 after=all'
	[[ $output == *after=all* ]]
	run -1 rpc-call -q "$queue" exit:0
	[[ $output == *'without answering'* ]]
}

@test "fleet lists, pauses and drains it" {
	put wait:go 1
	spawn worker "${resident[@]}" --fleet "$queue" "$handler"
	await_log wait:go seen
	await 20 eval 'fleet -c 1 -J "$queue" list >list'
	[ "$(jq -c '[.running, .commands[0].attempt]' list)" = '[1,1]' ]
	fleet -c 1 -W 60 "$queue" pause
	touch go
	fleet -c 1 -W 60 "$queue" drain
	expect_status 0 worker
	await_depth 10 1 "$queue"
}

@test "a cut connection loses nothing, and --on-lost=kill ends the current job" {
	need_control ctl
	seq 1000 | sed '500a wait:go' | send -q "$queue" -l
	spawn worker "${resident[@]}" --on-lost=kill "$handler"
	await_log wait:go seen
	"$broker" ctl close_all_connections --vhost "${VHOST:-/}" test
	await_end "$(awk '{ print $3; exit }' seen)"
	touch go
	await 60 eval '[ "$(bodies | sort -u | wc -l)" -eq 1001 ] && [ "$(grep -c wait seen)" -eq 2 ]'
	kill -TERM "$worker_pid"
	expect_status 0 worker
}

@test "combinations without a meaning: 64" {
	refused() {
		run -64 worker "${@:2}"
		[[ $output == "worker: $1"* ]]
	}
	refused '--resident needs a command' --resident
	refused '--resident and --batch exclude each other' --resident --batch 2 cat
	refused "--resident and --tag exclude each other: a handler's output belongs to no single message" --resident --tag cat
	refused '--resident and --collect exclude' --resident --collect cat
	refused '--recycle needs --resident' --recycle 5 cat
	refused '--null needs --batch' -0 cat
	refused '--json needs --batch' -J cat
}

@test "the job log does not show an exit without an answer as a success" {
	put x
	run -1 "${resident[@]}" -c 1 --joblog log -- sh -c 'read -r request'
	[ "$(cut -f 7,8 log)" = $'Exitval\tSignal\n-1\t0' ]
}
