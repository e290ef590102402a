#!/bin/sh
# SPDX-License-Identifier: MIT
# scripts/README.md names every script, and tests/README.md every folder of the tests.
#
# usage: readmes.sh [CHECKOUT]

cd "${1:-.}" || exit
bad=0
for path in scripts/* tests/*/; do
	readme=${path%%/*}/README.md name=${path#*/}
	case $name in README.md | __pycache__*) continue ;; esac
	grep -qF -e "| \`$name\`" -e "| \`$name/\`" "$readme" || { echo "$readme does not list $name" >&2; bad=1; }
done
exit "$bad"
