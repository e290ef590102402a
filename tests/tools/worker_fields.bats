# SPDX-License-Identifier: MIT
# worker --env and --order-by: fields of the message.
# shellcheck disable=SC2016,SC2154 # code for other shells; variables of run and spawn

bats_require_minimum_version 1.5.0
load ../broker
load worker

setup_file() { new_vhost; }
setup() { setup_case; }
teardown() { teardown_case; }

work() { worker -q "$queue" -W 60 "$@"; }
letters() { head -c "$1" /dev/zero | tr '\0' a; } # COUNT

@test "--env gives strings as text, numbers with their digits and the rest as JSON, and keeps the input" {
	local body='{"s":"$(touch x) *\n\u00e9\\","n":12345678901234567890.10,"o":{"a": [1, null]},"f":false,"a//b":"null"}'
	send -q "$queue" --message-id m -H type=own -H 'tenant:json={"id":7}' -H 'a b:int=5' "$body"
	run -0 work -c 1 --env s=.s --env n=.n --env o=.o --env f=.f --env 'q=."a//b"' --env i=message-id --env b=body \
		--env h=header:type --env t=header:tenant.id --env 'u=header:"a b"' -- sh -c 'printenv s n o f q i h t u b; cat'
	[ "$output" = "$(printf '%s\n' '$(touch x) *' "é\\" 12345678901234567890.10 '{"a":[1,null]}' false null m own 7 5 "$body" "$body")" ]
}

@test "a default replaces an absent, null or empty field, but not 0 or false" {
	put '{}' '{"a":null}' '{"a":""}' '{"a":0}' $'\xef\xbb\xbf{"a":false}\r'
	run -0 work -c 5 --env a=.a//http://x --env b=.a// --env 'c=.a // 1' -- sh -uc 'printf "[%s]" "$a,$b,$c"'
	[ "$output" = '[http://x,,1][http://x,,1][http://x,,1][0,0,0][false,false,false]' ]
}

@test "a default that hides a difference in case or separators gets one warning" {
	printf '{"width":%s}\n' 800 900 | send -l -q "$queue" -H height=1
	run -0 --separate-stderr work -c 2 --env w=.Width//320 --env a=.widht//1 --env b=.height//1 --env 'c=."Width"//1' printenv w
	[ "$output" = $'320\n320' ]
	[ "$stderr" = "worker: warning: --env uses the default, because '.Width' is absent; did you mean '.width'?" ]
}

@test "a default in jq's syntax is literal text, with one warning" {
	local text advice
	while read -r text advice; do
		put '{}' '{}'
		run -0 --separate-stderr work -c 2 --env "v=.a // $text" --env "w=.a//$text" printenv v
		[ "${lines[1]}" = "$text" ]
		[ "$stderr" = "${advice:+"worker: warning: the default '$text' is literal text; "}$advice" ]
	done <<-'END'
		.b give a second field its own --env, or if you mean the text, write --env v=.a//.b
		empty write --env v=.a//
		"" write --env v=.a//
		'x' write --env v=.a//x
		emptyish
	END
}

@test "--env replaces an inherited variable and an earlier option, and can be given many times" {
	put '{"a":1}' '{"a":2}'
	v7=inherited work -c 2 --env v7=.absent --env=v{1..100}=.a -- env >got
	[ "$(grep ^v7= got | xargs)" = 'v7=1 v7=2' ]
	[ "$(grep -c '^v[0-9]*=2$' got)" -eq 100 ]
}

@test "--env keeps variables apart if one name begins with the other" {
	put '{"id":7,"file":"a","size":9}'
	run -0 work -c 1 --env FILE_ID=.id --env FILE=.file --env FILE_SIZE=.size -- printenv FILE_ID FILE FILE_SIZE
	[ "${lines[*]}" = '7 a 9' ]
}

