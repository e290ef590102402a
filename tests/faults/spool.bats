# shellcheck shell=bash
# SPDX-License-Identifier: MIT
# --spool and spool flush under SIGKILL: what a sender answered for with exit status 0 arrives.
# bats file_tags=slow

bats_require_minimum_version 1.5.0
load ../broker

RANDOM=$RMQ_SEED

setup_file() { new_vhost; }

# Hundreds of short programs: a sanitizer's search for leaks takes a second at the end of each.
setup() {
	export ASAN_OPTIONS=detect_leaks=0
	cd "$BATS_TEST_TMPDIR" || return
}

teardown() { if [ -n "${alarm:-}" ]; then has_memory; fi; }

has_memory() { "$broker" ctl set_vm_memory_high_watermark 0.6 >/dev/null; }
is_alarmed() { "$broker" ctl eval 'rabbit_alarm:get_alarms().' | grep -q resource_limit; }

now() { echo "${EPOCHREALTIME/[.,]/}"; }

# Run a command and kill it at a random moment, as often as not before its end.
run_for_a_while() { # USECS-THAT-IT-TAKES COMMAND...
	local usecs=$((RANDOM * $1 / 16384 + 1000))
	shift
	timeout -s KILL "$((usecs / 1000000)).$(printf %06d $((usecs % 1000000)))" "$@"
}

flush_until_done() { # USECS
	until [ -e over ]; do run_for_a_while "$1" spool flush kept || true; done
}

@test "nothing that ended with 0 is lost, whoever is killed" {
	local i began took flushes tries=60
	queue declare spool_killed
	mkdir -p kept/new/others # that wait, so messages are kept although there is a broker
	began=$(now)
	send --spool kept -q spool_killed 0 2>/dev/null
	took=$(($(now) - began))
	echo 0 >promised
	flush_until_done $((took * 2)) >/dev/null 2>&1 3>&- &
	flushes=$!
	for ((i = 1; i <= tries; i++)); do
		if run_for_a_while "$took" send --spool kept -q spool_killed "$i" 2>/dev/null; then echo "$i" >>promised; fi
	done
	touch over
	wait "$flushes"
	rmdir kept/new/others
	spool flush kept
	receive -q spool_killed --until-empty | sort -n >arrived
	echo "# $(wc -l <promised) of $tries promised, $(wc -l <arrived) arrived, $(uniq arrived | wc -l) different" >&3
	[ "$(wc -l <promised)" -gt 1 ]
	[ "$(comm -23 <(sort promised) <(sort -u arrived))" = "" ]
	run -0 spool status kept
	drop spool_killed
}

@test "500 at once without a broker: each exits 0, and each is delivered once" {
	queue declare spool_many
	queue bind spool_many amq.topic 'cron.#'
	seq 500 | xargs -P 8 -I '{}' emit_log_topic -u "amqp://127.0.0.1:1" --spool kept -e amq.topic cron.web '{}' 2>/dev/null
	[ "$(find kept/new -type f | wc -l)" -eq 500 ]
	run -0 spool flush -v kept
	[[ $output == *'spool flush: delivered=500 set-aside=0'* ]]
	receive -q spool_many --until-empty | sort -n | diff <(seq 500) -
	drop spool_many
}

# bats test_tags=harm
@test "a broker that takes no messages for now" {
	need_control ctl
	queue declare spool_full
	alarm=1
	"$broker" ctl set_vm_memory_high_watermark 0.00001 >/dev/null
	await 10 is_alarmed
	run -0 send --spool kept -r spool_full x
	[[ $output == "send: saved the message in spool 'kept': cannot "*", the broker has blocked publishing: low on memory; it stays "* ]]
	echo y >body
	run -0 timeout 30 send --spool of_file -e amq.fanout -f body
	[[ $output == "send: saved the message in spool 'of_file': cannot "*" within 3 s, the broker has blocked publishing"* ]]
	run spool flush -W 5 kept
	[ "${#lines[@]}" -eq 1 ]
	[[ $status == 69 || $status == 75 ]]
	[[ $output == *"the broker has blocked publishing: low on memory; 1 message left in the spool" ]]
	has_memory
	run -0 spool flush kept
	receive -q spool_full -c 1 --timeout 10 | grep -x x
	drop spool_full
}
