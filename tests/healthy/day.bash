# shellcheck shell=bash disable=SC2154 # tests/broker.bash sets through, vhost and tests
# SPDX-License-Identifier: MIT
# Runs a deployment, and records what an operator sees of it in the files that judge.py reads.

setup() {
	cd "$BATS_TEST_TMPDIR" || return
	need_log
	need_control management
	new_vhost
	AMQP_MANAGEMENT_URL=$("$broker" management-url)
	export AMQP_MANAGEMENT_URL no_proxy='*' XDG_STATE_HOME=$PWD
	queue=jobs job=$tests/healthy/job
	declare -gA services=()
	touch sent runs trace counts
	spawn_proxy --trace trace
}

teardown() { end_spawned; }

# As another client declares it: with a low delivery limit, and without a dead-letter exchange.
declare_foreign_queue() { declare_queue "$queue" '{"x-queue-type": "quorum", "x-delivery-limit": 3}'; }

# What comes before this is the installation, which is not judged.
begin_day() {
	day=$$.$RANDOM
	mark "begin.$day"
}

observed() { AMQP_URL=$through$vhost "$@" 2>>commands.err; } # COMMAND...

start() { # NAME COMMAND...
	services[$1]=running
	AMQP_URL=$through$vhost spawn "$@"
}

finish() { # NAME
	expect_status 0 "$1"
	unset "services[$1]"
}

stop() { # NAME
	local pid=${1}_pid
	kill -TERM "${!pid}"
	finish "$1"
}

start_worker() { # NAME OPTION...
	start "$1" worker -q "$queue" --notify-fd 9 "${@:2}" -- "$job" 9>"$1.ready"
	await 10 test -s "$1.ready"
}

# Prints the bodies of N jobs, whose lengths cycle through those given. A length of 0 is an instant job.
bodies() { # PREFIX N [SECONDS...]
	seq "$2" | awk -v prefix="$1" -v lengths="${*:3}" '
		BEGIN { n = split(lengths, seconds) }
		{ s = n ? seconds[(NR - 1) % n + 1] : 0; print prefix $1 (s == 0 ? "" : ":" s) }'
}

# Instant jobs raise a worker's prefetch, and then one job in 13 is long.
burst() { # PREFIX
	local instant='0 0 0 0 0 0 0 0 0 0 0 0'
	bodies "$1-quick" 150
	bodies "$1-mixed" 150 "$instant 0.3 $instant 1.5 $instant 0.6 $instant 1"
}

submit() { tee -a sent | observed send -l "${@:--q$queue}"; } # [DESTINATION-OPTION...]

have_run() { [ "$(wc -l <runs)" -ge "$1" ]; } # N

count_consumers() { peer consumers "$queue" >>counts; }

# Samples the consumer count from the start of one job to that of another.
count_consumers_between() { # FIRST LAST
	await 60 have_run "$1"
	await 60 eval "count_consumers && have_run $2"
}

all_have_run() { [ "$(sort -u runs | wc -l)" -ge "$(wc -l <sent)" ] && [ "$(grep -c fails-once runs)" -ne 1 ]; }

# An empty queue alone proves nothing, as a job may wait in a retry queue. judge.py reports those that never ran.
await_idle() {
	await 90 all_have_run || true
	await 60 is_settled "$queue"
}

# RabbitMQ 3.10 reveals a queue's settings only with its first statistics. And until the next ones, the messages
# of a program that has just ended still count as unacknowledged.
diagnose() { # QUEUE
	queue info -J "$1" >"$1.info" && grep -q '"checked":[^]]*"limits"' "$1.info" &&
		! grep -q '"unacked":[1-9]' "$1.info"
}

# A day without a steady backlog has its consumers counted when they are idle.
end_day() {
	local name
	await_idle
	[ -s counts ] || { await_consumers 30 ${#services[@]} "$queue" || true; count_consumers; }
	for name in $(queue list | cut -f 1); do await 60 diagnose "$name"; done
	for name in "${!services[@]}"; do stop "$name"; done
	mark "end.$day"
	entries_between "begin.$day" "end.$day" >errors
	"$tests/healthy/judge.py" "$BATS_TEST_DESCRIPTION" >&3
}
