# shellcheck shell=bash
# SPDX-License-Identifier: MIT
# rpc-call -l: a request for each line.
# shellcheck disable=SC2016,SC2154 # code for other shells; variables of run and spawn

bats_require_minimum_version 1.5.0
load ../broker

setup_file() { new_vhost; }

setup() {
	cd "$BATS_TEST_TMPDIR" || return
	q=lines_$BATS_TEST_NUMBER
	declare_queue "$q"
	export XDG_STATE_HOME=$PWD/state
}

teardown() {
	touch go
	end_spawned
}

# The reply is the request, with printf's escapes. "slow" waits for the file go, "bad" fails, and "big" has 1 MB.
serve() {
	spawn server rpc-server -q "$q" -P 4 -- sh -c 'line=$(cat); echo "$AMQP_REPLY_TO" >>reply-to
		[ "$line" != slow ] || until [ -e go ] || [ ! -e reply-to ]; do sleep 0.05; done
		[ "$line" != big ] || exec head -c 1000000 /dev/zero
		printf %b "$line"; [ "$line" != bad ]'
	await_consumers 10 1 "$q"
}

write_input() { printf '%s\n' "$@" >in; }
call() { rpc-call -q "$q" -l -W 120 "$@"; } # The limit makes a case fail, where it would otherwise hang.
spawn_caller() { spawn caller rpc-call -q "$q" -l "$@"; }
have_started() { [ -e reply-to ] && [ "$(wc -l <reply-to)" -ge "$1" ]; } # N

# bats test_tags=core
@test "replies are printed in the order of the input, and a failed line is named and saved" {
	serve
	write_input slow one bad '' 'two\n'
	echo earlier >failed
	spawn_caller -f in --window 2 --reject-file failed
	await 10 have_started 5
	[ ! -s caller.out ]
	touch go
	expect_status 1 caller
	printf '%s\n' slow one bad two | cmp - caller.out
	[ "$(<caller.err)" = "rpc-call: line 3 ('bad') failed with exit status 1" ]
	[ "$(<failed)" = $'earlier\nbad' ]
}

@test "lines are sent as they come, --unordered prints at once, and the reply queue goes at the end" {
	serve
	mkfifo in
	spawn_caller -f in --unordered
	exec 7>in
	printf 'slow\nquick\n' >&7
	await_log quick caller.out
	declare_queue "$(head -n 1 reply-to)" '{"x-expires": 1800000}'
	touch go
	await_log slow caller.out
	printf last >&7
	exec 7>&-
	expect_status 0 caller
	[ "$(xargs <caller.out)" = 'quick slow last' ]
	[ ! -s caller.err ]
	await 10 eval '! depth "$(head -n 1 reply-to)"'
	run -0 call </dev/null
	[ -z "$output" ]
}

@test "--tag begins each line of a reply, in each format that allows it" {
	serve
	write_input 'a\nb\n\n' $'c\td' '\c'
	call --tag - <in | cmp - <(printf '%s\t%s\n' 'a\nb\n\n' a 'a\nb\n\n' b 'a\nb\n\n' '' 'c\td' $'c\td')
	echo x | call --tag -F '%S\n%3s\n' | cmp - <(printf 'x\t1\nx\t  x\n')
	printf '%s\n' '\c' x | call --tag -F %s | cmp - <(printf '%s\t%s\n' '\c' '' x x)
	echo x | call --tag -0 | cmp - <(printf 'x\tx\0')
	printf '%05000d\n' 0 | call --tag | cut -f 1 | grep -x '00*[.][.][.]'
}

@test "the other formats keep empty replies, and have the line's number in the correlation-id" {
	serve
	write_input a '' b
	[ "$(call -f in -J | jq -r '.properties.correlation_id[36:] + .payload' | xargs)" = '.1a .2 .3b' ]
	[ "$(call -f in -D ,)" = a,,b, ]
	call -f in --output-dir replies
	[ "$(stat -c %s replies/* | xargs)" = '1 0 1' ]
}

