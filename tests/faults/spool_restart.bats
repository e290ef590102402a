# shellcheck shell=bash
# SPDX-License-Identifier: MIT
# Log lines that were spooled while the broker was down.
# bats file_tags=harm

bats_require_minimum_version 1.5.0
load ../broker

setup_file() { new_vhost; }
teardown() { end_spawned; }

setup() {
	cd "$BATS_TEST_TMPDIR" || return
	q=spool_restart_$BATS_TEST_NUMBER
}

# Some brokers keep a transient exchange and its bindings; then the first flush delivers.
@test "a flush keeps what a restart made unroutable; a durable exchange needs no retry" {
	need_control stop start
	receive_logs_topic -q "$q" --until-empty '#'
	receive_logs_topic -q "$q.safe" -e safe_logs --durable --until-empty '#'
	"${broker:?}" stop
	for n in {1..20}; do
		emit_log_topic --spool transient --connect-timeout 100ms kern.critical "$n" || break
	done
	run emit_log_topic --spool durable --connect-timeout 100ms -e safe_logs --durable kern.critical x
	"$broker" start
	await 60 queue stat "$q" "$q.safe"
	spool flush durable
	[ "$(get_pika "$q.safe")" = x ]
	if ! spool flush transient; then
		[ "$(spool status transient | grep -c '^failed .*no queue takes it')" = 20 ]
		queue bind "$q" topic_logs '#'
		spool retry transient
		spool flush transient
	fi
	[ "$(receive -q "$q" --until-empty)" = "$(seq 20)" ]
}
