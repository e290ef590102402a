# SPDX-License-Identifier: MIT
# What queue info and exchange route predict for generated topologies really happens. RMQ_SOAK=1 checks 500 of them;
# RMQ_TOPOLOGIES holds further options for run.py and routing.py, such as "--seed 7 --count 1".
# bats file_tags=slow,weekly

bats_require_minimum_version 1.5.0
load ../broker

setup_file() { new_vhost; }

check() { # PROGRAM
	local count=30 options
	need_control management vhosts
	[ -z "${RMQ_SOAK:-}" ] || count=500
	read -r -a options <<<"--seed $RMQ_SEED --count $count ${RMQ_TOPOLOGIES:-}"
	AMQP_MANAGEMENT_URL=$("$broker" management-url) no_proxy='*' \
		run -0 /usr/bin/python3 -B "$tests/topologies/$1" "${options[@]}" || { echo "$output"; false; }
	echo "# $output" >&3
}

@test "no definite answer is false, and every loss is predicted" {
	check run.py
	[[ $output == *"'arrives': "* || -n ${RMQ_TOPOLOGIES:-} ]]
}

@test "a message reaches the queues that exchange route names" {
	check routing.py
	[[ $output == *'statuses: {0: '*', 1: '* || -n ${RMQ_TOPOLOGIES:-} ]]
}
