#!/usr/bin/env bats
# SPDX-License-Identifier: MIT
# The process of --password-command, and password files on read-only mounts.
# shellcheck disable=SC2030,SC2031 # each case has its own variables
# bats file_tags=slow

bats_require_minimum_version 1.5.0
load ../broker
load worker

setup_file() { new_vhost; }
setup() { setup_case; }
teardown() { teardown_case; }

split_login() {
	login=${AMQP_URL#*://} login=${login%%@*}
	password=${login#*:} url=${AMQP_URL/:$password@/@}
}

@test "the password command's exit is noticed while its child holds the pipe" {
	write_job
	split_login
	printf '#!/bin/sh\n./child 2>&- &\nprintf %%s "$1"\nexit "$2"\n' >secret
	chmod +x secret
	run -0 timeout 30 send -u "$url" --password-command "./secret $password 0" -q "$queue" x
	run -78 timeout 30 send -u "$url" --password-command "./secret $password 3" -q "$queue" x
	[ "$output" = "send: cannot get a password from './secret': exit status 3" ]
}

@test "the password command can read from the terminal" {
	split_login
	printf '#!/bin/sh\nstty -echo </dev/tty && stty echo </dev/tty && echo "$1"\n' >secret
	chmod +x secret
	on_terminal "send -u '$url' --password-command './secret $password' -q $queue x"
	[ "$(depth "$queue")" -eq 1 ]
}

@test "a token of mode 640 is accepted on a read-only mount, as Kubernetes gives it with runAsUser and fsGroup" {
	[ "$(id -u)" -eq 0 ] || skip "needs root"
	need_mounts
	split_login
	export url password queue
	run -0 on_small_disk size=64k 'echo "$password" | tee disk/token >disk/public
		chown nobody disk/*; chmod 640 disk/token; chmod 644 disk/public
		try() {
			ASAN_OPTIONS=detect_leaks=0 setpriv --reuid=nobody --clear-groups --inh-caps=+dac_override \
				--ambient-caps=+dac_override "$(command -v send)" -u "$url" --password-file "$1" -q "$queue" x 2>&-
			echo $?
		}
		try disk/token
		mount --options-mode ignore -o remount,ro disk
		try disk/token
		try disk/public'
	[ "${lines[*]}" = "78 0 78" ]
}
