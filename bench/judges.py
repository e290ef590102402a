# SPDX-License-Identifier: MIT
"""--judge and --transform with -P: commands that wait, and commands that compute.

"cores busy" is the CPU time of the program and its commands, divided by the time that the run took.
"""

import os
import subprocess
import time
from typing import Any

from broker import QUEUE
from measure import median, order, ratio, table

TARGET = f"{QUEUE}.target"
COMPUTE = "awk 'BEGIN { for (i = 0; i < 1000000; i++) n += i; print n }'"
MOVE = ["move", QUEUE, TARGET]
RECEIVE = ["receive", "-q", QUEUE, "--until-empty"]
CASES = (
    ("move, judge waits", [*MOVE, "--judge", "sleep 0.1"], (1, 8)),
    ("receive, transform waits", [*RECEIVE, "--transform", "sh -c 'sleep 0.1; cat'"], (1, 8)),
    ("move, transform computes", [*MOVE, "--transform", COMPUTE], (1, 2, 8)),
    ("receive, transform computes", [*RECEIVE, "--transform", COMPUTE], (1, 2, 8)),
)


def children_cpu() -> float:
    times = os.times()
    return times.children_user + times.children_system


def time_run(bench: Any, words: list[str], jobs: int, count: int) -> dict[str, float]:
    bench.broker.empty_queue("classic")
    bench.broker.queue("declare", TARGET)
    subprocess.run([bench.tool("send"), "-u", bench.broker.near, "-l", "-q", QUEUE], input=b"x\n" * count, check=True)
    start, cpu = time.monotonic(), children_cpu()
    subprocess.run([bench.tool(words[0]), "-P", str(jobs), *words[1:]], stdout=subprocess.DEVNULL, check=True)
    wall, cpu = time.monotonic() - start, children_cpu() - cpu
    bench.broker.queue("delete", "--force", TARGET)
    return {"rate": count / wall, "cores": cpu / wall}


def judges(bench: Any) -> str:
    turns, count, rows = bench.rounds(3), bench.scaled(120), []
    for name, words, choices in CASES:
        runs: dict[int, list[dict[str, float]]] = {jobs: [] for jobs in choices}
        for turn in range(turns):
            for jobs in order(runs, turn):
                runs[jobs].append(time_run(bench, words, jobs, count))
        rows += [[f"{name}, -P {jobs}", median(row, "rate"), ratio(row, runs[1], "rate"), median(row, "cores")]
                 for jobs, row in runs.items()]
    return f"{table([f'{count:,} messages', 'a second', 'x', 'cores busy'], rows)}{bench.note(turns)}"
