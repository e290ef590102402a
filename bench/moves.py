# SPDX-License-Identifier: MIT
"""move beside the Shovel plugin with ack-mode on-confirm, and with the plugin's other defaults.

Both are timed from outside in the same way: by the depth of the target, from a tenth of the messages to the last one.
That leaves out how long the plugin takes to start a shovel.  The messages came through a topic exchange, each
with a key of its own, which move keeps and the shovel does not.
"""

import json
import os
import subprocess
import time
import urllib.parse
from typing import Any

from broker import QUEUE, ROOT, script
from measure import have, median, order, path, ratio, table

TARGET = f"{QUEUE}.target"
BROKER = os.path.join(ROOT, "scripts", "broker")
PATIENCE = 600


def fill(bench: Any, count: int, kind: str, distinct: bool) -> None:
    bench.broker.empty_queue(kind)
    bench.broker.queue("bind", QUEUE, "amq.topic", f"{QUEUE}.*")
    lines = (json.dumps({"routing_key": f"{QUEUE}.{n if distinct else 0:07}", "payload": "x" * 100})
             for n in range(count))
    subprocess.run([bench.tool("send"), "-u", bench.broker.near, "-J", "-e", "amq.topic"], input="\n".join(lines),
                   text=True, check=True)


def rate_of_arrivals(url: str, count: int) -> float:
    import pika  # type: ignore[import-untyped]

    first: tuple[float, int] | None = None
    end = time.monotonic() + PATIENCE
    with pika.BlockingConnection(pika.URLParameters(url)) as connection:
        channel = connection.channel()
        while time.monotonic() < end:
            depth: int = channel.queue_declare(TARGET, passive=True).method.message_count
            if first is not None and depth >= count:
                return (depth - first[1]) / (time.monotonic() - first[0])
            if first is None and count // 10 <= depth < count:
                first = time.monotonic(), depth
            time.sleep(0.02)
    return float("nan")


def by_shovel(bench: Any, count: int) -> float:
    vhost = urllib.parse.unquote(urllib.parse.urlsplit(bench.broker.url).path[1:]) or "/"
    uri = f"amqp:///{urllib.parse.quote(vhost, safe='')}"
    shovel = {"src-uri": uri, "src-queue": QUEUE, "dest-uri": uri, "dest-queue": TARGET, "ack-mode": "on-confirm"}
    command = [BROKER, "ctl", "set_parameter", "-p", vhost, "shovel", QUEUE, json.dumps(shovel)]
    with subprocess.Popen(command, stdout=subprocess.DEVNULL):
        rate = rate_of_arrivals(bench.broker.url, count)
    script("ctl", "clear_parameter", "-p", vhost, "shovel", QUEUE)
    return rate


def by_move(bench: Any, count: int, by_name: bool) -> float:
    operands = ["-e", "", "-r", TARGET, QUEUE] if by_name else [QUEUE, TARGET]
    with subprocess.Popen([bench.tool("move"), *operands]):
        return rate_of_arrivals(bench.broker.url, count)


def compare(bench: Any, kind: str, count: int, turns: int) -> list[list[Any]]:
    rows: dict[str, list[dict[str, float]]] = {"Shovel": [], "move": [], "move by name": []}
    for turn in range(turns):
        for name in order(rows, turn):
            fill(bench, count, kind, True)
            bench.broker.queue("declare", "--queue-type", kind, TARGET)
            rate = by_shovel(bench, count) if name == "Shovel" else by_move(bench, count, name != "move")
            rows[name].append({"rate": rate})
            bench.broker.queue("delete", "--force", TARGET)
    return [[f"{name}, {kind} queues", count, median(row, "rate"), ratio(row, rows["Shovel"], "rate")]
            for name, row in rows.items()]


def move(bench: Any) -> str:
    loaded = script("ctl", "eval", "lists:keymember(rabbitmq_shovel, 1, application:which_applications()).")
    if loaded.stdout.strip() != "true" or not have("pika"):
        return "Needs pika, and control of a broker with the Shovel plugin."
    turns = bench.rounds(7)
    rows = [row for kind in ("classic", "quorum") for row in compare(bench, kind, bench.scaled(200000), turns)]
    return f"{table(['bodies of 100 bytes', 'messages', 'a second', 'x'], rows)}{bench.note(turns)}"


def time_copies(bench: Any, count: int, restore: bool, distinct: bool) -> float:
    fill(bench, count, "classic", distinct)
    bench.broker.queue("declare", TARGET)
    command = [bench.tool("move"), QUEUE, TARGET]
    if restore:
        with open(path("backup"), "wb") as backup:
            subprocess.run([bench.tool("receive"), "-u", bench.broker.near, "-q", QUEUE, "-c", str(count), "-J"],
                           stdout=backup, check=True)
        command = [bench.tool("send"), "-J", "--restore", "-f", path("backup")]
    start = time.monotonic()
    subprocess.run(command, check=True)
    seconds = time.monotonic() - start
    bench.broker.queue("delete", "--force", TARGET)
    return seconds


def keys(bench: Any) -> str:
    turns, count, rows = bench.rounds(7), bench.scaled(50000), []
    for trip in (0, 20):
        bench.broker.delay(trip)
        for name in ("move", "send --restore"):
            runs: dict[bool, list[dict[str, float]]] = {False: [], True: []}
            for turn in range(turns):
                for distinct in order(runs, turn):
                    runs[distinct].append({"wall": time_copies(bench, count, name != "move", distinct)})
            rows.append([f"{name}, {trip} ms", median(runs[False], "wall"), median(runs[True], "wall"),
                         ratio(runs[True], runs[False], "wall")])
    bench.broker.delay(0)
    return f"{table([f'seconds for {count:,} messages', 'one key', 'all distinct', 'x'], rows)}{bench.note(turns)}"
