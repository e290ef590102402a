# shellcheck shell=bash
# SPDX-License-Identifier: MIT
# Deployments from the manual, in which nothing breaks. expected.md states what an operator may see of each.
# bats file_tags=slow

bats_require_minimum_version 1.5.0
load ../broker
load ../broker_log
load day

@test "cron sender and cron worker" {
	queue declare --queue-type classic "$queue"
	begin_day
	for round in a b; do
		for body in $(bodies $round 5 0.8 | tee -a sent); do observed work-publish -q "$queue" "$body"; done
		observed worker -q "$queue" --until-empty -W 10m -- "$job"
	done
	end_day
}

@test "log collector" {
	receive_logs_topic -e app_logs --durable -q "$queue" --until-empty '#'
	begin_day
	ln -sf collector.out runs
	start collector receive_logs_topic -e app_logs --durable -q "$queue" -F '%s\n' '#'
	for body in $(bodies cron 5 | tee -a sent); do
		observed emit_log_topic -e app_logs --durable --spool outgoing -W 60 --connect-timeout 60 \
			backup.ok "$body"
	done
	bodies line 500 | tee -a sent | observed emit_log_topic -e app_logs --durable -l --rate 250 app.info
	observed spool flush outgoing
	end_day
}

@test "pipeline after --setup" {
	worker --setup -q "$queue"
	begin_day
	bodies job 300 | tee -a sent | observed work-publish -q "$queue" -l
	observed worker -q "$queue" -P 4 --until-empty -- "$job"
	end_day
}

@test "pipeline of 3 stages" {
	local stage=(worker --attempts 3 --until-eof)
	set -o pipefail
	for name in split convert "$queue"; do
		queue declare --queue-type classic "$name"
		worker --setup -q "$name" --attempts 3
	done
	begin_day
	bodies job 300 | tee -a sent | paste -d ' ' - - - | observed work-publish -q split -l |
		observed "${stage[@]}" -q split --forward-lines convert -- tr ' ' '\n' |
		observed "${stage[@]}" -q convert -P 4 --forward "$queue" -- cat |
		observed "${stage[@]}" -q "$queue" -- "$job"
	all_have_run
	end_day
}

@test "2 stages as services, quorum" {
	worker --setup -q convert
	worker --setup -q "$queue"
	begin_day
	start stage worker -q convert -P 4 --forward "$queue" -- cat
	start_worker a -P 4
	bodies job 300 | submit -q convert
	await 60 all_have_run
	stop stage
	end_day
}

@test "batch, 3 workers --until-done" {
	worker --setup -q "$queue" --delays 1s --hold 0
	begin_day
	{ bodies job 59 0.1 && echo job:fails-once; } | submit
	for name in a b c; do start $name worker -q "$queue" --delays 1s --hold 0 --until-done -- "$job"; done
	for name in a b c; do finish $name; done
	all_have_run
	end_day
}

@test "worker bound to an exchange" {
	worker --setup -q "$queue" -e orders --type topic --durable -r 'order.*'
	begin_day
	start_worker a -e orders --type topic --durable -r 'order.*' -P 4
	bodies order 200 | submit -e orders -r order.new
	end_day
}

@test "a request for each line, 2 servers" {
	queue declare --queue-type classic "$queue"
	begin_day
	for name in a b; do start_worker $name --reply -P 4 --prefetch 4; done
	bodies job 300 | tee -a sent | observed rpc-call -q "$queue" -l --reject-file failed
	[ ! -s failed ]
	end_day
}

@test "a batch with a checkpoint" {
	queue declare --queue-type classic "$queue"
	begin_day
	for name in a b; do start_worker $name --reply -P 4 --prefetch 4; done
	bodies job 100 | tee -a sent >requests
	observed rpc-call -q "$queue" -l -f requests --reject-file failed --checkpoint state --reply-queue-type quorum
	[ ! -s failed ]
	end_day
}

@test "a question to 2 servers" {
	queue declare --queue-type classic "$queue"
	begin_day
	for name in a b; do
		start $name rpc-server -e amq.fanout --prefetch 1 --notify-fd 9 -- "$job" 9>$name.ready
		await 10 test -s $name.ready
	done
	observed rpc-call -e amq.fanout --replies 2 "$(bodies question 1 | tee sent)"
	for name in a b; do stop $name; done
	end_day
}

