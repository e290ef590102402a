# SPDX-License-Identifier: MIT
# --follow beside the kubelet, and other rotators that compress through a temporary name or give archives a new time.
# shellcheck disable=SC2154,SC2034,SC2030,SC2031,SC2119,SC2016 # follow.bash sets q and reads log

bats_require_minimum_version 1.5.0
load ../broker
load ../follow

queue_has_seq() { diff <(seq "$@") <(receive -q "$q" --until-empty); }

# Gives the file a later time than all before it, whatever the resolution of the file system's clock.
tick() { touch -d "@$((1700000000 + ++clock))" "$1"; }
put() { cat >>"$1" && tick "$1"; }
compress() { gzip <"$1" >"$1.gz" && tick "$1.gz" && rm "$1"; }

new_pod() { # FILE-OPTION LINES-PER-WRITE
	rm -rf pod state
	mkdir pod
	log=$1 batch=$2 written=0 restarts=0 live=pod/0.log rotated=
	write
}

write() { # [FILE]
	put "${1:-$live}" < <(seq $((written + 1)) $((written + batch)))
	written=$((written + batch))
}

# The kubelet keeps the logs of one dead container.
restart_container() {
	rm -f "pod/$((restarts - 1)).log"*
	live=pod/$((++restarts)).log rotated=
	write
}

# The steps of rotateLog() in the kubelet's pkg/kubelet/logs/container_log_manager.go, with five files at most.
kubelet_rotates() { # [COMMAND to run after each step]
	local after=${1:-:} size old=("$live".*)
	if [ "${#old[@]}" -gt 3 ]; then
		rm "${old[0]}"
		"$after"
	fi
	if [ -n "$rotated" ]; then
		gzip <"$rotated" >archive
		size=$(wc -c <archive)
		for size in 0 1 10 $((size / 2)) $((size)); do
			head -c "$size" archive | dd of="$rotated.tmp" conv=notrunc 2>/dev/null
			tick "$rotated.tmp"
			"$after"
		done
		mv "$rotated.tmp" "$rotated.gz"
		"$after"
		rm "$rotated"
		"$after"
	fi
	rotated=$live.20260131-$((100000 + clock))
	mv "$live" "$rotated"
	"$after"
	put "$live" </dev/null
	"$after"
	write
}

@test "three rotations of the kubelet between runs arrive once and in order, beside an unfinished archive" {
	new_pod 'pod/*.log*' 5
	quietly_once
	write
	for _ in 1 2 3; do kubelet_rotates; done
	gzip <"$rotated" >"$rotated.tmp"
	quietly_once
	queue_has_seq "$written"
}

run_after_each_step() { # FILE-OPTION LINES-PER-WRITE
	new_pod "$@"
	quietly_once
	for _ in 1 2 3 4 5; do kubelet_rotates once_without_warning; done
	quietly_once
	queue_has_seq "$written"
}
once_without_warning() { once 2>said && diff /dev/null <(grep -v 'does not exist yet' said); }

# bats test_tags=slow
@test "a run after each step of the kubelet, with a glob" { run_after_each_step 'pod/*.log*' 2000; }
# bats test_tags=slow
@test "a run after each step of the kubelet, with the log's name" { run_after_each_step pod/0.log 2000; }
# bats test_tags=slow
@test "a run after each step of the kubelet, with a glob after the log's name" { run_after_each_step 'pod/0.log*' 2000; }
# bats test_tags=slow
@test "a run after each step of the kubelet, with short files" { run_after_each_step 'pod/*.log*' 3; }

once_at_step() { [ $((++step)) -ne "$chosen" ] || quietly_once; }

# bats test_tags=slow
@test "a run at any step of the kubelet catches up over a container's restart" {
	for chosen in {1..9}; do
		new_pod 'pod/*.log*' 300
		quietly_once
		kubelet_rotates
		kubelet_rotates
		restart_container
		kubelet_rotates
		step=0
		kubelet_rotates once_at_step
		kubelet_rotates
		restart_container
		quietly_once
		queue_has_seq "$written"
	done
}

# bats test_tags=slow
@test "a first run at any step of the kubelet starts with the newest container's log" {
	for chosen in {1..8}; do
		new_pod 'pod/*.log*' 300
		restart_container
		kubelet_rotates
		step=0
		kubelet_rotates once_at_step
		quietly_once
		queue_has_seq 601 "$written"
	done
}

# Writes where the container's runtime would, and awaits all lines so far.
write_and_receive() {
	if [ -e "$live" ]; then write; else write "$rotated"; fi
	diff <(seq $((received + 1)) "$written") <(receive -q "$q" -c $((written - received)) -W 60)
	received=$written
	diff /dev/null sender.err
}

is_checkpointed() { grep -q "$(echo "$written" | od -An -tx1 | tr -d ' \n')\"" state && all_confirmed; }
all_confirmed() { jq -e 'all(.files[]; .offset == .size)' state >/dev/null; }

