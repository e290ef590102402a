# shellcheck shell=bash
# SPDX-License-Identifier: MIT
# The programs refuse the pairs of options that the manual says they do.

bats_require_minimum_version 1.5.0
load ../broker

setup_file() { new_vhost; }

# The options go after a subcommand, and before the other arguments.
refuses() { # PROGRAM ARGUMENTS OPTION OPTION
	local words command=("$1") status=0
	read -ra words <<<"$2"
	if [ "$1" = queue ]; then command+=("${words[0]}") words=("${words[@]:1}"); fi
	timeout 5 rmq "${command[@]}" "$3" "$4" "${words[@]}" </dev/null 2>said || status=$?
	[[ $status == 6[45] ]] && grep -qE 'exclude|cannot be (combined|delayed)|--spool' said && return
	echo "$* gives $status: $(<said)"
	false
}

@test "each pair of man/exclusions.txt is refused" {
	cd "$BATS_TEST_TMPDIR"
	echo x >file
	local wrong=0
	while IFS='|' read -r programs arguments options others; do
		for program in $programs; do
			for option in $options; do
				for other in $others; do refuses "$program" "$arguments" "$option" "$other" || wrong=1; done
			done
		done
	done < <(grep -v '^#' "$BATS_TEST_DIRNAME/../../man/exclusions.txt")
	[ "$wrong" = 0 ]
}
