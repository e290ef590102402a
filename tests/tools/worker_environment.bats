#!/usr/bin/env bats
# SPDX-License-Identifier: MIT
# A job's environment and input, and jobs that use the broker or reply.
# shellcheck disable=SC2030,SC2031 # each case has its own variables
# bats file_tags=slow

bats_require_minimum_version 1.5.0
load ../broker
load worker

setup_file() { new_vhost; }
setup() { setup_case; }
teardown() { teardown_case; }

@test "a job inherits its own AMQP_ settings" {
	put 1
	AMQP_QUEUE=$queue AMQP_OUT_QUEUE=$queue.out run -0 worker -q "$queue" -c 1 --pass-url -- \
		sh -c 'send -q "$AMQP_OUT_QUEUE" -'
	[ -z "$output" ]
	[ "$(receive -q "$queue.out" -c 1)" = 1 ]
}

@test "AMQP_ATTEMPT counts every delivery of a quorum queue, also a peek" {
	fill "$queue" 1 --queue-type quorum
	run -1 --separate-stderr worker -q "$queue" --exit-map 1=reject-requeue -c 4 -W 60 sh -c 'echo "$AMQP_ATTEMPT"; false'
	[ "${lines[*]}" = '1 2 3 4' ]
	receive -q "$queue" --peek -c 1 -W 60
	run -0 --separate-stderr worker -q "$queue" -c 1 -W 60 printenv AMQP_ATTEMPT
	[ "$output" = 6 ]
}

@test "a setting with the name of a message's variable gets one warning, unless a worker set it" {
	put 1 2 3
	AMQP_EXCHANGE=results run -0 worker -q "$queue" -c 2 sh -c 'echo "[$AMQP_EXCHANGE]"'
	[ "$output" = "worker: warning: commands do not inherit AMQP_EXCHANGE, which describes their message; give your setting another name
[]
[]" ]
	send -q "$queue.inner" x
	run -0 worker -q "$queue" -c 1 --pass-url -- worker -q "$queue.inner" -c 1 -- printenv AMQP_QUEUE
	[ "$output" = "$queue.inner" ]
}

@test "a job that falls back to the built-in URL is refused" {
	unshare --map-root-user --net true || skip "no network namespaces here"
	[ -n "$VHOST" ] || skip "no virtual host of our own"
	put x
	# Nothing listens in the job's own network.
	run -1 worker -q "$queue" -c 1 -- unshare --map-root-user --net rmq send --connect-timeout 100ms -q next -
	[[ $output == *"send: cannot use the default broker localhost:5672/ in a job whose worker uses "*"/$VHOST; "* ]]
	[[ $output == *"; start the worker with --pass-url"* ]]
}

@test "a job that falls back to the default context is refused only if that is another virtual host" {
	[ -n "$VHOST" ] || skip "no virtual host of our own"
	mkdir rmq-tools
	job=(rmq send -q "$queue.next" -)
	(umask 077 && echo "url = $AMQP_URL" >rmq-tools/config)
	put 1 2 3
	run -0 worker -q "$queue" -c 1 -- "${job[@]}"
	[ "$output" = "" ]
	echo "url = ${AMQP_URL}_other" >rmq-tools/config
	run -0 worker -q "$queue" -c 1 -- rmq send --vhost "$VHOST" -q "$queue.next" -
	[ "$output" = "" ]
	run -1 worker -q "$queue" -c 1 -- "${job[@]}"
	[[ $output == *"/${VHOST}_other in a job whose worker uses "*"/$VHOST; start the worker with --pass-url"* ]]
}

@test "in a job, this machine's own name counts as localhost" {
	local address=${AMQP_URL##*@}
	address=${address#*:}
	mkdir rmq-tools
	(umask 077 && echo "url = $AMQP_URL" >rmq-tools/config)
	[[ $AMQP_URL == *@127.0.0.1:* && -n $VHOST ]] || skip "no local broker with a virtual host of our own"
	export XDG_CONFIG_HOME=$PWD
	run -0 env -u AMQP_URL "AMQP_WORKER_BROKER=$(uname -n):$address" send -q "$queue" x
	run -78 env -u AMQP_URL "AMQP_WORKER_BROKER=$(uname -n)-2:$address" send -q "$queue" x
}

@test "--pass-url also passes a broker that options name" {
	put x
	run -0 env -u AMQP_URL worker -u "$AMQP_URL" -q "$queue" -c 1 --pass-url -- \
		sh -c '[ -n "$AMQP_URL" ] && rmq send -q "$AMQP_QUEUE.next" -'
	[ "$output" = "" ]
	[ "$(receive -q "$queue.next" -c 1)" = x ]
}

@test "a job answers a direct reply-to address with status 0" {
	queue declare "$queue"
	spawn w worker -q "$queue" -c 1 --pass-url -- \
		sh -c 'rmq send -e "" -r "$AMQP_REPLY_TO" --correlation-id "$AMQP_CORRELATION_ID" pong'
	await 10 queue wait --consumers 1 "$queue"
	run -0 rpc-call -q "$queue" ping
	[ "$output" = pong ]
	expect_status 0 w
	[ ! -s w.err ]
	run -67 send -e '' -r "$queue.missing" x
}

@test "a job finds every property in its environment" {
	login=${AMQP_URL#*://}
	work-publish -q "$queue" -E gzip --message-type resize --app-id shop --user-id "${login%%:*}" --priority 0 \
		--expiration 10m x
	run -0 worker -q "$queue" -c 1 printenv AMQP_{CONTENT_ENCODING,TYPE,APP_ID,USER_ID,PRIORITY,EXPIRATION,DELIVERY_MODE}
	[ "${lines[*]}" = "gzip resize shop ${login%%:*} 0 600000 2" ]
}

@test "-C, -E and -H describe replies" {
	spawn w worker -q "$queue" --reply -C application/json -E utf-8 -H n:int=5 -H x-exit-status=7 cat
	await 10 queue wait --consumers 1 "$queue"
	rpc-call -q "$queue" -J '{}' >reply
	[ "$(jq -c '.properties | [.content_type, .content_encoding, .headers.n, .headers."x-exit-status"]' reply)" = \
		'["application/json","utf-8",5,{"$int32":0}]' ]
	run -64 worker -q "$queue" -C text/plain cat
	[[ $output == *"-C, -E and -H describe replies or forwarded messages, so they need --reply or --forward QUEUE"* ]]
}

@test "a body has no added newline, so a read loop needs the manual's form" {
	put one two three
	run -0 worker -q "$queue" -c 1 sh -c 'while read -r f; do echo "$f"; done'
	[ -z "$output" ]
	run -0 worker -q "$queue" -c 1 sh -c 'while IFS= read -r f || [ -n "$f" ]; do echo "$f"; done'
	[ "$output" = two ]
	run -0 worker -q "$queue" -c 1 sh -c 'f=$(cat); echo "$f"'
	[ "$output" = three ]
}
