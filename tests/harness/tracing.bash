# shellcheck shell=bash disable=SC2016,SC2034 # code for traps; bats reads these variables
# SPDX-License-Identifier: MIT
# To name the line of a failure, bats records the whole call stack before each command, which takes a fifth of bash's
# CPU time. These traps record only the current line, and the stack once a command has failed.

# The DEBUG trap also runs before the command of another trap, so the line before the last is kept too.
bats_trace_lines() {
	local is_bats='[[ ${FUNCNAME-} == bats_* || $BASH_SOURCE == "$BATS_ROOT"/lib* ]]'
	local keep_last='BATS_DEBUG_LASTLAST_STACK_TRACE=("${BATS_DEBUG_LAST_STACK_TRACE-}")'
	local note_line='BATS_DEBUG_LAST_STACK_TRACE=("$LINENO ${FUNCNAME-} $BASH_SOURCE")'
	# shellcheck disable=SC2064 # on one line, or LINENO would be too high
	trap "$is_bats || $keep_last $note_line" DEBUG
	trap bats_trace_failure ERR
}

# A function that returns a failure has already left the stack, so its last line is added. If that function is the case
# itself, the recorded line is all there is.
bats_trace_failure() {
	bats_check_status_from_trap
	local last=${BATS_DEBUG_LASTLAST_STACK_TRACE-}
	BATS_DEBUG_LAST_STACK_TRACE_IS_VALID=1
	[[ ${FUNCNAME[1]-} != bats_* && ${BASH_SOURCE[1]} != "$BATS_ROOT"/lib* ]] || return 0
	bats_capture_stack_trace
	[[ -z $last || $last == *" ${FUNCNAME[1]-} "* ]] ||
		BATS_DEBUG_LAST_STACK_TRACE=("$last" "${BATS_DEBUG_LAST_STACK_TRACE[@]}")
}

if [ "${BATS_TRACE_LEVEL:-0}" -eq 0 ] && setup_tracing=$(declare -f bats_setup_tracing); then
	eval "${setup_tracing%\}} bats_trace_lines; }"
	# bats already traces while it lists the cases or sets up the file.
	[ "${BATS_TEST_NAME:-source}" != source ] || bats_trace_lines
fi
