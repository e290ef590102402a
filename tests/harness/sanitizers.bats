# shellcheck shell=bash
# SPDX-License-Identifier: MIT
# A sanitizer's report fails the case in which it appears.

bats_require_minimum_version 1.5.0
load ../broker

setup_file() { new_vhost; }

setup() {
	grep -q __asan_init "$(command -v receive)" || skip 'needs a build with sanitizers'
	cd "$BATS_TEST_TMPDIR" || return
	cc -shared -fPIC -o leak.so "$tests/preload/leak.c"
	declare_queue empty
}

add_case() { printf '@test "%s" {\n%s\n}\n' "$@" >>inner.bats; } # NAME BODY

@test "a leak fails a case that expects status 1 or drops the status, and no later case" {
	local ends_with_1="receive -u $AMQP_URL -q empty -c 1 --until-empty"
	local leaking="env ASAN_OPTIONS=verify_asan_link_order=0 LD_PRELOAD=$PWD/leak.so $ends_with_1"
	printf '%s\n' 'bats_require_minimum_version 1.5.0' "load '$tests/broker'" 'teardown() { :; }' >inner.bats
	add_case expected "run -1 $leaking"
	add_case dropped "[ -z \"\$($leaking 2>/dev/null)\" ]"
	add_case clean "run -1 $ends_with_1"
	run -1 outside_tests bats --tap inner.bats
	[[ $output == *'not ok 1 expected'*'got 99'*LeakSanitizer*'not ok 2 dropped'*LeakSanitizer*$'\nok 3 clean' ]]
}