# The queue of this day only shows that the worker takes nothing from others.
@test "pager with a temporary queue" {
	queue declare --queue-type classic "$queue"
	queue bind "$queue" amq.topic '#'
	begin_day
	start pager worker -e amq.topic -r '*.critical' --notify-fd 9 -- "$job" 9>ready
	await 10 test -s ready
	{ bodies quick 200 && bodies long 3 1; } | submit -e amq.topic -r kern.critical
	await 60 all_have_run
	stop pager
	[ "$(depth "$queue")" -eq 203 ]
	queue purge "$queue"
	end_day
}

@test "long jobs, 3 spawned, limit 3" {
	declare_foreign_queue
	begin_day
	for name in a b c; do start_worker $name; done
	bodies job 18 0.6 1 0.8 | submit
	count_consumers_between 3 15
	end_day
}

@test "mixed jobs, 4 resident, limit 3" {
	declare_foreign_queue
	worker --setup -q "$queue"
	begin_day
	for name in a b c d; do start_worker $name --resident; done
	for round in 1 2 3; do
		burst $round | submit
		await_idle
	done
	end_day
}

@test "mixed jobs, 2 spawned -P 8, classic" {
	queue declare --queue-type classic "$queue"
	begin_day
	for name in a b; do start_worker $name -P 8; done
	{ burst 1 && bodies long 160 0.5 1.1 0.8; } | submit
	count_consumers_between 380 440
	end_day
}

@test "one failure, 1 spawned -P 8, --setup" {
	worker --setup -q "$queue"
	begin_day
	start_worker a -P 8
	{ bodies early 8 1 1.7 1.3 && echo job:fails-once && bodies late 71 1 1.9 1.4 1.2 1.6; } | submit
	count_consumers_between 40 70
	end_day
}

@test "one failure, 2 resident -P 8, limit 3" {
	declare_foreign_queue
	begin_day
	for name in a b; do start_worker $name -P 8 --resident; done
	{ bodies early 16 1 1.7 1.3 && echo job:fails-once && bodies late 143 1 1.9 1.4 1.2 1.6; } | submit
	count_consumers_between 80 140
	end_day
}

@test "rolling restart, 4 resident, limit 3" {
	declare_foreign_queue
	worker --setup -q "$queue"
	begin_day
	for name in a b c d; do start_worker ${name}1 --resident; done
	for version in 2 3 4; do
		burst $version | submit
		await 60 grep -q "^$version-mixed.*:" runs
		for name in a b c d; do
			start_worker $name$version --resident
			stop $name$((version - 1))
		done
	done
	end_day
}

@test "backup beside a sender, classic" {
	queue declare --queue-type classic "$queue"
	begin_day
	bodies old 3000 | submit
	bodies new 10000 | tee -a sent >live
	start sender send -q "$queue" -l -f live --rate 5000
	await 60 holds 3001 "$queue"
	observed receive -q "$queue" --peek --until-empty -J >backup
	[ "$(grep -c '"payload":"old' backup)" -eq 3000 ]
	finish sender
	start_worker a --resident
	end_day
}

# The selected jobs fail again and park themselves, so they arrive in the queue that is being scanned.
@test "redrive beside a worker, classic" {
	queue declare --queue-type classic "$queue"
	queue declare --queue-type classic "$queue.failed"
	bodies job 1000 | send -l -q "$queue.failed"
	bodies job 1000 | grep '0$' >sent
	begin_day
	start a worker -q "$queue" -P 8 --pass-url -- sh -c 'awk 1 | tee -a runs | send -l -q "$AMQP_QUEUE.failed"'
	await_consumers 60 1 "$queue"
	observed move --rate 50 --filter 'body~*0' "$queue.failed" "$queue"
	end_day
	[ "$(depth "$queue.failed")" -eq 1000 ]
}

@test "TTL retry loop, classic" {
	/usr/bin/python3 "$tests/helpers/frameworks.py" retry-loop "$queue" classic
	begin_day
	start_worker a --exit-map 1=reject
	{ echo job:fails-once && bodies job 4 0.8; } | submit -e "$queue" -r job
	end_day
}

@test "dead letters left to the broker" {
	worker --setup -q "$queue" --attempts 1
	begin_day
	start_worker a --dead-letter=broker
	{ echo job:fails-once && bodies job 4 0.8; } | submit -q "$queue"
	end_day
}

@test "delay cascade, quorum" {
	/usr/bin/python3 "$tests/helpers/frameworks.py" nservicebus "$queue" quorum
	begin_day
	start_worker a -P 8
	bodies framework 5 0.8 | submit -e nsb.v2.delay-level-27 -r "$(printf '0.%.0s' {1..26})1.1.$queue"
	bodies own 5 0.8 | submit -q "$queue" --delay 3s
	end_day
}
