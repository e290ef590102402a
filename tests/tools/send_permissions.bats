# shellcheck shell=bash
# SPDX-License-Identifier: MIT
# Senders and move with no more permissions than publishing and consuming need.
# bats file_tags=slow

bats_require_minimum_version 1.5.0
load ../broker

setup_file() { new_vhost; }
teardown() { end_spawned; }

setup() {
	cd "$BATS_TEST_TMPDIR" || return
	q=send_permissions_$BATS_TEST_NUMBER
	t=$q.target
	queue declare "$t"
}

drain() { receive -q "$1" --until-empty; }

teardown_file() { delete_guest rmq-test-least_privilege || true; }

@test "write on the exchange and read on the source are enough" {
	need_control ctl vhosts
	add_guest rmq-test-least_privilege '' "^(amq\.default|$q\.logs|rmq-delay\.1s)\$" "^$q\$"
	peer exchange "$q.logs" fanout '{"durable": true}'
	queue bind "$t" "$q.logs"
	send -q "$t" --delay 1 0
	seq 2 | send -l -q "$q"
	limited() { AMQP_URL=${guest_url:?} "$@"; }

	run -67 limited move "$q" "$q.missing"
	run ! limited move --require-route=no "$q" "$q.missing"
	run ! limited work-publish -q "$q.missing" x
	limited move -c 1 "$q" "$t"
	limited move -e "$q.logs" "$q"
	limited work-publish -q "$t" 3
	limited work-publish -q "$t" --declare=passive 4
	limited send -q "$t" 5
	limited send -e "$q.logs" 6
	limited emit_log -e "$q.logs" 7
	limited send -q "$t" --delay 1 --declare=none 8
	await_depth 60 9 "$t"
	[ "$(drain "$t" | sort)" = "$(seq 0 8)" ]
}

@test "--delay with --declare=none fails if only other destinations are set up" {
	need_control ctl vhosts
	add_guest rmq-test-least_privilege
	send -q "$q" --delay 1 x
	run -67 send -u "$guest_url" -q "$t" --delay 1 --declare=none x
	[[ $output == *"rmq-delay.queue.$t"* ]]
}

# bats test_tags=oldbroker
@test "a broker that demands the configure permission for a passive declare" {
	need_control ctl vhosts
	add_guest rmq-test-least_privilege
	queue declare "$q"
	peer exchange "$q" fanout '{"durable": true}'
	queue bind "$q" "$q"
	spawn proxy /usr/bin/python3 "${tests:?}/faults/no_passive.py"
	await 5 test -s proxy.out
	url=amqp://rmq-test-least_privilege:secret@127.0.0.1:$(cat proxy.out)/${AMQP_URL##*/}
	work-publish -u "$url" -q "$q" 1
	send -u "$url" -q "$q" 2
	emit_log -u "$url" -e "$q" 3
	run -67 emit_log -u "$url" -e "$q.missing" x
	for command in "worker -W 30 -q $q true" "queue stat $q" "queue wait -W 30 --empty $q"; do
		# shellcheck disable=SC2086
		AMQP_URL=$url run -77 $command
		[[ ${lines[-1]%; --keep-trying waits until that is resolved} == *": cannot find queue '$q': "*" (read permission is enough to find it, except on RabbitMQ 4.2.6 and 4.3.0)" ]]
	done
	run -1 move -u "$url" --dry-run -p 2 "$q" "$t"
	run -0 move -u "$url" "$q" "$t"
	[ "${#lines[@]}" -eq 2 ]
	[ "${lines[0]}" = "move: warning: the user lacks permission to count queue '$q', so messages that return to it are moved again" ]
	[[ ${lines[1]} == "move: warning: cannot keep routing key '': exchange '$t.rmq-return' can be neither declared nor used"* ]]
	[ "$(drain "$t")" = "$(seq 3)" ]
}

@test "a password that was changed is named, on a second connection and on a reconnect" {
	need_control ctl vhosts
	add_guest rmq-test-least_privilege
	changed='(it was accepted earlier: the password has probably been changed, or the user deleted)'
	changed+='; if the password is a token, it may have expired, and --password-command can fetch new ones'
	run -77 worker -u "${guest_url/secret/wrong}" -q "$q" --reply cat
	[[ $output == *'cannot log in'* && $output != *"$changed"* ]]
	worker --setup -q "$q"
	spawn reader receive -u "$guest_url" -q "$t"
	spawn worker worker -u "$guest_url" -q "$q" grep -q good
	send -q "$q" good
	await_depth 60 0 "$q"
	await_consumers 60 1 "$t"
	"$broker" ctl change_password rmq-test-least_privilege other
	send -q "$q" bad
	await_log "cannot log in .* $changed" worker.err
	"$broker" ctl close_all_user_connections rmq-test-least_privilege 'closed by a test'
	expect_status 77 reader
	grep "cannot log in .* $changed" reader.err
}
