#!/usr/bin/python3
# SPDX-License-Identifier: MIT
"""Checks the contract of worker --attempts in each cell of LIMITS x MODES x RETRIES, on the tests' broker.

usage: worker_contract.py PREFIX...     runs the cells whose names, RETRY.MODE.LIMIT, begin with a PREFIX
"""

import collections
import concurrent.futures
import itertools
import os
import pathlib
import subprocess
import sys
import time

import pika

sys.path.append(str(pathlib.Path(__file__).resolve().parents[1] / "harness"))
from entry import enter_vhost  # noqa: E402

# A time limit grows with each restart, so that a slow machine gets its work done too.
LIMITS = {
    "service": "",
    "count-1": "-c 1",
    "count-100": "-c 100",
    "max-jobs-1": "--max-jobs 1",
    "max-jobs-3": "--max-jobs 3",
    "timeout": "-W {ms}ms",
    "idle-timeout": "--idle-timeout 0.3",
    "until-empty": "--until-empty",
    "until-done": "--until-done",
}
MODES = {"plain": "", "batch": "--batch 3,100ms", "ordered": "--order-by routing-key", "resident": "--resident"}
RETRIES = {
    "held": "",
    "quorum": "--hold 0 --retry-type quorum",
    "classic": "--hold 0 --retry-type classic",
    "native": "--retry-type native",
}
# With --order-by, these can end a worker between two attempts, and its successor counts afresh.
INTERRUPTING = ("max-jobs-1", "max-jobs-3", "timeout")
INTERRUPTIONS = 3

BODIES = ("first", "bad", "last")
DELAYS = (0.6, 1.2)
ATTEMPTS = len(DELAYS) + 1
CLOCK_TICK = 0.01
CONCURRENCY, MAX_JOBS, PATIENCE, POLL = 8, 15, 120, 0.2

COMMAND = 'set -- $(cat); echo "$WORKER $EPOCHREALTIME $*" >>jobs; [[ $* != *bad* ]]'
RESIDENT = r"""while read -r id envelope; do
    [[ $envelope =~ \"payload\":\ ?\"([a-z]*) ]]
    echo "$WORKER $EPOCHREALTIME ${BASH_REMATCH[1]}" >>jobs
    [ "${BASH_REMATCH[1]}" != bad ]
    echo "$id $?" >&3
done"""

Job = collections.namedtuple("Job", "worker time bodies")


class Cell:
    def __init__(self, retry, mode, limit):
        self.retry, self.mode, self.limit = retry, mode, limit
        self.queue = f"{retry}.{mode}.{limit}"
        self.folder = pathlib.Path(self.queue)
        self.counts_afresh = mode == "ordered" and limit in INTERRUPTING
        # A busy broker can need more than the default 10 s to declare the retry queues.
        self.command = ["worker", "-q", self.queue, "--connect-timeout=60", f"--attempts={ATTEMPTS}",
                        "--delays=" + ",".join(map(str, DELAYS)), *RETRIES[retry].split()]
        self.channel = self.worker = None

    def depth(self, suffix):
        return self.channel.queue_declare(self.queue + suffix, passive=True).method.message_count

    def jobs(self):
        lines = (self.folder / "jobs").read_text().split("\n")[:-1]
        return [Job(worker, float(at), bodies) for worker, at, *bodies in map(str.split, lines)]

    def succeeded(self):
        return [body for job in self.jobs() if "bad" not in job.bodies for body in job.bodies]

    def prepare(self):
        """Only native retries need --setup. Otherwise the worker declares what it needs beside a plain queue."""
        if self.retry == "native":
            subprocess.run([*self.command, "--setup"], check=True)
        else:
            self.channel.queue_declare(self.queue, durable=True)
        self.channel.confirm_delivery()
        for body in BODIES:
            self.channel.basic_publish("", self.queue, body)

    def start(self, number):
        limit = "service" if self.counts_afresh and number > INTERRUPTIONS else self.limit
        options = f"{MODES[self.mode]} {LIMITS[limit].format(ms=400 * number)}".split()
        with open(self.folder / "errors", "a") as errors:
            self.worker = subprocess.Popen(
                [*self.command, *options, "bash", "-c", RESIDENT if self.mode == "resident" else COMMAND],
                cwd=self.folder, env={**os.environ, "WORKER": str(number), "LC_ALL": "C"},
                stdin=subprocess.DEVNULL, stdout=errors, stderr=errors)

    def work(self):
        statuses = (None, 0, os.EX_UNAVAILABLE if self.limit == "timeout" else 1)
        deadline = time.monotonic() + PATIENCE
        numbers = itertools.count(1)
        while len(set(self.succeeded())) < len(BODIES) - 1 or self.depth(".dead") == 0:
            assert time.monotonic() < deadline and len(self.jobs()) <= MAX_JOBS, "the jobs never finish"
            if self.worker is None or self.worker.returncode is not None:
                self.start(next(numbers))
            self.channel.connection.sleep(POLL)
            assert self.worker.poll() in statuses, f"a worker exited with {self.worker.returncode}"
        self.worker.terminate()
        self.worker.wait(PATIENCE)

    def check(self):
        """A failed batch is nobody's attempt, but it must not come before a delay has passed either."""
        failed = [job for job in self.jobs() if "bad" in job.bodies]
        if self.counts_afresh:
            failed = [job for job in failed if job.worker == failed[-1].worker]
        attempts = [job for job in failed if job.bodies == ["bad"]]
        assert len(attempts) == ATTEMPTS, f"the bad job ran {len(attempts)} times"
        for job, delay in zip(attempts, DELAYS):
            waited = failed[failed.index(job) + 1].time - job.time
            assert waited >= delay - CLOCK_TICK, f"a delay of {delay} s took {waited:.3f} s"
        assert sorted(self.succeeded()) == ["first", "last"], "a good job ran twice"
        if self.mode == "ordered":
            order = [BODIES.index(job.bodies[0]) for job in self.jobs()]
            assert order == sorted(order), "a job overtook another"
        assert (self.depth(""), self.depth(".dead")) == (0, 1), "a message was duplicated"
        assert self.channel.basic_get(self.queue + ".dead", auto_ack=True)[2] == b"bad", "a good job is dead"

    def holds(self):
        self.folder.mkdir()
        (self.folder / "jobs").touch()
        with pika.BlockingConnection(pika.URLParameters(os.environ["AMQP_URL"])) as connection:
            self.channel = connection.channel()
            self.prepare()
            try:
                self.work()
                self.check()
            except (AssertionError, pika.exceptions.ChannelClosed, subprocess.TimeoutExpired) as breach:
                logs = "".join((self.folder / name).read_text()[-1500:] for name in ("jobs", "errors"))
                print(f"FAILED {self.queue}: {breach}\n{logs}", flush=True)
                return False
            finally:
                self.worker.kill()
                self.worker.wait()
        return True


def is_usage_error(retry, mode, limit):
    return mode == "ordered" and (retry == "native" or limit.startswith("count"))


def main():
    cells = [Cell(*names) for names in itertools.product(RETRIES, MODES, LIMITS) if not is_usage_error(*names)]
    with concurrent.futures.ThreadPoolExecutor(CONCURRENCY) as pool:
        results = list(pool.map(Cell.holds, (cell for cell in cells if cell.queue.startswith(tuple(sys.argv[1:])))))
    print(f"{sum(results)} of {len(results)} cells hold")
    return 0 if results and all(results) else 1


enter_vhost()
sys.exit(main())
