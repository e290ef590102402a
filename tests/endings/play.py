#!/usr/bin/python3
# SPDX-License-Identifier: MIT
"""usage: play.py [-v] [PATTERN...]

Plays the cells of expected.md with the programs in PATH and the tests' broker, and prints those that fail.
A PATTERN is a regular expression for names such as "move Q T: Working, TERM". With -v, every cell is printed.
"""

import contextlib
import os
import re
import shlex
import signal
import subprocess
import sys
import tempfile
import time
import traceback
from collections import namedtuple
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from urllib.parse import urlsplit

import pika

sys.dont_write_bytecode = True
sys.path += [str(Path(__file__).resolve().parents[1] / folder) for folder in ("faults", "harness")]
from entry import enter_vhost  # noqa: E402
from kinds import KINDS, PATIENCE, wait_until  # noqa: E402
from phases import PhaseProxy  # noqa: E402

STOPS = {"TERM": signal.SIGTERM, "INT": signal.SIGINT, "-W": None}
# Seconds; the next is used only after a late run. They stay well below 10 s, after which a program may rightly give up
# on the silent proxy.
TIME_LIMITS = 3, *[6] * 15
MARGIN = 1.5  # seconds of -W that must remain when the phase is reached
PARALLEL = 24  # most cells wait for a time limit


class Cell(namedtuple("Cell", "command kind phase stop status")):
    def __str__(self):
        return f"{self.command}: {self.phase}, {self.stop}"


def read_table():
    text = Path(__file__).with_name("expected.md").read_text()
    head, *rows = ([cell.strip(" `") for cell in row.split("|")] for row in re.findall(r"^\| (.*)\|$", text, re.M))
    return [Cell(command, kind, phase, stop, status) for command, kind, *columns in rows
            for phase, column in zip(head[2:], columns, strict=True)
            for stop, status in zip(STOPS, column.split()) if status != "-"]


@contextlib.contextmanager
def running(kind, address, limit):
    words = [kind.names.get(word, word) for word in kind.command]
    if words[0] != "sandbox":
        words.insert(2 if words[0] in ("queue", "exchange", "spool") else 1, f"-W{limit}")
    url = urlsplit(os.environ["AMQP_URL"])
    url = url._replace(netloc=re.sub("[^@]+$", address, url.netloc))
    environment = dict(os.environ, AMQP_URL=url.geturl(), AMQP_MANAGEMENT_URL=f"http://{address}", no_proxy="*")
    with open(kind.folder / "stdout", "w") as stdout, open(kind.folder / "stderr", "w") as stderr:
        process = subprocess.Popen(words, stdin=kind.stdin, stdout=stdout, stderr=stderr,
                                   cwd=kind.folder, env=environment)
    try:
        yield process
    finally:
        process.kill()
        process.wait()


def await_reaction(process):
    """Input, a signal or a timer makes a process runnable, so one that sleeps again has seen it."""
    wait_until(lambda: process.poll() is not None or "State:\tS" in Path(f"/proc/{process.pid}/status").read_text())


def stop_in_phase(cell, kind, proxy, limit):
    """Returns the exit status, which is negative for a signal, and whether the run was late.

    A late run did not reach its phase well within its time limits, so the table does not state its status.
    """
    started = time.monotonic()
    with running(kind, proxy.address, 600 if STOPS[cell.stop] else limit) as process:
        wait_until(lambda: proxy.reached.is_set() or process.poll() is not None)
        await_reaction(process)
        late = not proxy.reached.is_set() and "timed out" in kind.text("stderr")
        if STOPS[cell.stop]:
            process.send_signal(STOPS[cell.stop])
        else:
            late |= time.monotonic() - started > limit - MARGIN
            if proxy.reached.is_set():
                with contextlib.suppress(subprocess.TimeoutExpired):
                    process.wait(proxy.connected_at + limit + 0.1 - time.monotonic())
        assert late or proxy.reached.is_set(), f"the phase was not reached: {kind.text('stderr')}"
        await_reaction(process)
        proxy.resumed.set()
        return process.wait(PATIENCE), late


def judge(cell, kind, status, late):
    shown = "sig" if -status == STOPS[cell.stop] else str(status)
    if shown != cell.status and not late:
        yield f"the status is {shown}, not {cell.status}"
    if status > 0 and not kind.text("stderr"):
        yield "the failure is not explained"
    if re.search("Sanitizer|runtime error", kind.text("stderr")):
        yield "a sanitizer has found an error"
    yield from kind.audit(status)


def play_once(cell, limit):
    with (tempfile.TemporaryDirectory(prefix="ending-") as folder,
          pika.BlockingConnection(pika.URLParameters(os.environ["AMQP_URL"])) as peer,
          contextlib.closing(KINDS[cell.kind](shlex.split(cell.command), Path(folder), peer.channel())) as kind,
          contextlib.closing(PhaseProxy(cell.phase, kind)) as proxy):
        status, late = stop_in_phase(cell, kind, proxy, limit)
        return list(judge(cell, kind, status, late)), kind.text("stderr"), late


def play(cell):
    """Returns what is wrong, the program's standard error, and the number of repeats."""
    for repeats, limit in enumerate(TIME_LIMITS):
        try:
            wrong, stderr, late = play_once(cell, limit)
        except Exception:
            return [traceback.format_exc(-1)], "", repeats
        if wrong or not late:
            return wrong, stderr, repeats
    return ["the phase was not reached within any time limit"], stderr, repeats


def main(arguments):
    signal.signal(signal.SIGINT, signal.default_int_handler)  # the programs would inherit an ignored SIGINT
    patterns, table = [word for word in arguments if word != "-v"] or [""], read_table()
    cells, failed, repeats = [], 0, []
    for pattern in patterns:
        cells += [cell for cell in table if re.search(pattern, str(cell))] or sys.exit(f"no cell matches {pattern}")
    with ThreadPoolExecutor(PARALLEL) as pool:
        for cell, (wrong, stderr, repeated) in zip(cells, pool.map(play, cells)):
            failed += bool(wrong)
            repeats.append(repeated)
            if wrong or "-v" in arguments:
                print(f"{cell}: {'; '.join(wrong) or cell.status}", *stderr.splitlines(), sep="\n    ", flush=True)
    print(f"{failed} of {len(cells)} cells failed; {sum(repeats)} late runs were repeated,",
          f"at most {max(repeats)} for one cell")
    return bool(failed)


if __name__ == "__main__":
    enter_vhost()
    sys.exit(main(sys.argv[1:]))
