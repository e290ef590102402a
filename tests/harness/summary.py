#!/usr/bin/python3
# SPDX-License-Identifier: MIT
"""usage: summary.py RECORD COMMAND REPORT...

Counts the cases in ctest's JUnit reports, names the most expensive tests, and prints how to repeat each failure with
COMMAND. The folder RECORD gets a file for each test that ran whole, with a pattern for each skipped case.
The status is 1 if a case failed or none was selected.
"""

import os
import re
import shlex
import sys
from collections import Counter
from pathlib import Path
from xml.etree import ElementTree

BATS_CASE = re.compile(r"^(ok|not ok) \d+ (.*?)(?: in \d+ms)?(?: # (skip) ?(.*))?$((?:\n#.*){0,11})", re.M)
CMOCKA_CASE = re.compile(r"^\[ +(OK|FAILED|SKIPPED) +\] (\w+)$", re.M)
CPU_TIMES = re.compile(r"^(\d+)m([\d.]+)s (\d+)m([\d.]+)s$", re.M)  # from "times" in run-bats
KINDS = ".timing", ".harm", "_cluster", ".slow", ".core"  # parts of names, by which tests/CMakeLists.txt schedules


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


def pattern(case):
    """bats matches a name before the shell has removed its backslashes, so punctuation becomes a wildcard."""
    return re.sub(r"[^\w ,:;=/-]+", ".*", case)


def repetition(command, test, case):
    return f"{command} {f'--case {shlex.quote(pattern(case))} ' if case else ''}-R '^{test}$'"


def record_skipped(folder, tests):
    folder.mkdir(exist_ok=True)
    for test in tests:
        skipped = [f"^{pattern(case)}$\n" for outcome, case, _ in cases(test) if outcome == "skipped"]
        (folder / test.get("name")).write_text("".join(skipped))


def cpu_seconds(test):
    return sum(60 * (int(user_minutes) + int(system_minutes)) + float(user) + float(system)
               for user_minutes, user, system_minutes, system in CPU_TIMES.findall(test.findtext("system-out", "")))


def print_costs(title, cost, tests):
    costs = Counter({test.get("name"): cost(test) for test in tests})
    most = ", ".join(f"{name} {seconds:.0f}" for name, seconds in costs.most_common(12))
    print(f"{title}: {sum(costs.values()):.0f} s in {len(costs)} tests, most in {most}")
    kinds = Counter()
    for name, seconds in costs.items():
        kinds[next((kind for kind in KINDS if kind in name), "other")] += seconds
    print("  by kind:", ", ".join(f"{kind.strip('._')} {seconds:.0f}" for kind, seconds in kinds.most_common()))


def main(record, command, *reports):
    tests = [test for report in reports for test in ElementTree.parse(report).iter("testcase")]
    record_skipped(Path(record), [] if os.environ.get("RMQ_CASE") or os.environ.get("RMQ_TAG") else tests)
    print_costs("elapsed time", lambda test: float(test.get("time")), tests)
    print_costs("CPU time of bats cases, without brokers", cpu_seconds, tests)
    counts, reasons = Counter(), Counter()
    for test in tests:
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
