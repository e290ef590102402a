# shellcheck shell=bash
# SPDX-License-Identifier: MIT
# fleet, and worker --fleet: what is told, who is steered, and that nothing of it disturbs the work.
# What a broker's end does to them is in faults/fleet.bats.

# Variables of run, of spawn and of broker.bash; code for other shells.
# shellcheck disable=SC2154,SC2153,SC2016

bats_require_minimum_version 1.5.0
load ../broker

setup_file() { new_vhost; }

setup() {
	cd "$BATS_TEST_TMPDIR" || return
	f=f$BATS_TEST_NUMBER
	q=fleet_$BATS_TEST_NUMBER
	need_steady_broker # fleet waits one second for answers
	host=$(hostname)
	guest=rmq-test-fleet_$BATS_TEST_NUMBER
	may_apply='the request may still apply to workers that have not answered, and -W sets how long to wait'
}

teardown() {
	end_spawned
	if [ -n "${guest_url:-}" ]; then delete_guest "$guest"; fi
}

# Workers that are seen from the beginning of the test on. Their commands end when there is a file `go'.
start_workers() { # NAME...
	local name
	queue declare --if-missing "$q"
	for name; do
		queue declare --if-missing "$q.$name"
		spawn "$name" worker --fleet "$f" -q "$q" -q "$q.$name" -P 2 -- \
			sh -c 'echo "$(cat)" >>begun; until [ -e go ]; do sleep 0.05; done; echo >>done'
	done
	await 20 fleet -c $# "$f" >/dev/null 2>&1
}

allow() { permit "$guest" "$@"; } # CONFIGURE WRITE READ

# bats test_tags=timing
@test "list: a line for each worker" {
	start_workers a b
	run -0 fleet -c 2 -W 60 "$f" list
	[ "${#lines[@]}" -eq 2 ]
	[[ $output =~ (^|$'\n')"$host $a_pid "20[0-9-]+T[0-9:]+Z" working 0/2 0 0 $q,$q.a"($|$'\n') ]]
	[[ $output == *"$host $b_pid "*"Z working 0/2 0 0 $q,$q.b"* ]]
	run -0 fleet "$f"
	[ "${#lines[@]}" -eq 2 ]
	run -74 sh -c "fleet $f >/dev/full"
	[ "$output" = 'fleet: cannot write standard output: No space left on device' ]
}

# bats test_tags=core
@test "-J: an object for each worker, with what it runs" {
	start_workers a
	send -q "$q.a" --message-id 'order "17"' x
	send -q "$q.a" --message-id none y
	await 10 eval '[ "$(grep -c . begun)" = 2 ]'
	fleet -J -c 1 -W 60 "$f" >it
	[ "$(json 'it["pid"], it["queues"], it["state"], it["running"], it["jobs"], it["succeeded"], it["failed"]' it)" = \
		"[$a_pid, [\"$q\", \"$q.a\"], \"working\", 2, 2, 0, 0]" ]
	[ "$(json '[(c["message_id"], c["routing_key"], c["queue"], c["attempt"]) for c in it["commands"]]' it)" = \
		"[[\"order \\\"17\\\"\", null, \"$q.a\", 1], [null, \"$q.a\", \"$q.a\", 1]]" ]
	[ "$(json '0 < it["commands"][0]["seconds"] < 60' it)" = true ]
	touch go
	await 10 eval '[ "$(fleet -c 1 -J "$f" | grep -c "\"running\":0,\"jobs\":2,\"succeeded\":2,")" = 1 ]'
}

@test "on a terminal: a table, and no text of others drives it" {
	start_workers a
	send -q "$q.a" --message-id $'a\033[31mb' x
	await 10 test -s begun
	run -0 on_terminal "fleet -c 1 -W 60 $f"
	[[ ${lines[0]} =~ ^"host"\ *"  pid  since "\ *"  state    health  running  succeeded  failed  queues"$ ]]
	[[ ${lines[1]} =~ ^"$host "\ *"$a_pid  20"[0-9-]+T[0-9:]+"Z  working  ok          1/2          0       0  $q,$q.a"$ ]]
	[[ ${lines[2]} =~ ^"  0:00:"[0-9][0-9]"  message 'a\\033[31mb'"$ ]]
	run -0 on_terminal "fleet -J -c 1 -W 60 $f"
	[[ $output == '{"host":"'* && $output != *$'\033'* ]]
}

# bats test_tags=slow
@test "--watch writes the new table over the old one, until Ctrl+C" {
	start_workers a
	spawn_terminal it "sh -c 'echo \$\$ >pid; exec fleet --watch=0.2 $f'; echo \"status \$?\""
	await 15 eval '[ "$(grep -c "$a_pid" it.out)" -ge 2 ]'
	kill -INT "$(<pid)"
	await_log 'status 130' it.out 15
	grep -q $'\033\\[2A\r\033\\[J\033\\[?7lhost' it.out
	[[ $(tail -n 1 it.out) == *'status 130' ]]
	spawn it fleet -J --watch=0.1 "$f"
	await 10 eval '[ "$(wc -l <it.out)" -ge 3 ]'
}

