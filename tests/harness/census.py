#!/usr/bin/python3
# SPDX-License-Identifier: MIT
"""Checks that the stages of .ci/run have together tried every test of ctest and every case of the bats files.

It also repeats their failures, and names the cases that every stage has skipped. Run it at the top of the checkout.
"""

import argparse
import json
import re
import subprocess
import sys
from collections import defaultdict
from pathlib import Path

sys.dont_write_bytecode = True
import bats_source  # noqa: E402
import reports  # noqa: E402

NEEDS_OTHER_STAGE = re.compile("broker|RabbitMQ|ordinary user")  # in the reason for a skip


def missing_tests(tests, build, left_out):
    listing = subprocess.check_output(["ctest", "--test-dir", build, "--show-only=json-v1", "-LE", "|".join(left_out)])
    names = {test["name"] for test in json.loads(listing)["tests"]} - {test.get("name") for test in tests}
    return [f"no stage has run the test {name}" for name in sorted(names)]


def tries_by_file(tests):
    """Returns the results of each bats case, by FOLDER_FILE and by the case's name."""
    files = defaultdict(lambda: defaultdict(list))
    for test in tests:
        for case in reports.cases(test):
            if case.name:
                files[test.get("name").partition(".")[0]][case.name].append(case)
    return files


def missing_cases(files, left_out):
    """Compares numbers, because the shell expands a case's name before bats reports it."""
    for path in sorted(Path("tests").rglob("*.bats")):
        written = len(re.findall(r"^@test ", path.read_text(), re.M))
        due = written - sum(bool(case.tags & left_out) for case in bats_source.cases(path))
        if (tried := len(files[f"{path.parent.name}_{path.stem}"])) < due:
            yield f"the stages have tried only {tried} of the {due} cases of {path}"


def always_skipped(files):
    for stem, cases in sorted(files.items()):
        for name, tries in cases.items():
            if all(case.outcome == "skipped" for case in tries):
                yield stem, name, tries


def weekly_cases(tests):
    return {case.name for test in tests if ".weekly" in test.get("name") for case in reports.cases(test)}


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--full", action="store_true", help="the cases with the tag weekly are due too")
    parser.add_argument("--one-broker", action="store_true", help="no other version could run a case that was skipped")
    parser.add_argument("build", help="the build folder")
    parser.add_argument("reports", type=Path, help="a folder with the JUnit reports of all stages")
    options = parser.parse_args()
    left_out = {"soak"} if options.full else {"soak", "weekly"}
    tests = reports.read_tests(options.reports.rglob("*.xml"))
    files = tries_by_file(tests)
    problems = [*missing_tests(tests, options.build, left_out), *missing_cases(files, left_out)]
    weekly = weekly_cases(tests)
    for stem, name, tries in always_skipped(files):
        place = f"{stem}: {name} ({tries[0].text})"
        if len(tries) == 1 and NEEDS_OTHER_STAGE.search(tries[0].text) and not options.one_broker:
            problems.append(f"{place}: only a stage that skips it has tried it; give it the tag oldbroker")
        elif name in weekly:
            problems.append(f"{place}: this weekly case runs nowhere else")
        else:
            print(f"census: skipped in every stage: {place}")
    for test in tests:
        for case in reports.cases(test):
            if case.outcome == "failed":
                print(f"FAILED {test.get('name')}: {case.text}")
    print(f"census: {sum(map(len, files.values()))} bats cases were tried",
          f"{sum(len(tries) for cases in files.values() for tries in cases.values())} times")
    sys.exit("\n".join(f"census: {problem}" for problem in problems) or 0)


main()
