#!/usr/bin/python3
# SPDX-License-Identifier: MIT
"""Runs generated scenarios with the programs in PATH and the tests' broker, and prints the smallest failure."""

import argparse
import contextlib
import itertools
import math
import os
import signal
import subprocess
import sys
import tempfile
import time
import uuid
from collections import Counter
from pathlib import Path

import hypothesis
from hypothesis import strategies

from account import Broker, violations
from generate import Generator
from scenario import QUEUES

sys.path.append(str(Path(__file__).resolve().parents[1] / "harness"))
from entry import enter_vhost  # noqa: E402

SCRIPT_SECONDS = 180
EXAMPLES_PER_ROUND = 50


class Violation(Exception):
    pass


class SearchIsOver(BaseException):
    """Not an Exception, so that Hypothesis lets it through."""


@strategies.composite
def scenarios(draw, queues, without):
    def choose(choices):
        return draw(strategies.sampled_from(choices))
    return Generator(choose, choose(queues), without).scenario()


def run_script(script, folder, seconds=SCRIPT_SECONDS):
    """Returns what went wrong, if anything."""
    (folder / "script").write_text(script)
    with open(folder / "log", "w") as log:
        shell = subprocess.Popen(["bash", "script"], cwd=folder, stdin=subprocess.DEVNULL, stdout=log, stderr=log,
                                 start_new_session=True)
    try:
        return {"unexpected status": "see the output"} if shell.wait(seconds) else {}
    except subprocess.TimeoutExpired:
        return {"did not end": f"within {seconds} s"}
    finally:
        with contextlib.suppress(ProcessLookupError):
            os.killpg(shell.pid, signal.SIGKILL)
        shell.wait()


def play(scenario, seconds=SCRIPT_SECONDS):
    """Returns a script that reproduces the failure, with the findings as comments; None if there is none."""
    name = "c" + uuid.uuid4().hex[:8]
    with tempfile.TemporaryDirectory() as path:
        folder = Path(path)
        found = run_script(scenario.script(name), folder, seconds)
        with contextlib.closing(Broker(scenario.queue.url)) as broker:
            found = found or violations(broker, scenario, name, folder)
            broker.delete(name)
        output = list(dict.fromkeys((folder / "log").read_text(errors="replace").splitlines()))[-8:]
    if not found:
        return None
    notes = [f"FAILED on a {scenario.queue.name} queue: {kind}: {what}" for kind, what in found.items()] + output
    return "#!/bin/bash\n" + "".join(f"# {note:.240}\n" for note in notes) + scenario.script("c$$")


class Search:
    def __init__(self, options, queues):
        self.options = options
        self.played = Counter(dict.fromkeys(queues, 0))
        self.deadline = time.monotonic() + options.seconds
        self.reports = {}  # by scenario, so that a race gives Hypothesis the same answer twice

    def failures(self):
        return [report for report in self.reports.values() if report]

    def is_shrinking(self):
        return self.failures() and not self.options.keep_going

    def is_due(self, scenario):
        """Hypothesis dwells on variants of one example; a short search should reach every kind of queue."""
        return self.is_shrinking() or self.played[scenario.queue] == min(self.played.values())

    def check(self, scenario):
        if time.monotonic() > self.deadline or (len(self.reports) >= self.options.count and not self.is_shrinking()):
            raise SearchIsOver
        if scenario not in self.reports:
            if not self.is_due(scenario):
                return
            self.played[scenario.queue] += 1
            report = play(scenario)
            if report and self.options.keep_going:
                print(report, flush=True)
            elif report and not self.failures():
                self.deadline = time.monotonic() + self.options.shrink_seconds
            self.reports[scenario] = report
        if self.reports[scenario] and not self.options.keep_going:
            raise Violation

    def run(self):
        settings = hypothesis.settings(max_examples=EXAMPLES_PER_ROUND, deadline=None, database=None,
                                       suppress_health_check=list(hypothesis.HealthCheck))
        with contextlib.suppress(SearchIsOver, Violation):
            for number in itertools.count():
                @hypothesis.seed(f"{self.options.seed}.{number}")
                @settings
                @hypothesis.given(scenarios(list(self.played), self.options.without))
                def conserved(scenario):
                    self.check(scenario)
                conserved()


def parse_options():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("--seconds", type=float, default=math.inf, help="time to search")
    parser.add_argument("--count", type=int, default=math.inf, help="number of scenarios to play")
    parser.add_argument("--shrink-seconds", type=float, default=120, help="time to shrink a failure")
    parser.add_argument("--keep-going", action="store_true", help="print every failure instead of shrinking one")
    parser.add_argument("--queues", nargs="+", choices=[queue.name for queue in QUEUES])
    parser.add_argument("--without", nargs="+", default=[],
                        choices=["delivery-limit", "exchange", "expect", "resident", "restore", "transform",
                                 "until-done"],
                        help="options to leave out, for testing an earlier release")
    return parser.parse_args()


def main():
    options = parse_options()
    queues = [queue for queue in QUEUES if queue.url and (not options.queues or queue.name in options.queues)]
    search = Search(options, queues)
    search.run()
    failures = search.failures()
    if failures and not options.keep_going:
        print(failures[-1])
    kinds = +search.played
    print(f"seed {options.seed}: {kinds.total()} scenarios on {len(kinds)} kinds of queue, {len(failures)} violations")
    return 1 if failures or not kinds else 0


if __name__ == "__main__":
    enter_vhost()
    sys.exit(main())
