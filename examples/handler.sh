#!/bin/sh
# SPDX-License-Identifier: MIT
# A resident handler: worker --resident -P 4 -- ./handler.sh
# It needs jq.

# Replace this with your work. The envelope is on standard input; a nonzero status fails the attempt.
handle() {
	jq -r 'if .payload == "" then error("empty message") else "attempt \(.attempt): \(.payload_bytes) bytes" end'
}

# Commands in this loop must not read the loop's standard input: it holds the next requests.
while read -r id envelope; do
	printf '%s\n' "$envelope" | handle
	echo "$id $?" >&3
done
