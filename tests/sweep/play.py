#!/usr/bin/python3
# SPDX-License-Identifier: MIT
"""usage: play.py [-v] [--quick] [--jobs N] [PATTERN...]

Strikes each system call of a run in turn with an error or a signal, runs the command again as cron would, and accounts
for every message. Uses the programs in PATH, which must have no sanitizers, and prints the cells that fail.

A cell is named SCENARIO:FAULT:CALL:FILE:NUMBER, as in receive:EIO:write:out:2. With EIO+, later calls fail too. A fault
after a comma strikes the next run. A PATTERN is a scenario or a cell, and may have the wildcards of the shell.

-v       print every cell, and keep its folder and traces
--quick  only the scenarios with stored files, and only single faults at those files
"""

import argparse
import os
import socket
import sys
import tempfile
import time
from collections import Counter
from concurrent.futures import ThreadPoolExecutor
from fnmatch import fnmatchcase
from pathlib import Path

sys.dont_write_bytecode = True
sys.path.append(str(Path(__file__).resolve().parents[1] / "harness"))
import audit  # noqa: E402
import injection  # noqa: E402
from entry import enter_vhost  # noqa: E402
from scenarios import PROGRAMS, SCENARIOS  # noqa: E402
from trial import Trial, channel, declare, fill  # noqa: E402


class Cell:
    """A scenario whose first runs have one fault each."""

    def __init__(self, name, faults=(), healthy=None):
        self.name, self.scenario, self.faults, self.healthy = name, SCENARIOS[name], faults, healthy
        self.problems, self.notes, self.strikes = [], [], []
        self.unreached = self.impossible = False
        self.state = None  # of the files after the last fault
        self.last = None  # the run without faults, if one was needed

    def __str__(self):
        return f"{self.name}:{','.join(map(str, self.faults))}".rstrip(":")

    def strike(self, trial, fault):
        """Returns whether the run claims to have finished the work."""
        run = trial.run(fault.options, fault.lasting)
        hits = fault.hits(run.calls)
        self.unreached |= not hits
        self.impossible |= not fault.is_possible(hits)
        self.strikes += [f"{'KILL' if fault.has_ended(run) else fault.what} {hit.line}" for hit in hits]
        self.notes += [hit.line[:200] for hit in hits[:1]] + [f"status {run.status}: {run.said[:1000]!r}"]
        if hits and fault.is_signal:
            self.problems += audit.check_signalled_run(self.scenario, fault, run, hits[0])
        elif hits:
            self.problems += audit.check_failed_run(self.scenario, fault, run, self.healthy)
        self.state = injection.without_numbers(str(list(trial.files()))), *trial.files().values()
        self.follow_with(trial, self.scenario.between)
        return audit.claims_success(self.scenario, fault if hits else None, run)

    def follow_with(self, trial, script):
        if failure := trial.step(script):
            self.problems.append(f"a later step has {failure}")

    def play(self, trial, tracing):
        trial.prepare()
        if not any(self.strike(trial, fault) for fault in self.faults):
            self.last = trial.run(tracing)
            self.problems += audit.check_healthy_run(self.scenario, self.last)
        self.follow_with(trial, self.scenario.after)
        self.problems += [*audit.check_messages(trial, self.faults), *audit.check_files(trial)]

    @property
    def verdict(self):
        excuses = [audit.excuse(problem, self.strikes) for problem in self.problems]
        unexcused = [problem for problem, excuse in zip(self.problems, excuses) if excuse is None]
        if self.impossible and not any(map(audit.is_grave, unexcused)):
            return "struck another call"
        if unexcused:
            return "failed"
        if self.unreached:
            return "not reached"
        return f"allowed, as {excuses[0]}" if excuses else "passed"


