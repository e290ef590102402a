# shellcheck shell=bash
# SPDX-License-Identifier: MIT
# Generated scripts give the same results as with the previous release, except for those in tests/compat/differences.
# RMQ_SOAK=1 compares for ten minutes with a random seed; RMQ_COMPARE holds further options for compare.py.
# bats file_tags=slow,weekly,oldbroker

bats_require_minimum_version 1.5.0
load ../broker
load vhosts

setup_file() { prepare_vhosts; }
teardown_file() { remove_user; }

setup() {
	cd "$BATS_TEST_TMPDIR" || return
	programs=$(dirname "$(command -v send)")
}

compare() { /usr/bin/python3 "$tests/conservation/compare.py" "$@"; }

# Sets $release to the folder of its programs, which is kept beside the build under test.
need_release() {
	release=$("$tests/compat/build-release" "$programs/../releases" 2>build.log) && return
	[ $? -ne 69 ] || skip "$(tail -n 1 build.log)"
	tail -n 30 build.log
	return 1
}

@test "statuses, output, warnings and the messages in each queue are those of the previous release" {
	local -a options=(--scenarios {0..59})
	need_release
	[ -z "${RMQ_SOAK:-}" ] || options=(--seconds 600)
	read -r -a options <<<"${options[*]} --seed $RMQ_SEED ${RMQ_COMPARE:-}"
	run -0 compare "$release" "$programs" --permitted "$tests/compat/differences" "${options[@]}" ||
		{ echo "$output"; false; }
	printf '# %s\n' "${lines[@]}" >&3
}

# Two runs beside a publisher of two messages a second. Prints each one's status, and whether cron would send mail.
cron_runs() { # PROGRAMS QUEUE-TYPE COMMAND-LINE
	local PATH=$1:$PATH q=cron$BASHPID status
	mkdir "$q" && cd "$q" || return
	printf '#!/bin/sh\n! mkdir failed 2>/dev/null\n' | install /dev/stdin fails-once
	queue declare --queue-type "$2" "$q" && queue declare "$q.to" || return
	seq 3 | send -l -q "$q"
	seq 1000 | send -l -q "$q" --rate 2 >/dev/null 2>&1 3>&- &
	for _ in 1 2; do
		status=0
		q=$q timeout 20 sh -c "exec $3" >/dev/null 2>mail || status=$?
		if [ -s mail ]; then echo "$status mail"; else echo "$status silent"; fi
	done | paste -s -d ' '
	kill $!
}

# A time limit can fall into a job, so a result counts only if it repeats, as in compare.py.
cron_gives() { # EXPECTED PROGRAMS QUEUE-TYPE COMMAND-LINE
	local result
	for _ in {1..5}; do
		result=$(cron_runs "${@:2}")
		[ "$result" != "$1" ] || return 0
	done
	echo "${*:2}: $result instead of $1"
	return 1
}

@test "cron's command lines beside a steady publisher end as with the previous release" {
	need_release
	while IFS='|' read -r -u 4 type expected line; do
		cron_gives "$expected" "$programs" "$type" "$line"
		cron_gives "$expected" "$release" "$type" "$line"
	done 4<<-'END'
		classic|0 silent 0 silent|worker -q $q --until-empty -W 10m true
		quorum|0 silent 0 silent|worker -q $q --max-jobs 2 true
		quorum|0 silent 0 silent|receive -q $q --until-empty
		classic|0 silent 0 silent|move $q $q.to
		quorum|0 mail 0 silent|worker -q $q --until-empty ./fails-once
		classic|0 mail 0 silent|worker -q $q --until-empty --attempts 2 --delays 1h ./fails-once
		classic|0 silent 0 silent|worker -q $q --until-done -W 3.2 true
	END
}

@test "another output or property fails the comparison, unless it is permitted" {
	mkdir changed
	ln -s "$programs"/* changed
	rm changed/send
	printf '#!/bin/sh\necho sending\nexec "%s/send" --app-id shop "$@"\n' "$programs" >changed/send
	chmod +x changed/send
	printf '[chatter]\ndifference = stdout: absent -> sending.*\n' >permitted
	run -1 compare "$programs" changed --scenarios 0 --permitted permitted
	[[ $output == *"DIFFERENT \$q.bystander app_id: absent -> 'shop'"*'permitted in 1: chatter' ]]
	[[ $output != *'DIFFERENT stdout'* ]]
}

@test "a warning that appears or vanishes fails the comparison, and another wording does not" {
	for wording in careful beware; do
		mkdir $wording
		ln -s "$programs"/* $wording
		rm $wording/send
		printf '#!/bin/sh\necho %s >&2\nexec "%s/send" "$@"\n' $wording "$programs" >$wording/send
		chmod +x $wording/send
	done
	run -1 compare "$programs" careful --scenarios 0
	[[ $output == *'DIFFERENT warnings: 0 -> 1'* ]]
	run -1 compare careful "$programs" --scenarios 0
	[[ $output == *'DIFFERENT warnings: 1 -> 0'* ]]
	run -0 compare careful beware --scenarios 0
}

# bats test_tags=slow
@test "nothing permits a message that is in no queue" {
	mkdir changed
	ln -s "$programs"/* changed
	rm changed/send
	printf '#!/bin/sh\nsed 1d | "%s/send" "$@"\n' "$programs" >changed/send
	chmod +x changed/send
	printf '[anything]\ndifference = .*\n' >permitted
	run -1 compare "$programs" changed --scenarios 0 --permitted permitted
	[[ $output == *'DIFFERENT in no queue: 1,'* ]]
}

# Makes a folder of programs whose send drops a line, but only in the run of the scenario that has this number.
loses_in_run() { # FOLDER NUMBER
	mkdir "$1"
	ln -s "$programs"/* "$1"
	rm "$1/send"
	install /dev/stdin "$1/send" <<-END
		#!/bin/sh
		pwd >>"$PWD/$1/runs"
		[ "\$(sort -u "$PWD/$1/runs" | wc -l)" -eq $2 ] || exec "$programs/send" "\$@"
		sed 1d | "$programs/send" "\$@"
	END
}

@test "one loss fails the comparison, unless the old release loses in that scenario too" {
	loses_in_run once 1
	run -1 compare "$programs" once --scenarios 0
	[[ $output == *'DIFFERENT in no queue: 1,'* ]]
	loses_in_run new 1
	loses_in_run old 3
	run -0 compare old new --scenarios 0
	[[ $output == 'scenario 0: both releases can lose messages'* ]]
}

@test "a release that the history lacks is status 69" {
	run -69 "$tests/compat/build-release" . 0.0.0
	[ "${lines[-1]}" = 'the git history here does not have release 0.0.0' ]
}
