# shellcheck shell=bash
# SPDX-License-Identifier: MIT
# Generated scripts give the same results as with the previous release, except for those in tests/compat/differences.
# RMQ_SOAK=1 compares for ten minutes with a random seed; RMQ_COMPARE holds further options for compare.py.
# bats file_tags=slow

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
need_release() { # [NAME]
	release=$("$tests/compat/build-release" "$programs/../releases" "$@" 2>build.log) && return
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

@test "a release that the history lacks is status 69" {
	run -69 "$tests/compat/build-release" . 0.0.0
	[ "${lines[-1]}" = 'the git history here does not have release 0.0.0' ]
}

# bats test_tags=soak
@test "the comparison finds what 0.4.0 broke" {
	need_release c4f6438
	earlier=$release
	need_release 69c3c9a
	run -1 compare "$earlier" "$release" --without expect --seconds 300
	grep 'DIFFERENT status: 0 -> 1 at: consumer.py retry' <<<"$output"
	grep 'DIFFERENT status: .* -> .*65.* at: move $q $q.work' <<<"$output"
}