@test "a terminal gets a reply's lines, a summary and a hint about CRLF, but no status lines" {
	serve
	write_input $'a\\nb\r'
	run -0 on_terminal "rpc-call -q $q -l -f in"
	[[ ${output//$'\r'/} == *$'-l keeps the CR\n'*$'a\nb\\r\n'*'1 succeeded, 0 failed' && $output != *'[x]'* ]]
}

@test "the tutorial's server in pika answers each line" {
	spawn theirs /usr/bin/python3 "$tests/interop/rpc_server.py" 3 '{"x-queue-type": "quorum"}'
	await_consumers 10 1 rpc_queue
	[ "$(seq 8 10 | rpc-call -l | xargs)" = '21 34 55' ]
}

@test "a second reply is dropped, and one with another id is ignored" {
	spawn server worker -q "$q" --pass-url -- sh -c 'id=$AMQP_CORRELATION_ID
		reply() { send --require-route=no -r "$AMQP_REPLY_TO" --correlation-id "$@"; }
		reply "${id}0" longer; reply "x${id#?}" foreign; reply "$id" -; reply "$id" again'
	run -0 --separate-stderr call <<<$'a\nb'
	[ "$output" = $'a\nb' ]
}

@test "only the window is sent, without expiration, and a signal saves the whole file" {
	seq 50000 >in
	printf last >>in
	spawn_caller -f in --reject-file failed
	await_depth 10 64 "$q"
	kill -TERM "$caller_pid"
	expect_status 143 caller
	grep -F "64 requests may still run; input remains unsent; the lines to repeat are in 'failed'" caller.err
	{ cat in && echo; } | cmp - failed
	[ "$(depth "$q")" -eq 64 ]
	[ "$(receive -q "$q" -c 1 -J | jq .properties.expiration)" = null ]
}

@test "a signal prints the held replies, and says that a pipe has more input" {
	serve
	mkfifo in
	spawn_caller -f in --window 2 --reject-file failed
	exec 7>in
	printf '%s\n' slow a b slow c >chunk
	cat chunk >&7
	await 10 have_started 4
	kill -INT "$caller_pid"
	expect_status 130 caller
	[ "$(xargs <caller.out), $(xargs <failed)" = 'a b, slow slow c' ]
	grep -F "input remains unread in in, and is not in 'failed'" caller.err
}

@test "a signal that comes with the end of the input completes no line" {
	mkfifo in
	spawn_caller -f in --reject-file failed
	exec 7>in
	env printf 'whole\nhal' >&7
	await_depth 10 1 "$q"
	kill -STOP "$caller_pid"
	kill -INT "$caller_pid"
	exec 7>&-
	kill -CONT "$caller_pid"
	expect_status 130 caller
	[ "$(depth "$q") $(<failed)" = '1 whole' ]
	grep 'an incomplete record of 3 bytes' caller.err
}

@test "a reply that a stalled reader has not taken is rejected at a signal" {
	serve
	write_input a big slow
	mkfifo out
	exec 7<>out
	spawn caller sh -c "exec rpc-call -q $q -l -f in --window 1 --reject-file failed >out"
	await 10 have_started 3
	kill -TERM "$caller_pid"
	expect_status 143 caller
	[ "$(xargs <failed)" = 'big slow' ]
	grep '1 succeeded, 0 failed, 1 answered but not printed, 1 request may still run' caller.err
}

@test "a reader that also stalls standard error does not hold up a signal" {
	serve
	write_input big bad slow
	mkfifo out
	exec 7<>out
	spawn caller sh -c "exec rpc-call -q $q -l -f in --window 1 --reject-file failed >out 2>&1"
	await 10 have_started 3
	kill -TERM "$caller_pid"
	expect_status 143 caller
	cmp in failed
}

# bats test_tags=slow
@test "sending pauses when held replies fill their share of the memory limit" {
	serve
	write_input slow big{,,,,,,,,,}
	spawn caller sh -c "ulimit -m 16384; exec rpc-call -q $q -l -f in --window 2 -W 10"
	expect_status 75 caller
	[ "$(wc -l <reply-to)" -le 6 ]
}

# bats test_tags=slow
@test "held replies near the memory limit get a warning that names the window" {
	serve
	write_input slow big{,,,,,,,,,}
	spawn caller sh -c "ulimit -m 16384; exec rpc-call -q $q -l -f in"
	await_log 'or lower --window' caller.err
}

@test "a reader that exits gives SIGPIPE, and a failed write gives 74" {
	serve
	write_input a slow
	run -141 env --default-signal=PIPE bash -o pipefail -c "rpc-call -q $q -l -f in --reject-file failed | head -n 1"
	[ "$(<failed)" = slow ]
	run -74 sh -c "echo b | rpc-call -q $q -l --reject-file failed >/dev/full"
	[ "$(xargs <failed)" = 'slow b' ]
	run -74 call --reject-file /dev/full <<<bad
	[[ $output == *'cannot write reject file'* ]]
}

@test "a line that is too long stops the sending, and open requests are awaited" {
	serve
	write_input a b lengthy c
	run -65 --separate-stderr call -f in --max-message 3 --reject-file failed
	[[ $output == $'a\nb' && $stderr == *'cannot send line 3 of in: longer than 3 bytes'* ]]
	run -65 call --max-message 3 --reject-file failed < <(cat in)
	[ "$(xargs <failed)" = 'lengthy c lengthy c' ]
	run -65 call < <(printf '\xff\xfea\0\n\0')
	[[ $output == *UTF-16* ]]
}

@test "a missing queue or exchange, or no route, gives 67 and saves every line" {
	seq 100 >in
	for target in -qmissing -emissing -eamq.direct; do
		run -67 rpc-call "$target" -l -f in --reject-file "failed$target"
		[ "${#lines[@]}" -le 2 ]
		cmp in "failed$target"
	done
	[[ $output == *"cannot send line 1 ('1') to exchange 'amq.direct'"* ]]
	run -69 call -f in --require-server
}

# bats test_tags=slow
@test "a request that a full queue refuses until --retry-time gives 75" {
	declare_queue "$q.full" '{"x-queue-type": "classic", "x-max-length": 0, "x-overflow": "reject-publish"}'
	run -75 rpc-call -q "$q.full" -l --retry-time 1 --reject-file failed <<<a
	[[ $output == *retrying*"line 1 ('a')"*'is the queue full?'* ]]
	[[ $output != *'may still run'* && $(<failed) == a ]]
}

# bats test_tags=slow
@test "a user who may not declare the reply queue gets 77 and the permission that helps" {
	need_control ctl
	serve
	add_guest rmq-test-lines "^$q" '.*' "^$q"
	AMQP_URL=$guest_url run -77 call <<<a
	[[ $output == *"-l needs the configure and read permissions for '^rmq-reply-'" ]]
	permit rmq-test-lines "^$q|^rmq-reply-" '.*' "^$q|^rmq-reply-"
	AMQP_URL=$guest_url run -0 call <<<a
	delete_guest rmq-test-lines
	AMQP_URL=$guest_url run -77 call <<<a
	[[ $output != *rmq-reply-* ]]
}

# bats test_tags=slow,timing
@test "-W counts the wait for input and makes requests expire, and --idle-timeout does not count it" {
	spawn server rpc-server -q "$q" -- printenv AMQP_EXPIRATION
	await_consumers 10 1 "$q"
	mkfifo in
	exec 7<>in
	echo a >&7
	run -69 --separate-stderr call -f in -W 8 --idle-timeout 4
	[[ $output -gt 0 && $output -le 8000 && $stderr == *'not finished within 8 s'* ]]
}

# bats test_tags=slow,timing
@test "--idle-timeout starts again with a line after a pause, and with each reply" {
	spawn server rpc-server -q "$q" -- sh -c 'sleep 1; cat'
	await_consumers 10 1 "$q"
	mkfifo in
	spawn_caller -f in --idle-timeout 4
	exec 7>in
	echo first >&7
	await_log first caller.out
	sleep 4.5
	seq 6 >&7
	exec 7>&-
	expect_status 0 caller
	[ "$(xargs <caller.out)" = 'first 1 2 3 4 5 6' ]
}

@test "replies that arrive together are all acknowledged while the input is open" {
	need_control ctl
	mkfifo in
	spawn_caller -f in
	exec 7>in
	seq 20 >&7
	await_depth 10 20 "$q"
	kill -STOP "$caller_pid"
	rpc-server -q "$q" -c 20 -- sh -c 'echo "$AMQP_REPLY_TO" >reply-to; cat'
	kill -CONT "$caller_pid"
	await_log '^20$' caller.out
	await 60 is_settled "$(<reply-to)"
}

@test "a line that the broker refuses gives 65, and is not said to be running" {
	run -65 call --user-id somebody --reject-file failed <<<$'a\nb'
	[[ $output == *"cannot send line 1 ('a')"*user_id* && $output != *'may still run'* ]]
	[ "$(xargs <failed)" = 'a b' ]
}

@test "the reply queue is a quorum queue with several hosts, unless the option says otherwise" {
	serve
	rest=${AMQP_URL##*@}
	two_hosts=${AMQP_URL%"$rest"}${rest%%/*},$rest
	quorum='"x-queue-type": "quorum", "x-consumer-disconnected-timeout": 1000'
	while IFS='|' read -r arguments options; do
		rm -f reply-to
		# shellcheck disable=SC2086 # several options
		spawn_caller -f <(echo slow) $options
		await 10 test -s reply-to
		declare_queue "$(<reply-to)" "{\"x-expires\": 1800000, $arguments}"
		touch go
		expect_status 0 caller
		rm go
	done <<-END
		$quorum|-u $two_hosts
		$quorum|-u $AMQP_URL -u $AMQP_URL
		"x-queue-type": "classic"|-u $two_hosts --reply-queue-type=classic
		$quorum|--reply-queue-type=quorum
	END
}

# bats test_tags=slow,oldbroker
@test "where the default queue type is stream, the error names --reply-queue-type" {
	need_control ctl
	[[ $(peer version) != 3.10.* ]] || skip "this broker has no default queue type"
	"$broker" ctl add_vhost "$q" --default-queue-type stream
	"$broker" ctl set_permissions -p "$q" guest '.*' '.*' '.*'
	AMQP_URL=${AMQP_URL%/*}/$q
	queue declare --queue-type classic "$q"
	spawn server rpc-server -q "$q" -- cat
	run -78 call <<<a
	[[ $output == *'; replies cannot go to a stream, so give --reply-queue-type classic or quorum' ]]
	[ "$(call --reply-queue-type classic <<<a)" = a ]
	"$broker" rmvhosts "$q"
}

@test "a reply queue that is deleted gets a warning, and is the cause in the final error" {
	serve
	write_input slow
	spawn_caller -f in
	await 10 have_started 1
	drop "$(<reply-to)"
	expect_status 67 caller
	cause="the reply queue has vanished, so replies may be lost; with --reply-queue-type quorum, they survive a node's failure"
	[[ $(<caller.err) == *"warning: $cause"*"rpc-call: $cause (the last error: "* ]]
}

@test "a reply queue that vanishes during an outage gets a warning" {
	serve
	write_input slow
	spawn_proxy
	AMQP_URL=$through$past$vhost spawn_caller -f in --reply-queue-type classic
	await 10 have_started 1
	pause_proxy
	drop "$(<reply-to)"
	kill -KILL "$proxy_pid"
	await_log 'warning: the reply queue has vanished' caller.err
	touch go
	expect_status 0 caller
}

@test "a mistyped queue gets one line on a terminal" {
	run -67 on_terminal "echo a | rpc-call -q missing -l"
	[[ $output == *'cannot call'* && $output != *subscrib* ]]
}

@test "an output that is the input is refused, and one that is the reject file gets a warning" {
	serve
	write_input bad
	run -64 sh -c "rpc-call -q $q -l -f in >>in"
	[[ $output == *'standard output is the input itself'* && $(<in) == bad ]]
	run -64 sh -c "rpc-call -q $q -l <in >>in"
	run -1 sh -c "rpc-call -q $q -l -f in --reject-file out >>out"
	[[ $output == *'warning: standard output is also the reject file, so replies mix with the lines to repeat'* ]]
}

declare_bounded() { # LIMIT [ARGUMENT [TYPE]]
	q=$q.bounded
	declare_queue "$q" "{\"x-queue-type\": \"${3:-classic}\", \"${2:-x-max-length}\": $1, \"x-overflow\": \"reject-publish\"}"
}

# bats test_tags=slow,timing
@test "a bounded queue that drains for longer than --retry-time takes every line" {
	declare_bounded 5
	spawn server rpc-server -q "$q" --prefetch 1 -- sh -c 'sleep 0.05; cat'
	await_consumers 10 1 "$q"
	seq 150 >in
	run -0 --separate-stderr call -f in --retry-time 3
	[ "$output" = "$(<in)" ]
}

# bats test_tags=slow,timing
@test "a queue that takes no line is retried each second, so the run ends soon after --retry-time" {
	declare_bounded 0
	write_input a
	spawn_caller -f in --retry-time 16
	strictly expect_status 75 caller 28
}

# bats test_tags=slow,timing
@test "a full quorum queue, which takes nothing until a fifth of it has drained, is retried while replies come" {
	declare_bounded 100 x-max-length quorum
	mkfifo in
	exec 7<>in
	spawn_caller -f in --window 200 --retry-time 2 -W 60 7>&-
	seq 101 >&7
	await_depth 10 101 "$q"
	spawn server rpc-server -q "$q" --declare=passive --prefetch 1 -- sh -c 'read -r n
		[ "$n" -gt 20 ] || sleep 0.2; echo "$n"' 7>&-
	seq 102 110 >&7
	exec 7>&-
	expect_status 0 caller
	grep retrying caller.err
	seq 110 | cmp - caller.out
}

# bats test_tags=slow,timing
@test "a line that is refused for good is given up, also after an earlier line was confirmed" {
	declare_bounded 1
	mkfifo in
	exec 7<>in
	spawn_caller -f in --retry-time 1 -W 60
	echo taken >&7
	await_depth 10 1 "$q"
	echo refused >&7
	strictly await_log "cannot send line 2 ('refused')" caller.err 20
}

@test "no new line is sent while one is refused" {
	declare_bounded 5 x-max-length-bytes
	mkfifo in
	exec 7<>in
	spawn_caller -f in --retry-time 1
	echo lengthy >&7
	await_log retrying caller.err
	echo fits >&7
	expect_status 75 caller
	[ "$(depth "$q")" -eq 0 ]
}

@test "at a signal, refused lines are not said to be running" {
	declare_bounded 1
	write_input taken refused refused
	spawn_caller -f in
	await_log retrying caller.err
	kill -TERM "$caller_pid"
	expect_status 143 caller
	grep -F '1 request may still run; input remains unsent' caller.err
}

# bats test_tags=slow
@test "after 30 s without a reply, a warning names the line and the lost connection" {
	write_input first second
	spawn_proxy
	AMQP_URL=$through$past$vhost spawn_caller -f in
	await_depth 10 2 "$q"
	kill -KILL "$proxy_pid"
	publish_pika '' "$(receive -q "$q" --peek -c 1 -F %R)" stray
	await_log "no reply from .* for 30 s; .* line 1 ('first'); .*connection.*; --idle-timeout limits this wait" \
		caller.err 120
	grep 'ignored a reply without the correlation-id of a request' caller.err
	serve
	expect_status 0 caller
	cmp in caller.out
}

@test "each conflict of options gives 64" {
	write_input a
	while IFS='|' read -r options message; do
		# shellcheck disable=SC2086 # several options
		run -64 rpc-call $options </dev/null
		[[ $output == *"$message"* ]]
	done <<-END
		-l --pass-status|--pass-status cannot be combined with -l or --replies
		--replies 2 --pass-status x|--pass-status cannot
		-l --replies all|-l and --replies exclude each other
		--replies 0 x|must be a number from 1, or all
		-l -b x|-l reads the requests from standard input or -f FILE, not from operands or -b
		-l x|not from operands
		-l --correlation-id x|-l cannot be combined with a fixed --correlation-id or --message-id
		-l --message-id x|a fixed
		-l --tag -J|--tag cannot be combined with -J, --long, --raw or --output-dir
		-l --tag --long|--tag cannot
		-l --tag --raw|--tag cannot
		-l --tag --output-dir d|--tag cannot
		-l --window 0|must be
		-l -f in --reject-file in|is the input itself
		--tag x|--tag needs -l, --from or --replies
		--checkpoint s x|--checkpoint needs -l
		--reply-queue-type quorum x|--reply-queue-type needs -l
		-l --reply-queue-type stream|must be
		-l -f in --checkpoint s|--checkpoint needs --reject-file, and cannot be combined with --unordered
		-l -f in --checkpoint s --reject-file f --unordered|cannot be combined with --unordered
		-l --checkpoint s --reject-file f|--checkpoint needs --file with a regular file
		-l -f in --checkpoint in --reject-file f|would overwrite
		-l -f in --checkpoint f --reject-file f|would overwrite
		--from a --replies 2 x|--from cannot be combined with --replies, -l or --pass-status
		--from a -l|--from cannot
		--from a --pass-status x|--from cannot
		--from , x|names no host
		--from= x|names no host
		--from a --tag -J x|--tag cannot
		--replies 2 --tag --raw x|--tag cannot
		--unordered x|--unordered needs -l
		--window 64 x|--window needs -l
		--reject-file f x|--reject-file needs -l
		--idle-timeout 1 x|--idle-timeout needs -l, which sends a request for each line
	END
}

# bats test_tags=core
@test "the piped lines without a reply go into a backup, and its advice runs them" {
	spawn server rpc-server -q "$q" -c 10 -- cat
	exec 7< <(seq 300)
	wait $!
	spawn caller bash -c 'exec rpc-call -q "$0" -l <&7' "$q"
	await_log '^10$' caller.out
	kill -TERM "$caller_pid"
	expect_status 143 caller
	seq 11 300 | cmp - state/rmq-tools/unsent-"$q"-*
	advice=$(sed -n 's/.*; to send it, set this output aside, and then repeat the command without its pipe, and add: //p' caller.err)
	spawn server2 rpc-server -q "$q" -P 4 -- cat
	eval 'rpc-call -q "$q" -l -W 60' "$advice" | cat caller.out - | cmp - <(seq 300)
}

@test "a piped line that is unroutable or too long is saved with the later ones" {
	run -67 rpc-call -e amq.direct -r "$q" -l < <(echo 1)
	[ "$(cat state/rmq-tools/*)" = 1 ]
	rm state/rmq-tools/*
	serve
	run -65 rpc-call -q "$q" -l --max-message 3 < <(printf '1\nlong\n3\n')
	[[ $output == *'; to send it, repair or remove each bad line in it, set any output aside, and then repeat'* ]]
	[ "$(cat state/rmq-tools/*)" = $'long\n3' ]
	sed -i /long/d state/rmq-tools/*
	run -0 rpc-call -q "$q" -l --max-message 3 <state/rmq-tools/*
	[ "$output" = 3 ]
}

@test "there is no backup for lines with a reply, for a file, beside a reject file, or in a worker's job" {
	serve
	run -1 rpc-call -q "$q" -l < <(printf 'good\nbad\n')
	echo 1 >input
	run -67 rpc-call -e amq.direct -r "$q" -l <input
	run -67 rpc-call -e amq.direct -r "$q" -l --reject-file /dev/null < <(echo 1)
	send -q "$q.jobs" 1
	worker -q "$q.jobs" -c 1 --pass-url -- sh -c 'echo 1 | rpc-call -e amq.direct -r none -l; [ $? = 67 ]'
	[ ! -e state ]
}
