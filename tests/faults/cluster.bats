# shellcheck shell=bash
# SPDX-License-Identifier: MIT
# Three nodes on this machine that are killed, paused and restarted while all programs use them. RMQ_SOAK=1 does it to
# each node.
# bats file_tags=slow

bats_require_minimum_version 1.5.0
load ../broker
load ../cluster

setup_file() { BROKER_MANAGEMENT=no start_cluster; }
teardown_file() { "$cluster" down; }

setup() {
	need_cluster
	cd "$BATS_TEST_TMPDIR" || return
}

teardown() {
	end_spawned
	heal_cluster
}

# Each fault leaves two nodes, which have all that was confirmed.
faults() {
	local n
	for n in 1 ${RMQ_SOAK:+2 3}; do
		echo "${cluster@Q} kill $n && sleep 1 && ${cluster@Q} start $n"
		echo "${cluster@Q} pause $n && sleep 6; ${cluster@Q} resume $n"
	done
	for n in 2 ${RMQ_SOAK:+3 1}; do
		echo "${cluster@Q} stop $n && ${cluster@Q} start $n"
	done
}

@test "nodes are killed, paused and restarted: nothing is lost, and no program ends by itself" {
	faults | "$cluster" enter /usr/bin/python3 "$tests/faults/cluster.py" "$("$cluster" url)" 0.04 \
		>result 2>&1 3>&- ||
		{ cat result ./*.err; return 1; }
	sed 's/^/# /' result >&3
}

on_node() { # N PROGRAM ARG...
	"$cluster" enter env AMQP_URL="$("$cluster" url "$1")" "${@:2}"
}

@test "maintenance of a classic queue's node is an outage, and a leader's pause is not an empty queue" {
	for queue in home running restored downstream; do on_node 1 queue declare "$queue"; done
	on_node 1 queue declare --queue-type=quorum backlog
	seq 100 | on_node 1 send -l -q backlog
	"$cluster" pause 1
	run on_node 2 queue wait --empty -W 2 backlog
	[[ $status == 1 || $status == 69 ]] # by now there may be another leader
	"$cluster" resume 1
	spawn worker "$cluster" enter worker -u "$("$cluster" url 2)" -q home -c 1 -- cat
	on_node 2 queue wait --consumers 1 home
	on_node 2 queue declare --queue-type=classic upstream
	spawn stage "$cluster" enter worker -u "$("$cluster" url 2)" -q upstream --attempts 1 -c 2 \
		--forward-lines downstream -- sh -c 'awk 1 | tee -a runs'
	on_node 2 work-publish -q upstream before
	on_node 2 queue wait --messages 1 downstream
	on_node 2 queue declare --queue-type=classic rejected
	on_node 1 queue declare --dead-letter-exchange= --dead-letter-routing-key=rejected failing
	on_node 1 work-publish -q failing bad
	spawn rejecter "$cluster" enter worker -u "$("$cluster" url 2)" -q failing --dead-letter=broker --attempts 2 \
		--delays 10m -- false
	await_log 'trying again in 600 s' rejecter.err
	mkfifo lines
	spawn sender "$cluster" enter sh -c 'exec send -u "$0" --retry-time 10m -l -q running <lines' \
		"$("$cluster" url 2)"
	exec 5>lines
	echo before >&5
	on_node 2 queue wait --messages 1 running
	"$cluster" stop 1 5>&-
	echo during >&5
	exec 5>&-
	on_node 2 work-publish -q upstream during
	run -69 on_node 2 send -W 2 -q home job
	[[ $output == *'its node is down or in maintenance' ]]
	run ! on_node 2 send -J --restore -v -W 10 <<<'{"queue": "restored", "payload": "x"}'
	[[ $output == *'its node is down'* ]] # Mnesia returns the message, and Khepri rejects it
	await_log "cannot forward to queue 'downstream': .*; starting no job" stage.err
	"$cluster" start 1
	on_node 2 send -W 60 -q home job
	expect_status 0 worker
	expect_status 0 sender
	[ "$(on_node 2 receive -q running --until-empty | uniq)" = $'before\nduring' ]
	expect_status 0 stage
	[ "$(<runs)" = $'before\nduring' ]
	[ "$(on_node 2 receive -q downstream --until-empty | uniq)" = $'before\nduring' ]
	[ "$(cat worker.out)" = job ]
	[ "$(on_node 2 receive -q rejected -c 1 -W 60)" = bad ]
	[ "$(on_node 2 queue stat -W 60 backlog)" = 'backlog 100 0' ]
}

# Suspend the replica of a quorum queue on node 3 until the file `go' exists.
hold_replica() { # QUEUE
	"$cluster" ctl 3 eval "{ok, Q} = rabbit_amqqueue:lookup(rabbit_misc:r(<<\"/\">>, queue, <<\"$1\">>)),
		{Name, _} = amqqueue:get_pid(Q),
		sys:suspend(Name),
		spawn(fun Wait() ->
			case filelib:is_file(\"$PWD/go\") of true -> sys:resume(Name); _ -> timer:sleep(20), Wait() end
		end)."
}

@test "receive waits for its node's replica, although the leader counts no message" {
	on_node 1 queue declare --queue-type=quorum lagging
	seq 10 | on_node 1 send -l -q lagging
	hold_replica lagging
	spawn reader "$cluster" enter receive -u "$("$cluster" url 3)" -q lagging --until-done
	on_node 1 queue wait -W 60 --consumers 2 lagging # one is the replaced subscription
	touch go
	expect_status 0 reader
	[ "$(<reader.out)" = "$(seq 10)" ]
}

# The broker can still lose a rare ack (see channel_leave), so one of the 120 may be missing.
@test "a finished job does not run again, although its classic queue is on another node" {
	on_node 1 queue declare --queue-type=classic remote
	seq 120 | on_node 1 send -l -q remote
	on_node 2 sh -ec 'for i in $(seq 40); do
		worker -q remote -c 1 -- sh -c "cat; echo"; receive -q remote -c 1; move -c 1 --discard remote
	done' >finished
	run -0 on_node 1 queue stat remote
	echo "$output"
	[[ $output =~ ^remote\ ([01])\ 0$ ]]
	[ "$(sort -u finished | wc -l)" -ge $((80 - BASH_REMATCH[1])) ]
}

# bats test_tags=weekly,oldbroker
@test "move warns of the duplicates from a mirrored queue's fail-over" {
	"$cluster" ctl 1 set_policy mirror '^mirrored$' '{"ha-mode": "all"}' ||
		skip "this broker has no mirrored queues"
	on_node 1 queue declare --queue-type=classic mirrored
	on_node 2 queue declare --queue-type=classic mirrored.target
	seq 600 | on_node 1 send -l -q mirrored
	spawn mover "$cluster" enter move -u "$("$cluster" url 2)" -W 2m --rate 100 --filter 'body~*' \
		mirrored mirrored.target
	on_node 2 queue wait --messages 1 mirrored.target
	"$cluster" kill 1
	await_end "$mover_pid" 150
	cat mover.err
	read -r _ moved _ < <(on_node 2 queue stat mirrored.target)
	[ "$moved" -le 600 ] || grep -q -e 'moved twice' -e 'the broker redelivers messages that this run already had, as after the fail-over of a mirrored queue; expect duplicates' mover.err
}

# bats test_tags=soak
@test "a stream's reader goes on after its node was cut off" {
	need_partitions
	on_node 1 queue declare --queue-type=stream events
	seq 10 | on_node 1 send -l -q events
	spawn reader "$cluster" enter receive -q events --offset=first
	spawn pinned "$cluster" enter receive -u "$("$cluster" url 1)" -q events --offset=first
	await_log '^10$' reader.out
	await_log '^10$' pinned.out
	"$cluster" partition 1
	await 180 on_node 2 send -W 10 -q events 11
	await_log '^11$' reader.out 180
	grep -q 'may be cut off from its cluster' reader.err
	"$cluster" heal
	seq 12 20 | on_node 2 send -l -q events
	await_log '^20$' reader.out 180
	await_log '^20$' pinned.out 180
	[ "$(uniq reader.out)" = "$(seq 20)" ]
	[ "$(uniq pinned.out)" = "$(seq 20)" ]
}

# The source's leader goes on answering counts, and the target on its node goes on confirming.
@test "move reports the acks that a cut-off leader could not commit" {
	need_partitions
	on_node 1 queue declare --queue-type=quorum source
	on_node 1 queue declare --queue-type=classic target
	seq 2000 | on_node 1 send -l -q source
	spawn mover "$cluster" enter move -u "$("$cluster" url 1)" -W 10 --rate 50 --filter 'body~*' \
		--delivery-limit 20 source target
	on_node 2 queue wait --messages 1 target
	"$cluster" partition 1
	expect_status 75 mover 60
	"$cluster" heal
	on_node 2 queue wait -W 2m --messages 1 source
	read -r _ left _ < <(on_node 2 queue stat source)
	read -r _ moved _ < <(on_node 2 queue stat target)
	cat mover.err
	[ "$(sed -n 's/.* in-doubt=//p' mover.err)" -ge $((left + moved - 2000)) ]
}

# A cut-off leader still counts its consumers; on the other queue, the node loses sight of the leader.
@test "idle consumers leave a node that is cut off, and with one host they warn" {
	need_partitions
	on_node 1 queue declare --queue-type=quorum near
	on_node 1 queue declare --queue-type=quorum alone
	on_node 2 queue declare --queue-type=quorum far
	spawn receiver "$cluster" enter receive -q near -p 1
	spawn worker "$cluster" enter worker -q far --fleet cut -- cat
	spawn single "$cluster" enter receive -u "$("$cluster" url 1)" -q alone
	for queue in near alone far; do on_node 2 queue wait --consumers 1 "$queue"; done
	await 20 on_node 2 fleet cut list
	on_node 2 queue declare --queue-type=quorum awaited
	on_node 2 queue declare --queue-type=classic awaited.classic
	spawn waiter "$cluster" enter queue wait -W 10m --messages 10 awaited
	spawn classic_waiter "$cluster" enter queue wait -W 10m --messages 10 awaited.classic
	"$cluster" partition 1
	run -69 on_node 1 queue wait --empty -W 2 alone
	for queue in near far awaited{,.classic}; do seq 10 | on_node 2 send -l -q "$queue"; done
	await 90 test -s receiver.out
	await 90 test -s worker.out
	expect_status 0 waiter 90
	expect_status 0 classic_waiter 150
	await_log 'cut off from its cluster' single.err
	await 120 on_node 2 fleet cut list # with Mnesia, declarations block until the node is declared down
}
