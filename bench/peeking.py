# SPDX-License-Identifier: MIT
"""How the time to look through a queue grows with its length.

Each command is timed until the broker has requeued what stays, because that can take longer than the command itself.
"""

import shlex
from typing import Any, Callable

from broker import PATIENCE, QUEUE
from measure import Case, median, path, ratio, rounds, run, table
from moves import TARGET

COMMANDS: dict[str, tuple[str, Callable[[int], int]]] = {  # arguments, and how many of n messages stay
    "peek": (f"receive -q {QUEUE} --peek --until-empty -p 65535", lambda n: n),
    "--count-by": (f"receive -q {QUEUE} --peek --count-by .digit -p 65535", lambda n: n),
    "move the last 10": (f"move --filter '.following<10' {QUEUE} {TARGET}", lambda n: n - 10),
    "move every 10th": (f"move --filter .digit=7 {QUEUE} {TARGET}", lambda n: n - n // 10),
}


def until_requeued(bench: Any, command: str, count: int) -> Case:
    words, stays = COMMANDS[command]
    wait = bench.tool(f"queue wait -W {10 * PATIENCE} --messages {stays(count)} {QUEUE}")
    return Case(f"{command} {count}", shlex.join(["sh", "-c", f"{bench.tool(words)} && {wait}"]), count)


def compare(bench: Any, kind: str, few: int, turns: int) -> list[list[Any]]:
    def fill(case: Case) -> None:
        with open(path("digits"), "w") as file:
            file.writelines(f'{{"digit":{n % 10},"following":{n}}}\n' for n in reversed(range(case.messages)))
        bench.broker.empty_queue(kind)
        bench.broker.queue("declare", TARGET)
        run(Case("fill", bench.tool(f"send -l -q {QUEUE}"), stdin=path("digits")), bench.timed)

    cases = [until_requeued(bench, command, count) for command in COMMANDS for count in (few, 10 * few)]
    rows = rounds(cases, turns, bench.timed, fill, lambda *_: bench.broker.queue("delete", TARGET), warm=False)
    pairs = {command: (rows[f"{command} {few}"], rows[f"{command} {10 * few}"]) for command in COMMANDS}
    return [[f"{command}, {kind}", median(short, "wall"), median(long, "wall"), ratio(long, short, "wall")]
            for command, (short, long) in pairs.items()]


def peek(bench: Any) -> str:
    turns, few = bench.rounds(5), bench.scaled(6000) // 10 * 10
    rows = [row for kind in ("classic", "quorum") for row in compare(bench, kind, few, turns)]
    return f"{table(['seconds', f'{few:,} messages', f'{10 * few:,}', 'x'], rows)}{bench.note(turns)}"
