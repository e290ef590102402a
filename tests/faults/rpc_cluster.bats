# shellcheck shell=bash
# SPDX-License-Identifier: MIT
# rpc-call -l on three nodes, when the caller's node fails.
# shellcheck disable=SC2016,SC2154 # code for other shells; variables of spawn
# bats file_tags=slow

bats_require_minimum_version 1.5.0
load ../broker
load ../cluster

setup_file() { BROKER_MANAGEMENT=no start_cluster; }
teardown_file() { "$cluster" down; }

setup() {
	need_cluster
	cd "$BATS_TEST_TMPDIR" || return
	seq 600 >in
	hosts=$("$cluster" url)
	addresses=${hosts##*@} addresses=${addresses%%/*}
	# shellcheck disable=SC2086 # one word for each node
	spawn balancer "$cluster" enter /usr/bin/python3 -S "$tests/faults/balancer.py" ${addresses//,/ }
	await 10 test -s balancer.out
	balanced=${hosts/"$addresses"/127.0.0.1:$(<balancer.out)}
}

teardown() {
	rm -f hold
	end_spawned
	heal_cluster
}

# The caller is on node 1, and its server on node 2. The jobs from 300 on wait while the file "hold" exists,
# unless NAME.go does too.
start_batch() { # NAME OPTION...
	local q=$1$BATS_TEST_NUMBER url
	url=$("$cluster" url 2 3)
	touch hold
	"$cluster" enter queue declare -u "$url" --queue-type quorum "$q"
	spawn "$1_server" "$cluster" enter rpc-server -u "$url" -q "$q" --resident -P 4 -- sh -c '
		while read -r id envelope; do
			n=${envelope##*\"payload\":\"} n=${n%%\"*}
			while [ "$n" -ge 300 ] && [ -e hold ] && [ ! -e "$0.go" ]; do sleep 0.05; done
			echo "$id 0 $n" >&3
			echo "$n" >>"$0.runs"
		done' "$1"
	spawn "$1" "$cluster" enter rpc-call -q "$q" -l -f in "${@:2}"
	await_log '^299$' "$1.out"
}

start_quorum_batches() {
	start_batch several -u "$hosts" --retry-time 5m
	start_batch single -u "$balanced" --retry-time 5m --reply-queue-type quorum
}

quorum_batches_are_exact() {
	for name in several single; do
		expect_status 0 $name 240
		cmp in $name.out
	done
}

@test "every reply comes once when the caller's node is restarted" {
	start_quorum_batches
	"$cluster" stop 1
	rm hold
	"$cluster" start 1
	quorum_batches_are_exact
}

@test "when the caller's node stays down, every reply comes once, and a classic reply queue is named as the cause" {
	start_quorum_batches
	start_batch classic -u "$balanced" --retry-time 30
	start_batch impatient -u "$("$cluster" url 1 2)" --checkpoint state --reject-file failed --idle-timeout 50
	# Its next replies are on their way when the node dies. RabbitMQ 4.3 would by default hold them for a minute.
	kill -STOP "$impatient_pid"
	touch impatient.go
	await_log '^340$' impatient.runs
	"$cluster" kill 1
	kill -CONT "$impatient_pid"
	rm hold
	expect_status 0 impatient 240
	cmp in impatient.out
	quorum_batches_are_exact
	expect_status 75 classic 120
	[[ $(<classic.err) == *"warning: the reply queue's node went down"*"rpc-call: the reply queue's node went down"* ]]
}
