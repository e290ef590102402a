# SPDX-License-Identifier: MIT
"""What each form of a filter costs beside "=", in a peek that selects almost nothing from one classic queue."""

import shlex
from typing import Any

from broker import PATIENCE, QUEUE
from measure import Case, median, path, ratio, rounds, run, table


def list_of_ids(count: int) -> str:
    """A filter for so many ids, of which only the first is in the queue."""
    with open(path(f"ids.{count}"), "w") as file:
        file.writelines(f"{-n}\n" for n in range(count))
    return f".id in @{path(f'ids.{count}')}"


def filters(bench: Any) -> str:
    turns, count = bench.rounds(7), bench.scaled(50_000)
    with open(path("orders"), "w") as file:
        file.writelines(f'{{"id":{n},"tenant":"acme","log":"GET /orders/x{n} {200 if n else 503} in 12ms"}}\n'
                        for n in range(count))
    bench.broker.empty_queue()
    run(Case("fill", bench.tool(f"send -l -q {QUEUE}"), stdin=path("orders")), bench.timed)
    forms = {"=": ".id=0", **{f"in, {n:,} ids": list_of_ids(n) for n in (10, 1000, 100_000)},
             "matches, on a path": r".log matches \b5\d\d\b", "matches, on the body": r"body matches \s5\d\d\b"}
    peek = bench.tool(f"receive -q {QUEUE} --peek --until-empty --filter")
    cases = bench.chosen([Case(name, f"{peek} {shlex.quote(form)}", count) for name, form in forms.items()])

    def await_requeue(_: Case) -> None:
        bench.broker.queue("wait", "-W", str(10 * PATIENCE), "--messages", str(count), QUEUE)

    rows = rounds(cases, turns, bench.timed, await_requeue)
    lines = [[name, median(row, "wall"), ratio(row, rows["="], "wall"), 1000 * median(row, "cpu"),
              ratio(row, rows["="], "cpu")] for name, row in rows.items()]
    return f"{table([f'{count:,} messages', 'seconds', 'x', 'CPU ms', 'x'], lines)}{bench.note(turns)}"
