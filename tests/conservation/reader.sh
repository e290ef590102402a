#!/bin/sh
# SPDX-License-Identifier: MIT
# A reader that copies N lines and then fails. The shell reads a pipe bytewise, so it buffers nothing.
#
# usage: reader.sh N [SECONDS for each line]

left=$1
while [ "$left" -gt 0 ] && read -r line; do
	echo "$line"
	[ $# -eq 1 ] || sleep "$2"
	left=$((left - 1))
done
exit 1
