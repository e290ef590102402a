#!/usr/bin/python3
# SPDX-License-Identifier: MIT
"""Runs the scenarios of plans.py with the programs in PATH and the tests' broker, and prints each failure.

They mostly wait, so all scenarios of a round run at once, and failures are not shrunk.
"""

import argparse
import sys
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from plans import Planner
from run import play

sys.path.append(str(Path(__file__).resolve().parents[1] / "harness"))
from entry import enter_vhost  # noqa: E402

SCRIPT_SECONDS = 600  # more than the bounds of any plan


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("--rounds", type=int, default=1)
    options = parser.parse_args()
    reports = []
    for number in range(options.rounds):
        scenarios = list(Planner(f"{options.seed}.{number}").scenarios())
        with ThreadPoolExecutor(len(scenarios)) as pool:
            reports += list(pool.map(lambda scenario: play(scenario, SCRIPT_SECONDS), scenarios))
    failures = [report for report in reports if report]
    print(*failures, f"seed {options.seed}: {len(reports)} plans, {len(failures)} violations", sep="\n")
    return 1 if failures else 0


if __name__ == "__main__":
    enter_vhost()
    sys.exit(main())
