#!/bin/sh
# SPDX-License-Identifier: MIT
# See assertions.py.
#
# usage: assertions.sh [FILE...]

[ -x /usr/bin/python3 ] || exit 77
[ $# -gt 0 ] || set -- tests/*.bash tests/*/*.bash tests/*/*/*.bash tests/*/*.bats
exec /usr/bin/python3 "$(dirname "$0")/assertions.py" "$@"
