# shellcheck shell=bash
# SPDX-License-Identifier: MIT
# worker --fleet and fleet while a broker dies or takes no messages. It must be a broker of one's own.
# shellcheck disable=SC2154,SC2016 # variables of spawn; code for other shells
# bats file_tags=harm

bats_require_minimum_version 1.5.0
load ../broker

setup_file() { new_vhost; }

setup() {
	cd "$BATS_TEST_TMPDIR" || return
	q=fleet_lost_$BATS_TEST_NUMBER
}

teardown() {
	end_spawned
	if [ -n "${alarm:-}" ]; then has_memory; fi
	if [ -n "${killed:-}" ]; then "$broker" start >/dev/null 3>&-; fi
}

has_memory() { "$broker" ctl set_vm_memory_high_watermark 0.6 >/dev/null; }

@test "the broker is killed in the middle: the fleet is there again, and every job is done" {
	need_control kill start
	declare_queue "$q" '{"x-queue-type": "quorum"}' '{"durable": true}'
	age_queues
	seq 200 | send -q "$q" -l
	for name in a b; do
		spawn "$name" worker --fleet "$q" -q "$q" -P 2 -- sh -c 'echo "$(cat)" >>done; sleep 0.05'
	done
	await 20 fleet -c 2 "$q"
	killed=1
	"$broker" kill
	"$broker" start >/dev/null 3>&-
	killed=''
	await 60 fleet -c 2 "$q"
	await 60 eval '[ "$(sort -un done | grep -c .)" -eq 200 ]'
	await_depth 10 0 "$q"
	fleet -c 2 -W 60 "$q" drain
	expect_status 0 a
	expect_status 0 b
	run -67 fleet "$q"
}

@test "a broker that takes no messages: it is not known whether the request arrives, and the work goes on" {
	need_control ctl
	declare_queue "$q"
	send -q "$q" -l <<<$'1\n2'
	spawn a worker --fleet "$q" -q "$q" -- sh -c 'cat >>done; until [ -e go ]; do sleep 0.05; done'
	await 20 fleet -c 1 "$q"
	alarm=1
	"$broker" ctl set_vm_memory_high_watermark 0.00001 >/dev/null
	await 20 eval '"$broker" ctl eval "rabbit_alarm:get_alarms()." | grep -q resource_limit'
	run -75 fleet "$q" drain
	[ "${lines[0]}" = "fleet: the broker has blocked publishing: low on memory" ]
	[ "${lines[1]}" = "fleet: cannot drain fleet '$q': the broker has not accepted the request" ]
	touch go
	await 10 eval '[ "$(<done)" = 12 ]'
	has_memory
	alarm=''
}
