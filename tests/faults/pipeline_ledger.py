#!/usr/bin/python3
# SPDX-License-Identifier: MIT
"""Seeded histories of three stages that are killed: nothing is lost, and nothing of a failed job goes on.

usage: pipeline_ledger.py [--once] [--broker-kills N] [--documents N] [--kills N] NUMBER...

    split --forward-lines-> convert --forward-> index

Each NUMBER, together with RMQ_SEED, chooses a history: the queues' types and bounds, how each stage runs its jobs, and
when which worker is killed and replaced. At least one target is bounded, and rejects messages until its stage starts.
With --once, only the first two stages are killed and none has --batch; the last one has --once, and must run no job
twice.
"""

import argparse
import logging
import os
import random
import signal
import subprocess
import sys
import time
from collections import Counter
from pathlib import Path

import pika

from killed_broker import BROKER, PEACE, connect

JOB = str(Path(__file__).resolve().with_name("pipeline_job"))
BOUND = 10  # messages in a bounded queue


class Failure(Exception):
    pass


def await_that(condition, what):
    end = time.monotonic() + PEACE
    while not condition():
        if time.monotonic() > end:
            raise Failure(f"not within {PEACE} s: {what}")
        time.sleep(0.02)


class Stage:
    """A queue and its worker. The worker's input stays open until finish(), as if the previous stage still ran."""

    def __init__(self, name, folder, arguments, options):
        self.name, self.folder, self.arguments, self.options = name, folder, arguments, options
        self.queue = f"{folder.name}.{name}"
        self.process = None
        self.path("runs").touch()

    def __str__(self):
        return f"{self.name} {self.arguments} {' '.join(self.options)}"

    def path(self, suffix):
        return self.folder / f"{self.name}.{suffix}"

    def runs(self):
        return self.path("runs").read_text().splitlines()

    def start(self):
        command = ["worker", "-q", self.queue, "--wait=60", "--attempts", "3", "--delays", "20ms", "--until-eof",
                   *self.options, "--", JOB, self.name, *["resident"] * ("--resident" in self.options)]
        with open(self.path("err"), "ab") as errors:
            self.process = subprocess.Popen(command, stdin=subprocess.PIPE, stderr=errors, cwd=self.folder)

    def kill(self):
        """Returns the status."""
        self.process.kill()
        self.process.stdin.close()
        return self.process.wait()

    def replace(self):
        if (status := self.kill()) != -signal.SIGKILL:
            raise Failure(f"{self.name} had ended by itself, with {status}")
        self.start()

    def finish(self):
        self.process.stdin.close()
        await_that(lambda: self.process.poll() is not None, f"{self.name} ends")
        return self.process.returncode


def choose_stages(choose, folder, once):
    runners = [[], ["--resident"]] + [["--batch", "4,50ms"]] * (not once)
    bounded = choose.choice([["convert"], ["index"], ["convert", "index"]])
    stages = []
    for name in "split", "convert", "index":
        arguments = {"x-queue-type": choose.choice(["classic", "quorum"])}
        if name in bounded:
            arguments |= {"x-max-length": BOUND, "x-overflow": "reject-publish"}
        stages.append(Stage(name, folder, arguments, ["-P", choose.choice("124"), *choose.choice(runners)]))
    split, convert, index = stages
    by_line = "--batch" in convert.options + index.options  # a batch reads and prints a line for each message
    split.options += ["--forward-lines", convert.queue]
    convert.options += ["--forward-lines" if by_line else "--forward", index.queue]
    if once:
        index.options += ["--once", "index.once"]
    return stages


def choose_documents(choose, count):
    """Returns {name: pages}. The last page of a bad document always fails, and that of a shaky one once."""
    kinds = ["good", "bad", "shaky", *choose.choices(["good", "bad", "shaky"], [8, 1, 2], k=count - 3)]
    return {f"{kind}{number}": choose.randint(1, 4) if number else 2 * BOUND for number, kind in enumerate(kinds)}


def pages_of(documents):
    return {f"{name}.{page}" for name, pages in documents.items() for page in [*range(1, pages + 1), "last"]}


def set_up(stages, documents):
    with connect() as connection:
        channel = connection.channel()
        channel.confirm_delivery()
        for stage in stages:
            channel.queue_declare(stage.queue, durable=True, arguments=stage.arguments)
        for name, pages in documents.items():
            properties = pika.BasicProperties(delivery_mode=2, message_id=name)
            channel.basic_publish("", stages[0].queue, f"{name}/{pages}", properties, mandatory=True)


