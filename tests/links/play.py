#!/usr/bin/python3
# SPDX-License-Identifier: MIT
"""Plays the cells of expected.md with the programs in PATH and the tests' broker, and prints those that fail."""

import argparse
import contextlib
import operator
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
from concurrent.futures import ProcessPoolExecutor, as_completed
from pathlib import Path
from urllib.parse import urlsplit

import pika

HERE = Path(__file__).resolve().parent
sys.dont_write_bytecode = True
sys.path += [str(HERE.parent / folder) for folder in ("faults", "endings", "harness")]
from entry import enter_vhost  # noqa: E402
from kinds import wait_until  # noqa: E402
from link import Link  # noqa: E402
from messages import Messages  # noqa: E402

STAGGER = 0.4  # seconds between the starts of two cells
SETTLING_TIME = 15  # further seconds before a cell with a short -W, which a broker busy with set-ups would use up
REQUEUE_TIME = 15  # seconds for which a missing message is awaited
COMPARISONS = {"=": operator.eq, "!=": operator.ne, "<": operator.lt, ">": operator.gt,
               "<=": operator.le, ">=": operator.ge,
               "~": lambda text, pattern: re.search(pattern, text),
               "!~": lambda text, pattern: not re.search(pattern, text)}


class Cell(namedtuple("Cell", "case command given link event expected")):
    def __str__(self):
        return f"{self.case}: {self.command}"


def read_table():
    rows = re.findall(r"^\| ([a-z].*)\|$", (HERE / "expected.md").read_text(), re.M)
    return [Cell(*(column.strip(" `").replace(r"\|", "|") for column in re.split(r"(?<!\\)\|", row))) for row in rows]


def value_of(text):
    if not (number := re.fullmatch(r"(\d+)(\.\d+)?([kM]?)", text)):
        return text
    return float(text) if number[2] else int(number[1]) * {"": 1, "k": 1000, "M": 1000000}[number[3]]


def words_of(column):
    parts = (word.partition("=") for word in shlex.split(column))
    return {name: value_of(value) if equals else True for name, equals, value in parts}


def sizes_of(column):
    return [value_of(size) for count, size in re.findall(r"\b(\d+)x(\w+)", column) for _ in range(int(count))]


class Run(contextlib.ExitStack):
    """The program of a cell, and the reader of its output."""

    def __init__(self, cell, messages, link, options):
        super().__init__()
        self.event, self.folder, self.link = words_of(cell.event), messages.folder, link
        names = messages.names | {"HANDLER": str(HERE / "handler"), "DIRECT": os.environ["AMQP_URL"]}
        wrapper = options.wrapper.format(link.words["rate"]) if options.wrapper and "rate" in link.words else ""
        url = urlsplit(os.environ["AMQP_URL"])
        url = url._replace(netloc=re.sub("[^@]+$", link.address, url.netloc))
        stdin, self.stdout, stderr = (self.enter_context(open(self.folder / name, mode))
                                      for name, mode in (("F", "r"), ("stdout", "w"), ("stderr", "w")))
        self.started, self.stopped, self.limit = time.monotonic(), None, options.limit
        self.process = self.spawn([*shlex.split(wrapper), "sh", "-c", 'echo $$ >pid; exec "$@"', "sh",
                                   *(names.get(word, word) for word in shlex.split(cell.command))],
                                  stdin=stdin, stdout=subprocess.PIPE if "reader" in self.event else self.stdout,
                                  stderr=stderr, env=dict(os.environ, AMQP_URL=url.geturl()))

    def spawn(self, words, **arguments):
        process = self.enter_context(subprocess.Popen(words, cwd=self.folder, start_new_session=True, **arguments))
        self.callback(lambda: process.poll() is None and os.killpg(process.pid, signal.SIGKILL))
        return process

    def is_running(self):
        return self.process.poll() is None and time.monotonic() < self.started + self.limit

    def signal(self, number):
        """Goes to the program, and not to its wrapper."""
        if self.process.poll() is None:
            os.kill(int((self.folder / "pid").read_text()), number)

    def finish(self):
        """Brings about the cell's event, and returns the facts of the program's end."""
        if "reader" in self.event:
            with self.process.stdout as pipe:
                reader = self.spawn(["sh", "-c", self.event["reader"]], stdin=pipe, stdout=self.stdout)
        while self.is_running():
            since = self.link.first_message_at
            if "TERM" in self.event and since and not self.stopped and time.monotonic() >= since + self.event["TERM"]:
                self.stopped = time.monotonic()
                self.signal(signal.SIGTERM)
            time.sleep(0.2)
        seconds = time.monotonic() - (self.stopped or self.link.first_message_at or self.started)
        status = self.process.poll()
        self.signal(signal.SIGKILL)
        self.process.wait()
        if "reader" in self.event and status is not None:
            wait_until(lambda: reader.poll() is not None)
        return {"status": "none" if status is None else 128 - status if status < 0 else status,
                "seconds": round(seconds, 1), "stderr": (self.folder / "stderr").read_text(errors="replace")}


