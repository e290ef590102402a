# SPDX-License-Identifier: MIT
"""The peak memory of each program with a backlog, for choosing a container's limit."""

import math
import shlex
from typing import Any

from broker import QUEUE
from cases import lines
from measure import Case, last_error, run, table
from moves import TARGET

SIZES = {"1 kB": (1000, 2000), "1 MB": (1_000_000, 200)}  # bytes of a body, and the number of messages
SOURCE = f"-q {QUEUE} --until-empty"
COMMANDS = {  # shell words, and the bodies in the jobs' input files, which are not part of the resident size
    "`send -l`": (f"send -l -q {QUEUE}", 0),
    "`receive`": (f"receive {SOURCE}", 0),
    "`receive`, slow reader": (f"receive {SOURCE} | (sleep 8; cat)", 0),
    "`move`": (f"move {QUEUE} {TARGET}", 0),
    "`worker -P8`": (f"worker {SOURCE} -P8 true", 8),
    "`worker -P8 --order-by`": (f"worker {SOURCE} -P8 --order-by routing-key sleep 0.02", 8),
    "`worker --batch=100`": (f"worker {SOURCE} --batch=100,1m true", 100),
    "`worker --resident`": (f"worker {SOURCE} --resident $HANDLER", 0),
}


def peak_mib(bench: Any, name: str, size: int, count: int) -> int:
    words, in_files = COMMANDS[name]
    bench.broker.empty_queue()
    if not words.startswith("send"):
        run(Case("fill", bench.tool(f"send -l -q {QUEUE}"), stdin=lines(count, size)), bench.timed)
    bench.broker.queue("declare", TARGET)
    row = run(Case(name, shlex.join(["bash", "-o", "pipefail", "-c", bench.tool(words)]), stdin=lines(count, size),
                   env={"HANDLER": bench.peer("answer")}), bench.timed)
    bench.broker.queue("delete", "--force", TARGET)
    if row["failed"]:
        raise SystemExit(f"{name}: {last_error()}")
    return int(math.ceil(row["rss"] + in_files * size / 2**20))


def sizing(bench: Any) -> str:
    rows = [[name, *(peak_mib(bench, name, size, bench.scaled(count)) for size, count in SIZES.values())]
            for name in COMMANDS]
    return str(table(["Peak MiB, by body size", *SIZES], rows))
