#!/bin/sh
# SPDX-License-Identifier: MIT
# See links.py.
#
# usage: links.sh [TREE]

[ -x /usr/bin/python3 ] || exit 77
here=$(cd "$(dirname "$0")" && pwd)
cd "${1:-.}" && exec /usr/bin/python3 "$here/links.py"
