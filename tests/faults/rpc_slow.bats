# shellcheck shell=bash
# SPDX-License-Identifier: MIT
# Requests whose jobs outlast the broker's consumer timeout. The queue is a quorum queue, because RabbitMQ 4.3 has no
# such timeout on classic ones.
# bats file_tags=harm,oldbroker
# shellcheck disable=SC2154,SC2016 # variables of broker.bash and spawn; code for other shells

bats_require_minimum_version 1.5.0
load ../broker

setup_file() { new_vhost; }

setup() {
	cd "$BATS_TEST_TMPDIR" || return
	need_control ctl
	be_impatient 3000 250 # an acknowledgement that crosses a timeout is lost, so leave it time
	drop rpc_queue answers
	declare_queue rpc_queue '{"x-queue-type": "quorum"}'
	touch runs
}

teardown() {
	touch go
	end_spawned
	be_patient
}

# The job notes its body in ./runs, waits for ./go, and echoes the body. It fails if the body is "bad".
serve() { # [OPTION...]
	spawn s rpc_server -q rpc_queue --delivery-limit 20 "$@" -- sh -c 'body=$(cat); echo "$body" >>runs
		until [ -e go ]; do sleep 0.02; done; printf %s "$body"; [ "$body" != bad ]'
}

has_timed_out() { [ "$(grep -c 'broker requeued the' s.err)" -ge "$1" ]; } # TIMES
has_run() { [ "$(wc -l <runs)" -ge "$1" ]; }                               # TIMES

finish_late() { # [TIMEOUTS]
	await 60 has_timed_out "${1:-1}"
	touch go
}

ran_only() { # BODY...
	await 60 is_settled rpc_queue
	kill -TERM "$s_pid"
	expect_status 0 s
	[ "$(sort runs | xargs)" = "$*" ]
}

# Publishes a request without a message-id, as the tutorials' clients do.
request() { # CORRELATION-ID BODY
	/usr/bin/python3 - "$@" <<-'END'
		import os, sys, pika
		channel = pika.BlockingConnection(pika.URLParameters(os.environ["AMQP_URL"])).channel()
		channel.confirm_delivery()
		channel.queue_declare("answers", durable=True)
		channel.basic_publish("", "rpc_queue", sys.argv[2], pika.BasicProperties(reply_to="answers", correlation_id=sys.argv[1]))
	END
}

answers() { receive -q answers --until-empty -F '%{correlation-id}:%s\n' | sort | xargs; }

@test "a single call that outlasts the consumer timeout runs once and is answered" {
	serve
	spawn caller rpc-call -q rpc_queue -W 60 7
	finish_late
	expect_status 0 caller
	[ "$(<caller.out)" = 7 ]
	ran_only 7
}

@test "lines that outlast the consumer timeout run once and are answered, also with a failure" {
	printf '%s\n' 1 bad 3 >lines
	serve
	spawn caller rpc-call -q rpc_queue -l -f lines --reject-file failed -W 60
	finish_late
	expect_status 1 caller
	[ "$(xargs <caller.out)" = '1 bad 3' ]
	[ "$(<failed)" = bad ]
	ran_only 1 3 bad
}

@test "a request of the tutorial's client that outlasts the consumer timeout runs once and is answered" {
	serve
	spawn caller /usr/bin/python3 "$tests/interop/rpc_client.py" 30
	finish_late
	expect_status 0 caller
	grep -Fx ' [.] Got 30' caller.out
	ran_only 30
}

@test "a request without an id that is redelivered to a free slot joins its running job" {
	request a 7
	serve -P 2
	finish_late 2
	ran_only 7
	[ "$(answers)" = a:7 ]
}

@test "a failed request that outlasts the consumer timeout is counted once" {
	request a bad
	serve -v
	finish_late
	ran_only bad
	[ "$(tail -n 1 s.err)" = 'rpc_server: 0 jobs succeeded, 1 given up; 1 attempt failed' ]
}

@test "redelivered requests that differ only in their correlation-id each get a reply" {
	request a 7
	request b 7
	serve -p 2
	finish_late
	ran_only 7 7
	[ "$(answers)" = 'a:7 b:7' ]
}

@test "of two running requests that differ only in their correlation-id, a redelivery joins its own job" {
	request a 7
	request b 7
	spawn s rpc_server -q rpc_queue --delivery-limit 20 -P 3 -- sh -c 'echo >>runs
		until [ -e go ] || [ -e "go.$AMQP_CORRELATION_ID" ]; do sleep 0.02; done; cat'
	await 60 has_run 2
	# At the timeout, another consumer takes the first request, so that only the second comes back.
	[ "$(receive -q rpc_queue -c 1 --prefetch 1 -W 60 -F '%{correlation-id}')" = a ]
	be_patient
	await_depth 60 0 rpc_queue
	touch go.b
	strictly await 30 is_settled rpc_queue # The next consumer timeout would repair a wrong join.
	[ "$(answers) $(wc -l <runs)" = 'b:7 2' ]
}

@test "a request whose job the server ended at the consumer timeout is not answered, and runs again" {
	request a 7
	serve --on-lost kill
	await 60 has_run 2
	touch go
	await 60 is_settled rpc_queue
	[ "$(answers)" = a:7 ]
}

@test "a request runs again if the connection is lost after the consumer timeout" {
	request a 7
	serve
	await 60 has_timed_out 1
	be_patient
	"$broker" ctl close_all_connections --vhost "$VHOST" bye
	await_log 'reconnected after' s.err
	touch go
	ran_only 7 7
	[ "$(answers)" = a:7 ]
}

@test "after a lost connection, a request without an id does not join its running job" {
	be_patient
	request a 7
	serve -P 2
	await 60 has_run 1
	"$broker" ctl close_all_connections --vhost "$VHOST" bye
	await 60 has_run 2
	touch go
	ran_only 7 7
	[ "$(answers)" = a:7 ]
}
