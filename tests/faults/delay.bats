# shellcheck shell=bash
# SPDX-License-Identifier: MIT
# Messages with --delay while their broker is killed, and when their queue is gone. RMQ_SOAK=1 sends
# ten thousand. The broker must be one's own.
# bats file_tags=harm

# Assigned in broker.bash.
# shellcheck disable=SC2154

bats_require_minimum_version 1.5.0
load ../broker

setup_file() { new_vhost; }
teardown_file() { retry_after 180000; }

setup() {
	cd "$BATS_TEST_TMPDIR" || return
	retry_after 2000
}

# After so many ms a broker tries again to hand on a message. It has to where a queue is gone, and for messages
# that were due when it starts: it tries these before it knows its exchanges.
# The file keeps the setting over a restart. The node writes it, because it may be in a container.
retry_after() { # MS
	local name=dead_letter_worker_publisher_confirm_timeout
	"$broker" can ctl || return 0
	"$broker" ctl eval "application:set_env(rabbit, $name, $1)." >/dev/null
	[ "$("$broker" backend)" != url ] || return 0
	"$broker" ctl eval "#{advanced_config_file := File} = rabbit_prelaunch:get_context(),
		ok = file:write_file(File, \"[{rabbit, [{$name, $1}]}].\")." >/dev/null
}

# Whatever went wrong, the next test finds a broker.
teardown() {
	if "$broker" can start; then "$broker" start >/dev/null 2>&1 3>&- || true; fi
}

@test "the broker is killed: none is lost, none comes early" {
	need_control kill start
	local -a size=(300 10 1)
	if [ -n "${RMQ_SOAK:-}" ]; then size=(10000 120 3); fi
	queue declare --queue-type=quorum later
	/usr/bin/python3 "$tests/faults/delay.py" "${size[@]}" >books || { cat books errors; return 1; }
	sed 's/^/# /' books >&3
}

@test "the queue is gone when the time comes: the message waits for it, and holds up no other" {
	need_control ctl
	queue declare gone
	# The queue is deleted after the sender has found it, and before the delay begins.
	{ await 10 queue stat rmq-delay.queue.gone >&2 && queue delete gone >&2 && echo waits; } | send -l -q gone --delay 1
	send -q there --delay 1 'does not'
	[ "$(receive -q there -c 1 --timeout 60)" = 'does not' ]
	queue declare gone
	[ "$(receive -q gone -c 1 --timeout 60)" = waits ]
}

@test "queue info names a timer that orphans have jammed, and its command frees them" {
	need_control ctl management
	AMQP_MANAGEMENT_URL=$("$broker" management-url)
	export AMQP_MANAGEMENT_URL no_proxy='*'
	jam() {
		queue info -J bystander | jq -er '.findings[] | select(.code == "delay_timer_jammed").command' || ! sleep 1
	}
	send -q bystander --delay 1 early
	[ "$(receive -q bystander -c 1 --timeout 60)" = early ]
	run -1 jam
	{ await 60 queue stat rmq-delay.queue.lost rmq-delay.1s >&2 &&
		queue delete --force rmq-delay.queue.lost && seq 40; } | send -l -q lost --delay 1
	await 120 jam
	text="cannot hand on delayed messages that are due, which can hold up all later ones. That happens if their destination's rmq-delay.* queue was deleted. A queue that is bound as follows gets them within three minutes, and a copy of every other due message until you unbind it."
	queue info -J bystander | grep -F "Queue 'rmq-delay.1s' $text"
	[ "$(jam)" = "rmq queue declare delay-orphans && rmq queue bind delay-orphans rmq-delay.due '#'" ]
	send -q bystander --delay 1 late
	sh -c "$(jam)"
	[ "$(receive -q bystander -c 1 --timeout 60)" = late ]
	await_depth 60 41 delay-orphans
	queue delete --force delay-orphans
}
