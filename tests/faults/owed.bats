# shellcheck shell=bash
# SPDX-License-Identifier: MIT
# Messages that a consumer cannot see: those that a lost connection still holds, and those that a replica lacks.
# shellcheck disable=SC2154 # variables of spawn and spawn_proxy
# bats file_tags=slow

bats_require_minimum_version 1.5.0
load ../broker

setup_file() { new_vhost; }
teardown() { end_spawned; }

setup() {
	cd "$BATS_TEST_TMPDIR" || return
	q=owed_$BATS_TEST_NUMBER
	t=$q.target
	drop "$q" "$t"
}

# Every message has the redelivered flag.
fill_and_peek() { # TYPE
	queue declare --queue-type="$1" "$q"
	queue declare "$t"
	seq -f 'job %04g' 1000 | send -l -q "$q"
	receive -q "$q" --peek -c 1000 --delivery-limit 20 >/dev/null
	await_depth 20 1000 "$q"
}

@test "an earlier peek does not hide what a half-open connection holds from move" {
	fill_and_peek classic
	spawn_proxy --reset 'job 0300'
	run -75 move -u "$through$vhost" --target-url "$AMQP_URL" -p 100 --rate 200 "$q" "$t"
	[[ $output == *"did not come back; try again in two minutes"* ]]
}

@test "an earlier peek does not hide what a half-open connection holds from --count-by, on either type of queue" {
	local type
	for type in classic quorum; do
		drop "$q"
		fill_and_peek $type
		spawn_proxy --reset 'job 0300'
		run -75 receive -u "$through$vhost" -q "$q" --peek --count-by exchange --delivery-limit 20
		[[ $output == *"has not redelivered all messages"* ]]
		end_spawned
		rm proxy.out
	done
}

@test "receive warns of them, and succeeds as it always did" {
	fill_and_peek classic
	spawn_proxy --reset 'job 0300'
	run -0 --separate-stderr receive -u "$through$vhost" -q "$q" --until-empty
	[[ $stderr == *"nothing was redelivered after the lost connection"* ]]
}

@test "move succeeds with a warning if another consumer got what its lost connection held" {
	local type
	for type in classic quorum; do
		drop "$q" "$t"
		queue declare --queue-type=$type "$q"
		queue declare "$t"
		seq 600 | send -l -q "$q"
		rm -f go proxy.out
		spawn other worker -q "$q" -p 1 --delivery-limit 20 sh -c 'until [ -e go ]; do sleep 0.05; done; cat; echo'
		await_consumers 20 1 "$q"
		spawn_proxy --idle 600
		spawn mover move -u "$through$past$vhost" --target-url "$AMQP_URL" -p 100 --rate 5 --delivery-limit 20 \
			--filter 'body~*' "$q" "$t"
		queue wait -W 60 --messages 1 "$t"
		kill -STOP "$mover_pid"
		kill -KILL "$proxy_pid"
		: >go
		await_depth 120 0 "$q"
		kill -CONT "$mover_pid"
		expect_status 0 mover 60
		grep -q 'not all messages of the lost connection were redelivered; another consumer has them, or they may return to the queue within a minute or two' mover.err
		end_spawned
	done
}

@test "a source that is deleted is 67, once the target has confirmed what is in flight" {
	queue declare "$q"
	queue declare "$t"
	seq 1500 | send -l -q "$q"
	spawn_proxy --silence 60.80
	spawn mover move --target-url "$through$past$vhost" -p 100 "$q" "$t"
	queue wait -W 60 --messages 100 "$t"
	drop "$q"
	sleeps "$mover_pid"
	kill -KILL "$proxy_pid"
	expect_status 67 mover
}

@test "--checkpoint does not take a replica that lags for a recreated stream" {
	queue declare --queue-type=stream "$q"
	seq -f 'old %g' 5 | send -l -q "$q"
	seq -f 'new %g' 5 | send -l -q "$q"
	receive -q "$q" --checkpoint state -c 10 >/dev/null
	cp state before
	spawn_proxy --withhold new
	spawn reader receive -u "$through$vhost" -q "$q" --checkpoint state
	await_log "this node's replica of stream '$q' has not reached the checkpoint (offset 9); waiting" reader.err
	kill -TERM "$reader_pid"
	expect_status 75 reader
	[ ! -s reader.out ]
	cmp state before
}

@test "receive-logs notices that its exchange was deleted, and binds all keys again" {
	spawn listener receive_logs_direct -e "$q" one two
	await 20 emit_log_direct -e "$q" --require-route two before
	peer drop-exchange "$q"
	await_log "exchange '$q' was deleted" listener.err
	await 20 emit_log_direct -e "$q" --require-route two after
	await_log after listener.out
}
