# SPDX-License-Identifier: MIT
# Words of other tools that mean the same here.
# shellcheck disable=SC2154 # variables of broker.bash

bats_require_minimum_version 1.5.0
load ../broker

setup_file() { new_vhost; }
teardown() { end_spawned; }

setup() {
	cd "$BATS_TEST_TMPDIR" || return
	q=synonyms_$BATS_TEST_NUMBER
}

@test "--host, --user, rmq publish and queue count" {
	[[ $AMQP_URL =~ ^(.*://)([^:]*)(:.*@)([^/]*)(.*) ]] || skip "the URL has no login"
	parts=("${BASH_REMATCH[@]}")
	options=(-u "${parts[1]}${parts[2]}${parts[3]}absent.invalid${parts[5]}" --host "${parts[4]}" --user "${parts[2]}")
	run -0 rmq "${options[@]}" publish -q "$q" hi
	[ -z "$output" ]
	run -0 queue count "${options[@]}" "$q"
	[ "$output" = "$q 1 0" ]
	run -77 send --user nobody hi
}

@test "rmq publish needs a destination, which a key or an envelope can give" {
	run -64 rmq publish -l <<<line
	{
		rmq send 1
		rmq publish -r hello 2
		rmq publish -e '' -r hello 3
		rmq publish -J <<<'{"routing_key": "hello", "payload": "4"}'
	} 2>err
	[ ! -s err ]
	[ "$(receive --until-empty | paste -sd ,)" = 1,2,3,4 ]
}

@test "a context with its own URL takes neither host nor user from the general part" {
	mkdir rmq-tools
	umask 077
	printf '%s\n' 'host = absent.invalid' 'user = nobody' '[own]' "url = $AMQP_URL" >rmq-tools/config
	XDG_CONFIG_HOME=$PWD send --context own -q "$q" hi
}

@test "declare --type" {
	queue declare "$q" --type quorum
	declare_queue "$q" '{"x-queue-type": "quorum"}'
	exchange declare --type topic "$q"
	peer exchange "$q" topic '{"durable": true}'
	exchange declare --type topic "$q" topic
}

@test "ls" {
	need_control management
	queue declare "$q"
	exchange declare "$q" topic
	for program in queue exchange; do
		no_proxy='*' run -0 $program ls --management-url "$("$broker" management-url)" "$q"
		[[ $output == "$q"* ]]
	done
}

@test "receive -e listens to an exchange, and prints bodies alone" {
	exchange declare "$q" topic
	spawn r rmq receive -e "$q" -r 'a.*' -r b -c 2
	await 60 send -e "$q" -r b first
	run -67 send -e "$q" -r c unbound
	send -e "$q" -r a.x second
	expect_status 0 r
	[ "$(cat r.out r.err)" = $'first\nsecond' ]
}

@test "receive -e creates no exchange, and checks the keys only for one that exists" {
	for keys in '' '-r a'; do
		# shellcheck disable=SC2086 # no word or two
		run -67 receive -e "$q" $keys -W 60
	done
	exchange declare "$q" direct
	run -64 receive -e amq.fanout -r a
	[[ $output == *"a fanout exchange ignores keys such as 'a'; omit -r"* ]]
	run -0 receive -e amq.fanout --idle-timeout 0.1
}

@test "receive -e --keep-trying waits for the exchange" {
	spawn r receive -e "$q" -r a -c 1 --keep-trying
	await_log NOT_FOUND r.err
	exchange declare "$q" direct
	await 60 send -e "$q" -r a late
	expect_status 0 r
	[ "$(cat r.out)" = late ]
}

@test "-r is the key operand of receive-logs and emit-log, and text after the first operand" {
	receive_logs_topic -e "$q" -q "$q" -r a.b --until-empty k
	{
		emit_log_topic -e "$q" -r a.b disk full
		emit_log_topic -e "$q" -r a.b -l <<<line
		emit_log_topic -e "$q" -r k -p error -t app logged
		emit_log_topic -e "$q" k rm -r foo
	} 2>err
	[ ! -s err ]
	[ "$(receive -q "$q" --until-empty -F '%r:%s,')" = 'a.b:disk full,a.b:line,k:logged,k:rm -r foo,' ]
}

@test "--ttl and --retry-delay" {
	run -0 send -q "$q" --ttl 1h job
	[ -z "$output" ]
	[ "$(receive -q "$q" --peek -F '%{expiration}')" = 3600000 ]
	worker -q "$q" --setup --retry-delay 10m,2h
	queue stat "$q.retry.10m" "$q.retry.2h"
}

# bats test_tags=timing
@test "--grep finds bytes, and --body-json a value" {
	printf '%s\n' '{"id": 1}' '{"id": 2}' 'a [b]* c' abc | send -q "$q" -l
	printf '\0\377[b]*' | send -q "$q" -
	[ "$(receive -q "$q" --peek --grep '[b]*' -J | wc -l)" -eq 2 ]
	[ "$(receive -q "$q" --peek --grep id --grep 2)" = '{"id": 2}' ]
	[ "$(receive -q "$q" --peek --body-json .id=1)" = '{"id": 1}' ]
	queue declare "$q.out"
	move --grep bc "$q" "$q.out"
	move --body-json .id=2 "$q" "$q.out"
	[ "$(receive -q "$q.out" --until-empty | paste -sd ,)" = 'abc,{"id": 2}' ]
	move --discard --filter 'body~*id*' "$q"
	await_depth 60 2 "$q"
	expect -e amq.fanout --grep 'k f' -W 60 -- send -e amq.fanout disk full
	run -1 expect -e amq.fanout --grep empty -W 2 -- send -e amq.fanout disk full
	[[ $output == *'- body: contains empty'* ]]
}

@test "--timestamps puts the time of receipt before each line" {
	send -q "$q" --timestamp=2020-01-01T00:00:00Z hi
	before=$(date +%s)
	TZ=JST-9 run -0 receive -q "$q" -c 1 --timestamps
	[[ $output =~ ^(20[0-9-]{8}T[0-9:]{8}\.[0-9]{3}Z)\ hi$ ]]
	at=$(date -d "${BASH_REMATCH[1]}" +%s)
	((before <= at && at <= $(date +%s)))
}

@test "rmq ping waits 10 s for the broker" {
	run -0 rmq ping
	[ -z "$output" ]
	run -77 rmq --user nobody ping
	run -64 rmq ping amqp://app:secret@127.0.0.1:1
	[[ $output == *'ping takes no operands; name the broker with -u URL or --server HOST'* && $output != *secret* ]]
	rmq ping -u "$AMQP_URL"
	began=$(now_ms)
	spawn p rmq ping -u amqp://127.0.0.1:1
	strictly expect_status 69 p 40
	[ $(($(now_ms) - began)) -ge 9900 ]
}

@test "the errors and help of rmq ping carry its name" {
	run -77 rmq --user nobody ping
	[[ $output == 'rmq ping: cannot log in '* ]]
	run -64 rmq ping --bad
	[ "$output" = 'rmq ping: unknown option --bad (see rmq ping --help)' ]
	run -0 rmq ping --help
	[ "${lines[0]}" = 'usage: rmq ping [option ...]' ]
	[[ $output == *'time limit (default: 10)'* ]]
	rmq ping --ready -W 60
}

@test "the hint for queue wait -W 0 works" {
	run -64 queue wait --empty -W 0 "$q"
	[[ $output == *"must be 1ms or more; to test --empty once, use 'queue check --max-ready 0 QUEUE'"* ]]
	queue declare "$q"
	queue check --max-ready 0 "$q"
	send -q "$q" hi
	run ! queue check --max-ready 0 "$q"
}

@test "the hint for send --repeat works" {
	run -64 send --repeat 3 hi
	[[ $output == *'use -l, and pipe in: yes TEXT | head -n N'* ]]
	yes hi | head -n 3 | send -q "$q" -l
	await_depth 60 3 "$q"
}

@test "the hints for -l --spool work" {
	run -64 send -l --spool kept </dev/null
	[[ $output == *' --keep-trying '*' -l --follow -f FILE --checkpoint STATE; '* ]]
	echo one | tee file | send -q "$q" -l --keep-trying
	spawn s send -q "$q" -l --follow -f file --checkpoint state
	await_depth 60 2 "$q"
}

@test "a late --follow FILE is refused, and so is the reordered line, which lacks -f" {
	echo line >app.log
	run -64 typed 'emit_log_topic app.info -l --follow app.log'
	[[ $output == *'is misplaced'* ]]
	run -64 emit_log_topic -l --follow app.info app.log
}

@test "the help shows no synonym except --grep" {
	for command in '' send queue exchange; do rmq $command --help=all; done >shown
	grep -e --server= shown
	run -1 grep -E -e '--(host|user|type|ttl)=|^ +(ls|count|publish)  ' shown
	for command in receive move worker; do rmq $command --help=all; done >shown
	[ "$(grep -c -e --grep=TEXT shown)" -eq 2 ]
	[[ $(tr -s '\n ' ' ' <shown) == *'select messages whose body contains TEXT, which is not a pattern'* ]]
	run -1 grep -E -e '--(body-json|retry-delay)=' shown
	for command in emit-log receive-logs; do rmq $command --help=all; done >shown
	run -1 grep -e --routing-key= shown
}
