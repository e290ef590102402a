#!/usr/bin/python3
# SPDX-License-Identifier: MIT
"""Resident handlers against random kills: no job is lost, and none is acknowledged without an answer.

usage: resident_ledger.py QUEUE-TYPE JOBS KILLS BROKER-KILLS

KILLS handlers, as many workers, and the broker are killed with SIGKILL, at points spread over the progress of the
work. Handlers also exit with 0 between reading a job and doing it. A handler records a job just before it answers, so
a job that was acknowledged without an answer is missing from the record.
"""

import contextlib
import os
import random
import signal
import subprocess
import sys
import time

from killed_broker import BROKER, PEACE

RECORD = 16  # bytes
HANDLER = """
import json, os, random, sys, time
record = os.open("record", os.O_WRONLY | os.O_APPEND)
for line in sys.stdin:
    request, envelope = line.split(" ", 1)
    number = int(json.loads(envelope)["payload"])
    if random.random() < 0.001:
        sys.exit(0)
    time.sleep(0.0002)
    os.write(record, b"%7d %7d\\n" % (number, os.getpid()))
    os.write(3, f"{request} {65 if number % 1000 == 0 else 0}\\n".encode())
"""


def start(options):
    with open("workers.err", "ab") as errors:
        return subprocess.Popen(["worker", *options, "--wait=120", "--resident", "-P2", sys.executable, "-c", HANDLER],
                                stdin=subprocess.DEVNULL, stderr=errors)


def records():
    with open("record") as record:
        return [tuple(map(int, line.split())) for line in record if len(line) == RECORD]


def await_progress(count):
    end = time.monotonic() + PEACE
    while os.path.getsize("record") < count * RECORD:
        if time.monotonic() > end:
            sys.exit(f"ledger: fewer than {count} jobs were done")
        time.sleep(0.005)


def kill(victim, workers, options):
    if victim == "broker":
        for control in ("kill", "start"):
            subprocess.run([BROKER, control], check=True, stdout=subprocess.DEVNULL)
    elif victim == "worker":
        worker = workers.pop(random.randrange(len(workers)))
        worker.kill()
        if worker.wait() != -signal.SIGKILL:
            sys.exit(f"ledger: a worker had ended with {worker.returncode}")
        workers.append(start(options))
    else:
        with open("record", "rb") as record, contextlib.suppress(OSError):
            record.seek(-RECORD, os.SEEK_END)
            pid = int(record.read(RECORD).split()[1])
            if os.path.samefile(f"/proc/{pid}/cwd", "."):  # its number may have been reused
                os.kill(pid, signal.SIGKILL)


def work(options, jobs, victims):
    workers = [start(options), start(options)]
    try:
        for count, victim in zip(sorted(random.sample(range(1, jobs * 3 // 4), len(victims))), victims):
            await_progress(count)
            kill(victim, workers, options)
    finally:
        for worker in workers:
            worker.kill()
            worker.wait()


def main(kind, jobs, kills, broker_kills):
    queue = f"resident_{kind}"
    options = ["-q", queue, "--attempts", "100", "--delays", "20ms"]
    subprocess.run(["worker", "--setup", "--queue-type", kind, *options], check=True)
    time.sleep(2)  # see age_queues in broker.bash
    subprocess.run(["send", "-q", queue, "-l"], input="".join(f"{n}\n" for n in range(jobs)), text=True, check=True)
    open("record", "w").close()
    victims = ["handler", "worker"] * kills + ["broker"] * broker_kills
    random.seed(os.environ.get("RMQ_SEED"))
    random.shuffle(victims)
    work(options, jobs, victims)
    subprocess.run(["/usr/bin/python3", os.path.join(os.path.dirname(__file__), "../helpers/peer.py"),
                    "await-consumers", str(PEACE), "0", queue], check=True)
    status = start([*options, "--until-empty", "--timeout", "900"]).wait()
    dead = set(map(int, subprocess.check_output(["receive", "-q", f"{queue}.dead", "--until-empty"]).split()))
    done = [number for number, _ in records()]
    lost, misplaced = set(range(jobs)) - set(done), dead ^ set(range(0, jobs, 1000))
    print(f"{jobs} jobs, {len(victims)} kills, {len(done) - len(set(done))} repeated, {len(lost)} lost")
    if status != 0 or lost or misplaced:
        sys.exit(f"ledger: status {status}, lost {sorted(lost)[:20]}, wrongly dead or not {sorted(misplaced)[:20]}")


signal.signal(signal.SIGTERM, lambda *_: sys.exit("ledger: ended"))
main(sys.argv[1], *map(int, sys.argv[2:]))
