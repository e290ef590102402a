#!/usr/bin/python3
# SPDX-License-Identifier: MIT
"""Runs repeatable scenarios with two builds on the tests' broker, and prints how their results differ.

The results are each command's status, output and number of warnings, and the messages that pika then finds in each
queue.
"""

import argparse
import configparser
import contextlib
import itertools
import random
import re
import sys
import tempfile
import time
import uuid
from collections import Counter
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import results
from account import Broker, order_is_promised, saved_numbers, suffixes_in_use
from generate import Generator
from run import run_script
from scenario import QUEUES

sys.path.append(str(Path(__file__).resolve().parents[1] / "harness"))
from entry import enter_vhost  # noqa: E402

ATTEMPTS = 5  # a difference other than a loss counts only if it appears each time, because the broker has races
OLD_RUNS = 20  # further chances for the old release to lose a message in a scenario where the new one has


def observe(scenario, programs):
    """Returns the stages of one run, and the last lines of its standard error."""
    name = "c" + uuid.uuid4().hex[:8]
    with tempfile.TemporaryDirectory() as path, contextlib.closing(Broker(scenario.queue.url)) as broker:
        folder = Path(path)
        failure = run_script(results.recording_script(scenario, name, programs), folder)
        ordered = order_is_promised(scenario, broker.version()) and not scenario.uses("-P4")  # only within a key
        stages = list(results.of_commands(scenario, name, folder, ordered))
        if scenario.queue.name != "stream":  # its last step has read it
            queues = {suffix: broker.take_all(name + suffix) for suffix in [*suffixes_in_use(scenario), ".bystander"]}
            stages.append(results.of_queues(name, queues, ordered))
        stages[-1].saved = set(map(str, saved_numbers(folder)))
        broker.delete(name)
        log = list(dict.fromkeys((folder / "log").read_text(errors="replace").splitlines()))[-4:]
    if failure:
        sys.exit(f"{scenario.script(name)}\nwith {programs}: {failure}\n" + "\n".join(log))
    return stages, log


class Comparison:
    def __init__(self, options):
        self.options = options
        self.permitted = configparser.ConfigParser(interpolation=None, defaults={"after": ""})
        if options.permitted:
            self.permitted.read_string(options.permitted.read_text())
        self.counts = Counter()
        self.reasons = Counter(dict.fromkeys(self.permitted.sections(), 0))
        self.reported = set()

    def reason(self, difference):
        if difference.loss:
            return None
        for reason in self.reasons:
            entry = self.permitted[reason]
            if re.search(entry["after"], difference.after) and any(
                    re.fullmatch(pattern, difference.text) for pattern in entry["difference"].strip().splitlines()):
                return reason
        return None

    def attempt(self, scenario, survivors):
        """Returns the differences and the logs. Appends the surviving bodies of both runs to survivors."""
        with ThreadPoolExecutor() as pool:
            (old, old_log), (new, new_log) = pool.map(observe, [scenario] * 2, [self.options.old, self.options.new])
        survivors.append((results.surviving(old), results.surviving(new)))
        log = [*(f"old: {line}" for line in old_log), *(f"new: {line}" for line in new_log)]
        return list(dict.fromkeys([*results.losses(old, new), *results.differences(old, new)])), log

    def old_release_loses(self, scenario, survivors):
        """Whether a run of the old release lacks a message that another run has kept."""
        kept = set().union(*itertools.chain(*survivors))
        further = (results.surviving(observe(scenario, self.options.old)[0]) for _ in range(OLD_RUNS))
        return any(bodies != kept for bodies in itertools.chain((old for old, _ in survivors), further))

    def confirm(self, number, scenario, found, log, survivors):
        """Plays the scenario again, and returns the differences that count, with a log."""
        lost, loss_log = [each for each in found if each.loss], log
        for _ in range(ATTEMPTS - 1):
            again, log = self.attempt(scenario, survivors)
            if not lost:
                lost, loss_log = [each for each in again if each.loss], log
            if not (found := [each for each in found if each in again]):
                break
        if lost and not any(each.loss for each in found):
            if not self.old_release_loses(scenario, survivors):
                return lost + found, loss_log
            print(f"scenario {number}: both releases can lose messages, such as these {lost[0].text:.160}")
        return found, log

    def check(self, number, scenario):
        survivors = []
        found, log = self.attempt(scenario, survivors)
        self.counts["scenarios"] += 1
        self.reasons.update(set(map(self.reason, found)) - {None})
        found = [each for each in found if not self.reason(each) and each.kind() not in self.reported]
        if not found:
            return
        found, log = self.confirm(number, scenario, found, log, survivors)
        if not found:
            self.counts["races"] += 1
            return
        self.counts["differences"] += 1
        self.reported.update(each.kind() for each in found)
        notes = [f"scenario {number}, on a {scenario.queue.name} queue"]
        notes += [f"DIFFERENT {each.text:.160} at: {each.after.splitlines()[-1]}" for each in found]
        print("#!/bin/bash", *(f"# {note:.480}" for note in notes + log), scenario.script("c$$"), sep="\n", flush=True)


def parse_options():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("old", type=Path, help="the folder of the earlier programs")
    parser.add_argument("new", type=Path)
    parser.add_argument("--permitted", type=Path, help="a file like tests/compat/differences")
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("--seconds", type=float, default=float("inf"))
    parser.add_argument("--scenarios", type=int, nargs="+", help="play only those with these numbers")
    options = parser.parse_args()
    for programs in options.old, options.new:
        if not (programs / "move").exists():
            parser.error(f"no programs in {programs}")
    return options


def main():
    options = parse_options()
    queues = [queue for queue in QUEUES if not queue.times_out and not queue.low_memory]
    comparison, deadline = Comparison(options), time.monotonic() + options.seconds
    for number in options.scenarios or itertools.count():
        queue, choose = queues[number % len(queues)], random.Random(f"{options.seed}.{number}").choice
        if queue.url:
            comparison.check(number, Generator(choose, queue, [], repeatable=True).scenario())
        if time.monotonic() > deadline:
            break
    counts = comparison.counts
    print(f"seed {options.seed}: {counts['scenarios']} scenarios, {counts['differences']} with new differences,",
          f"{counts['races']} with differences that did not repeat")
    for reason, count in comparison.reasons.items():
        print(f"permitted in {count}: {reason}")
    return 1 if counts["differences"] or not counts["scenarios"] else 0


if __name__ == "__main__":
    enter_vhost()
    sys.exit(main())
