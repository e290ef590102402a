# shellcheck shell=bash
# SPDX-License-Identifier: MIT
# A consumer that exits with status 64 has created and changed no file.

bats_require_minimum_version 1.5.0
load ../broker

setup_file() { new_vhost; }

setup() {
	mkdir "$BATS_TEST_TMPDIR/files"
	cd "$BATS_TEST_TMPDIR/files" || return
}

creates_nothing() { # COMMAND...
	run -64 "$@"
	[ -z "$(ls -A)" ]
}

@test "a usage error of a receiver, worker or move creates no file" {
	for mistake in '--declare=passive --arg=a=b' --url=http://127.0.0.1; do
		read -r -a words <<<"$mistake"
		creates_nothing receive -q q --checkpoint state -o out "${words[@]}"
		creates_nothing receive-logs -q q --checkpoint state --output-dir out "${words[@]}"
		creates_nothing worker --joblog log --once seen "${words[@]}" true
	done
	creates_nothing receive -q q --checkpoint state -o out -F '%'
	creates_nothing move --discard=kept --url=http://127.0.0.1 q
	creates_nothing move --discard=kept --prefetch 70000 q
}

@test "expect leaves --junit alone at a usage error, and replaces it at any other error" {
	creates_nothing expect -e amq.topic --junit report --url=http://127.0.0.1
	creates_nothing expect -e amq.direct --junit report --none
	echo passed >report
	AMQP_URL=http://127.0.0.1 run -78 expect -e amq.topic --junit report
	grep 'errors="1"' report
	echo passed >report
	run -1 expect -e amq.topic --junit report --none -- grep -x passed report
	grep 'command failed' report
}
