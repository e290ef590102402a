# SPDX-License-Identifier: MIT
"""The table `follow` of bench/run: --follow on a backlog, on new lines, and with nothing to do."""

import pathlib
import shlex
import statistics
import subprocess
import time
from typing import Any

from broker import QUEUE
from cases import lines
from measure import Case, median, path, ratio, rounds, table

IDLE_SECONDS = 10


def backlog(bench: Any, turns: int) -> str:
    count, state = bench.scaled(200000), pathlib.Path(path("checkpoint"))
    send = bench.tool(f"send -q {QUEUE} -l -f {lines(count, 100)}")
    cases = [Case("send -l -f", send, count),
             Case("with --follow=once --checkpoint", f"{send} --follow=once --checkpoint {state}", count)]

    def reset(case: Case) -> None:
        state.unlink(missing_ok=True)
        bench.broker.empty_queue()

    rows = rounds(cases, turns, bench.timed, reset,
                  lambda case, row: bench.broker.expect_depth(case.name, count), warm=False)
    base = rows[cases[0].name]
    return str(table(["a backlog, lines of 100 bytes", "a second", "x", "CPU us each", "x", "resident MB"],
                     [[name, median(r, "rate"), ratio(r, base, "rate"), median(r, "us"), ratio(r, base, "us"),
                       median(r, "rss")] for name, r in rows.items()]))


def latency_ms(log: pathlib.Path, receiver: "subprocess.Popen[bytes]") -> float:
    """From the write to the line's arrival at a consumer."""
    assert receiver.stdout is not None
    time.sleep(0.05)
    start = time.monotonic()
    with log.open("a") as file:
        file.write("a new line\n")
    receiver.stdout.readline()
    return 1e3 * (time.monotonic() - start)


def idle_percent(pid: int) -> float:
    schedstat = pathlib.Path(f"/proc/{pid}/schedstat")
    time.sleep(2)  # the last checkpoint is written
    before_ns = int(schedstat.read_text().split()[0])
    time.sleep(IDLE_SECONDS)
    return 100 * (int(schedstat.read_text().split()[0]) - before_ns) / (IDLE_SECONDS * 1e9)


def live(bench: Any) -> str:
    log = pathlib.Path(path("app.log"))
    log.touch()
    bench.broker.empty_queue()
    send = shlex.split(bench.tool(f"send -q {QUEUE} -l -f {log} --follow --checkpoint {path('live-checkpoint')}"))
    receive = shlex.split(bench.tool(f"receive -q {QUEUE} -W 60"))
    with subprocess.Popen(send, stderr=subprocess.DEVNULL) as sender, \
            subprocess.Popen(receive, stdout=subprocess.PIPE) as receiver:
        try:
            times = [latency_ms(log, receiver) for _ in range(101)][1:]
            idle = idle_percent(sender.pid)
        finally:
            sender.terminate()
            receiver.terminate()
    return str(table(["new lines", "ms to a consumer", "most", "CPU % when idle"],
                     [["--follow", statistics.median(times), max(times), f"{idle:.3f}"]]))


def follow(bench: Any) -> str:
    turns = bench.rounds(15)
    return f"{backlog(bench, turns)}\n\n{live(bench)}{bench.note(turns)}"