def failed_checks(cell, facts):
    checks = shlex.split(cell.expected) + ["status!=none", "stderr!~Sanitizer|runtime error"]
    if not any(check.startswith("lost") for check in checks):
        checks.append("lost=0")
    if "--until-done" in cell.command and facts["status"] == 0:
        checks.append("done=all")
    for check in dict.fromkeys(checks):
        name, comparison, text = re.fullmatch(r"([\w-]+)([<>!]?[=~]|[<>])(.*)", check).groups()
        value = text if "~" in comparison else len(sizes_of(cell.given)) if text == "all" else value_of(text)
        if name not in facts or not COMPARISONS[comparison](facts[name], value):
            yield check


def facts_of(cell, options):
    parameters, link_words = pika.URLParameters(os.environ["AMQP_URL"]), words_of(cell.link)
    parameters.heartbeat, parameters.socket_timeout, parameters.stack_timeout = 0, 60, 60
    with (tempfile.TemporaryDirectory(prefix="link-") as folder,
          pika.BlockingConnection(parameters) as peer,
          contextlib.closing(Messages(words_of(cell.given), sizes_of(cell.given), shlex.split(cell.command),
                                      Path(folder), peer)) as messages):
        messages.prepare()
        with (contextlib.closing(Link(link_words, options.wrapper and "rate" in link_words)) as link,
              Run(cell, messages, link, options) as run):
            messages.publish(link, run.is_running)
            facts = run.finish() | link.facts()
        deadline = time.monotonic() + REQUEUE_TIME
        while True:
            facts |= messages.facts()
            if time.monotonic() > deadline or not any(re.match("lost|left", c) for c in failed_checks(cell, facts)):
                return facts
            time.sleep(1)


def play(cell, options, delay):
    """Returns whether the cell has failed, and its report."""
    time.sleep(delay + SETTLING_TIME * bool(re.search(r"-W \d\b", cell.command)))
    try:
        facts = facts_of(cell, options)
        wrong = " ".join(failed_checks(cell, facts))
    except Exception:
        return True, f"{cell}: {traceback.format_exc()}"
    stderr = facts.pop("stderr").splitlines()
    return bool(wrong), "\n    ".join([f"{cell}: {'FAILED ' + wrong if wrong else 'ok'}",
                                       " ".join(f"{name}={value}" for name, value in facts.items()),
                                       *(stderr if len(stderr) <= 12 else [*stderr[:6], "...", *stderr[-6:]])])


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("patterns", nargs="*", default=[""], metavar="PATTERN",
                        help='a regular expression for names such as "stop: move Q T"')
    parser.add_argument("-v", action="store_true", help="print every cell")
    parser.add_argument("--limit", type=float, default=240, metavar="SECS", help="kill a program after this time")
    parser.add_argument("--wrapper", metavar="COMMAND",
                        help="run the programs under this command, which limits the rate to {} in place of the proxy")
    options, table = parser.parse_args(), read_table()
    for pattern in options.patterns:
        any(re.search(pattern, str(cell)) for cell in table) or sys.exit(f"no cell matches {pattern}")
    cells = [cell for cell in table if any(re.search(pattern, str(cell)) for pattern in options.patterns)]
    failures = 0
    with ProcessPoolExecutor(len(cells)) as pool:  # As threads, all proxies would wait while one cell is busy.
        for future in as_completed(pool.submit(play, cell, options, STAGGER * n) for n, cell in enumerate(cells)):
            failed, report = future.result()
            failures += failed
            if failed or options.v:
                print(report, flush=True)
    print(f"{failures} of {len(cells)} cells failed")
    return bool(failures)


if __name__ == "__main__":
    enter_vhost()
    sys.exit(main())
