#!/bin/sh
# SPDX-License-Identifier: MIT
# After scripts/test, --rest runs each case that was skipped or left out, and no other. The project is a stand-in.

command -v bats > /dev/null || exit 77
tmp=$(mktemp -d) || exit 71
trap 'rm -rf "$tmp"' EXIT
unset RMQ_CASE RMQ_SKIPPED RMQ_TAG

mkdir -p "$tmp/scripts" "$tmp/tests/helpers"
cp scripts/test scripts/isolate.bash "$tmp/scripts/" && cp -R tests/harness "$tmp/tests/" && cd "$tmp" || exit
for stand_in in scripts/bootstrap scripts/broker tests/helpers/peer_server.py; do
	printf '#!/bin/sh\necho\n' > $stand_in
	chmod +x $stand_in
done
echo '{"version": 3, "configurePresets": [{"name": "dev", "binaryDir": "build/dev", "generator": "Ninja"}]}' \
	> CMakePresets.json
cat > CMakeLists.txt <<'END'
cmake_minimum_required(VERSION 4.4)
project(stand-in NONE)
enable_testing()
foreach(name whole partial renamed wider late)
  add_test(${name} ${PROJECT_SOURCE_DIR}/tests/harness/run-bats ${name} ${PROJECT_SOURCE_DIR}/${name}.bats !soak)
  set_tests_properties(${name} PROPERTIES LABELS core)
endforeach()
set_tests_properties(wider PROPERTIES LABELS wide)
set_tests_properties(late PROPERTIES LABELS slow)
END

add_case() { # FILE NAME CONDITION WORD
	printf '@test "%s" {\n%s || skip\necho %s >> %s/ran\n}\n' "$2" "$3" "$4" "$tmp" >> "$1.bats"
}
add_case whole one true a
add_case partial 'one' true b
add_case partial 'one more (with punctuation?)' "[ -e $tmp/privileged ]" c
# No pattern finds this case, as its name in the report differs from the one in the file.
add_case renamed "number \$((6 * 7))" "[ -e $tmp/privileged ]" d
add_case wider one true e
add_case wider two "[ -e $tmp/privileged ]" f
add_case late one true g

runs() { # EXPECTED ARGUMENT...
	expected=$1
	shift
	: > ran
	bash scripts/test "$@" > log 2>&1 && [ "$(sort ran | xargs)" = "$expected" ] && return
	cat log
	echo "scripts/test $*: ran $(xargs < ran) instead of $expected"
	exit 1
}
runs 'a b e' --wide
runs 'a b'
runs e --wide --rest
touch privileged
runs 'c d f g' --rest

# --newbroker runs only some cases of a test, so --rest must not take that test for complete.
echo '# bats test_tags=newbroker' >> late.bats
add_case late two true h
echo 'set_tests_properties(late PROPERTIES LABELS "slow;newbroker")' >> CMakeLists.txt
runs h --newbroker -R late
runs 'g h' --rest -R late
