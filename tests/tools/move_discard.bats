# shellcheck shell=bash disable=SC2016,SC2030,SC2031,SC2154 # words for another shell; variables of tests and spawn
# SPDX-License-Identifier: MIT
# The backup of move --discard, and the folder that all backups share.

bats_require_minimum_version 1.5.0
load ../broker

setup_file() { new_vhost; }
teardown() { end_spawned; }

setup() {
	cd "$BATS_TEST_TMPDIR" || return
	export XDG_STATE_HOME=$PWD/state
	q=move_discard_$BATS_TEST_NUMBER
	without='name a file with --discard=FILE, or keep no copy with --discard=/dev/null'
	queue declare "$q"
}

bodies() { receive -q "$1" --until-empty; }
undo() { eval "rmq send${lines[-1]#*: rmq send}"; }

# bats test_tags=core
@test "--discard saves what it deletes in a private file, and its last line undoes it" {
	local file
	seq 300 | send -q "$q" -l -H a=1 -C text/plain
	run -0 move --discard --filter 'body~**' "$q"
	file=$(echo "$PWD/state/rmq-tools/discarded-$q"-2*Z-*.jsonl)
	[ "${lines[-2]}" = "move: discarded 300 messages of queue '$q'" ]
	[ "${lines[-1]}" = "move: saved a backup; to undo the discard, run with the same \$AMQP_URL: rmq send --vhost ${VHOST:-/} -J --restore -f $file" ]
	[ "$(stat -c %a state/rmq-tools "$file" | xargs)" = '700 600' ]
	[ "$(depth "$q")" -eq 0 ]
	AMQP_URL=${AMQP_URL%/*}/other undo
	receive -q "$q" --until-empty -F '%s %C %{a}\n' | cmp - <(seq -f '%g text/plain 1' 300)
}

@test "a discard that deletes nothing, names a file or keeps no copy makes no backup" {
	seq 3 | send -q "$q" -l
	run -0 move --discard --filter body=4 "$q"
	[ "$output" = "move: discarded 0 messages of queue '$q'" ]
	run -0 move --discard --dry-run -c 1 "$q"
	[[ $output == '1 bytes to a backup (id '*')' ]]
	run -0 move --discard=/dev/null --dry-run -c 1 "$q"
	[[ $output == '1 bytes to nowhere (id '*')' ]]
	for file in kept /dev/null; do
		run -0 move --discard=$file -c 1 "$q"
		[ "$output" = "move: discarded 1 message of queue '$q'" ]
	done
	[ ! -e state ]
	[ "$(bodies "$q")" = 3 ]
}

@test "a queue's name needs no quotes in that of its backup" {
	q="$q ../'ü' $(printf %0100d 0)"
	send -q "$q" one
	run -0 move --discard "$q"
	[[ ${lines[-1]} == *" -f $PWD/state/rmq-tools/discarded-move_discard_${BATS_TEST_NUMBER}_..______0"*.jsonl ]]
	undo
	[ "$(bodies "$q")" = one ]
}

@test "the undo repeats the options that chose the broker, and shows no password" {
	need_control ctl
	local url=$AMQP_URL
	add_guest "rmq-test-$VHOST"
	(umask 077 && echo secret >password && mkdir rmq-tools &&
		printf '[other]\nurl = %s\nread-only = yes\n' "$url" >rmq-tools/config)
	export XDG_CONFIG_HOME=$PWD
	send -q "$q" one
	unset AMQP_URL
	for options in "-u ${guest_url/:secret/} --password-file password" '--context other --read-only=no'; do
		# shellcheck disable=SC2086 # several words
		run -0 move $options --discard "$q"
		[[ ${lines[-1]} == "move: saved a backup; to undo the discard, run: rmq send $options -J "* ]]
		undo
	done
	AMQP_CONTEXT=other run -0 move --read-only=no --discard "$q"
	undo
	run -0 move -u "$guest_url" --discard "$q"
	[[ $output != *secret* && ${lines[-1]} == *' --ask-password -J '* ]]
	lines[-1]=${lines[-1]/--ask-password/--password-file password}
	undo
	[ "$(AMQP_URL=$url bodies "$q")" = one ]
}

@test "a discard that a signal ends names its backup" {
	seq 1000 | send -q "$q" -l
	spawn mover move --discard --rate 50 "$q"
	await 10 eval 'grep -qs payload state/rmq-tools/*'
	kill -TERM "$mover_pid"
	await_end "$mover_pid"
	run -0 cat mover.err
	undo
	bodies "$q" | sort -n | cmp - <(seq 1000)
}

@test "a discard stops before it takes the last 5% of a disk, and each message is in the queue or in the backup" {
	need_mounts
	seq -f %-1000g 2000 | send -q "$q" -l
	XDG_STATE_HOME=$PWD/disk run -74 on_small_disk size=2m 'move --discard "$1"; status=$?
		stat -f -c %a,%b disk >blocks; cp disk/rmq-tools/* saved; exit $status' "$q"
	[ "${lines[0]}" = "move: cannot save a backup: a backup must leave 5% of its disk free; $without" ]
	IFS=, read -r free all <blocks
	[[ $((free + 1)) -ge $((all / 20)) && $free -lt $((all / 10)) ]]
	[ "${lines[1]}" = "move: discarded $(wc -l <saved) messages of queue '$q'" ]
	send -J --restore -f saved
	bodies "$q" | sort -n | cmp - <(seq -f %-1000g 2000)
}

@test "a small discard may use a disk's reserve, and so may a file that is named" {
	need_mounts
	seq 3 | send -q "$q" -l
	XDG_STATE_HOME=$PWD/disk run -0 on_small_disk size=1m 'head -c 1000k /dev/zero >disk/full
		move -c 2 --discard "$1" && move --discard=disk/named "$1"' "$q"
	[[ ${lines[1]} == *" -f $PWD/disk/rmq-tools/discarded-"* ]]
	[ "${lines[2]}" = "move: discarded 1 message of queue '$q'" ]
}

@test "a discard stops if its backup is deleted" {
	seq 1000 | send -q "$q" -l
	spawn mover move --discard --rate 20 "$q"
	await 60 eval 'rm state/rmq-tools/discarded-*'
	expect_status 74 mover
	grep -Fx "move: cannot save a backup: its file was deleted; $without" mover.err
	run -1 grep undo mover.err
}

@test "a large disk keeps only its last GiB, and a discard that no folder takes deletes nothing" {
	export HOME=$PWD TMPDIR=$PWD
	head -c 1100k /dev/zero | tr '\0' x | send -q "$q" -
	cat >free.c <<-'EOF'
		#include <sys/statvfs.h>
		#include <stdlib.h>
		int fstatvfs(int fd, struct statvfs *fs) {
			*fs = (struct statvfs){ .f_frsize = 1 << 20, .f_blocks = 1 << 20, .f_bavail = atoi(getenv("FREE_MIB")) };
			return 0;
		}
		int fstatvfs64(int, void *) __attribute__((alias("fstatvfs")));
	EOF
	"${CC:-cc}" -w -shared -fPIC -o free.so free.c
	export ASAN_OPTIONS=$ASAN_OPTIONS:verify_asan_link_order=0
	run -74 env LD_PRELOAD=./free.so FREE_MIB=1024 move --discard "$q"
	[ "${lines[0]}" = "move: cannot save a backup: a backup must leave 1 GiB of its disk free; $without" ]
	[ -z "$(find . -name '*discarded-*')" ]
	run -0 env LD_PRELOAD=./free.so FREE_MIB=1026 move --discard "$q"
	[ "${lines[0]}" = "move: discarded 1 message of queue '$q'" ]
}

@test "a discard that can write no backup names the option that needs none" {
	seq 500 | send -q "$q" -l
	HOME=$PWD run -74 bash -c 'trap "" XFSZ; ulimit -f 8; move --discard "$0"' "$q"
	[ "${lines[0]}" = "move: cannot save a backup: File too large; $without" ]
	undo
	bodies "$q" | sort -n | cmp - <(seq 500)
	need_mounts
	send -q "$q" one
	# The program may lie under /tmp, so the shell opens it first. A sanitizer cannot create its log folder there.
	HOME=$PWD/disk XDG_STATE_HOME='' TMPDIR='' run -73 on_small_disk ro 'exec 9<"$(command -v move)"
		LSAN_OPTIONS+=:log_path=stderr UBSAN_OPTIONS+=:log_path=stderr
		mount --bind disk /tmp && exec -a move /proc/self/fd/9 --discard "$1"' "$q"
	[ "${lines[0]}" = "move: cannot save a backup: Read-only file system; $without" ]
	run -0 move --discard=/dev/null "$q"
	[ "$output" = "move: discarded 1 message of queue '$q'" ]
}

@test "a backup goes into the home, or else into a temporary folder, which its line says" {
	mkdir home tmp
	export TMPDIR=$PWD/tmp
	unset XDG_STATE_HOME
	send -q "$q" one
	HOME=$PWD/home run -0 move --discard "$q"
	[[ ${lines[-1]} == 'move: saved a backup; '*" -f $PWD/home/.local/state/rmq-tools/discarded-"* ]]
	undo
	run -0 env -u HOME move --discard "$q"
	[[ ${lines[-1]} == 'move: saved a backup (in a temporary folder, so move it soon); '*" -f $PWD/tmp/rmq-tools-discarded-"* ]]
	undo
	[ "$(bodies "$q")" = one ]
}

@test "root creates nothing in another user's home, but uses a folder of that user elsewhere" {
	[ "$(id -u)" -eq 0 ] || skip 'needs root'
	mkdir home home2 tmp
	chown nobody home home2
	export HOME=$PWD/home TMPDIR=$PWD/tmp
	seq 3 | send -q "$q" -l
	XDG_STATE_HOME='' move --discard -c 1 "$q"
	XDG_STATE_HOME=$HOME/state move --discard -c 1 "$q"
	XDG_STATE_HOME=$PWD/home2 move --discard -c 1 "$q"
	[ -z "$(ls -A home)" ]
	[ "$(cat tmp/rmq-tools-discarded-* | wc -l),$(cat home2/rmq-tools/* | wc -l)" = 2,1 ]
}
