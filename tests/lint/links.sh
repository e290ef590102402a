#!/bin/sh
# SPDX-License-Identifier: MIT
# See links.py.

[ -x /usr/bin/python3 ] || exit 77
exec /usr/bin/python3 tests/lint/links.py