@test "--watch with nobody there asks when it is time, and not without a pause" {
	local waits
	spawn it fleet --watch=0.2 "$f"
	await 10 catches_signals "$it_pid"
	sleep 2
	waits=$(awk '$1 == "voluntary_ctxt_switches:" { print $2 }' "/proc/$it_pid/status")
	echo "it waited $waits times"
	[ "$waits" -lt 300 ]
	start_workers a
	await_log "$a_pid" it.out
}

@test "--watch on a small terminal says how much is not shown" {
	start_workers a b c
	spawn_terminal it "stty rows 4; exec fleet --watch=0.1 -c 3 -W 60 $f"
	await_log '(2 more lines)' it.out
	[[ $(<it.out) == *"$host"*'(2 more lines)'* ]]
}

@test "pause, resume and drain: workers do as after the signals, and a second time it is no change" {
	start_workers a
	send -q "$q.a" x
	await 10 test -s begun
	run -0 fleet -c 1 -W 60 "$f" pause
	[[ $output == *" paused 1/2 0 0 $q,$q.a" ]]
	run -0 fleet -c 1 -W 60 "$f" pause
	[[ $output == *" paused 1/2 0 0 $q,$q.a" ]]
	await_consumers 10 0 "$q.a"
	run -0 fleet -c 1 -W 60 "$f" resume
	[[ $output == *" working 1/2 0 0 $q,$q.a" ]]
	run -0 fleet -c 1 -W 60 "$f" resume
	await_consumers 10 1 "$q.a"
	run -0 fleet -c 1 -W 60 "$f" drain
	[[ $output == *" draining 1/2 0 0 $q,$q.a" ]]
	run -0 fleet -c 1 -W 60 "$f" drain
	run -0 fleet -c 1 -W 60 "$f" pause
	[[ $output == *" draining 1/2 0 0 $q,$q.a" ]]
	signal_again TERM "$a_pid" # is the first one
	run -0 fleet -c 1 -W 60 "$f"
	touch go
	expect_status 0 a
	printf 'worker: %s\n' "fleet '$f' asks this worker to pause" paused "fleet '$f' asks this worker to resume" 'resumed' \
		"fleet '$f' asks this worker to drain" | diff - a.err
	[ "$(depth "$q.a")" -eq 0 ]
}

