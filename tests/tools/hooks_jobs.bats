# shellcheck shell=bash
# SPDX-License-Identifier: MIT
# -P of move and the receivers: several --judge and --transform commands at once.

bats_require_minimum_version 1.5.0
load ../broker

setup_file() { new_vhost; }
teardown() { end_spawned; }

setup() {
	cd "$BATS_TEST_TMPDIR" || return
	q=hooks_jobs_$BATS_TEST_NUMBER
	t=$q.target
	queue declare "$t"
	: >begun
	# For the body N, this waits for the file go.N or go, and copies the body.
	script gated 'read -r n; echo "$n" >>begun; echo $$ >>pids
		until [ -e go ] || [ -e "go.$n" ]; do sleep 0.05; done; echo "$n"; touch "ended.$n"'
}

script() { printf '#!/bin/sh\n%s\n' "$2" >"$1" && chmod +x "$1"; } # NAME TEXT
drain() { receive -q "$1" --until-empty -F '%s\n' | grep . | xargs; }
has_begun() { [ "$(wc -l <begun)" -eq "$1" ]; }
begun() { sort -n begun | xargs; }

# While the first of three commands runs, later ones end.  Only two results may wait for it.
overtake() {
	await 10 has_begun 3
	touch go.3 go.2
	await 10 has_begun 5
	touch go.5 go.4
	await 10 test -e ended.4 -a -e ended.5
	[ "$(depth "$t")" -eq 0 ]
	[ ! -s it.out ]
	[ "$(begun)" = '1 2 3 4 5' ]
	touch go
}

@test "move -P runs N commands at once, and keeps the order" {
	fill "$q" 9
	spawn it move -P 3 --transform ./gated "$q" "$t"
	overtake
	wait "$it_pid"
	[ "$(drain "$t")" = "$(seq 9 | xargs)" ]
}

@test "receive -P runs N commands at once, keeps the order, and is not idle meanwhile" {
	fill "$q" 9
	spawn it receive -q "$q" --jobs 3 --until-empty --transform ./gated -F %s
	overtake
	wait "$it_pid"
	seq 9 | cmp - it.out
	send -q "$q" late
	run -0 receive -q "$q" -P 3 -c 1 --idle-timeout 0.3 --transform 'sh -c "sleep 0.6; cat"' -F %s
	[ "$output" = late ]
}

@test "messages that a filter excludes take no place of -P" {
	fill "$q" 40
	spawn it receive -q "$q" --peek -P 4 --filter 'body~*0' --judge ./gated -F '%s\n'
	await 10 has_begun 4
	touch go
	wait "$it_pid"
	seq 10 10 40 | cmp - it.out
}

@test "the automatic prefetch allows a large -P" {
	fill "$q" 70
	script held 'echo >>begun; exec sleep 600'
	spawn it receive -q "$q" -P 70 --transform ./held
	await 20 has_begun 70
}

# bats test_tags=slow
@test "large messages lower the number of commands that run at once" {
	queue declare "$q"
	head -c 9M /dev/zero >large
	for _ in 1 2 3 4 5 6 7 8 9 10; do send -q "$q" -f large; done
	script count 'touch "runs.$$"; sleep 0.5; ls runs.* | wc -l; rm "runs.$$"'
	receive -q "$q" -P 10 -c 10 --transform ./count -F %s >counts
	[ "$(sort -n counts | tail -n 1)" -lt 10 ]
}

@test "a failure or --count leaves the same messages behind with -P as without" {
	script odd 'read -r n; [ "$n" != "$1" ] || exit 3; [ $((n % 2)) = 1 ]'
	script copy 'read -r n; [ "$n" != "$1" ] && echo "$n"'
	while IFS='|' read -r wanted taken left command; do
		for jobs in 1 4; do
			fill "$q" 8
			run "-$wanted" --separate-stderr eval "$command -P $jobs </dev/null"
			[ "$(xargs <<<"$output $(drain "$t")")" = "$taken" ]
			[ "$(drain "$q")" = "$left" ]
		done
	done <<-END
		70|1 3|2 4 5 6 7 8|move --judge './odd 5' $q $t
		0|1 3|2 4 5 6 7 8|move --judge './odd 5' -c 2 $q $t
		65|1 2 4 5 6 7 8|3|move --transform './copy 3' $q $t
		65|1 2|3 4 5 6 7 8|receive -q $q --until-empty --transform './copy 3' -F %s
		0|1 3|1 2 3 4 5 6 7 8|receive -q $q --peek --judge './odd 5' -c 2 -F '%s '
	END
}

@test "--rate holds back the results of -P" {
	for command in "move $q $t" "receive -q $q -p 9 -F %s"; do
		fill "$q" 4
		: >begun
		# shellcheck disable=SC2086
		spawn it $command -P 4 --rate 2/min --transform ./gated
		await 10 has_begun 4
		touch go
		await 10 test -e ended.2 -a -e ended.1
		await 10 eval '[ -s it.out ] || holds 1 "$t"'
		kill "$it_pid"
		await_end "$it_pid"
		[ "$(xargs <it.out)$(drain "$t")" = 1 ]
		[ "$(drain "$q")" = '2 3 4' ]
		rm go ended.*
	done
}

@test "a stop kills all commands of -P, and keeps the messages whose results waited" {
	for command in "move $q $t" "receive -q $q -F %s"; do
		fill "$q" 5
		: >begun
		: >pids
		touch go.1 go.3
		# shellcheck disable=SC2086
		spawn it $command -P 3 --transform ./gated
		await 10 has_begun 5
		await 10 eval '[ -s it.out ] || holds 1 "$t"'
		kill "$it_pid"
		await_end "$it_pid"
		while read -r pid; do gone "$pid"; done <pids
		[ "$(xargs <it.out)$(drain "$t")" = 1 ]
		[ "$(drain "$q")" = '2 3 4 5' ]
	done
}

@test "a checkpoint stays before a failed message, although later commands of -P have succeeded" {
	fill "$q" 6 --queue-type stream
	script copy 'read -r n; [ "$n" != 3 ] && echo "$n"'
	options=(-q "$q" --offset first --checkpoint mark --until-empty -P 4)
	run -65 --separate-stderr receive "${options[@]}" --transform ./copy -F %s
	[ "$output" = $'1\n2' ]
	run -0 receive "${options[@]}" --transform cat -F '%s '
	[ "$output" = '3 4 5 6 ' ]
}

@test "a connection that is cut while commands of -P run loses no message" {
	for command in "move $q $t" "receive -q $q --until-empty -F %s"; do
		fill "$q" 12
		rm -f proxy.out
		spawn_proxy --outage 60.80:0.1 # at the first basic.ack
		# shellcheck disable=SC2086
		run -0 --separate-stderr $command -v -u "$through$vhost" -P 3 --transform 'sh -c "sleep 0.1; cat; echo"'
		# shellcheck disable=SC2154
		[[ $stderr == *'lost the connection'* ]]
		[ "$(xargs -n 1 <<<"$output $(drain "$t")" | sort -nu)" = "$(seq 12)" ]
		[ "$(depth "$q")" -eq 0 ]
	done
}

@test "-P needs a command, and a number in its range" {
	for command in "move $q $t" "receive -q $q" "receive-logs -e amq.topic"; do
		# shellcheck disable=SC2086
		run -64 $command -P 4
		[[ $output == *'-P (--jobs) needs --judge or --transform'* ]]
		for jobs in 0 257; do
			# shellcheck disable=SC2086
			run -64 $command --transform cat -P $jobs
			[[ $output == *'must be 1 to 256'* ]]
		done
	done
}
