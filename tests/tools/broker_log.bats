# SPDX-License-Identifier: MIT
# The errors and warnings that each happy path leaves in the broker's log.  docs/design.md explains those that remain.
# BROKER_LOG names the log of a broker that scripts/broker has not started.

bats_require_minimum_version 1.5.0
load ../broker
load ../broker_log

setup_file() { new_vhost; }
teardown() { end_spawned; }

setup() {
	cd "$BATS_TEST_TMPDIR" || return
	need_log
}

# Each line of the input is "ENTRIES COMMAND".
check() {
	local expected command found marks=0 id=mark.$$.$RANDOM wrong=
	mark "$id.0"
	while read -r expected command; do
		bash -ec "$command" </dev/null >out 2>&1 || { echo "failed: $command"; cat out; return 1; }
		mark "$id.$((++marks))"
		entries_between "$id.$((marks - 1))" "$id.$marks" >entries
		found=$(wc -l <entries)
		[ "$found" -eq "$expected" ] && continue
		echo "$found entries, not $expected: $command"
		cat entries
		wrong=1
	done
	[ -z "$wrong" ]
}

# bats test_tags=slow
@test "senders and readers" {
	check <<-'EOF'
		0 queue declare classic; queue declare --queue-type=quorum quorum; queue declare --queue-type=stream stream
		1 send -q new x
		0 for q in classic quorum stream; do seq 9 | send -l -q $q; done
		0 work-publish -q classic x
		1 work-publish -q quorum x
		0 work-publish -q quorum --queue-type=quorum x; work-publish -q quorum --declare=passive x
		0 receive -q classic -c 1; receive -q quorum -c 1; receive -q stream --offset=first -c 1
		1 receive -q classic --peek -c 1
		1 receive -q quorum --peek -c 1
		1 move -c 1 classic new
		1 move -c 1 quorum new
	EOF
	await_depth 60 9 stream # its count lags, and a zero is probed
	check <<-'EOF'
		0 queue stat classic quorum stream; queue check classic; queue wait --ready quorum
		0 receive -q classic --until-empty; receive -q quorum --until-empty
		0 queue stat classic quorum; queue wait --empty quorum; queue purge new; queue delete --force new
		7 queue declare new; queue delete --management-url none new
		0 send -q classic --delay 1 x; receive -q classic -c 1
		0 mkdir -p saved; spool flush saved
	EOF
}

@test "exchanges" {
	check <<-'EOF'
		0 emit-log -e transient --require-route=no x; receive-logs -e transient --until-empty
		0 exchange declare durable fanout; queue declare bound; queue bind bound durable; send -e durable -r k x
		1 emit-log -e durable x
		1 receive-logs -e durable --until-empty
		1 receive-logs -e missing --until-empty
		0 emit-log -e durable --durable x; receive-logs -e durable --durable --until-empty
		0 expect -e amq.topic -r k -- send -e amq.topic -r k x
		1 expect -e durable -- send -e durable -r k x
		0 queue unbind bound durable; exchange delete durable
	EOF
}

# bats test_tags=slow
@test "the options that the senders' pages recommend, also through a spool" {
	export away='-u amqp://127.0.0.1:1 --connect-timeout 100ms --spool saved'
	worker -q tasks --setup
	exchange declare app_logs topic
	for exchange in app_logs amq.topic; do queue bind tasks "$exchange" k; done
	check <<-'EOF'
		1 work-publish -q tasks x
		1 work-publish -q tasks --queue-type=quorum x
		0 work-publish -q tasks --declare=passive x
		0 work-publish -q tasks --declare=passive $away x; spool flush saved
		0 emit_log_topic -e app_logs $away k x; spool flush saved
		0 emit_log_topic -e app_logs --durable $away k x; spool flush saved
		0 emit_log_topic -e app_logs --durable k x; emit_log_topic -e amq.topic k x
	EOF
}

# bats test_tags=slow
@test "workers" {
	check <<-'EOF'
		1 work-publish -q plain x; worker -q plain -c 1 true
		0 worker -q jobs --setup
		1 send -q jobs x; worker -q jobs -c 1 true
		0 send -q jobs x; worker -q jobs --declare=passive -c 1 true
		0 send -q jobs x; worker -q jobs --declare=passive --attempts 1 -c 1 false || test $? = 1
		1 queue declare calls; rpc-serve -q calls -c 1 cat & rpc-call -q calls x; wait $!
	EOF
}

# bats test_tags=slow
@test "a fleet, and a worker's first pause" {
	export broker paused=paused.$$.$RANDOM
	worker -q "$paused" --setup
	spawn w worker -q "$paused" --declare=passive --fleet crew true
	await 10 fleet -c 1 crew list
	check <<-'EOF'
		0 fleet -c 1 -W 60 crew list
		1 fleet -c 1 -W 60 crew pause; timeout 60 sh -c 'until "$broker" log | grep -q "arg .*$paused"; do sleep 0.1; done'
		0 fleet -c 1 -W 60 crew drain
	EOF
	expect_status 0 w
}
