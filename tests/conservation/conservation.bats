# shellcheck shell=bash
# SPDX-License-Identifier: MIT
# Generated sequences of commands lose and duplicate no message. RMQ_SOAK=1 searches for ten minutes with a random
# seed; RMQ_CONSERVATION holds further options for run.py, such as "--seed 7 --queues quorum".
# bats file_tags=slow,oldbroker

bats_require_minimum_version 1.5.0
load ../broker
load vhosts

# The consumer timeout applies to a whole broker, so those scenarios get a node of their own.
impatient() { # COMMAND
	local settings='-rabbit consumer_timeout 1000 channel_tick_interval 200 quorum_tick_interval 200'
	BROKER_DIR=$BATS_FILE_TMPDIR/impatient BROKER_BACKEND=private BROKER_MANAGEMENT=no BROKER_ERL_ARGS=$settings \
		AMQP_URL='' "$broker" "$@" 3>&-
}

# So does a memory alarm.
small() { BROKER_DIR=$SMALL_DIR BROKER_BACKEND=private BROKER_MANAGEMENT=no AMQP_URL='' "$broker" "$@" 3>&-; } # COMMAND

teardown_file() {
	small down
	impatient down
	remove_user
}

setup_file() {
	export SMALL_DIR=$BATS_FILE_TMPDIR/small SMALL_URL
	SMALL_URL=$(small up) || echo '# no memory alarms, because no private node can be started' >&3
	prepare_vhosts
	TIMEOUT_URL=$(impatient up) || echo '# no consumer timeouts, because no private node can be started' >&3
	export TIMEOUT_URL
}

@test "every message is processed, still queued, or dead-lettered for a reason" {
	local -a options=(--count 40)
	[ -z "${RMQ_SOAK:-}" ] || options=(--seconds 600)
	read -r -a options <<<"${options[*]} --seed $RMQ_SEED ${RMQ_CONSERVATION:-}"
	cd "$BATS_TEST_TMPDIR"
	run -0 /usr/bin/python3 "$tests/conservation/run.py" "${options[@]}" || { echo "$output"; false; }
	echo "# $output" >&3
}
