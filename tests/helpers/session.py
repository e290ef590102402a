#!/usr/bin/python3
# SPDX-License-Identifier: MIT
"""Do what a page says, in terminals, and see whether they show what it says.

usage: session.py PAGE [SECTION]

PAGE is Markdown. A block of commands between ```sh and ``` is a terminal; "# => TEXT" in it is a line that it shows,
"..." in that is anything. A block must exit with 0, unless it has a line such as "# => (exit status 1)".
A program that announces that it waits stays until the section ends, and gets a Ctrl+C then.
Standard error is on the terminal too, so a block without such lines is one that shows nothing; only the notice of a
created queue or exchange and the summary of a sender or worker may be left out. Files that the page speaks of are
in the working directory.
"""

import os
import pty
import re
import signal
import sys
import threading
import time
import tty

SHOWN = "# => "
PROGRESS = r"\r([0-9]+ [a-z]+,|waiting: )[^\r\n]*\r(\r *\r)?"  # where it takes longer than a second
CREATED = r"[a-z_ -]+: created (queue|exchange) '.*'"  # depends on what ran before, so a page may omit it
SUMMARY = r"[a-z_ -]+: sent [0-9]+ (byte|message)s? to .*"
TOTALS = r"(rmq )?(worker|rpc[-_]server?): [0-9]+ jobs? succeeded, .*\n"  # can follow a job's unfinished line
STATUS = r"\(exit status ([0-9]+)\)"
PATIENCE = 20


def sections_of_markdown(text):
    """[(title, [block])], a block being lines."""
    sections, block = [("", [])], None
    for line in text.splitlines():
        if line.startswith("```"):
            if line == "```sh":
                block = []
                sections[-1][1].append(block)
            else:
                block = None
        elif block is not None:
            block.append(line)
        elif line.startswith("#"):
            sections.append((line.lstrip("# "), []))
    return sections


class Terminal:
    def __init__(self, lines):
        self.commands = "\n".join(line for line in lines if not line.startswith(SHOWN))
        self.wanted = [line[len(SHOWN):].strip() for line in lines if line.startswith(SHOWN)]
        stated = re.fullmatch(STATUS, self.wanted[-1]) if self.wanted else None
        self.wanted_status = int(stated[1]) if stated else 0
        if stated:
            self.wanted.pop()
        self.output = b""
        self.status = None
        self.pid, self.master = pty.fork()
        if self.pid == 0:
            tty.setraw(1)  # no \r before \n
            os.environ["LC_ALL"] = "C.UTF-8"  # pages show trees as a UTF-8 terminal draws them
            os.execvp("bash", ["bash", "-c", self.commands])
        self.reader = threading.Thread(target=self.read, daemon=True)
        self.reader.start()

    def read(self):
        while True:
            try:
                data = os.read(self.master, 65536)
            except OSError:  # Linux's way to say that nobody has the other end any more
                return
            if not data:
                return
            self.output += data

    def ended(self):
        if self.status is None:
            pid, status = os.waitpid(self.pid, os.WNOHANG)
            if pid != 0:
                self.status = os.waitstatus_to_exitcode(status)
                self.reader.join(5)
        return self.status is not None

    def shown(self):
        text = re.sub("\x1b\\[[0-9;]*m", "", self.output.decode(errors="replace"))  # jq is colourful
        text = re.sub(PROGRESS, "", text)
        text = re.sub(TOTALS, lambda totals: totals[0] if totals[0].strip() in self.wanted else "", text)
        lines = [line.strip() for line in text.splitlines()]
        return [line for line in lines if line in self.wanted or not re.fullmatch(f"{CREATED}|{SUMMARY}", line)]

    def is_right(self):
        shown = self.shown()
        return len(shown) == len(self.wanted) and all(
            re.fullmatch(re.escape(wanted).replace(r"\.\.\.", ".*"), line)
            for wanted, line in zip(self.wanted, shown))

    def interrupt(self):
        if not self.ended():
            os.kill(-self.pid, signal.SIGINT)


def await_that(condition, seconds):
    end = time.monotonic() + seconds
    while not condition():
        if time.monotonic() > end:
            return False
        time.sleep(0.02)
    return True


def is_set_up(terminal):
    """It has ended, or says that it waits."""
    return terminal.ended() or any("Waiting for" in line or " at once: " in line for line in terminal.shown())


def complaint(terminal, what):
    listing = [f"{what}:", terminal.commands, "-- should show:", *terminal.wanted, "-- shows:", *terminal.shown()]
    return "\n".join(listing)


def play(title, blocks):
    """What is wrong, or nothing."""
    staying = []
    print(f"== {title}")
    for lines in blocks:
        print("\n".join(lines))
        terminal = Terminal(lines)
        await_that(lambda: is_set_up(terminal), 3 * PATIENCE)  # pylint: disable=cell-var-from-loop
        staying.append(terminal)
        if terminal.ended() and (terminal.status != terminal.wanted_status or not terminal.is_right()):
            return complaint(terminal, f"this ends with {terminal.status}")
    return end_all(staying)


def end_all(terminals):
    wrong = None
    for terminal in terminals:
        if not await_that(terminal.is_right, PATIENCE):
            wrong = wrong or complaint(terminal, "this is not so")
    time.sleep(0.1)  # for what nobody expects
    for terminal in terminals:
        if not terminal.is_right():
            wrong = wrong or complaint(terminal, "this is too much")
        terminal.interrupt()
    for terminal in terminals:
        if not await_that(terminal.ended, PATIENCE):
            os.kill(-terminal.pid, signal.SIGKILL)
            wrong = wrong or complaint(terminal, "this does not end")
    return wrong


def main():
    page = sys.argv[1]
    with open(page, encoding="utf-8") as file:
        text = file.read()
    sections = sections_of_markdown(text)
    played = 0
    for title, blocks in sections:
        if not blocks or (len(sys.argv) > 2 and sys.argv[2] not in title):
            continue
        wrong = play(title, blocks)
        if wrong:
            sys.exit(wrong)
        played += 1
    if played == 0:
        sys.exit(f"{page} has no commands")


if __name__ == "__main__":
    main()
