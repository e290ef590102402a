# shellcheck shell=bash
# SPDX-License-Identifier: MIT
# For bats files that run commands as the manual prints them.  Load it after broker.bash.

# Prints the first code block of a page of docs/ that has the text, without the lines that show its output.
# Fails if there is none.
code_block() { # TEXT PAGE
	TEXT=$1 awk '/^```/ { if (inside && index(block, ENVIRON["TEXT"])) { printf "%s", block; found = 1; exit }
			inside = !inside; block = ""; next }
		inside && !/^# =>/ { block = block $0 "\n" }
		END { exit !found }' "${tests:?}/../docs/$2"
}
