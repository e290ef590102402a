# SPDX-License-Identifier: MIT
"""The table `narrow` of bench/run: senders behind the rate-limiting proxy of tests/links."""

import contextlib
import os
import re
import shlex
import signal
import statistics
import subprocess
import sys
import time
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from typing import Any
from urllib.parse import urlsplit

from broker import QUEUE, ROOT
from measure import have, path, table

sys.path += [os.path.join(ROOT, "tests", folder) for folder in ("faults", "links")]
from link import Link  # noqa: E402

LINKS = (8000, 1000), (128000, 1000), (128000, 100000)  # bytes a second, and of a body
DELAY = 0.025  # seconds in each direction
SECONDS, CUT_SECONDS = 30, 5
PIKA = """import os, signal, sys, pika
stops = []
signal.signal(signal.SIGTERM, lambda *_: stops.append(True))
bodies = sys.stdin.buffer.read().splitlines()[::-1]
while bodies and not stops:
    try:
        with pika.BlockingConnection(pika.URLParameters(os.environ["AMQP_URL"])) as connection:
            channel = connection.channel()
            channel.confirm_delivery()
            while bodies and not stops:
                channel.basic_publish("", sys.argv[1], bodies[-1], pika.BasicProperties(delivery_mode=2))
                bodies.pop()
    except pika.exceptions.AMQPConnectionError:
        pass
"""


@dataclass
class Sender:
    name: str
    command: list[str]  # lacks its last word, the queue
    rate: int
    size: int
    queue: str


def run(bench: Any, sender: Sender, cuts: dict[str, float]) -> tuple[float, float, int]:
    """Sends until a SIGTERM.  Returns the seconds from the first message and from the signal, and the cuts."""
    with open(path(sender.queue), "w+") as stdin, \
            contextlib.closing(Link({"rate": sender.rate, "delay": DELAY} | cuts, False)) as link:
        stdin.writelines(f"{n:0{sender.size}}\n" for n in range(2 * SECONDS * sender.rate // sender.size))
        stdin.seek(0)
        url = urlsplit(bench.broker.near)
        url = url._replace(netloc=re.sub("[^@]+$", link.address, url.netloc))
        with subprocess.Popen([*sender.command, sender.queue], stdin=stdin, stderr=subprocess.DEVNULL,
                              env={**os.environ, "AMQP_URL": url.geturl()}) as process:
            time.sleep(SECONDS)
            signalled_at = time.monotonic()
            process.terminate()
        if process.returncode not in (0, -signal.SIGTERM):
            raise subprocess.CalledProcessError(process.returncode, process.args)
        return time.monotonic() - link.first_message_at, time.monotonic() - signalled_at, len(link.cut_times)


def arrived(bench: Any, sender: Sender) -> list[bytes]:
    receive = shlex.split(bench.tool(f"receive --until-empty -q {sender.queue}"))
    return subprocess.run(receive, check=True, stdout=subprocess.PIPE).stdout.splitlines()


def measure(bench: Any, sender: Sender) -> tuple[float, float, float]:
    """Returns the share of the link, the seconds to stop, and the duplicates for each cut."""
    seconds, stop_seconds, _ = run(bench, sender, {})
    share = len(arrived(bench, sender)) * sender.size / sender.rate / seconds
    cuts = run(bench, sender, {"cut-secs": CUT_SECONDS})[2]
    bodies = arrived(bench, sender)
    return share, stop_seconds, (len(bodies) - len(set(bodies))) / cuts


def narrow(bench: Any) -> str:
    commands = {"pika": ["/usr/bin/python3", "-c", PIKA]} if have("pika") else {}
    commands["send -l"] = shlex.split(bench.tool("send -l -q"))
    senders = [Sender(f"{name}, {rate // 1000} kB/s, bodies of {size // 1000} kB", command, rate, size,
                      f"{QUEUE}-{rate}-{size}-{name.split()[0]}")
               for rate, size in LINKS for name, command in commands.items()]
    count = bench.rounds(3)

    def row(sender: Sender) -> list[object]:
        bench.broker.queue("delete", "--force", sender.queue)
        bench.broker.queue("declare", sender.queue)
        try:
            return [sender.name, *map(statistics.median, zip(*(measure(bench, sender) for _ in range(count))))]
        finally:
            bench.broker.queue("delete", "--force", sender.queue)

    with ThreadPoolExecutor(len(senders)) as pool:  # The links set the pace, so the rows do not disturb each other.
        rows = list(pool.map(row, senders))
    head = ["a round trip of 50 ms", "share of the link", "seconds to stop", "duplicates for each cut"]
    return f"{table(head, rows)}{bench.note(count)}"
