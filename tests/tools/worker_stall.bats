#!/usr/bin/env bats
# SPDX-License-Identifier: MIT
# A worker that is stuck says why.  That takes a minute, so each case runs several workers at once.
# shellcheck disable=SC2016,SC2154 # code for other shells; assigned by run and spawn
# bats file_tags=slow

bats_require_minimum_version 1.5.0
load ../broker

setup_file() { new_vhost; }

setup() {
	cd "$BATS_TEST_TMPDIR" || return
	install /dev/stdin job <<-'EOF'
		#!/bin/sh
		case $(cat) in
		bad*) [ -e cured ] ;;
		hangs*) exec sleep 600 ;;
		recovers*) ! mkdir failed 2>/dev/null && sleep 70 && touch recovered ;;
		requeue*) sleep 2; exit 4 ;;
		esac
	EOF
}

teardown() {
	local pid
	kill -TERM "${spawned[@]}" 2>/dev/null || :
	for pid in "${spawned[@]}"; do await_end "$pid"; done
	end_spawned
}

fill_with() { printf '%s\n' "${@:2}" | work-publish -q "$1" -l; } # QUEUE BODY...
start() { spawn "$1" worker -q "$1" --grace 0 "${@:2}" ./job; }   # QUEUE OPTION...

warns() { # QUEUE CAUSE [MINUTES]
	await_log "^worker: warning: no waiting message has started for ${3:-1} min in queue '$1': $2\$" "$1.err" 150
}

start_stalled() {
	fill_with fixed bad good
	spawn supervisor /usr/bin/python3 "$tests/helpers/supervisor.py" "$PWD/notify"
	await 5 test -S notify
	NOTIFY_SOCKET=$PWD/notify start fixed --prefetch 1
	queue declare single --single-active-consumer
	fill_with single bad good
	start single
	fill_with turns hangs1 hangs2 good
	start turns --job-timeout 61
	fill_with mapped requeue good
	start mapped --attempts 2 --exit-map strict
	seq 300 | sed 's/.*/bad&\ngood&/' | work-publish -q many -l
	start many
	for key in bad $(seq 20); do work-publish -q keyed -H $'customer=7\n' "$key"; done
	start keyed --order-by header:customer
	declare_queue full.dead '{"x-max-length": 0, "x-overflow": "reject-publish"}'
	fill_with full bad good
	start full --attempts 1
	fill_with held bad good
	start held --prefetch 1 --attempts 2 --delays 10m --hold 10m
	fill_with uncounted bad
	start uncounted --prefetch 1 --declare none
	fill_with busy bad good
	start busy -q other --prefetch 2
	spawn publisher bash -c 'exec work-publish -q other -l < <(while echo good; do sleep 0.5; done)'
}

start_unstalled() {
	fill_with long bad hangs good
	start long
	fill_with retried recovers good
	start retried --prefetch 1
	fill_with limited bad good good good
	start limited --rate 0.001
	fill_with paused bad good
	start paused --prefetch 1
	await_log 'goes back' paused.err
	kill -USR1 "$paused_pid"
	fill_with idle bad
	start idle --prefetch 1
	work-publish -q ordered -H customer=8 bad
	for body in hangs $(seq 40); do work-publish -q ordered -H customer=7 "$body"; done
	start ordered --order-by header:customer -P 2 --attempts 1
}

@test "each stall is named with its remedy, at growing intervals, and nothing else is" {
	local unlimited='failed jobs are retried without limit, and fill the prefetch; give --attempts .*'
	start_unstalled
	start_stalled
	for name in fixed single many busy turns; do warns $name "$unlimited"; done
	warns mapped 'failed jobs are requeued ahead of others; let --exit-map retry them instead'
	warns keyed "the jobs of key '7.n' wait for one that has failed, and fill the prefetch; raise --prefetch"
	warns full "failed jobs are held because queue 'full.dead' does not take them; make room in it if it is full"
	warns held 'failed jobs fill the prefetch until their retry; raise --prefetch, or let hopeless jobs exit with 65'
	await_log "in queue 'uncounted', if it has any: .*, or raise --prefetch$" uncounted.err
	warns fixed "$unlimited" 2
	[ "$(grep -c 'no waiting message' fixed.err)" = 2 ]
	await 60 test -e recovered
	run ! grep 'no waiting message' long.err retried.err limited.err paused.err idle.err ordered.err
	kill -USR2 "$fixed_pid"
	await_log "^worker: stalled: no waiting message has started for 2 min in queue 'fixed'" fixed.err
	await_log "STATUS=failing: no waiting message has started for 2 min in queue 'fixed'" supervisor.out
	touch cured
	await 100 eval 'tail -n 1 supervisor.out | grep -q "STATUS=taking messages"'
}
