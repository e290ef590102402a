# SPDX-License-Identifier: MIT
# For the tests of --follow: a queue for each test, and a sender of $log.
# shellcheck disable=SC2154,SC2119,SC2120 # set by spawn; the tests pass the arguments

setup_file() { new_vhost; }
teardown() { end_spawned; }

setup() {
	cd "$BATS_TEST_TMPDIR" || return
	q=follow.$BATS_TEST_NUMBER log=app.log
	queue declare "$q" >/dev/null
}

once() { send -q "$q" -l -f "$log" --follow=once --checkpoint state "$@"; }
quietly_once() { once "$@" 2>said && diff /dev/null said; }

# A run that warns of a possible gap, and sends the others. $output has its warnings.
once_with_loss() {
	run -1 once "$@"
	[[ $output == *$'\n'"send: some lines of '$log' may have been missed; the others were sent"* ]]
	output=${output%$'\n''send: some lines of '*}
}

start() { spawn sender send -q "$q" -l -f "$log" --follow --checkpoint state "$@"; }
lines_of() { [ $# -eq 0 ] || printf '%s\n' "$@"; }
queue_has() { diff <(lines_of "$@") <(receive -q "$q" --until-empty); }
arrives() { diff <(lines_of "$@") <(receive -q "$q" -c $# -W 60); }

stop() {
	kill "$sender_pid"
	expect_status 143 sender
}

rotate() { # DIRECTIVE...
	printf '%s\n' "$PWD/app.log {" 'rotate 30' "su $(id -un) $(id -gn)" "$@" '}' >rotate.conf
	chmod 644 rotate.conf
	PATH=$PATH:/usr/sbin logrotate -f -s rotate.state rotate.conf
}

# Three rotations between two runs.
catches_up() { # DIRECTIVE...
	echo 'before the first run' >app.log
	rotate "$@"
	echo 1 >>app.log
	quietly_once
	for n in 2 3 4; do
		echo "$n" >>app.log
		rotate "$@"
	done
	echo 5 >>app.log
	quietly_once
	quietly_once
	queue_has 1 2 3 4 5
}
