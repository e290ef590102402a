# shellcheck shell=bash
# SPDX-License-Identifier: MIT
# receive --count-by, --judge and --transform.
# bats file_tags=slow

# Variables are assigned by spawn and by bats; single-quoted scripts are for other shells.
# shellcheck disable=SC2154,SC2016

bats_require_minimum_version 1.5.0
load ../broker

setup_file() { new_vhost; }
teardown() { end_spawned; }

setup() {
	cd "$BATS_TEST_TMPDIR" || return
	q=receive_triage_$BATS_TEST_NUMBER
}

count_by() { receive -q "$q" --peek --count-by "$@"; }

@test "--count-by prints a table, tab-separated values or JSON" {
	printf '{"id":%s}\n' '"c17"' 7 '"c17"' '"a\tb"' | send -q "$q" -l -H region=europe-1
	send -q "$q" text
	run -0 count_by region,.id
	[ "$output" = $'2\teurope-1\tc17\n1\t(none)\t(not JSON)\n1\teurope-1\t7\n1\teurope-1\ta\\tb' ]
	run -0 count_by .id -J
	[ "$output" = "$(printf '{"count":%s,"by":{".id":%s}}\n' 2 '"c17"' 1 '"a\tb"' 1 7 1 null)" ]
	run -0 on_terminal "receive -q $q --peek --count-by region,.id --filter 'body~*c17*'"
	[ "$output" = $'  count  region    .id\n      2  europe-1  c17' ]
	await_depth 10 5 "$q"
}

@test "the table of --count-by aligns wide and combining characters" {
	for city in 東京都 東京都 $'Ko\xcc\x88ln'; do send -q "$q" -H "city=$city" -H n=1 x; done
	LC_ALL=C.UTF-8 run -0 on_terminal "receive -q $q --peek --count-by city,n"
	[ "$output" = $'  count  city    n\n      2  東京都  1\n      1  Ko\xcc\x88ln    1' ]
}

@test "--count-by sees a whole queue of each type" {
	for type in classic quorum stream; do
		seq 2000 | send -q "$q.$type" -l --queue-type="$type" --message-type="$type"
	done
	run -0 --separate-stderr receive -q "$q.classic" -q "$q.quorum" --peek --count-by type
	[ "$output" = $'2000\tclassic\n2000\tquorum' ]
	run -0 receive -q "$q.stream" --offset first --peek --count-by type
	[ "$output" = $'2000\tstream' ]
}

@test "--count-by says when it has not seen everything" {
	seq 10 | send -q "$q" -l -H k=v
	run -1 --separate-stderr count_by k -p 4
	[ "$output" = $'4\tv' ]
	[ "$stderr" = "receive: the counts are incomplete: queue '$q' has 6 more messages; raise --prefetch to examine more" ]
	run -0 --separate-stderr count_by k -c 3
	[ "$stderr" = 'receive: the counts may be incomplete: stopped after 3 messages' ]
}

# bats test_tags=soak
@test "--count-by holds 65535 messages by default" {
	seq 65540 | send -q "$q" -l
	run -1 count_by k
	[[ $output == *'has 5 more messages; add --until-empty to examine all' ]]
}

@test "--count-by counts each message once across a cut connection" {
	seq 5 | send -q "$q" -l -H k=v
	printf '%s\n' 'grep -q 3 || exit 0' 'touch seen' 'until [ -e go ]; do sleep 0.05; done' >judge
	spawn_proxy
	spawn recv receive -u "$through$past$vhost" -q "$q" --peek --count-by k --judge 'sh judge'
	await 10 test -e seen
	kill -KILL "$proxy_pid"
	await_end "$proxy_pid"
	touch go
	expect_status 0 recv
	[ "$(cat recv.out)" = $'5\tv' ]
}

@test "--judge selects among the messages that --filter has left" {
	seq 12 | send -q "$q" -l
	run -0 receive -q "$q" --peek --filter 'body<12' --judge 'grep -q 1'
	[ "$output" = $'1\n10\n11' ]
	await_depth 10 12 "$q"
}

@test "--transform decodes bodies; a failure ends the run and leaves the original" {
	printf one | gzip | send -q "$q" -
	send -q "$q" plain
	printf three | gzip | send -q "$q" -
	run -65 --separate-stderr receive -q "$q" --peek --transform gunzip
	[ "$output" = $'one\nthree' ]
	run -127 receive -q "$q" --until-empty --transform ./missing
	run -65 --separate-stderr receive -q "$q" --until-empty --transform gunzip
	[ "$output" = one ]
	[ "$(receive -q "$q" -c 1 -W 60)" = plain ]
	run -0 receive -q "$q" --until-empty --transform gunzip
	[ "$output" = three ]
	[ "$(depth "$q")" -eq 0 ]
}

@test "a checkpoint stays before a message whose transform failed" {
	seq 5 | send -q "$q" -l --queue-type=stream
	run -65 receive -q "$q" --checkpoint state -W 60 --judge 'grep -qv 2' --transform 'grep -v 4'
	receive -q "$q" --checkpoint state -c 2 -W 30 | cmp - <(seq 4 5)
}

@test "a signal during a transform requeues the message" {
	send -q "$q" one
	spawn recv receive -q "$q" --transform "sh -c 'touch started; exec sleep 100'"
	await 10 test -e started
	kill -TERM "$recv_pid"
	expect_status 0 recv
	await_depth 10 1 "$q"
}

@test "usage errors" {
	run -64 receive -q "$q" --count-by k
	[[ $output == *'--count-by needs --peek'* ]]
	run -64 count_by k --raw
	[[ $output == *'--count-by cannot be combined with --format, --raw, --timestamps or --output-dir'* ]]
	run -64 receive -q "$q" --judge true
	[[ $output == *'--judge would delete the other messages; add --peek'* ]]
}
