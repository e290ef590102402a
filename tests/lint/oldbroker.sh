#!/bin/sh
# SPDX-License-Identifier: MIT
# See oldbroker.py.
#
# usage: oldbroker.sh [FILE...]

[ -x /usr/bin/python3 ] || exit 77
[ $# -gt 0 ] || set -- tests/*/*.bats
exec /usr/bin/python3 "$(dirname "$0")/oldbroker.py" "$@"