# bats test_tags=slow,timing
@test "--select: all must fit, and patterns are those of a shell" {
	start_workers a b
	run -0 fleet --select "queue=*.a" "$f" pause
	[[ ${#lines[@]} -eq 1 && $output == "$host $a_pid "*" paused 0/2 0 0 $q,$q.a" ]]
	run -0 fleet --select "host=$host" --select state=working "$f"
	[[ ${#lines[@]} -eq 1 && $output == "$host $b_pid "* ]]
	run -0 fleet --select "pid=$a_pid" "$f" drain
	[[ ${#lines[@]} -eq 1 && $output == "$host $a_pid "* ]]
	expect_status 0 a
	run -1 fleet --select "host=$host" --select "pid=$a_pid" "$f" drain
	[ "$output" = "fleet: cannot drain fleet '$f': no selected worker answered; $may_apply" ]
}

# bats test_tags=timing
@test "fewer workers than --count are 1, a fleet without any is 67, and nothing of it is left" {
	start_workers a
	run -1 fleet -c 2 -W 3 "$f"
	[ "${lines[1]}" = "fleet: only 1 of 2 workers of fleet '$f' answered; -W sets how long to wait" ]
	kill -TERM "$a_pid"
	expect_status 0 a
	run -67 fleet "$f" pause
	[ "$output" = "fleet: cannot pause fleet '$f': no worker has joined it; start workers with --fleet" ]
	run -67 exchange stat "fleet.$f"
}

# bats test_tags=timing
@test "a worker that answers late is paused all the same, as the error or a terminal is told" {
	start_workers a
	kill -STOP "$a_pid"
	run -1 fleet "$f" pause
	kill -CONT "$a_pid"
	[ "$output" = "fleet: cannot pause fleet '$f': no worker answered; $may_apply" ]
	await 20 fleet -c 1 --select state=paused "$f"
	run -0 on_terminal "fleet $f resume"
	[ "${lines[-1]}" = "fleet: $may_apply" ]
	run -0 --separate-stderr fleet "$f" resume
	[ -z "$stderr" ]
}

# bats test_tags=timing
@test "somebody listens, and no worker answers: 1" {
	exchange declare "fleet.$f" fanout
	queue declare "$q"
	queue bind "$q" "fleet.$f"
	run -1 fleet -W 0.2 "$f" drain
	[ "$output" = "fleet: cannot drain fleet '$f': no worker answered; $may_apply" ]
	[ "$(receive -q "$q" -c 1)" = '{"order":"drain","select":[]}' ]
	exchange delete "fleet.$f"
}

# bats test_tags=slow
@test "a worker that may not join works without its fleet, and joins when it may" {
	need_control ctl
	declare_queue "$q"
	add_guest "$guest"
	spawn a worker -u "$guest_url" --fleet "$f" -q "$q" -- cat
	await_log "^worker: cannot join fleet '$f': cannot .*'fleet.$f'.*; working without it$" a.err
	send -q "$q" x
	await_log x a.out
	allow "^(fleet\\.$f|amq\\.gen-.*)\$" '^amq\.(gen-.*|default)$' '.*'
	await_log "^worker: joined fleet '$f'$" a.err 30
	fleet -c 1 -W 60 "$f"
	allow "^(fleet\\.$f|amq\\.gen-.*)\$" '^amq\.gen-.*$' '.*'
	# What a channel was allowed once, the broker asks again after a pause.
	await 15 eval 'sleep 3; fleet -W 0.2 "$f"; grep -q "cannot answer fleet .$f.: ACCESS_REFUSED" a.err'
	send -q "$q" y
	await_log y a.out
}

@test "who may write to the exchange alone can ask, and nobody else" {
	need_control ctl
	start_workers a
	add_guest "$guest"
	allow '' "^fleet\\.$f\$" ''
	run -0 fleet -u "$guest_url" -c 1 -W 60 "$f"
	allow '' '^amq\.default$' '.*'
	run -77 fleet -u "$guest_url" -W 60 "$f" drain
	[[ $output == "fleet: cannot drain fleet '$f': ACCESS_REFUSED"* ]]
	fleet -c 1 -W 60 "$f"
}

# bats test_tags=slow
@test "what is no request is ignored, and the work goes on" {
	need_control ctl
	local named
	start_workers a
	send -q "$q.a" x
	await 10 test -s begun
	for body in '' '{' '[]' '"drain"' '{"order":5}' '{"order":"stop"}' '{"order":"drain","select":"x"}' \
		'{"order":"drain","select":["age=1"]}' '{"order":"drain","select":[5]}' '{"order":"drain","order":"drain"}' \
		$'\xff\xfe' "$(printf '%099999d' 0 | tr 0 '[')"; do
		printf %s "$body" | send -e "fleet.$f" -r '' -
	done
	# The queue of the worker also gets messages by its name.
	named=$("$broker" ctl list_queues -p "$VHOST" name | grep '^amq.gen-')
	send --declare=none -q "$named" '{"order":"drain"}'
	run -0 fleet -c 1 -W 60 "$f"
	[[ $output == *" working 1/2 0 0 $q,$q.a" ]]
	head -c 1000000 /dev/zero | send -e "fleet.$f" -r '' --require-route=no -
	await 15 fleet -c 1 "$f"
	# RabbitMQ 3.10 closes the connection of who answers that.
	send -e "fleet.$f" -r '' --reply-to amq.rabbitmq.reply-to.g1h2AAAA.abc '{"order":"list"}'
	await 15 fleet -c 1 "$f"
	await 15 fleet -c 1 "$f"
	# Others may ask, too; and no queue but that of who asks gets an answer.
	send -e "fleet.$f" -r '' --reply-to "$q" '{"order":"pause"}'
	await_log '^worker: paused$' a.err
	[ "$(depth "$q")" -eq 0 ]
	touch go
	await 10 test -s "done"
	printf 'worker: %s\n' "fleet '$f' asks this worker to pause" paused | diff - a.err
	[ "$(grep -c . begun)" -eq 1 ]
}

fleet_connection() {
	"$broker" ctl list_connections pid client_properties | grep -F "worker[$a_pid]@$host, fleet" | cut -f 1
}

# bats test_tags=slow
@test "the operator closes the connection to the fleet: it comes back, and the work does not notice" {
	need_control ctl
	start_workers a
	send -q "$q.a" x
	await 10 test -s begun
	"$broker" ctl close_connection "$(fleet_connection)" 'closed by a test'
	await 20 fleet -c 1 "$f"
	run -0 fleet -c 1 -W 60 "$f"
	[[ $output == *" working 1/2 0 0 $q,$q.a" ]]
	touch go
	await 10 eval '[ "$(fleet -c 1 "$f")" != "${output}" ]'
	[ "$(depth "$q.a")" -eq 0 ]
	[ "$(grep -c . begun)" -eq 1 ]
	[ ! -s a.err ]
}

@test "no broker: 69" {
	run -69 fleet -u amqp://127.0.0.1:1 --connect-timeout 0.2 "$f"
	[[ $output == "fleet: cannot connect to 127.0.0.1:1: Connection refused" ]]
}
