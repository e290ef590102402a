#!/bin/sh
# SPDX-License-Identifier: MIT
# Each planted fault still applies exactly once, and the case that catches it is still in the default tier.
#
# usage: planted.sh [TREE]

exec "${1:-.}/tests/planted/run" --check
