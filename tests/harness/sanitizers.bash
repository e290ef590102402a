# shellcheck shell=bash
# SPDX-License-Identifier: MIT
# A sanitizer's report fails its bats case, even if the case drops the program's status and standard error.

log_sanitizer_reports() {
	LSAN_OPTIONS+=:log_path=$BATS_RUN_TMPDIR/sanitizer
	UBSAN_OPTIONS+=:log_path=$BATS_RUN_TMPDIR/sanitizer
}

# A program that is killed during the search for leaks leaves a notice, which is no report.
check_sanitizer_reports() {
	local file status=0
	for file in "$BATS_RUN_TMPDIR"/sanitizer.*; do
		[ -e "$file" ] || continue
		if grep -qE 'ERROR: |runtime error' "$file"; then status=1; fi
		cat "$file"
		rm "$file"
	done
	return "$status"
}

# shellcheck disable=SC2317,SC2329 # bats calls teardown
extend_teardown() {
	eval "case_$(declare -f teardown)"
	teardown() {
		case_teardown
		local status=$?
		check_sanitizer_reports && return "$status"
	}
}

# A file defines its teardown after it has loaded this one, so the check is added when bats begins the case.
if perform_test=$(declare -f bats_perform_test); then
	eval "${perform_test/\{/\{ extend_teardown;}"
fi
