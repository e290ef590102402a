# SPDX-License-Identifier: MIT
# The input formats of --batch, and output that a reader never takes.
# bats file_tags=slow

bats_require_minimum_version 1.5.0
load ../broker

setup_file() { new_vhost; }

setup() {
	cd "$BATS_TEST_TMPDIR" || return
	queue=records_$BATS_TEST_NUMBER
	printf 'a\nb\0\377\0' >bodies
	send -q "$queue" -0 -H k=v <bodies
}

@test "--batch -0 ends each body with NUL" {
	worker -q "$queue" --batch 2,60 -0 -c 2 cmp bodies
}

@test "--batch -J gives envelopes, which send -J takes" {
	worker -q "$queue" --batch 2,60 -J -c 2 sh -c 'cat >got'
	[ "$(jq -r '.attempt, .properties.headers.k' got | xargs)" = '1 v 1 v' ]
	send -J -f got
	receive -q "$queue" -0 -c 2 | cmp bodies
}

@test "--collect: messages whose output the reader never took go back" {
	worker -q "$queue" --collect --until-empty cat 2>err |
		/usr/bin/python3 -c 'import select; select.select([0], [], [])'
	[ "${PIPESTATUS[0]}" -ne 0 ]
	grep 'the reader left output unread; its messages go back to their queue' err
	await_depth 10 2 "$queue"
}
