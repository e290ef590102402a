# SPDX-License-Identifier: MIT
"""Reads the cases and functions of a bats file."""

import re
from collections import namedtuple

BODY = r"(?P<body>[^\n]*\}(?: +#[^\n]*)?$|.*?^\}$)"  # on one line, or up to a brace in the first column
FUNCTION = re.compile(r"^(\w+)\(\) \{" + BODY, re.M | re.S)
CASE = re.compile(r"^(?:# bats test_tags=(?P<tags>\S+)\n(?:#[^\n]*\n)*)?@test [^\n]*?[\"'] \{" + BODY, re.M | re.S)

Case = namedtuple("Case", "line tags body")


def cases(path):
    source = path.read_text()
    file_tags = ",".join(re.findall(r"^# bats file_tags=(\S+)", source, re.M))
    return [Case(source.count("\n", 0, case.start("body")) + 1,
                 set(re.findall(r"\w+", f"{file_tags},{case['tags'] or ''}")), case["body"])
            for case in CASE.finditer(source)]


def functions(path):
    """Returns the bodies by name, with those of the files that this one loads."""
    source, found = path.read_text(), {}
    for name in re.findall(r"^load (\S+)", source, re.M):
        found |= functions(path.parent / f"{name.removesuffix('.bash')}.bash")
    return found | dict(FUNCTION.findall(source))
