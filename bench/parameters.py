# SPDX-License-Identifier: MIT
"""The cost of worker --env, with three fields of a JSON body of 1 kB."""

import json
from typing import Any

from broker import QUEUE
from measure import Case, median, path, ratio, rounds, run, table

OPTIONS = {"worker": "", "worker --env": "--env file=.file --env width=.size.w --env tenant=.tenant"}
BODY = {"file": "photos/17.jpg", "size": {"w": 320, "h": 200},
        **{f"attribute{n}": "x" * 20 for n in range(24)}, "tenant": "acme"}


def parameters(bench: Any) -> str:
    turns, count = bench.rounds(15), bench.scaled(1000)
    with open(path("parameters"), "w") as file:
        file.write(f"{json.dumps(BODY)}\n" * count)

    def fill(_: Case) -> None:
        bench.broker.empty_queue()
        run(Case("fill", bench.tool(f"send -l -q {QUEUE}"), stdin=path("parameters")), bench.timed)

    cases = [Case(name, bench.tool(f"worker -q {QUEUE} -c {count} {options} {bench.peer('tick')}"), count)
             for name, options in OPTIONS.items()]
    rows = rounds(cases, turns, bench.timed, fill, warm=False)
    base = rows["worker"]
    cells = [[name, median(r, "rate"), ratio(r, base, "rate"), median(r, "us"), ratio(r, base, "us")]
             for name, r in rows.items()]
    return f"{table(['three fields of 1 kB', 'a second', 'x', 'CPU us each', 'x'], cells)}{bench.note(turns)}"
