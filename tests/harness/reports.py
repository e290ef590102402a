# SPDX-License-Identifier: MIT
"""Reads the tests of ctest's JUnit reports, and the bats and cmocka cases in their output."""

import re
from collections import namedtuple
from xml.etree import ElementTree

BATS_CASE = re.compile(r"^(ok|not ok) \d+ (.*?)(?: in \d+ms)?(?: # (skip) ?(.*))?$((?:\n#.*){0,11})", re.M)
CMOCKA_CASE = re.compile(r"^\[ +(OK|FAILED|SKIPPED) +\] (\w+)$", re.M)

# The name is empty unless bats can select the case by it. The text is the diagnostics, or the reason for a skip.
Case = namedtuple("Case", "outcome name text")


def read_tests(reports):
    return [test for report in reports for test in ElementTree.parse(report).iter("testcase")]


def cases(test):
    output = test.findtext("system-out", "")
    found = []
    for result, name, skip, reason, notes in BATS_CASE.findall(output):
        outcome = "failed" if result != "ok" else "skipped" if skip else "passed"
        found.append(Case(outcome, "" if name.endswith("_file failed") else name, reason if skip else name + notes))
    for result, name in dict.fromkeys(CMOCKA_CASE.findall(output)):
        found.append(Case("passed" if result == "OK" else result.lower(), "", name))
    yield from found
    if any(skip.get("message").startswith("SKIP_RETURN_CODE") for skip in test.iter("skipped")):
        yield Case("skipped", "", f"{test.get('name')} lacks a tool")
    elif test.get("status") != "run":
        if all(case.outcome != "failed" for case in found):
            yield Case("failed", "", "\n# ".join(["the test as a whole", *output.splitlines()[-11:]]))
    elif not found and not re.search(r"^1\.\.0$", output, re.M):
        yield Case("passed", "", "")
