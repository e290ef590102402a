# SPDX-License-Identifier: MIT
"""Finds the bats cases that depend on RabbitMQ 4.3, but that `scripts/test --newbroker` would leave out.

Such a case calls one of HELPERS, directly or through functions of its file. It needs no tag if it skips on 4.3.
"""
import re
import sys
from pathlib import Path

HELPERS = {"can_delay", "limits_classic", "be_impatient", "keep_timers_set"}
SKIPS_ON_NEW = re.compile(r"^\t(limits_classic \|\||! can_delay \|\||can_delay &&) skip ", re.M)
COMMENT = re.compile(r"(?<!\S)#.*")
BODY = r"(?P<body>[^\n]*\}(?: +#[^\n]*)?$|.*?^\}$)"  # on one line, or up to a brace in the first column
FUNCTION = re.compile(r"^(\w+)\(\) \{" + BODY, re.M | re.S)
CASE = re.compile(r"^(?:# bats test_tags=(?P<tags>\S+)\n(?:#[^\n]*\n)*)?@test [^\n]*?[\"'] \{" + BODY, re.M | re.S)


def words(code: str) -> set[str]:
    return set(re.findall(r"\w+", COMMENT.sub("", code)))


def with_callees(code: str, functions: dict[str, str]) -> str:
    """Appends the body of each function that the code calls, directly or not."""
    remaining = dict(functions)
    while called := words(code) & remaining.keys():
        code += "".join("\n" + remaining.pop(name) for name in called)
    return code


def is_left_out(tags: set[str]) -> bool:
    """A soak case does not count, because CI runs it on no broker."""
    is_core = "core" in tags and not tags & {"slow", "harm"}
    return not is_core and not tags & {"newbroker", "soak"}


def untagged_lines(source: str) -> list[int]:
    functions, found = dict(FUNCTION.findall(source)), []
    file_tags = ",".join(re.findall(r"^# bats file_tags=(\S+)", source, re.M))
    for case in CASE.finditer(source):
        tags = words(f"{file_tags},{case['tags'] or ''}")
        code = with_callees(f"setup_file; setup; {case['body']}", functions)
        if words(code) & HELPERS and not SKIPS_ON_NEW.search(code) and is_left_out(tags):
            found.append(source.count("\n", 0, case.start("body")) + 1)
    return found


places = [f"{name}:{number}" for name in sys.argv[1:] for number in untagged_lines(Path(name).read_text())]
for place in places:
    print(f"{place}: this case depends on RabbitMQ 4.3 or on a consumer timeout; give it the tag newbroker")
sys.exit(bool(places))
