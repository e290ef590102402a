#!/usr/bin/python3
# SPDX-License-Identifier: MIT
"""Run several workers, publish quick and long jobs, and append those that no worker starts to ./stranded.

usage: mixed.py EXCHANGE FIRST_NUMBER PLAN WORKERS worker ARG...

PLAN is a list such as 40,pause,long,4. A number stands for so many quick jobs, and a pause begins when all earlier jobs
have started. Long jobs last until the plan is over, so there must be fewer of them than the workers have slots.

Publishes to the broker of DIRECT_URL, and exits with the status of the first worker that fails.
"""

import contextlib
import os
import subprocess
import sys
import time
from pathlib import Path

import pika

from account import Broker, journal

PAUSE_SECONDS = 0.5
STALL_SECONDS = 25  # docs/scheduling.md allows 10 on a quorum queue without a delivery limit
JOURNAL = Path("mixed.journal")


def start_worker(program, *arguments):
    """Returns when it has subscribed or exited."""
    ready, notify = os.pipe()
    worker = subprocess.Popen([program, f"--notify-fd={notify}", *arguments], pass_fds=[notify],
                              env={**os.environ, "JOURNAL": str(JOURNAL)})
    os.close(notify)
    os.read(ready, 1)
    os.close(ready)
    return worker


def await_starts(broker, numbers):
    """Returns those that have not started when the workers make no more progress."""
    started, deadline = set(), time.monotonic() + STALL_SECONDS
    while not started.issuperset(numbers) and time.monotonic() < deadline:
        broker.connection.sleep(0.05)
        if new := {number for _, _, number in journal(JOURNAL)} - started:
            started |= new
            deadline = time.monotonic() + STALL_SECONDS
    return set(numbers) - started


def follow(plan, broker, exchange, first):
    """Returns the stranded jobs."""
    number, stranded = first, set()
    for item in plan:
        if item == "pause":
            stranded = stranded or await_starts(broker, range(first, number))
            broker.connection.sleep(PAUSE_SECONDS)
            continue
        if item == "long":
            Path(f"gate.{number}").touch()
        for _ in range(1 if item == "long" else int(item)):
            broker.channel.basic_publish(exchange, "order.c", str(number), pika.BasicProperties(message_id=str(number)))
            number += 1
    return stranded or await_starts(broker, range(first, number))


def main(exchange, first, plan, count, *command):
    workers = [start_worker(*command) for _ in range(int(count))]
    with contextlib.closing(Broker(os.environ["DIRECT_URL"])) as broker, open("stranded", "a") as stranded:
        print(*follow(plan.split(","), broker, exchange, int(first)), file=stranded)
    for gate in Path().glob("gate.*"):
        gate.unlink()
    for worker in workers:
        worker.terminate()
    return next(filter(None, [worker.wait() for worker in workers]), 0)


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]))
