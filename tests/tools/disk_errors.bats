# SPDX-License-Identifier: MIT
# Disks that fail, and mounts that lack something, as tests/preload/failing_disk.c imitates them.

bats_require_minimum_version 1.5.0
load ../broker

setup_file() {
	new_vhost
	"${CC:-cc}" -D_GNU_SOURCE -shared -fPIC -o "$BATS_FILE_TMPDIR/disk.so" "$tests/preload/failing_disk.c" -ldl
}

setup() {
	cd "$BATS_TEST_TMPDIR" || return
	q=disk$BATS_TEST_NUMBER
}

teardown() { end_spawned; }

offline=(-u amqp://127.0.0.1:1 --connect-timeout 1ms)
EPERM=1 EIO=5 EBADF=9 EINVAL=22 ENOSPC=28 EROFS=30

# Set $disk to the words that run a command on such a disk.
break_disk() { # CALL ERRNO [NTH]
	disk=(env "ASAN_OPTIONS=${ASAN_OPTIONS:-}:verify_asan_link_order=0" "LD_PRELOAD=$BATS_FILE_TMPDIR/disk.so"
		"DISK_CALL=$1" "DISK_ERRNO=$2" "DISK_NTH=${3:-0}")
}

# For each kind of file, the exit status if the first, second, ... call fails with EIO; "-" means that there is no such
# call. A cell is a regular expression, because a slow run saves its checkpoint more often. A status of 0 comes with a
# warning, as does the 1 of batch and set_aside and the statuses of unsent and rescue, which these runs have on a
# healthy disk too.
table='
kind        sync          dirsync       rename        close
stdout      74            -             -             74
output      74            74            -             74
folder      74            74,74         73            74
discard     74            74            -             74
discarded   74            0,0           -             74
stream      73(,74)+      0(,0)+        73(,74)+      73(,74)+
checkpoint  73,74         0,0           73,74         73,74
follow      73(,74)+      0(,0)+        73(,74)+      73(,74)+
batch       73(,74)+      (1,)+74(,1)+  73(,74)+      untried
rejects     74            74            -             74
spool       69            0,0,0,0,0     69            69
set_aside   74            1,1,1         74,74         74
retry       -             0             74            -
report      73            0             73            73
junit       73,73         0,0           73,73         73,73
once        73,74         0             73            73,74
joblog      -             -             -             0
rescue      75,75         75,75,75      -             75,75
unsent      67            67,67         -             67
'

# Each KIND_run handles the message "m" on the failing disk, and KIND_check then finds it.

# The message has stayed in its queue, unless the run succeeded.
is_queued_or_in() { # FILE...
	if [ "$status" -eq 0 ]; then grep -qw m "$@"; else await_depth 60 1 "$q"; fi
}

stdout_run() { send -q "$q" m && "${disk[@]}" receive -q "$q" -c 1 >out; }
stdout_check() { is_queued_or_in out; }
output_run() { send -q "$q" m && "${disk[@]}" receive -q "$q" -c 1 -o out; }
output_check() { is_queued_or_in out; }
folder_run() { send -q "$q" m && "${disk[@]}" receive -q "$q" -c 1 --output-dir out; }
folder_check() { is_queued_or_in out/*; }
discard_run() { send -q "$q" m && "${disk[@]}" move --discard=out "$q"; }
discard_check() { is_queued_or_in out; }
once_run() { send -q "$q" --message-id m m && "${disk[@]}" worker -q "$q" -c 1 --once ids -- true; }
once_check() { is_queued_or_in ids; }
joblog_run() { send -q "$q" m && "${disk[@]}" worker -q "$q" -c 1 --joblog log -- tee out; }
joblog_check() { is_queued_or_in out; }
report_run() { "${disk[@]}" send -q "$q" --report report m; }
report_check() { [ "$(depth "$q")" -eq 1 ] && [[ $status -ne 0 || -s report ]]; }
junit_run() { declare_queue "$q" && "${disk[@]}" expect -q "$q" -W 60 --junit report -- send -q "$q" m; }
junit_check() { [[ $status -ne 0 || -s report ]]; }

stream_run() { "${disk[@]}" receive -q "$stream" -c 1 --checkpoint state; }
stream_check() { grep -qx m <<<"$output" || [ "$(receive -q "$stream" -c 1 -W 60 --checkpoint state)" = m ]; }

# The next run repeats the message only if this one failed after sending it.
checkpoint_run() { echo m >log && "${disk[@]}" send -q "$q" -l -f log --checkpoint state "$@"; }
checkpoint_check() {
	send -q "$q" -l -f log --checkpoint state "$@"
	[[ $status/$(depth "$q") =~ /1$|^74/2$ ]]
}
follow_run() { checkpoint_run --follow=once; }
follow_check() { checkpoint_check --follow=once; }

# The server fails "bad". After the next run, each line is in the output, and that one is in the reject file.
# It comes first, because a slow run would otherwise save its checkpoint once more before the reject file.
batch_run() {
	printf '%s\n' bad m >log
	"${disk[@]}" rpc-call -q "$served" -l -f log --checkpoint state --reject-file failed -W 60 >>out
}
batch_check() {
	rpc-call -q "$served" -l -f log --checkpoint state --reject-file failed -W 60 >>out || [ $? -eq 1 ]
	[ "$(sort -u out | xargs), $(sort -u failed)" = 'bad m, bad' ]
}

serve_batch() {
	served=$q
	declare_queue "$served"
	spawn server rpc-server -q "$served" -- awk '{ print; exit $0 == "bad" }'
	await_consumers 10 1 "$served"
}

# Only status 67 says that the reject file has the record.
rejects_run() { echo m >log && "${disk[@]}" send -e amq.direct -r "$q" -l -f log --on-error skip --reject-file bad; }
rejects_check() { [[ $status -eq 74 || $(<bad) == m ]]; }

spool_run() { "${disk[@]}" send "${offline[@]}" --spool spool -q "$q" m; }
spool_check() {
	declare_queue "$q"
	spool flush spool
	[ "$(depth "$q")" -eq $((status == 0)) ]
}

spool_unroutable() { send "${offline[@]}" --spool spool -e amq.direct -r "$q" m; }
set_aside_run() { spool_unroutable && "${disk[@]}" spool flush spool; }
set_aside_check() { [ "$(grep -l '^END ' spool/*/* | wc -l)" -eq 1 ]; }
retry_run() { spool_unroutable && ! spool flush spool && "${disk[@]}" spool retry spool; }
retry_check() { set_aside_check; }

discarded_run() { send -q "$q" m && XDG_STATE_HOME=$PWD "${disk[@]}" move --discard "$q"; }
discarded_check() { is_queued_or_in rmq-tools/discarded-*; }

unsent_run() { echo m | XDG_STATE_HOME=$PWD "${disk[@]}" send -r "$q.missing" -l; }
unsent_check() {
	grep -qx m rmq-tools/unsent-*
	[[ $output != *'cannot save the'* || $output == *"' may be damaged, so check it before you send it"* ]]
}

rescue_run() { XDG_STATE_HOME=$PWD "${disk[@]}" receive -u "$guest_url" -q "$worn" --peek -c 1 --delivery-limit 0; }
rescue_check() {
	await_depth 60 1 "$worn"
	grep -qw m rmq-tools/rescued-*
}

# Make each call fail in turn, until a run has no more of them.
play() { # KIND...
	local kind call nth seen
	local -A expected
	for kind; do
		read -r _ 'expected[sync]' 'expected[dirsync]' 'expected[rename]' 'expected[close]' < <(grep "^$kind " <<<"$table")
		for call in ${calls:-sync dirsync rename close}; do
			for ((nth = 1; ; nth++)); do
				q=$kind.$call.$nth
				mkdir "$BATS_TEST_TMPDIR/$q"
				cd "$BATS_TEST_TMPDIR/$q" || return
				break_disk "$call" "$EIO" "$nth"
				run "${kind}_run"
				echo "$q: $status: $output"
				[ "$call" = close ] || "${kind}_check"
				[ -d injected ] || break
				[[ $output == *'Input/output error'* ]]
				seen+=${seen:+,}$status
			done
			[[ ${seen:--} =~ ^${expected[$call]}$ ]]
			seen=
		done
	done
}

# bats test_tags=core
@test "each failure of a spooled message" {
	play spool
}

# bats test_tags=slow
@test "each failure of a file of received messages" {
	play stdout output folder discard discarded
}

# bats test_tags=slow
@test "each failure of a checkpoint" {
	stream=$q
	send -q "$stream" --queue-type stream m
	play stream checkpoint follow
}

# The mock would fail the last close of the reject file, although an earlier close has already checked those bytes.
# bats test_tags=slow
@test "each failure of a batch's output, reject file or checkpoint" {
	serve_batch
	calls='sync dirsync rename' play batch
}

# bats test_tags=slow
@test "each failure of a message that is set aside" {
	play rejects unsent set_aside retry
}

# bats test_tags=slow
@test "each failure of a report, a job log or a --once file" {
	play report junit once joblog
}

# bats test_tags=slow
@test "each failure of a rescue file" {
	need_control ctl
	worn=$q
	declare_queue "$worn" '{"x-queue-type": "quorum", "x-delivery-limit": 1000}'
	send -q "$worn" m
	add_guest rmq-test-disk '.*' '' '.*'
	worker -q "$worn" -- sh -c 'kill -KILL $PPID' || [ $? -eq 137 ] # counts as a delivery on every broker
	await_depth 60 1 "$worn"
	play rescue
	delete_guest rmq-test-disk
}

@test "nothing is acknowledged after the file system has turned read-only" {
	break_disk sync "$EROFS"
	run -74 output_run
	[ "$output" = "receive: cannot write file 'out': Read-only file system" ]
	await_depth 60 1 "$q"
	run -74 discard_run
	await_depth 60 2 "$q"
}

@test "a file system that has no sync is no error for received messages" {
	for call in sync dirsync; do
		break_disk "$call" "$EINVAL"
		run -0 output_run
		[ -z "$output" ]
		rmdir injected
	done
}

@test "a sender that resumes on a full disk sends nothing until there is room" {
	break_disk sync "$ENOSPC"
	for mode in --lines --follow=once; do
		resume=(send -q "$q$mode" -l -f log --checkpoint "state$mode" "$mode")
		seq 2 >log
		"${resume[@]}"
		run -0 "${disk[@]}" "${resume[@]}" # nothing is new
		seq 3 5 >>log
		run -74 "${disk[@]}" "${resume[@]}"
		[ "${lines[0]}" = "send: cannot write checkpoint 'state$mode': No space left on device" ]
		[ "$(depth "$q$mode")" -eq 2 ]
		"${resume[@]}"
		[ "$(receive -q "$q$mode" --until-empty)" = "$(seq 5)" ]
	done
}

@test "a receiver that resumes on a full disk prints nothing until there is room" {
	break_disk sync "$ENOSPC"
	seq 4 | send -l -q "$q" --queue-type stream
	receive -q "$q" -c 2 --checkpoint state
	run -74 "${disk[@]}" receive -q "$q" -W 60 --checkpoint state
	[ "$output" = "receive: cannot write checkpoint 'state': No space left on device" ]
	[ "$(receive -q "$q" -c 2 -W 60 --checkpoint state)" = "$(seq 3 4)" ]
}

@test "a directory that cannot be synced is 74 before an ack, and one warning after a rename" {
	break_disk dirsync "$EIO"
	run -74 discard_run
	await_depth 60 1 "$q"
	run -0 checkpoint_run
	[ "$output" = "send: warning: cannot sync the directory of 'state': Input/output error; a crash may undo its changes" ]
}

@test "an error at close is 74, also if fewer messages came than were asked for" {
	break_disk close "$EIO"
	run -74 output_run
	[ "$output" = "receive: cannot write file 'out': Input/output error" ]
	run -74 "${disk[@]}" receive -q "$q" -c 1 --until-empty -o out
	run -74 sh -c '"$@" >out' sh "${disk[@]}" receive -q "$q" -c 1 --until-empty
}

@test "a checkpoint does not pass a record whose reject file fails at close" {
	echo m >log
	break_disk close "$EIO" 2
	run -74 "${disk[@]}" send -e amq.direct -r "$q" -l -f log --on-error skip --reject-file bad --checkpoint state
	[ "${lines[0]}" = "send: cannot write reject file 'bad': Input/output error" ]
	grep -q '"offset": 0,' state
}

@test "a batch's checkpoint does not pass a line whose reject file cannot be synced" {
	serve_batch
	for nth in {1..9}; do
		rm -rf state failed out injected
		break_disk sync "$EIO" "$nth"
		run batch_run
		[[ $output != *"cannot write reject file 'failed': Input/output error"* ]] || break
	done
	[[ $status -eq 74 && $output == *'cannot write reject file'* ]]
	grep -q '"records": 0,' state
}

@test "a failed close or directory sync at a rotation stops the receiver" {
	for fault in close:1 dirsync:2; do
		break_disk "${fault%:*}" "$EIO" "${fault#*:}"
		send -q "$fault" first
		spawn receiver "${disk[@]}" receive -q "$fault" -o out
		await_log first out
		mv out old
		: >out
		send -q "$fault" second
		expect_status 74 receiver
		await_depth 60 1 "$fault"
	done
}

@test "a volume may refuse fchmod, unless the file's mode would become wider" {
	break_disk fchmod "$EPERM"
	run -0 once_run
	rmdir injected
	run -0 checkpoint_run
	echo more >>log
	DISK_MODE=0644 run -74 "${disk[@]}" send -q "$q" -l -f log --checkpoint state
	[ "${lines[0]}" = "send: cannot write checkpoint 'state': Operation not permitted" ]
	[ "$(stat -c %a state)" = 600 ]
}

# The copy is one that copytruncate has just made, so only the inode tells which file was being read.
@test "a checkpoint resumes after the device number has changed" {
	for mode in --lines --follow=once; do
		rm -f log* state
		seq 2 >log
		send -q "$q" -l -f log --checkpoint state "$mode"
		sed -i -E 's/"device": ?/&1/' state
		cp log log.1
		echo 3 >>log
		run -0 send -q "$q" -l -f log --checkpoint state "$mode"
		[ -z "$output" ]
		[ "$(receive -q "$q" --until-empty)" = "$(seq 3)" ]
	done
}

@test "a checkpoint is locked where that needs a descriptor for writing" {
	break_disk flock "$EBADF"
	run -0 checkpoint_run
	run -78 flock state "${disk[@]}" send -q "$q" -l -f log --checkpoint state
	[[ $output == *'another process is using the checkpoint' ]]
	chmod 400 state
	echo more >>log
	run -0 "${disk[@]}" send -q "$q" -l -f log --checkpoint state
	[ "$(depth "$q")" -eq 2 ]
}