kill_and_restart() {
	write_and_receive
	await 60 is_checkpointed
	kill -KILL "$sender_pid"
	expect_status 137 sender
	start
}

follow_through_steps() { # COMMAND
	new_pod 'pod/*.log*' 300
	received=0
	start
	write_and_receive
	kubelet_rotates
	kubelet_rotates "$1"
	restart_container
	kubelet_rotates
	kubelet_rotates "$1"
	write_and_receive
	stop
	quietly_once
	queue_has
}

# bats test_tags=slow
@test "a running sender follows the kubelet and a container's restart" { follow_through_steps write_and_receive; }
# bats test_tags=slow
@test "a sender is killed at each step of the kubelet" { follow_through_steps kill_and_restart; }

# bats test_tags=slow
@test "a rename that the kubelet undoes repeats nothing" {
	for log in pod/0.log 'pod/*.log*'; do
		new_pod "$log" 2000
		quietly_once
		kubelet_rotates
		mv "$live" "$live.20260201-000000"
		once_without_warning
		mv "$live.20260201-000000" "$live"
		write
		quietly_once
		queue_has_seq "$written"
	done
}

# bats test_tags=slow
@test "other temporary names of an archive or of its input repeat nothing" {
	log='app*'
	for names in 'app.log.1 app.log.1.gz.tmp' 'app.log.1 app.log.1.gz.part' 'app.log.1.tmp app.log.1.gz' \
	    'app-2026-01-31.log4711.tmp app-2026-01-31.log.gz'; do
		read -r input output <<<"$names"
		put app.log < <(seq 2000)
		quietly_once
		mv app.log "$input"
		put app.log <<<2001
		gzip <"$input" >archive
		for size in 10 2000 100000; do
			head -c "$size" archive >"$output"
			quietly_once
		done
		rm "$input"
		quietly_once
		queue_has_seq 2001
		rm app* state
	done
}

# bats test_tags=slow
@test "a log with a temporary name is followed" {
	log='events.*'
	put events.1.tmp <<<1
	quietly_once
	mv events.1.tmp events.1
	put events.1.tmp <<<2
	put events.2.tmp < <(gzip <<<3)
	put events.3.part <<<4
	quietly_once
	queue_has 1 2 3 4
}

# Rotates app.log to each name in turn, after a run that saw it empty.
rotate_to() { # NAME...
	local name n=1
	rm -f app* state
	put app.log </dev/null
	quietly_once
	for name; do
		put app.log <<<"$n"
		mv app.log "$name"
		n=$((n + 1))
	done
	put app.log <<<"$n"
}

# bats test_tags=slow
@test "archives with a new time keep their place, by date or by number" {
	for log in app.log 'app*'; do
		rotate_to app-2026-01-31T10-00-0{1,2,3}.000.log
		for n in 3 2 1; do compress "app-2026-01-31T10-00-0$n.000.log"; done
		quietly_once
		queue_has 1 2 3 4
		rotate_to app.log.{3,2,1}
		for n in 3 2; do compress "app.log.$n"; done
		quietly_once
		queue_has 1 2 3 4
	done
}

# bats test_tags=slow
@test "short files that were sent, and then compressed together, are not sent again" {
	rotate_to app.log-2026010{1,2,3}
	quietly_once
	for n in 1 2 3; do compress "app.log-2026010$n"; done
	quietly_once
	queue_has 1 2 3 4
}

# bats test_tags=slow
@test "archives whose names do not sort by age are ordered by their times" {
	for stamps in '1 2 3' '30-01-2026 31-01-2026 01-02-2026' '2026-01-31.9 2026-01-31.10 2026-02-01.1' \
	    '20260131.2 20260131.1 20260201.1'; do
		read -r a b c <<<"$stamps"
		rotate_to app.log.{"$a","$b","$c"}
		gzip app.log.*
		quietly_once
		queue_has 1 2 3 4
	done
}

# bats test_tags=slow
@test "a directory that stays away for a minute gets one warning, by name, glob or link" {
	"${CC:-cc}" -shared -fPIC -o clock.so "$tests/preload/late_clock.c"
	ln -s pod1/0.log link.log
	for log in pod1/0.log 'pod*/*.log*' link.log; do
		mkdir -p pod1
		echo 1 >pod1/0.log
		: >minutes
		spawn sender env ASAN_OPTIONS=verify_asan_link_order=0 LD_PRELOAD=./clock.so \
			send -q "$q" -l -f "$log" --follow
		arrives 1
		rm -r pod1
		sleep 2
		[ ! -s sender.err ]
		await 30 eval 'printf x >>minutes; grep -q warning sender.err'
		printf xx >>minutes
		sleep 2
		[ "$(grep warning sender.err)" = "send: warning: the directory 'pod1/' has been missing for a minute; still waiting for '$log'" ]
		mkdir pod1
		echo 2 >pod1/0.log
		arrives 2
		kill "$sender_pid"
		await_end "$sender_pid"
	done
}
