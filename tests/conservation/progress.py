#!/usr/bin/python3
# SPDX-License-Identifier: MIT
"""Run a worker through a plan of bad messages and outages, and append the good jobs that are overdue to ./overdue.

PLAN is a list of these items, such as start,bad:1,down,good:12,sleep:5,up:
  start        starts the worker
  good:N       publishes N jobs that fail only during an outage
  bad:N        publishes N jobs that always fail
  mixed:N      publishes N bad jobs, each followed by a good one
  blocked:N    publishes N jobs with the key of the last job, which need not run; other jobs have keys of their own
  down, up     begin and end an outage
  sleep:SECS
  settle       waits for the good jobs so far, as the end of the plan does

Publishes to the broker of DIRECT_URL, and exits with the worker's status. The job is "handler.sh ... planned".
"""

import argparse
import contextlib
import os
import subprocess
import sys
import time
from collections import Counter
from pathlib import Path

import pika

from account import Broker, journal

# In seconds. The first three are from docs/workers.md and docs/failures.md.
LONGEST_PAUSE = 8
LONGEST_BACKOFF = 60
STALL_NOTICE = 60
SLACK = 30  # for the jobs themselves, on a busy machine
POLL = 0.25

STALL_WARNING = "no waiting message has started for"
JOURNAL, ERRORS, OUTAGE = Path("progress.journal"), Path("progress.err"), Path("outage")


def pauses_per_bad_message(command: list[str]) -> int:
    """Probes go to untried messages and then to the longest waiting, so none is asked twice before a good one."""
    if "--until-done" in command:
        return 0
    return 2 if "--batch" in command else 1  # with its batch, and then alone


def bound(pauses: int, starts: int) -> int:
    """The seconds in which a good job must succeed, if nothing is down and it has been started so often before."""
    backoff = min(2 ** starts, LONGEST_BACKOFF) if starts else 0
    return LONGEST_PAUSE * (pauses + 1) + backoff + SLACK


class Run:
    def __init__(self, broker: Broker, options: argparse.Namespace) -> None:
        self.broker, self.options = broker, options
        self.number = self.key = options.first
        self.good: set[int] = set()
        self.bad = 0
        self.overdue: set[int] = set()
        self.worker: subprocess.Popen[bytes] | None = None

    def start(self) -> None:
        with ERRORS.open("w") as errors:
            self.worker = subprocess.Popen(self.options.command, stderr=errors,
                                           env={**os.environ, "JOURNAL": str(JOURNAL)})

    def publish(self, kind: str) -> None:
        if kind == "bad":
            Path(f"bad.{self.number}").touch()
            self.bad += 1
        if kind == "good":
            self.good.add(self.number)
        if kind != "blocked":
            self.key = self.number
        properties = pika.BasicProperties(message_id=str(self.number), headers={"k": str(self.key)})
        self.broker.channel.basic_publish(self.options.exchange, "order.c", str(self.number), properties)
        self.number += 1

    def waiting(self) -> set[int]:
        return self.good - {number for _, event, number in journal(JOURNAL) if event == "success"}

    def has_named_stall(self) -> bool:
        lines = ERRORS.read_text().splitlines()
        remedy = self.options.stall
        return bool(remedy) and any(STALL_WARNING in line and remedy in line for line in lines)

    def settle(self) -> None:
        assert self.worker and not OUTAGE.exists()
        starts = Counter(number for _, event, number in journal(JOURNAL) if event == "start")
        pauses = self.bad * pauses_per_bad_message(self.options.command)
        began = time.monotonic() + (STALL_NOTICE if self.options.stall else 0)
        while not self.overdue and not self.has_named_stall():
            has_exited = self.worker.poll() is not None
            if not (waiting := self.waiting()):
                return
            elapsed = time.monotonic() - began
            self.overdue = {number for number in waiting if has_exited or elapsed > bound(pauses, starts[number])}
            self.broker.connection.sleep(POLL)

    def follow(self, item: str) -> None:
        word, _, amount = item.partition(":")
        if word == "sleep":
            self.broker.connection.sleep(int(amount))
        elif amount:
            for kind in (["bad", "good"] if word == "mixed" else [word]) * int(amount):
                self.publish(kind)
        else:
            {"start": self.start, "down": OUTAGE.touch, "up": OUTAGE.unlink, "settle": self.settle}[word]()

    def stop(self) -> int:
        assert self.worker
        if self.overdue or "--until-done" not in self.options.command:
            self.worker.terminate()
        status = self.worker.wait()
        sys.stderr.write(ERRORS.read_text())
        return status


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--stall", metavar="REMEDY", help="the worker may stall, if it warns and names this remedy")
    parser.add_argument("exchange")
    parser.add_argument("first", type=int, help="the number of the first job")
    parser.add_argument("plan")
    parser.add_argument("command", nargs=argparse.REMAINDER)
    options = parser.parse_args()
    with contextlib.closing(Broker(os.environ["DIRECT_URL"])) as broker, open("overdue", "a") as overdue:
        run = Run(broker, options)
        for item in *options.plan.split(","), "settle":
            run.follow(item)
        print(*run.overdue, file=overdue)
    return run.stop()


if __name__ == "__main__":
    sys.exit(main())