def start_in_turn(stages):
    """A stage with a bounded queue starts when that is full."""
    with connect() as connection:
        channel = connection.channel()
        for stage in stages:
            if "x-max-length" in stage.arguments:
                await_that(lambda: channel.queue_declare(stage.queue, passive=True).method.message_count >= BOUND,
                           f"{stage.queue} is full")
            stage.start()


def restart_broker():
    time.sleep(2)  # see age_queues in broker.bash
    subprocess.run([BROKER, "kill"], check=True, stdout=subprocess.DEVNULL)
    subprocess.run([BROKER, "start"], check=True, stdout=subprocess.DEVNULL)


def kill_all_in_turn(choose, stages, totals, victims):
    """Each victim is killed when it has started a chosen share of its jobs; for the broker, the middle stage has."""
    for victim, share in zip(victims, sorted(choose.uniform(0.1, 0.9) for _ in victims)):
        watched = victim or stages[1]
        await_that(lambda: len(set(watched.runs())) >= share * totals[watched.name], f"{watched.name} goes on")
        if victim:
            victim.replace()
        else:
            restart_broker()


def drain(queue):
    with connect() as connection:
        channel = connection.channel()
        return {body.decode() for body in iter(lambda: channel.basic_get(queue, auto_ack=True)[2], None)}


def audit(stages, pages, statuses, once):
    """Yields a sentence for each thing that is wrong."""
    bad = {page for page in pages if page.startswith("bad") and page.endswith(".last")}
    wanted, indexed = {f"{page}:converted" for page in pages - bad}, Counter(stages[2].runs())
    if lost := wanted - set(indexed):
        yield f"lost: {sorted(lost)}"
    if strange := set(indexed) - wanted:
        yield f"from a failed or killed job: {sorted(strange)}"
    if once and (repeated := indexed - Counter(set(indexed))):
        yield f"run twice in spite of --once: {sorted(repeated)}"
    for stage, status, failed in zip(stages, statuses, (set(), bad, set())):
        if left := drain(stage.queue):
            yield f"left in {stage.queue}: {sorted(left)}"
        if (dead := drain(f"{stage.queue}.dead")) != failed:
            yield f"wrongly dead or not in {stage.name}: {sorted(dead ^ failed)}"
        if status not in ((0, 1) if failed else (0,)):
            yield f"{stage.name} ended with {status}"


def play(number, args):
    """Returns whether the history has passed."""
    choose = random.Random(f"{os.environ.get('RMQ_SEED', 1)}.{number}")
    folder = Path(f"history{number}")
    folder.mkdir()
    stages, documents = choose_stages(choose, folder, args.once), choose_documents(choose, args.documents)
    pages = pages_of(documents)
    victims = choose.choices(stages[:2] if args.once else stages, k=args.kills) + [None] * args.broker_kills
    choose.shuffle(victims)
    totals = {"split": len(documents), "convert": len(pages), "index": len(pages) - len(documents)}
    try:
        set_up(stages, documents)
        start_in_turn(stages)
        kill_all_in_turn(choose, stages, totals, victims)
        wrong = list(audit(stages, pages, [stage.finish() for stage in stages], args.once))
    except Failure as failure:
        wrong = [str(failure)]
    finally:
        for stage in stages:
            if stage.process:
                stage.kill()
    repeats = [len(stage.runs()) - len(set(stage.runs())) for stage in stages]
    print(f"history {number}: {len(pages)} pages, {len(victims)} kills, repeated jobs {repeats}", *wrong, sep="\n")
    for stage in stages if wrong else []:
        print(stage, *stage.path("err").read_text().splitlines()[-10:] if stage.process else [], sep="\n    ")
    return not wrong


def main():
    parser = argparse.ArgumentParser()
    parser.add_argument("--once", action="store_true")
    parser.add_argument("--broker-kills", type=int, default=0)
    parser.add_argument("--documents", type=int, default=20)
    parser.add_argument("--kills", type=int, default=6)
    parser.add_argument("numbers", type=int, nargs="+")
    args = parser.parse_args()
    logging.disable()
    signal.signal(signal.SIGTERM, lambda *_: sys.exit("ledger: ended"))
    return 0 if all([play(number, args) for number in args.numbers]) else 1


sys.exit(main())
