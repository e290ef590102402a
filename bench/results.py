# SPDX-License-Identifier: MIT
"""rpc-call -l beside a pipelined pika client, against a resident server."""

import os
import subprocess
import tempfile
from pathlib import Path
from typing import Any

from broker import QUEUE
from cases import PYTHON
from measure import Case, have, median, path, ratio, rounds, table

WINDOW = 64


def measure(bench: Any, turns: int, delay_ms: int, count: int, variants: bool) -> list[list[Any]]:
    bench.broker.delay(delay_ms)
    with open(path("requests"), "w") as file:
        file.write(f"{'x' * 100}\n" * count)
    call = bench.tool(f"rpc-call -q {QUEUE} -l --window {WINDOW}")
    with tempfile.TemporaryDirectory(dir=bench.build) as disk:  # where a sync has its usual cost
        state = Path(disk, "state")
        commands = {"pika": f"{PYTHON} call-lines {QUEUE} {WINDOW}", "rpc-call -l": call}
        if variants:
            commands["with a checkpoint"] = (f"{call} -f {path('requests')} --checkpoint {state} "
                                             f"--reject-file {disk}/failed")
            commands["with a quorum queue"] = f"{call} --reply-queue-type quorum"
        cases = [Case(name, command, count, stdin=path("requests"), stdout=f"{disk}/replies")
                 for name, command in commands.items()]
        rows = rounds(cases, turns, bench.timed, before=lambda _: state.unlink(missing_ok=True), warm=False)
    return [[f"{name}, {delay_ms} ms", count, median(r, "rate"), ratio(r, rows["pika"], "rate"), median(r, "us"),
             median(r, "rss")] for name, r in rows.items()]


def results(bench: Any) -> str:
    if not have("pika"):
        return "Needs pika."
    turns = bench.rounds(5)
    bench.broker.empty_queue()
    serve = [bench.tool("rpc-server"), "-q", QUEUE, "--resident", "--prefetch", str(WINDOW), bench.peer("answer")]
    with subprocess.Popen(serve, env={**os.environ, "AMQP_URL": bench.broker.near}) as server:
        try:
            cells = [row for delay_ms, count, variants in ((0, 2000, False), (0, 20000, True), (20, 10000, False))
                     for row in measure(bench, turns, delay_ms, bench.scaled(count), variants)]
        finally:
            server.terminate()
            bench.broker.delay(0)
    head = [f"a window of {WINDOW}", "requests", "a second", "x", "CPU us each", "resident MB"]
    return f"{table(head, cells)}{bench.note(turns)}"
