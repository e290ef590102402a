# SPDX-License-Identifier: MIT
"""How the time to look through a queue grows with its length.

Each command is timed until the broker has requeued what stays, because that can take longer than the command itself.
"""

import shlex
from concurrent.futures import ThreadPoolExecutor, wait
from typing import Any, Callable

from broker import PATIENCE, QUEUE, script
from measure import Case, last_error, median, path, ratio, rounds, run, table
from moves import TARGET

COMMANDS: dict[str, tuple[str, Callable[[int], int]]] = {  # arguments, and how many of n messages stay
    "peek": (f"receive -q {QUEUE} --peek --until-empty -p 65535", lambda n: n),
    "--count-by": (f"receive -q {QUEUE} --peek --count-by .digit -p 65535", lambda n: n),
    "move the last 10": (f"move --filter '.following<10' {QUEUE} {TARGET}", lambda n: n - 10),
    "move every 10th": (f"move --filter .digit=7 {QUEUE} {TARGET}", lambda n: n - n // 10),
}


def until_requeued(bench: Any, command: str, count: int) -> Case:
    words, stays = COMMANDS[command]
    requeued = bench.tool(f"queue wait -W {10 * PATIENCE} --messages {stays(count)} {QUEUE}")
    return Case(f"{command} {count}", shlex.join(["sh", "-c", f"{bench.tool(words)} && {requeued}"]), count)


def fill_queue(bench: Any, kind: str, count: int) -> None:
    with open(path("digits"), "w") as file:
        file.writelines(f'{{"digit":{n % 10},"following":{n}}}\n' for n in reversed(range(count)))
    bench.broker.empty_queue(kind)
    run(Case("fill", bench.tool(f"send -l -q {QUEUE}"), stdin=path("digits")), bench.timed)


def compare(bench: Any, kind: str, few: int, turns: int) -> list[list[Any]]:
    def fill(case: Case) -> None:
        fill_queue(bench, kind, case.messages)
        bench.broker.queue("declare", TARGET)

    cases = [until_requeued(bench, command, count) for command in COMMANDS for count in (few, 10 * few)]
    rows = rounds(cases, turns, bench.timed, fill, lambda *_: bench.broker.queue("delete", "--force", TARGET),
                  warm=False)
    pairs = {command: (rows[f"{command} {few}"], rows[f"{command} {10 * few}"]) for command in COMMANDS}
    return [[f"{command}, {kind}", median(short, "wall"), median(long, "wall"), ratio(long, short, "wall")]
            for command, (short, long) in pairs.items()]


def peek(bench: Any) -> str:
    turns, few = bench.rounds(5), bench.scaled(6000) // 10 * 10
    rows = [row for kind in ("classic", "quorum") for row in compare(bench, kind, few, turns)]
    return f"{table(['seconds', f'{few:,} messages', f'{10 * few:,}', 'x'], rows)}{bench.note(turns)}"


def resident_mb(pid: int) -> float:
    with open(f"/proc/{pid}/status") as status:
        return next(int(line.split()[1]) for line in status if line.startswith("VmRSS:")) / 1024


def count_all(bench: Any, kind: str, count: int, broker_pid: int) -> list[Any]:
    fill_queue(bench, kind, count)
    bench.broker.expect_depth("fill", count)
    case = Case(kind, bench.tool(f"receive -q {QUEUE} --peek --until-empty --count-by .digit"), count)
    before = peak = resident_mb(broker_pid)
    with ThreadPoolExecutor() as pool:
        counting = pool.submit(run, case, bench.timed)
        while wait([counting], 0.1).not_done:
            peak = max(peak, resident_mb(broker_pid))
    row = counting.result()
    if row["failed"]:
        raise SystemExit(f"{kind}: {last_error()}")
    bench.broker.queue("delete", "--force", "-W", str(10 * PATIENCE), QUEUE)  # behind the requeueing
    return [kind, row["rss"], round(before), round(peak)]


def scan(bench: Any) -> str:
    """Needs a broker on this machine that scripts/broker controls."""
    count, pid = bench.scaled(1_000_000), script("ctl", "eval", "list_to_integer(os:getpid()).").stdout.strip()
    if not pid.isdigit():
        return "The broker's memory cannot be read without BROKER_CTL."
    heads = [f"--count-by, {count:,} messages", "client MB", "broker MB before", "at its peak"]
    rows = [count_all(bench, kind, count, int(pid)) for kind in ("classic", "quorum")]
    return f"{table(heads, rows)}{bench.note(1)}"