@test "a job with an unusable field does not run, whatever --exit-map says, and its dead letter has the reason" {
	put '{}' '{"Dir":"a"}' '{"dir":null}' '{"dir":""}' '{"dir":"a"' '[1]' '{"dir":"a\u0000"}' '{"dir":"\udce9"}' \
		"{\"dir\":\"$(letters 65537)\"}" "{\"dir\":\"$(letters 65536)\"}"
	run -1 work --attempts 1 --until-done --exit-map 1=ack,65=ack --env dir=.dir -- sh -c 'echo ${#dir} >>log'
	[[ $output == *": not run: the field '.dir' is absent; it goes to '$queue.dead'"* ]]
	[ "$(cat log)" = 65536 ]
	receive -q "$queue.dead" -c 9 -W 60 -F '%{x-last-error}\n' >got
	diff - got <<-'END'
		the field '.dir' is absent
		the field '.dir' is absent; did you mean '.Dir'?
		the field '.dir' is null
		the field '.dir' is empty
		the field '.dir' cannot be read, because the body is not JSON
		the field '.dir' does not fit the message (.NAME needs an object, and [N] a list)
		the field '.dir' has a NUL byte
		the field '.dir' is not valid Unicode
		the field '.dir' is longer than 64 KiB
	END
}

@test "a default does not hide an unreadable body, which uses each of its attempts" {
	put 'not JSON'
	run -1 work --attempts 3 --delays 10ms --until-done --exit-map strict --joblog jobs.log --joblog-format json \
		--env a=.a//1 -- touch ran
	[ ! -e ran ]
	[ "$(jq -r '"\(.exit) \(.outcome)"' jobs.log | xargs)" = '1 retry 1 retry 1 dead' ]
}

@test "a mistyped field opens the circuit breaker, and deletes nothing" {
	seq 15 | work-publish -q "$queue" -l -H tenant=a
	spawn w worker -q "$queue" --exit-map 1=reject,65=reject --env t=header:tenat -- touch ran
	await_log 'different messages failed in a row' w.err
	stop_worker
	grep -F "the field 'header:tenat' is absent; did you mean 'header:tenant'?" w.err
	[ ! -e ran ]
	await_depth 60 15 "$queue"
}

@test "a request with an unusable field gets the reason as its reply" {
	declare_queue "$queue.replies"
	send -q "$queue" --reply-to "$queue.replies" -H 'a:json=null' x
	run -1 work --reply -c 1 --env a=header:a -- true
	[ "$(receive -q "$queue.replies" -c 1 -W 60 -F '%{x-error}')" = "the field 'header:a' is null" ]
}

# bats test_tags=slow
@test "a job that returns from a retry queue has the same variables" {
	queue declare "$queue"
	queue bind "$queue" amq.topic "$queue.*"
	publish_pika amq.topic "$queue.new" x '{"expiration": "600000"}'
	run -0 work --attempts 2 --delays 4s --until-done --env k=routing-key --env x=exchange --env e=expiration -- \
		sh -c 'echo "$k $x $e" >>log; [ "$AMQP_ATTEMPT" = 2 ]'
	[ "$(uniq -c log | xargs)" = "2 $queue.new amq.topic 600000" ]
}

@test "--env refuses constants, reserved names, and commands without a message of their own" {
	local arg
	for arg in MODE=prod HOST=db.example URL=http://x DIR=/tmp DIR=./out A= 'A=.a?//1' 'A=$.a' 'A="a"'; do
		run -64 work --env "$arg" true
		[[ $output == *'the field must be a path like .id, a property, body or header:NAME'* ]]
	done
	for arg in '' HOME '=.a' 1a=.a a-b=.a; do
		run -64 work --env "$arg" true
		[[ $output == *'needs NAME=FIELD, where NAME is the name of a shell variable'* ]]
	done
	for arg in PATH TRACEPARENT AMQP_X; do
		run -64 work --env "$arg=.a" true
		[[ $output == *'NAME cannot be PATH, TRACEPARENT or AMQP_*'* ]]
	done
	for arg in --batch=2 --resident; do
		run -64 work --env a=.a "$arg" true
		[[ $output == "worker: --env and --"*" exclude each other"* ]]
	done
	run -64 work --env a=.a
	[[ $output == *'--env needs a command'* ]]
}

@test "--help has --env, the meaning of status 0, and send's -" {
	run -0 worker --help
	[[ $output == *'status 0 acknowledges'*--env=NAME=FIELD* && $output != *--until-empty* ]]
	receive --help | grep -e --until-empty
	send --help | grep -e '- sends all of standard input'
}

# Runs all jobs of the queue, and checks how many of them start at once.
overlap() { # FIELD RUNNING WAITING
	spawn w worker -q "$queue" -P 9 --until-empty --order-by "$1" -- sh -c 'echo >>log; until [ -e go ]; do sleep 0.05; done'
	await 60 has_run "$2"
	await 60 eval "kill -USR2 $w_pid; grep -q '$2 running, $3 waiting' w.err"
	touch go
	expect_status 0 w
}

