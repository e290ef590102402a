# SPDX-License-Identifier: MIT
# Every promised sync happens, before the rename, acknowledgement or exit that relies on it, and its failure counts.

bats_require_minimum_version 1.5.0
load ../broker

setup_file() { new_vhost; }

setup() {
	strace -qq -o /dev/null true 2>/dev/null || skip "strace cannot trace here"
	mkdir "$BATS_TEST_TMPDIR/files"
	cd -P "$BATS_TEST_TMPDIR/files" || return
	q=sync$BATS_TEST_NUMBER
}

offline=(-u amqp://127.0.0.1:1 --connect-timeout 1ms)

# prctl() is skipped, because only root can read the arguments of a program that is not dumpable. LeakSanitizer does not
# work under a tracer.
traced() { # [STRACE-OPTION...] COMMAND...
	ASAN_OPTIONS=${ASAN_OPTIONS:-}:detect_leaks=0 strace -o ../trace -qq -x -y -s 4096 -e inject=prctl:retval=0 \
		-e 'trace=/^(prctl|f(data)?sync|writev?|send(to|msg)|(mkdir|rename|link|unlink)(at2?)?)$' "$@"
}

failing() { # SYSTEM-CALL[:when=N] COMMAND...
	traced -e "inject=$1:error=EIO" "${@:2}"
}

into() { # FILE COMMAND...
	"${@:2}" >"$1"
}

# The successful calls of the trace that concern files in this directory, and the frames that publish or settle. "name"
# is a rename or a link. A file under its temporary name is DRAFT, and a generated name is ID.
events() {
	sed -E -n '
		/ = -1 [A-Z]+ [^"]*$/d
		/^[a-z]+\([0-9]+<(socket|TCP)/ {
			s/\\x00\\x00\\x00\\x0d\\x00\\x3c\\x00\\x50/\nack\n/g
			s/\\x00\\x00\\x00\\x0d\\x00\\x3c\\x00\\x(5a|78)/\nnack\n/g
			s/\\x00\\x3c\\x00\\x28\\x00\\x00/\npublish\n/g
			p
			d
		}
		s/AT_FDCWD[^,]*, //g
		s/^f(data)?sync\([0-9]+<([^>]*)>.*/sync \2/p
		s/^writev?\([0-9]+<(\/[^>]*)>.*/write \1/p
		s/[0-9]+<([^>]*)>, "/"\1\//g
		s/^(rename|link)[at2]*\(.*"([^"]*)".*/name \2/p
		s/^(mkdir|unlink)[at]*\("([^"]*)".*/\1 \2/p' ../trace |
		sed "s| $PWD\$| .|; s| $PWD/| |; s| \./| |; s|/\./|/|; s|//|/|" |
		sed -E 's|([ /])\.[^/]+$|\1DRAFT|; s/[0-9]{8}T[0-9]{6}\.[0-9a-fZ-]+|(rescued|unsent)-.*/ID/' |
		grep -E '^(ack|nack|publish|(sync|write|name|mkdir|unlink) [^/].*)$' | grep -v '^unlink .*DRAFT' | uniq
}

# The events match this extended regular expression, in which ", " joins them, as it does the arguments.
did() { # EVENTS...
	local expected seen
	printf -v expected '%s, ' "$@"
	seen=$(events)
	seen="${seen//$'\n'/, }, "
	printf 'expected: %s\nseen:     %s\n' "$expected" "$seen"
	[[ $seen =~ ^${expected//./\\.}$ ]]
}

# The events of replacing a file atomically.
saved() { # FILE
	local draft=${1%"${1##*/}"}DRAFT
	echo "write $draft, sync $draft, name $1, sync $(dirname "$1")"
}

@test "--spool syncs new directories, the message and its name" {
	run -0 traced send "${offline[@]}" --spool spool/ -q "$q" a
	did 'mkdir spool/, sync .' 'mkdir spool/'{new,failed,bad}', sync spool' "$(saved spool/new/ID)"
	for sender in work-publish emit-log; do
		run -0 traced "$sender" "${offline[@]}" --spool spool a
		did "$(saved spool/new/ID)"
	done
}

# bats test_tags=core
@test "--spool fails as without a spool if the sync fails" {
	run -69 failing fsync send "${offline[@]}" --spool spool -q "$q" a
	[[ $output == *"cannot keep the message in spool 'spool': Input/output error"* ]]
	[ -z "$(ls -A spool/new)" ]
}

@test "spool syncs the directories after setting aside, retrying and delivering" {
	send "${offline[@]}" --spool spool -e amq.direct -r "$q" a
	run -1 traced spool flush spool
	did publish "$(saved spool/failed/ID.why)" 'name spool/failed/ID, sync spool/failed, sync spool/new'
	run -0 traced spool retry spool
	did 'name spool/new/ID, unlink spool/failed/ID.why, sync spool/new'
	declare_queue "$q"
	peer bind "$q" amq.direct "$q"
	run -0 traced spool flush spool
	did 'publish, unlink spool/new/ID, sync spool/new'
}

@test "a sender syncs its input, its checkpoint and its report" {
	echo a >lines
	run -0 traced send -q "$q" -l -f lines --checkpoint state --report report
	did 'sync lines' "$(saved state)" publish "$(saved state)" "$(saved report)"
}

@test "--follow syncs the log and its checkpoint" {
	echo a >log
	run -0 traced send -q "$q" -l -f log --follow=once --checkpoint state
	did "sync log, ($(saved state), )+publish(, $(saved state))+"
}

@test "a log that grows during a run is synced again before the checkpoint has its new size" {
	echo a >log
	{ await 60 grep -qs '"offset": 2,' state || true; printf 'b\ntoo long\n' >>log; } 3>&- &
	run -65 traced send -q "$q" -l -f log --follow --checkpoint state --max-message 1
	did 'sync log' "($(saved state), |publish, )+sync log" "$(saved state)(, publish|, $(saved state))*"
}

@test "an input that cannot be synced is sent all the same" {
	echo a >lines
	run -0 failing fdatasync send -q "$q" -l -f lines --checkpoint state
	run -0 failing fdatasync send -q "$q" -l -f lines --checkpoint follower --follow=once
	grep 'fdatasync.*/lines>.*INJECTED' ../trace
	[ "$(depth "$q")" = 2 ]
}

# bats test_tags=timing
@test "a slow sync of the input does not use up the time for connecting, in a first run or a resumed one" {
	for follow in '' --follow=once; do
		for line in a b; do
			echo "$line" >>"lines$follow"
			run -0 traced -e inject=fdatasync:delay_enter=2500000 \
				send -q "$q" -l -f "lines$follow" --checkpoint "state$follow" $follow --connect-timeout 2
			[ -z "$output" ]
			grep DELAYED ../trace
		done
	done
	[ "$(depth "$q")" = 4 ]
}

# bats test_tags=timing
@test "a log that grows during a slow sync is not synced again while the follower connects" {
	local command=(send -q "$q" -l -f lines --checkpoint state --follow=once)
	echo a >lines
	"${command[@]}"
	spawn writer sh -c 'while :; do echo more >>lines; sleep 0.2; done'
	await_log more lines
	run -0 traced -e inject=fdatasync:delay_enter=2500000:when=1..2 "${command[@]}" --connect-timeout 2
	[ -z "$output" ]
	grep DELAYED ../trace
}

@test "a resumed run syncs nothing if it has nothing to send, and still gives 69 without a broker" {
	echo a >lines
	for follow in '' --follow=once; do
		send -q "$q" -l -f lines --checkpoint "state$follow" $follow
		run -0 traced send -q "$q" -l -f lines --checkpoint "state$follow" $follow
		[ -z "$(events)" ]
		echo b >>lines
		run -69 send "${offline[@]}" --vhost "${VHOST:-/}" -q "$q" -l -f lines --checkpoint "state$follow" $follow
	done
}

@test "a reject file and its name are synced before the checkpoint passes the record" {
	echo a >lines
	run -67 traced send -e amq.direct -r "$q" -l -f lines --on-error skip --reject-file rejects --checkpoint state
	did 'sync lines' "$(saved state)" 'publish, sync ., write rejects, sync rejects' "$(saved state)"
}

@test "a reject file that cannot be synced is status 74" {
	echo a >lines
	run -74 failing fsync send -e amq.direct -r "$q" -l -f lines --on-error skip --reject-file rejects
}

@test "receivers sync an output file before the ack, except with --no-sync" {
	seq 3 | send -l -q "$q"
	run -0 into out traced receive -q "$q" -c 1
	did 'write out, sync out, ack'
	run -0 into out traced receive-logs -e "$q" -q "$q" -c 1
	did 'write out, sync out, ack'
	run -0 into out traced receive -q "$q" -c 1 --no-sync
	did 'write out, ack'
}

@test "--output-dir syncs a new directory, the file and its name before the ack" {
	send -q "$q" a
	run -0 traced receive -q "$q" -c 1 --output-dir out
	did 'mkdir out, sync .' "$(saved out/ID)" ack
}

@test "a message stays if its output cannot be synced, with status 74" {
	send -q "$q" a
	run -74 into out failing fdatasync receive -q "$q" -c 1
	await_depth 60 1 "$q"
	mkdir folder
	for call in 1 2; do
		run -74 failing "fsync:when=$call" receive -q "$q" -c 1 --output-dir folder
		await_depth 60 1 "$q"
	done
	run -74 failing fdatasync move --discard=archive "$q"
	await_depth 60 1 "$q"
}

# On a stream, an ack only asks for more messages.
@test "a stream's checkpoint is synced after the output" {
	send -q "$q" --queue-type stream a
	run -0 into out traced receive -q "$q" --offset first -c 1 --checkpoint state
	did "($(saved state), )+(ack, )?write out, (ack, )?sync out, (ack, )?$(saved state)(, ack)?"
}

@test "move --discard=FILE syncs the file and its name before the ack" {
	send -q "$q" a
	run -0 traced move --discard=archive "$q"
	did 'sync ., write archive, sync archive, ack'
}

# bats test_tags=core
@test "a rescue file and its directories are synced before the copy and before the requeue" {
	declare_queue "$q" '{"x-queue-type": "quorum"}'
	send -q "$q" a
	need_control ctl
	add_guest rmq-test-syncs '.*' '' '.*'
	worker -q "$q" -- sh -c 'kill -KILL $PPID' || [ $? -eq 137 ] # counts as a delivery on every broker
	await_depth 60 1 "$q"
	XDG_STATE_HOME=$PWD/state run -75 traced receive -u "$guest_url" -q "$q" --peek -c 1 --delivery-limit 0
	delete_guest rmq-test-syncs
	local save='sync state/rmq-tools, write state/rmq-tools/ID, sync state/rmq-tools/ID'
	did "mkdir state, sync ., mkdir state/rmq-tools, sync state, $save" "publish, $save, nack, unlink state/rmq-tools/ID"
}

@test "a sender's backup and its directories are synced" {
	XDG_STATE_HOME=$PWD/state run -67 traced send -r "$q" -l < <(echo a)
	did 'publish, mkdir state, sync ., mkdir state/rmq-tools, sync state, sync state/rmq-tools' \
		'write state/rmq-tools/ID, sync state/rmq-tools/ID'
}

@test "worker --once syncs a new file, and each id before the ack" {
	send -q "$q" --message-id 1 a
	run -0 traced worker -q "$q" -c 1 --once ids -- true
	did "$(saved ids)" 'write ids, sync ids, ack'
}

@test "worker --once requeues a job whose id cannot be synced, with status 74" {
	send -q "$q" --message-id 1 a
	run -74 failing fdatasync worker -q "$q" -c 1 --once ids -- true
	await_depth 60 1 "$q"
}
