#!/bin/sh
# SPDX-License-Identifier: MIT
# The census of .ci/run finds a case that no stage has run, and scripts/test fails if it has skipped every case.
# The project is a stand-in.

command -v bats > /dev/null || exit 77
tmp=$(mktemp -d) || exit 71
trap 'rm -rf "$tmp"' EXIT
unset RMQ_CASE RMQ_TAG RMQ_SLOW_BIN

mkdir -p "$tmp/scripts" "$tmp/tests/helpers" "$tmp/tests/tools" "$tmp/reports"
cp scripts/test scripts/isolate.bash "$tmp/scripts/" && cp -R tests/harness "$tmp/tests/" && cd "$tmp" || exit
rm tests/harness/*.bats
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
function(add_file name labels)
  set(tests ${CMAKE_SOURCE_DIR}/tests)
  add_test(tools_${name}${ARGN} ${tests}/harness/run-bats ${name} ${tests}/tools/${name}.bats !soak)
  set_tests_properties(tools_${name}${ARGN} PROPERTIES LABELS "${labels}")
endfunction()
add_file(usual "wide;oldbroker")
add_file(rare "slow;weekly" .weekly)
END

add_case() { # FILE TAG NAME BODY
	printf '# bats test_tags=%s\n@test "%s" {\n%s\n}\n' "$2" "$3" "$4" >> "tests/tools/$1.bats"
}
add_case usual plain 'on every broker' true
add_case usual oldbroker 'on an old broker' "[ -e $tmp/old ] || skip 'this broker is too new'"
add_case usual soak 'for minutes' false
add_case rare weekly 'a long search' "[ -e $tmp/history ] || skip 'no history'"

gives() { # STATUS TEXT COMMAND...
	status=$1 text=$2
	shift 2
	"$@" > log 2>&1
	[ $? -eq "$status" ] && grep -q "$text" log && return
	cat log
	echo "$*: expected status $status and '$text'"
	exit 1
}

stage() { # STATUS TEXT ARGUMENT...
	status=$1 text=$2
	shift 2
	gives "$status" "$text" bash scripts/test "$@"
	mv build/dev/reports "$(mktemp -d reports/XXXXXX)"
}

census() { tests/harness/census.py "$@" build/dev reports; }

stage 1 'FAILED: no case has run' --oldbroker
gives 1 'only 1 of the 2 cases of tests/tools/usual.bats' census
rm -r reports/*

stage 0 '^1 passed, 0 failed, 1 skipped' --all -LE weekly
gives 1 'on an old broker .*: only a stage that skips it has tried it' census
gives 0 'skipped in every stage: tools_usual: on an old broker' census --one-broker
touch old
stage 0 '^1 passed, 0 failed, 0 skipped' --oldbroker
gives 0 '2 bats cases were tried 3 times' census

gives 1 'no stage has run the test tools_rare' census --full
stage 1 '1 skipped' -L weekly
gives 1 'a long search .*: this weekly case runs nowhere else' census --full
touch history
stage 0 '^1 passed' -L weekly
gives 0 '3 bats cases' census --full

mkdir tests/tools/deeper
add_case deeper/unlisted plain 'in a folder that CMake does not search' true
gives 1 'only 0 of the 1 cases of tests/tools/deeper/unlisted.bats' census
