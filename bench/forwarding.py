# SPDX-License-Identifier: MIT
"""worker --forward beside a plain worker, and with a resident handler beside an asynchronous pika stage."""

from typing import Any

from broker import QUEUE
from cases import PYTHON
from measure import Case, have, median, path, ratio, rounds, run, say, table

TARGET = f"{QUEUE}.next"
PLAIN = "worker"  # begins the name of each case that forwards nothing


def commands(bench: Any, jobs: int) -> list[Case]:
    count = bench.scaled(2000)
    worker = bench.tool(f"worker -q {QUEUE} -P {jobs} -c {count}")
    return [Case(f"{PLAIN} -P {jobs} cat", f"{worker} cat", count),
            Case(f"--forward -P {jobs} cat", f"{worker} --forward {TARGET} cat", count)]


def handlers(bench: Any) -> list[Case]:
    count = bench.scaled(30000)
    worker = bench.tool(f"worker -q {QUEUE} -c {count} --resident --forward {TARGET}")
    return [Case("pika, asynchronous confirms", f"{PYTHON} pika-stage {QUEUE} {TARGET} {count}", count),
            Case("--forward --resident, Python", f"{worker} {PYTHON} resident-stage", count)]


def compare(bench: Any, cases: list[Case], turns: int) -> list[list[Any]]:
    """Each ratio is to the first case."""
    def fill(case: Case) -> None:
        """Jobs from work-publish have ids, so the worker pays for deriving the new ones."""
        with open(path("jobs"), "w") as file:
            file.write(f"{'x' * 100}\n" * case.messages)
        bench.broker.empty_queue()
        bench.broker.queue("delete", "--force", TARGET)
        bench.broker.queue("declare", "--queue-type", "classic", TARGET)
        run(Case("fill", bench.tool(f"work-publish -l -q {QUEUE}"), stdin=path("jobs")), bench.timed)

    def check(case: Case, _: Any) -> None:
        bench.broker.expect_depth(case.name, 0)
        forwarded = int(bench.broker.queue("stat", TARGET).split()[1])
        if forwarded != case.messages and not case.name.startswith(PLAIN):
            say(f"{case.name}: {forwarded} forwarded, not {case.messages}")

    rows = rounds(cases, turns, bench.timed, fill, check, warm=False)
    base = rows[cases[0].name]
    return [[case.name, case.messages, median(rows[case.name], "rate"), ratio(rows[case.name], base, "rate"),
             median(rows[case.name], "us")] for case in cases]


def forward(bench: Any) -> str:
    turns = bench.rounds(9)
    pairs = [commands(bench, 1), commands(bench, 4)]
    if have("pika"):
        pairs.append(handlers(bench))
    try:
        cells = [row for pair in pairs for row in compare(bench, pair, turns)]
    finally:
        bench.broker.queue("delete", "--force", TARGET, check=False)
    head = ["a stage, bodies of 100 bytes", "jobs", "a second", "x", "CPU us each"]
    return f"{table(head, cells)}{bench.note(turns)}"
