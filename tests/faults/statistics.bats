# shellcheck shell=bash disable=SC2154 # broker.bash and spawn assign them
# SPDX-License-Identifier: MIT
# queue list, check and wait when the broker's statistics are disabled or slow, or another queue is stuck.
# bats file_tags=harm

bats_require_minimum_version 1.5.0
load ../broker

setup_file() { new_vhost; }

setup() {
	need_control ctl vhosts management kill
	cd "$BATS_TEST_TMPDIR" || return
	q=q$BATS_TEST_NUMBER undo=ok
	AMQP_MANAGEMENT_URL=$("$broker" management-url)
	export AMQP_MANAGEMENT_URL no_proxy='*'
}

teardown() {
	end_spawned
	[ "${undo:-ok}" = ok ] || "$broker" ctl eval "$undo." >/dev/null
}

# Both are Erlang expressions; the second is evaluated when the test ends.
change() { # DO UNDO
	undo="$2, $undo"
	"$broker" ctl eval "$1." >/dev/null
}

lists() { # EXPECTED GLOB
	[ "$(queue list "$2" | cut -f 3,4 | xargs)" = "$1" ]
}

check_says() { # TEXT ARG...
	[[ $(queue check "${@:2}") == *"$1"* ]]
}

@test "with statistics disabled, an empty quorum queue has 0 messages, unless it has no leader" {
	setting='application:set_env(rabbitmq_management, disable_management_stats'
	change "$setting, true)" "$setting, false)"
	for name in empty full used; do queue declare --queue-type quorum "$q.$name"; done
	queue declare --queue-type classic "$q"
	send -q "$q.full" x
	spawn consumer receive -q "$q.used"
	await_consumers 60 1 "$q.used"
	await 60 lists '0 0 1 0 0 0' "$q.*"
	check_says 'QUEUE OK' "$q" --max-unacked 0 --max-age 1m
	queue wait --drained "$q"
	id="{'${VHOST}_$q.empty', node()}"
	change "ra:stop_server(quorum_queues, $id)" "ra:restart_server(quorum_queues, $id)"
	await 60 lists 'unknown unknown 1 0 0 0' "$q.*"
}

# bats test_tags=oldbroker
@test "a suspended queue does not affect the check of another, nor the wait for it" {
	queue declare --queue-type classic "$q"
	queue declare --queue-type classic "$q.stuck"
	await 60 eval 'queue list "$q" | cut -f 5 | grep -qx 0'
	find="{ok, Q} = rabbit_amqqueue:lookup(rabbit_misc:r(<<\"$VHOST\">>, queue, <<\"$q.stuck\">>))"
	change "$find, sys:suspend(amqqueue:get_pid(Q))" "$find, sys:resume(amqqueue:get_pid(Q))"
	queue check "$q" --max-unacked 0
	[[ $(peer version) == 3.* ]] || unacked=(--max-unacked 0) # only the whole list has a live count there
	run -0 queue check -v "$q" "${unacked[@]}" --max-age 1m
	[[ $output == *"/api/queues/$VHOST/$q?"* && $output != *"/api/queues/$VHOST?"* ]]
	run -0 queue wait --drained -W 120 "$q"
	[ -z "$output" ]
}

# A queue writes a sample when it falls idle, and then none for as long as it is busy.
@test "an old sample's message raises no alarm if the statistics interval is long" {
	setting='application:set_env(rabbit, collect_statistics_interval'
	restart='exit(whereis(rabbit_mgmt_external_stats), kill)'
	change "$setting, 300000), $restart" "$setting, 5000), $restart"
	queue declare --queue-type classic "$q"
	queue declare --queue-type classic "$q.old"
	sent=$(date +%s)
	publish_pika '' "$q" x "{\"timestamp\": $sent}"
	publish_pika '' "$q.old" x "{\"timestamp\": $((sent - 3600))}"
	await 60 lists '1 0 1 0' "$q*"
	spawn traffic /usr/bin/python3 -c 'import os, sys, time, pika
channel = pika.BlockingConnection(pika.URLParameters(os.environ["AMQP_URL"])).channel()
while True:
    channel.basic_publish("", sys.argv[1], b"x", pika.BasicProperties(timestamp=int(time.time())))
    channel.basic_get(sys.argv[1], auto_ack=True)
    time.sleep(0.2)' "$q"
	await 60 eval '(($(date +%s) > sent + 25))'
	run -0 queue check "$q" --max-age 20s
	await 60 check_says 'QUEUE CRITICAL' "$q.old" --max-age 30m
}
