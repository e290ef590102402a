# shellcheck shell=bash
# SPDX-License-Identifier: MIT
# The scenarios of conservation.bats on dead letters that any consumer timeout makes their queue drop. RMQ_CONSERVATION
# holds further options for run.py.
# bats file_tags=slow

bats_require_minimum_version 1.5.0
load ../broker

setup_file() { new_vhost; }

@test "a scan loses no dead letter at a consumer timeout, and a worker or receiver loses none without a warning" {
	can_delay || skip 'dead letters keep their count since RabbitMQ 4.3'
	keep_timers_set
	local -a options
	read -r -a options <<<"--queues exhausted --count 10 --seed $RMQ_SEED ${RMQ_CONSERVATION:-}"
	cd "$BATS_TEST_TMPDIR"
	EXHAUSTED_URL=$AMQP_URL run -0 /usr/bin/python3 "$tests/conservation/run.py" "${options[@]}"
	echo "# $output" >&3
}
