#!/usr/bin/python3
# SPDX-License-Identifier: MIT
"""usage: summary.py COMMAND REPORT...

Counts the cases in ctest's JUnit reports, and prints how to repeat each failure with COMMAND.
The status is 1 if a case failed or none was selected.
"""

import re
import shlex
import sys
from collections import Counter
from xml.etree import ElementTree

BATS_CASE = re.compile(r"^(ok|not ok) \d+ (.*?)(?: in \d+ms)?(?: # (skip) ?(.*))?$((?:\n#.*){0,11})", re.M)
CMOCKA_CASE = re.compile(r"^\[ +(OK|FAILED|SKIPPED) +\] (\w+)$", re.M)


def cases(test):
    """Yields each case's outcome, its name if bats can select it, and its diagnostics or the reason for a skip."""
    output = test.findtext("system-out", "")
    found = []
    for result, name, skip, reason, notes in BATS_CASE.findall(output):
        outcome = "failed" if result != "ok" else "skipped" if skip else "passed"
        found.append((outcome, "" if name.endswith("_file failed") else name, reason if skip else name + notes))
    for result, name in dict.fromkeys(CMOCKA_CASE.findall(output)):
        found.append(("passed" if result == "OK" else result.lower(), "", name))
    yield from found
    if any(skip.get("message").startswith("SKIP_RETURN_CODE") for skip in test.iter("skipped")):
        yield "skipped", "", f"{test.get('name')} lacks a tool"
    elif test.get("status") != "run":
        if all(outcome != "failed" for outcome, _, _ in found):
            yield "failed", "", "\n# ".join(["the test as a whole", *output.splitlines()[-11:]])
    elif not found and not re.search(r"^1\.\.0$", output, re.M):
        yield "passed", "", ""


def repetition(command, test, case):
    """bats matches a name before the shell has removed its backslashes, so punctuation becomes a wildcard."""
    pattern = re.sub(r"[^\w ,:;=/-]+", ".*", case)
    return f"{command} {f'--case {shlex.quote(pattern)} ' if case else ''}-R '^{test}$'"


def main(command, *reports):
    counts, reasons = Counter(), Counter()
    for report in reports:
        for test in ElementTree.parse(report).iter("testcase"):
            for outcome, case, text in cases(test):
                counts[outcome] += 1
                if outcome == "skipped":
                    reasons[text or "no reason given"] += 1
                elif outcome == "failed":
                    print(f"FAILED {test.get('name')}: {text}\nrepeat: {repetition(command, test.get('name'), case)}\n")
    for reason, count in reasons.most_common():
        print(f"skipped {count}: {reason}")
    print(", ".join(f"{counts[outcome]} {outcome}" for outcome in ("passed", "failed", "skipped")))
    return 1 if counts["failed"] or not counts else 0


sys.exit(main(*sys.argv[1:]))
