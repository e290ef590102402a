# SPDX-License-Identifier: MIT
"""Everyday commands with few messages, where a fixed wait would take longer than the work."""

import re
from collections.abc import Sequence
from itertools import pairwise
from typing import Any

from broker import QUEUE
from cases import PIKA, lines
from measure import Case, have, median, number, ratio, rounds, say, table

NEXT = f"{QUEUE}.next"
BODY_SIZE = 100
KINDS = ("classic", "quorum")
SIZES = (1, 10, 100, 1000)
# These surround the prefetches, pages and windows of the programs.
MANY_SIZES = (1, 2, 5, 16, 31, 33, 63, 64, 65, 90, 127, 128, 129, 200, 257, 500, 513, 640, 700, 999, 1000, 1500, 3000)

# Our command, its peers' commands, and whether it takes the messages out of the queue.
Comparison = tuple[str, dict[str, str], bool]
COMPARISONS: dict[str, Comparison] = {
    "send -l": ("send -q {queue} -l",
                {"pika": "{pika} lines {queue}", "amqp-publish": "amqp-publish -u {url} -r {queue} -p -l"}, False),
    "receive -c": ("receive -q {queue} -c {count}",
                   {"pika": "{pika} drain {queue} {count}",
                    "amqp-consume": "amqp-consume -u {url} -q {queue} -c {count} cat"}, True),
    "receive --until-empty": ("receive -q {queue} --until-empty", {"pika": "{pika} empty {queue}"}, True),
    "move": ("move {queue} {next}", {"pika": "{pika} move {queue} {next}"}, True),
    "worker -c": ("worker -q {queue} -c {count} cat",
                  {"pika": "{pika} jobs {queue} {count} cat",
                   "amqp-consume": "amqp-consume -u {url} -q {queue} -c {count} cat"}, True),
    "worker --until-empty": ("worker -q {queue} --until-empty cat", {}, True),
}

Runs = dict[str, list[dict[str, float]]]


def chosen(bench: Any) -> list[str]:
    return [name for name in COMPARISONS if re.search(bench.options.only, name)]


def declare(bench: Any, kind: str) -> None:
    bench.broker.empty_queue(kind)
    bench.broker.queue("delete", "--force", NEXT)
    bench.broker.queue("declare", "--queue-type", kind, NEXT)


def time_runs(bench: Any, name: str, peers: Sequence[str], count: int, turns: int) -> Runs:
    """The queues are reused, because the first use of a new quorum queue is slow."""
    ours, commands, consumes = COMPARISONS[name]
    words = {"queue": QUEUE, "next": NEXT, "count": count, "pika": PIKA, "url": bench.broker.url}
    text = lines(count, BODY_SIZE)
    source = {} if consumes else {"stdin": text}
    cases = [Case(name, bench.tool(ours.format(**words)), count, **source)]
    cases += [Case(peer, commands[peer].format(**words), count, **source) for peer in peers]

    def prepare(_: Case) -> None:
        for queue in (QUEUE, NEXT):
            bench.broker.queue("purge", queue)
        if consumes:
            Case("", bench.tool(f"send -q {QUEUE} -l"), stdin=text).start(0).wait()

    def check(case: Case, _: dict[str, float]) -> None:
        if not bench.broker.await_depth(0 if consumes else count):
            say(f"{case.name}: has not handled exactly {count} messages")

    runs: Runs = rounds(cases, turns, bench.timed, prepare, check)
    return runs


def short(bench: Any) -> str:
    turns = bench.rounds(7)
    cells: dict[tuple[str, str], list[str]] = {}
    for kind in KINDS:
        declare(bench, kind)
        for name in chosen(bench):
            peers = [peer for peer in COMPARISONS[name][1] if have(peer)]
            for count in SIZES:
                runs = time_runs(bench, name, peers, count, turns)
                cells.setdefault((name, name), []).append(number(1e3 * median(runs[name], "wall"), 1))
                for peer in peers:
                    cells.setdefault((name, f"{peer}, x"), []).append(number(ratio(runs[peer], runs[name], "wall"), 1))
    bench.broker.queue("delete", "--force", NEXT)
    head = ["ms", *(f"{kind} {count:,}" if count == SIZES[0] else f"{count:,}" for kind in KINDS for count in SIZES)]
    return f"{table(head, [[label, *row] for (_, label), row in cells.items()])}{bench.note(turns)}"


def steps(bench: Any) -> str:
    """For each command, the size whose time is largest in relation to that of the next larger size."""
    turns, rows = bench.rounds(5), []
    for kind in KINDS:
        declare(bench, kind)
        for name in chosen(bench):
            times = [(count, 1e3 * median(time_runs(bench, name, [], count, turns)[name], "wall"))
                     for count in MANY_SIZES]
            factor, smaller, larger = max((a[1] / b[1], a, b) for a, b in pairwise(times))
            rows.append([f"{name}, {kind}", *smaller, *larger, factor])
    bench.broker.queue("delete", "--force", NEXT)
    return f"{table(['the worst step', 'messages', 'ms', 'next size', 'ms', 'x'], rows)}{bench.note(turns)}"
