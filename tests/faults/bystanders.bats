# shellcheck shell=bash
# SPDX-License-Identifier: MIT
# Commands that only listen or look cause no nack, loss or duplicate for another application, however they end.
# bats file_tags=slow,weekly
# shellcheck disable=SC2154 # variables of broker.bash and spawn

bats_require_minimum_version 1.5.0
load ../broker

setup_file() { new_vhost; }
setup() { cd "$BATS_TEST_TMPDIR" || return; }
teardown() { end_spawned; }

# A row has the statuses after the command's own limit, SIGINT, SIGTERM and a closed pipe, or - if it has no such end.
# Then follow the command and its options. Those in brackets set the limit, and are left out for the other endings.
listeners() {
	cat <<-END
		0   130 0   141 receive [-c 3] -e traffic
		0   130 0   141 receive [-c 3] -e traffic --read-only
		0   130 0   141 receive-logs [-c 3] -e traffic
		0   130 0   141 receive-logs-direct [-c 3] -e direct a
		0   130 0   141 receive-logs-topic [-c 3] -e topic a
		0   130 0   141 receive-logs-headers [-c 3] -e headers k=a
		0   130 0   74  worker [-c 3] -e traffic cat
		0   130 0   74  worker [-c 3] -e traffic --fleet crew cat
		0   -   -   74  expect -e traffic --tap
		1   -   -   -   expect -e traffic --exactly 1 -W 0.01
		-   130 143 -   expect -e traffic --body never -W 60 echo started
	END
}

others() {
	cat <<-END
		0   130 1   141 receive [-c 3] --peek --rate 50 -q classic
		0   130 1   141 receive [-c 3] --peek --rate 50 -q quorum
		0   130 1   141 move [-c 3] --dry-run --rate 50 classic idle
		0   130 1   141 move [-c 3] --dry-run --rate 50 quorum idle
		0   130 143 141 queue list [-W 0.1] --watch=0.1
		0   130 143 74  queue stat [-W 1] --watch=0.1 classic quorum
		0   -   -   74  queue info quorum
		0   -   -   74  queue check -W 60 classic quorum
		0   -   -   -   queue wait --ready quorum
		1   130 143 -   queue wait [-W 1] --empty quorum
		0   -   -   141 exchange list
		0   -   -   141 exchange route traffic a
		0   -   -   74  exchange stat traffic
		67  -   -   -   fleet absent
		-   130 143 -   fleet --watch=0.1 absent
		0   -   -   141 spool status spool
		0   -   -   -   ping
		0   -   -   -   help formats
		0   -   -   141 unpack --help
	END
}

# The application's messages reach its two queues, an exchange of each type, and the workers of fleet "crew".
start_bystander() {
	local name
	exchange declare traffic fanout
	for name in classic quorum; do
		queue declare --queue-type "$name" "$name"
		queue bind "$name" traffic
	done
	for name in direct topic headers; do exchange declare "$name" "$name"; done
	exchange declare fleet.crew fanout
	for name in direct topic headers fleet.crew; do exchange bind "$name" traffic; done
	queue declare idle
	spawn bystander bystander.py traffic classic quorum
	await_log ready bystander.out
}

stop_bystander() {
	kill -TERM "$bystander_pid"
	expect_status 0 bystander
	cat bystander.out
	[ "$(cut -d ' ' -f 1 bystander.out | xargs)" = 'ready published' ]
}

# Commands that wait in silence have started once they sleep.
has_started() { # COMMAND
	case $1 in
	fleet*) waits_for_signal "$subject_pid" ;;
	'queue wait'*) grep -q '^State:.S' "/proc/$subject_pid/status" ;;
	*) [ -s subject.out ] ;;
	esac
}

# The pipe is closed after the first byte of a command that prints messages, and from the start for the others.
spawn_into_pipe() { # COMMAND...
	local redirections='4<>fifo >fifo 4<&-'
	if [[ $1 =~ ^(receive|worker|move) ]]; then
		spawn reader head -c 1 fifo
		redirections='>fifo'
	fi
	spawn subject env --default-signal=PIPE sh -c "exec \"\$@\" $redirections" sh rmq "$@"
}

# Runs the command, and ends it in this way.
run_until() { # ENDING STATUS COMMAND
	local words=${3/\[*\]/}
	[ "$1" != limit ] || words=${3//[][]/}
	rm -f subject.out
	# shellcheck disable=SC2086 # several words
	case $1 in
	limit) spawn subject rmq $words ;;
	pipe) spawn_into_pipe $words ;;
	*) spawn subject rmq $words && await 60 has_started "$words" && kill "-$1" "$subject_pid" || return ;;
	esac
	expect_status "$2" subject
}

# Plays each ending of each row on standard input, and names those that had another status or harmed the bystander.
play() { # ROUNDS
	local -
	local -A statuses
	local command ending round before failed=0
	set +T # bats' tracing would take longer than the commands
	while read -r 'statuses[limit]' 'statuses[INT]' 'statuses[TERM]' 'statuses[pipe]' command; do
		for ending in limit INT TERM pipe; do
			[ "${statuses[$ending]}" != - ] || continue
			before=$(<bystander.out)
			for ((round = 0; round < $1; round++)); do
				run_until "$ending" "${statuses[$ending]}" "$command" || { echo "failed: $ending: $command"; failed=1; }
			done
			[ "$(<bystander.out)" = "$before" ] || echo "harm: $ending: $command"
		done
	done
	return $failed
}

@test "no ending of a command that listens or looks harms another application" {
	can_delay || skip 'RabbitMQ 4.3 has all the hazards of earlier versions'
	need_control management
	AMQP_MANAGEMENT_URL=$("$broker" management-url)
	export AMQP_MANAGEMENT_URL
	mkdir spool
	mkfifo fifo
	start_bystander
	play 3 < <(listeners)
	play 2 < <(others)
	stop_bystander
}

# bats test_tags=oldbroker
@test "the tables have every command that --read-only allows" {
	local command
	{ listeners && others; } >rows
	sed -nE 's/^\t\t(0|67) ((queue|exchange|spool) [a-z]+|[a-z-]+).*/\2/p' "$tests/tools/read_only.bats" >allowed
	grep -qx 'queue stat' allowed
	while read -r command; do
		grep -qE "^([-0-9]+ +){4}$command( |\$)" rows || { echo "no row for: $command"; return 1; }
	done <allowed
}
