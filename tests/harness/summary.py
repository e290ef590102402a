#!/usr/bin/python3
# SPDX-License-Identifier: MIT
"""usage: summary.py COMMAND REPORT...

Counts the cases in ctest's JUnit reports, names the most expensive tests, and prints how to repeat each failure with
COMMAND. The status is 1 if a case failed or none passed.
"""

import re
import shlex
import sys
from collections import Counter

sys.dont_write_bytecode = True
from reports import cases, read_tests  # noqa: E402

CPU_TIMES = re.compile(r"^(\d+)m([\d.]+)s (\d+)m([\d.]+)s$", re.M)  # from "times" in run-bats
KINDS = ".timing", ".harm", "_cluster", ".slow", ".core"  # parts of names, by which tests/CMakeLists.txt schedules


def pattern(case):
    """bats matches a name before the shell has removed its backslashes, so punctuation becomes a wildcard."""
    return re.sub(r"[^\w ,:;=/-]+", ".*", case)


def repetition(command, test, case):
    return f"{command} {f'--case {shlex.quote(pattern(case))} ' if case else ''}-R '^{test}$'"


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


def main(command, *reports):
    tests = read_tests(reports)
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
    if not counts["passed"] + counts["failed"]:
        print("FAILED: no case has run")
    print(", ".join(f"{counts[outcome]} {outcome}" for outcome in ("passed", "failed", "skipped")))
    return 1 if counts["failed"] or not counts["passed"] else 0


sys.exit(main(*sys.argv[1:]))