@test "--order-by a path orders equal values, and neither null nor absent ones" {
	put '{"c":{"id":'{1,2,1,'"1"',null,null}'}}' '{}' '{}'
	overlap .c.id 6 2
	run -1 grep 'does not order' w.err
}

@test "--order-by a property" {
	for id in a b a; do send -q "$queue" --correlation-id "$id" x; done
	overlap correlation-id 2 1
}

@test "--order-by header:NAME takes the name literally, and ignores tables" {
	for header in 'c.id=null' 'c:json={"id":1}' 'c.id:json={"a":1}'; do seq 2 | send -l -q "$queue" -H "$header"; done
	overlap header:c.id 5 1
}

@test "--order-by warns once of a similar or unreadable field" {
	local field text
	while read -r field text; do
		printf '{"user":%s}\n' 1 2 | send -l -q "$queue" -H customer=a -H 'shop[id]=1' -H 'tenant:json={"id":7}'
		run -0 work --max-jobs 2 --order-by "$field" true
		[ "$output" = "${text:+worker: warning: --order-by does not order messages in which }$text" ]
	done <<-'END'
		header:Customer 'header:Customer' is absent; did you mean 'header:customer'?
		header:user 'header:user' is absent; did you mean '.user'?
		.custmer '.custmer' is absent; did you mean 'header:customer'?
		.user.id '.user.id' cannot be read
		header:shopid 'header:shopid' is absent; did you mean 'header:shop[id]'?
		header:tenant_id 'header:tenant_id' is absent
		header:key
	END
}

@test "the search for a similar field takes little processor time in a long list below a long key" {
	echo "{\"$(letters 600000 | tr a 1)\":[$(seq -s , 100000)],\"Id\":1}" | send -q "$queue" -
	limited() (ulimit -t 10 && "$@")
	run -0 limited move --discard --filter '.id!=1' "$queue"
	[[ $output == *"but there is '.Id'"* ]]
	run -1 limited work -c 1 --attempts 1 --env x=.id true
	[[ $output == *"did you mean '.Id'?"* ]]
	run -0 limited worker -q "$queue.dead" -W 60 --max-jobs 1 --order-by .id true
	[[ $output == *"did you mean '.Id'?"* ]]
}

@test "a suggested field works when it is pasted" {
	local body='{"status":0,"alerts":[{"status":7}],"user[id]":7,"a//b":7,"say\"hi":7}' wrong right
	while read -r wrong right; do
		send -q "$queue" -H 'c//d[e]=7' -H 'x"y=7' "$body"
		run -0 receive -q "$queue" --peek --filter "$wrong=7"
		[[ $output == *"did you mean '$right'?"* ]]
		[[ $wrong != .alerts.* || $output == *'does not fit the message; did you mean'* ]]
		[ "$(receive -q "$queue" --peek --filter "$right=7")" = "$body" ]
		run -1 work -c 1 --attempts 1 --env "v=$wrong" true
		[[ $output == *"did you mean '$right'?"* ]]
		[ "$(worker -q "$queue.dead" -W 60 -c 1 --env "v=$right" printenv v)" = 7 ]
	done <<-'END'
		.alerts.status .alerts[0].status
		.user.id ."user[id]"
		.a_b ."a//b"
		.sayhi ."say\"hi"
		header:cde header:"c//d[e]"
		header:xy header:"x\"y"
	END
}

@test "an evident reason why a body is not JSON is named" {
	local bytes reason
	while read -r bytes reason; do
		printf %b "$bytes" | send -q "$queue" -
		run receive -q "$queue" --peek --filter .a=1
		[[ $output == *"the body is "*"${reason#it is }"*"cannot be tested"* ]]
		run work --max-jobs 1 --attempts 1 --order-by .a --env a=.a true
		[[ $output == *"cannot be read ($reason)"*"the body is not JSON ($reason)"* ]]
	done <<-END
		\xff\xfe1\x00 it is UTF-16 or UTF-32
		\xff\xfe\x00\x001\x00\x00\x00 it is UTF-16 or UTF-32
		\x1f\x8b\x08 it is compressed, but truncated or damaged
		{"a":"\xe9"} it is not valid UTF-8
		$(letters 3000 | tr a '[')$(letters 3000 | tr a ']') it is nested too deeply
	END
}
