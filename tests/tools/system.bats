# SPDX-License-Identifier: MIT
# What the system refuses or lacks: one line that says so, and a status. No broker is asked.
# bats file_tags=slow

bats_require_minimum_version 1.5.0
load ../broker

teardown() { end_spawned; }

setup() {
	cd "$BATS_TEST_TMPDIR" || return
	export AMQP_URL=amqp://guest:guest@127.0.0.1:1 ASAN_OPTIONS=detect_leaks=0
}

# How many descriptors are too few is another number for each build.
with_few_descriptors() { # MESSAGE COMMAND...
	local n said=''
	for n in {4..12}; do
		run bash -c 'ulimit -n "$1" && shift && exec "$@"' - "$n" "${@:2}" 3>&-
		[ "$status" -eq 71 ] && [ "$output" = "$1" ] && return
		said+="$n: $status $output"$'\n'
	done
	echo "$said"
	return 1
}

@test "too few descriptors: 71" {
	with_few_descriptors "send: cannot wait for signals: Too many open files" \
		send -u amqp://nowhere.invalid -q q x
	with_few_descriptors "send: cannot connect to x.invalid:5672: cannot resolve x.invalid: too many open files or threads" \
		send -u amqp://x.invalid -q q x
	with_few_descriptors "worker: cannot wait for input: too many descriptors; raise 'ulimit -n'" \
		worker --chat=always
}

@test "a name that nobody answers for: 68 when the time is over" {
	need_mounts
	run -68 on_small_disk size=64k 'mkfifo disk/hosts && mount --bind disk/hosts /etc/hosts &&
		exec send -u amqp://nowhere.invalid --connect-timeout 0.3 -q q x'
	[ "$output" = "send: cannot resolve nowhere.invalid: the name server did not answer in time" ]
}

# A sanitizer has a status of its own for a program that it may not look into.
@test "a program with its owner's rights does nothing" {
	[ "$(id -u)" -eq 0 ] || skip "needs root"
	need_mounts
	run on_small_disk size=64m 'cp "$(command -v send)" disk && chown 65534 disk/send && chmod u+s disk/send &&
		exec disk/send -q q x'
	[ "${lines[0]}" = "send: refusing to run setuid, setgid or with file capabilities" ]
	[ "$status" -eq 64 ] || [[ $output == *LeakSanitizer* ]]
}

@test "a module for TLS that cannot be loaded is named" {
	local built module
	built=$(dirname "$(command -v send)")/..
	module=$(cd "$built" && find . -path './lib*/rmq-tools/rmq-tls.so')
	[ -n "$module" ] || skip "TLS is part of the program"
	install -D "$built/bin/send" moved/bin/send
	install -D /dev/null "moved/$module"
	spawn_turns 0 stranger
	run -78 moved/bin/send -u "amqps://127.0.0.1:$port" -k -q q x
	[[ $output == *"cannot load TLS: "*/moved/bin/../lib*/rmq-tls.so* ]]
}

@test "a program without its module for TLS: 78" {
	cp "$(command -v send)" .
	spawn_turns 0 stranger
	run ./send -u "amqps://127.0.0.1:$port" -k -q q x
	[[ $output != *"does not speak TLS"* ]] || skip "TLS is part of the program, or installed"
	[[ $output == *"send: cannot connect to 127.0.0.1:$port: cannot load TLS: "* ]]
	[ "$status" -eq 78 ]
}

@test "a container's user can read the test certificates, whatever the umask" {
	(umask 027 && "$tests/../scripts/certs" "$BATS_TEST_TMPDIR/tls")
	[ -z "$(find "$BATS_TEST_TMPDIR/tls" ! -perm -004)" ]
}