class Sweep:
    def __init__(self, options, pool):
        self.options, self.pool = options, pool

    def play(self, cell, tracing=None):
        """`tracing` has the options for strace in the run without faults."""
        trial = Trial(cell.scenario)
        try:
            cell.play(trial, tracing)
        except Exception as error:  # One broken cell must not hide the others.
            cell.problems.append(repr(error))
        trial.close(keep=self.options.v)
        if cell.verdict == "failed" or self.options.v:
            details = cell.problems + cell.notes + [f"kept {trial.home}"] * self.options.v
            print("\n    ".join([f"{cell.verdict}: {sys.argv[0]} -v '{cell}'", *details]), flush=True)
        return cell

    def is_selected(self, fault, pattern):
        if self.options.quick and not fault.is_quick:
            return False
        return fnmatchcase(str(fault), pattern) if pattern else not fault.spare

    def first_faults(self, name, healthy):
        scenario = SCENARIOS[name]
        yield from injection.signal_faults(healthy.calls, scenario.signals)
        if scenario.errors:
            yield from injection.error_faults(healthy.calls)
        if scenario.errors and not self.options.quick and (whole := self.play(Cell(name), "-f").last):
            yield from injection.denial_faults(whole.calls)

    def second_kills(self, cells, pattern):
        """For each state in which SIGKILL has left the files, a cell for each change that the next run makes."""
        for cell in {cell.state: cell for cell in cells if cell.faults[0].what == "KILL" and cell.last}.values():
            for fault in injection.signal_faults(cell.last.calls, "KILL"):
                if fault.call.is_local and self.is_selected(fault, pattern):
                    yield Cell(cell.name, (*cell.faults, fault))

    def play_scenario(self, name, pattern):
        """Returns the verdicts of the cells whose faults match the pattern, or of all cells without one."""
        first, _, second = pattern.partition(",")
        twice = second or (SCENARIOS[name].twice and not pattern and not self.options.quick)
        healthy = self.play(Cell(name), "")
        if healthy.problems:
            return Counter(["failed"])
        cells = [Cell(name, (fault,), healthy.last) for fault in self.first_faults(name, healthy.last)
                 if self.is_selected(fault, first)]
        cells = list(self.pool.map(self.play, cells, ["" if twice and cell.faults[0].what == "KILL" else None
                                                      for cell in cells]))
        if twice:
            cells += self.pool.map(self.play, list(self.second_kills(cells, second)))
        return Counter(cell.verdict for cell in cells)

    def play_pattern(self, pattern):
        """Returns whether it matches a scenario, and each of those has reached cells and no failed one."""
        scenarios, _, faults = pattern.partition(":")
        results = []
        for name, scenario in SCENARIOS.items():
            if fnmatchcase(name, scenarios) and (scenario.quick or not self.options.quick):
                began, verdicts = time.monotonic(), self.play_scenario(name, faults)
                counts = "; ".join(f"{count} {verdict}" for verdict, count in verdicts.most_common()) or "no cells"
                print(f"{name}: {counts} ({time.monotonic() - began:.0f} s)", flush=True)
                judged = set(verdicts) - {"not reached", "struck another call"}
                results.append(bool(judged) and "failed" not in judged)
        if not results:
            print(f"no scenario matches '{scenarios}'")
        return bool(results) and all(results)


def main():
    parser = argparse.ArgumentParser(usage=argparse.SUPPRESS, description=__doc__,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("-v", action="store_true", help=argparse.SUPPRESS)
    parser.add_argument("--quick", action="store_true", help=argparse.SUPPRESS)
    parser.add_argument("--jobs", type=int, default=8, metavar="N", help="play so many cells at once (default: 8)")
    parser.add_argument("patterns", nargs="*", default=["*"], help=argparse.SUPPRESS)
    options = parser.parse_intermixed_args()
    enter_vhost()
    with socket.socket() as down, tempfile.TemporaryDirectory() as programs, ThreadPoolExecutor(options.jobs) as pool:
        down.bind(("127.0.0.1", 0))
        stream = f"sweep-stream-{os.getpid()}"
        os.environ.update(DOWN=f"amqp://127.0.0.1:{down.getsockname()[1]}", STREAM=stream, SWEEP_PROGRAMS=programs)
        for name, text in PROGRAMS.items():
            Path(programs, name).write_text(f"#!/bin/sh\n{text}\n")
            Path(programs, name).chmod(0o700)
        declare(stream, **{"x-queue-type": "stream"})
        fill(stream)
        results = [Sweep(options, pool).play_pattern(pattern) for pattern in options.patterns]
        channel().queue_delete(stream)
    return 0 if all(results) else 1


if __name__ == "__main__":
    sys.exit(main())
