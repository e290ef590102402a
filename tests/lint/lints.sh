#!/bin/sh
# SPDX-License-Identifier: MIT
# The lints find what they are for.

here=$(cd "$(dirname "$0")" && pwd)
tmp=$(mktemp -d) || exit
trap 'rm -rf "$tmp"' EXIT
bad=0

# finds LINT WORD [ARGUMENT...]: it fails, and says this.
finds() {
	lint=$1 word=$2
	shift 2
	if sh "$here/$lint" "$@" >"$tmp/said" 2>&1 || ! grep -q "$word" "$tmp/said"; then
		echo "$lint does not find: $word" >&2
		cat "$tmp/said" >&2
		bad=1
	fi
}

plant() { # FILE LINE
	rm -rf "${tmp:?}/cmd" "${tmp:?}/lib"
	mkdir -p "$tmp/cmd/common/tool" "$tmp/cmd/odd" "$tmp/lib/base"
	printf '/* SPDX-License-Identifier: MIT */\n' | tee "$tmp/cmd/common/tool/tool.h" >"$tmp/lib/base/error.h"
	printf '/* SPDX-License-Identifier: MIT */\n%s\n' "$2" >"$tmp/$1"
}

plant cmd/common/tool/a.c 'warn("the queue " "is full"); /* "it is empty" */'
mkdir "$tmp/docs"
echo "If \`the queue is full\`, wait." >"$tmp/docs/troubleshooting.md"
sh "$here/quotes.sh" "$tmp" || bad=1
echo "If \`it is empty\`, send." >"$tmp/docs/troubleshooting.md"
finds quotes.sh "no program prints 'it is empty'" "$tmp"

echo '[Manual](docs/README.md), [Help](docs/troubleshooting.md)' >"$tmp/README.md"
touch "$tmp/HACKING.md" "$tmp/docs/README.md"
finds links.sh 'troubleshooting.md: docs/README.md does not list it' "$tmp"
echo '| [Help](troubleshooting.md) | symptoms |' >"$tmp/docs/README.md"
sh "$here/links.sh" "$tmp" || bad=1

printf 'add_room(%s)\n' 'lib base' 'cmd common/tool' 'cmd worker tool' >"$tmp/CMakeLists.txt"
plant cmd/common/tool/good.c '#include "tool/tool.h"'
sh "$here/rooms.sh" "$tmp" || bad=1
plant cmd/common/tool/a.c '#include "loop/loop.h"'
finds rooms.sh 'a.c:2: includes loop/loop.h, which is not below cmd/common/tool' "$tmp"
plant cmd/common/tool/a.c '#include "base/error.h"'
finds rooms.sh 'a.c:2: includes base/error.h' "$tmp"
plant cmd/common/tool/a.c '#include "worker/worker.h"'
finds rooms.sh 'includes worker/worker.h, which is not in cmd/common' "$tmp"
plant cmd/odd/a.c '#include "tool/tool.h"'
finds rooms.sh 'its folder has no add_room() line' "$tmp"
plant lib/base/a.c '#include "session/session.h"'
finds rooms.sh 'which is not below lib/base' "$tmp"
plant cmd/common/tool/a.c '#include <amqp.h>'
finds rooms.sh 'cmd/ includes amqp.h' "$tmp"
plant lib/base/a.c '	printf("x");'
finds rooms.sh 'lib/ prints' "$tmp"
plant cmd/common/tool/a.c '	strstr(rmq_error(mq)->text, word);'
finds rooms.sh 'only lib/wire/refusal.c may match' "$tmp"
plant cmd/common/tool/a.c '	has(why, "inequivalent arg");'
finds rooms.sh 'only lib/wire/refusal.c may match' "$tmp"

function_of() { # TYPE NAME LINES
	printf '%s\n%s(void)\n{\n' "$1" "$2"
	seq -f '	f(%g);' $(($3 - 4))
	echo '}'
}

plant cmd/common/tool/tasks.c "$(function_of void task_keep 40; function_of void tool_end 5; function_of 'static void' odd 5
	function_of '[[noreturn]] static void' fail 5)"
