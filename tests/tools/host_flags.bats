# shellcheck shell=bash
# SPDX-License-Identifier: MIT
# -h HOST and -V VHOST, as other tools have them, do not pass for success.

# The variables hold several words.
# shellcheck disable=SC2086

bats_require_minimum_version 1.5.0
load ../broker

setup_file() { new_vhost; }

@test "-h and -V with a value name the option that was meant" {
	run -64 rmq expect -V / -q t -- false
	[ "$output" = "rmq expect: -V takes no argument: for a virtual host, use --vhost (see rmq expect --help)" ]
	run -64 send -h localhost -q t hi
	[ "$output" = "send: -h takes no argument: for a host, use --server (see send --help)" ]
	for line in 'queue check -V / t' 'queue check t -V /' 'queue --heartbeat 5 check -V / t'; do
		run -3 rmq $line
		[[ $output == *"use --vhost"* ]]
	done
}

# bats test_tags=slow
@test "every program refuses them, in every spelling" {
	for program in '' send work-publish emit-log receive receive-logs worker rpc-call move expect sandbox fleet spool \
		queue 'queue purge' exchange; do
		for words in '-h localhost' '-V /'; do
			run -64 rmq $program $words
			[[ $output == *"host, use --"* ]]
		done
	done
	for words in -hlocalhost -V/ '-vh localhost' '-host localhost' '-h queue'; do
		run -64 send $words -q t hi
		[[ $output == *"host, use --"* ]]
	done
	run -64 send -h '' -q t hi
}

# bats test_tags=slow
@test "requests for help or the version still succeed" {
	for line in 'queue -h declare' 'queue declare t -h' 'exchange -h bind' 'spool -h flush' 'fleet -h pause' '-h send' \
		'-h emit_log' '-h contexts' '-h queue declare' 'send -h -q t' 'send -h all' 'send -help' 'send --help hi'; do
		run -0 rmq $line
		[[ $output == *usage:* ]]
	done
	for line in -V '-V send' 'send -V' 'send --version x'; do
		run -0 rmq $line
		[[ $output == *"(rmq-tools)"* ]]
	done
}