sh "$here/functions.sh" "$tmp" || bad=1
plant cmd/common/tool/a.c "$(function_of 'static void' odd 41)"
finds functions.sh 'a.c:2: odd() has 41 lines, more than 40' "$tmp"
plant lib/base/a.c "$(function_of void error_set 5)"
finds functions.sh 'a.c:2: error_set() is not named after' "$tmp"
echo 'void	error_set(void);' >>"$tmp/lib/base/error.h"
sh "$here/functions.sh" "$tmp" || bad=1

mkdir "$tmp/tests"
echo 'cannot do this' >"$tmp/tests/a.bats"
plant cmd/common/tool/a.c '	f("cannot do this: %" PRIu32 " is wrong in every way", 1);'
finds messages.sh 'a.c: no test has "is wrong in every way"' "$tmp"

for line in '[ -e a ] && [ -e b ]' '[[ -e a ]] && b' '! a' 'for a in b; do ! a; done'; do
	printf '%s\n' '@test "a" {' "$line" 'true' '}' >"$tmp/tests/a.bats"
	finds assertions.sh 'a.bats:2: a failure here is ignored' "$tmp/tests/a.bats"
done

echo 'is_old() { peer version | grep -q ^3; }' >"$tmp/tests/shared.bash"
# shellcheck disable=SC2016 # lines of a case
for line in 'is_old || skip new' 'if [[ $(peer version) == 3.* ]]; then a; fi' indirect; do
	printf '%s\n' 'load shared' 'indirect() { is_old; }' '# bats test_tags=slow' '@test "a" {' "$line" '}' \
		>"$tmp/tests/a.bats"
	finds oldbroker.sh "a.bats:4: this case depends on the broker's version" "$tmp/tests/a.bats"
	sed 's/=slow/&,oldbroker/' "$tmp/tests/a.bats" >"$tmp/tests/b.bats"
	sh "$here/oldbroker.sh" "$tmp/tests/b.bats" || bad=1
done
printf '%s\n' 'load shared' '@test "a" {' '	can_delay || skip old' is_old '}' >"$tmp/tests/a.bats"
sh "$here/oldbroker.sh" "$tmp/tests/a.bats" || bad=1

mkdir "$tmp/tests/planted"
cp "$here/../planted/run" "$tmp/tests/planted"
printf '%s\n' 'promise: p' 'file: cmd/common/tool/a.c' 'old: f(*a)' 'new: 0' 'test: tests/a.bats' 'case: it' \
	>"$tmp/tests/planted/a.fault"
finds planted.sh 'has the old text 0 times' "$tmp"
plant cmd/common/tool/a.c 'f(*a) + f(*a)'
finds planted.sh 'has the old text 2 times' "$tmp"
plant cmd/common/tool/a.c 'f(*a)'
finds planted.sh "has no case 'it'" "$tmp"
for scope in file test; do
	printf '%s\n' "# bats ${scope}_tags=core,slow" '@test "it" {' >"$tmp/tests/a.bats"
	finds planted.sh 'is tagged slow' "$tmp"
done
printf '%s\n' '# bats test_tags=core' '@test "other" {' '@test "it" {' >"$tmp/tests/a.bats"
finds planted.sh 'lacks the tag core' "$tmp"
printf '%s\n' '# bats file_tags=core' '# bats test_tags=slow' '@test "other" {' '@test "it" {' >"$tmp/tests/a.bats"
sh "$here/planted.sh" "$tmp" || bad=1

mkdir "$tmp/scripts"
touch "$tmp/scripts/demo" "$tmp/scripts/README.md" "$tmp/tests/README.md"
finds readmes.sh 'scripts/README.md does not list demo' "$tmp"
finds readmes.sh 'tests/README.md does not list planted/' "$tmp"

cd "$tmp" || exit
echo 'int g(void); int f(void); int f(void) { return g(); }' >f.c
echo 'int g(void); int h(void); int g(void) { return h(); }' >g.c
echo 'int f(void); int h(void); int h(void) { return f(); }' >h.c
echo 'int f(void); int top(void); int top(void) { return f(); }' >top.c
cc -c f.c g.c h.c top.c || exit
ar rc libupper.a f.o g.o && ar rc liblower.a h.o && ar rc libwhole.a f.o g.o h.o && ar rc libtop.a top.o || exit
finds circles.sh 'lower.a' libupper.a liblower.a
sh "$here/circles.sh" libtop.a libwhole.a || bad=1
exit "$bad"
