# SPDX-License-Identifier: MIT
"""The bodies that --multiline sends, joined with newlines, are its input.

usage: multiline.py STEPS

Writers to pipes and to rotated files pause anywhere in a line, also for longer than the sender waits, and senders are
suspended, ended and restarted. Only SIGKILL may repeat lines of a file. RMQ_SEED repeats the choices.
"""

import concurrent.futures
import gzip
import itertools
import os
import pathlib
import random
import re
import signal
import subprocess
import sys
import time

sys.path.append(os.path.join(os.path.dirname(os.path.abspath(__file__)), "..", "harness"))
from entry import enter_vhost  # noqa: E402

SEED = int(os.environ.get("RMQ_SEED", random.randrange(1 << 30)))
PATTERN = r"^\d{4}-"
MAX_MESSAGE = 2000
TIMEOUT = 120


class Scenario:
    def __init__(self, name):
        self.name, self.queue = name, f"{name}.{os.getpid()}"
        self.random = random.Random(f"{SEED} {name}")
        self.directory = pathlib.Path(name).absolute()
        self.directory.mkdir()
        self.numbers = itertools.count()
        self.written = b""
        self.senders = []
        subprocess.run(["queue", "declare", self.queue], check=True, stdout=subprocess.DEVNULL)

    def start(self, *options, stdin=None):
        with (self.directory / f"errors-{len(self.senders)}").open("w") as errors:
            self.senders.append(subprocess.Popen(
                ["send", "-q", self.queue, "-l", "--multiline", PATTERN, "--max-message", str(MAX_MESSAGE),
                 "--app-id", str(len(self.senders)), "--window", self.random.choice(["1", "1000"]), *options],
                stdin=stdin, stderr=errors))

    def stop(self, sig):
        self.senders[-1].send_signal(sig)
        self.await_end(-sig)

    def await_end(self, status):
        self.senders[-1].send_signal(signal.SIGCONT)
        assert self.senders[-1].wait(TIMEOUT) == status, self.name

    def write(self, file, text):
        assert file.write(text) == len(text)
        self.written += text

    def numbered_line(self):
        start = self.random.choice([b"2026-", b"\tat ", b"\tat ", b"nul\0\xff"])
        return b"%s%06d%s\n" % (start, next(self.numbers), self.random.choice([b"", b"", b"\r", b"x" * 700]))

    def write_lines(self, file):
        """The first write has a whole number, because a follower tells files apart by their content."""
        text = self.numbered_line()
        for _ in range(self.random.randrange(8)):
            text += self.numbered_line() if self.random.random() < 0.8 else b"\n"
        cut = self.random.randrange(len(b"2026-000000"), len(text) + 1)
        for piece in text[:cut], text[cut:]:
            self.write(file, piece)
            if self.senders and self.random.random() < 0.2:
                self.senders[-1].send_signal(self.random.choice([signal.SIGSTOP, signal.SIGCONT]))
            time.sleep(2.2 if self.random.random() < 0.01 else self.random.uniform(0, 0.03))

    def arrived(self):
        """For each sender, its bodies with a newline after each."""
        bodies = [[] for _ in self.senders]
        output = subprocess.check_output(["receive", "-q", self.queue, "--until-empty", "-F", r"%{app_id} %s\x01"])
        for message in output.split(b"\x01")[:-1]:
            sender, body = message.split(b" ", 1)
            assert len(body) <= MAX_MESSAGE, f"{self.name}: {len(body)} bytes"
            assert not any(re.match(PATTERN.encode(), line) for line in body.split(b"\n")[1:]), f"{self.name}: {body}"
            bodies[int(sender)].append(body + b"\n")
        assert any(body.count(b"\n") > 1 for body in itertools.chain(*bodies)), f"{self.name}: nothing was joined"
        return bodies

    def run(self, steps):
        try:
            self.play(steps)
        finally:
            self.senders[-1].kill()
        bodies = self.arrived()
        (self.directory / "written").write_bytes(self.written)
        for number, sent in enumerate(bodies):
            (self.directory / f"sent-{number}").write_bytes(b"".join(sent))
        self.check(bodies)
        lines = self.written.count(b"\n")
        return f"{self.name}: {len(self.senders)} senders, {lines} lines, {sum(map(len, bodies))} messages"


class Pipe(Scenario):
    """Senders take turns at one pipe. They are stopped between lines, because -l drops half a line too."""

    def start_reading(self, pipe):
        self.start("--reject-file", self.directory / f"rejects-{len(self.senders)}", stdin=pipe)

    def play(self, steps):
        reader, writer = os.pipe()
        with open(writer, "wb", buffering=0) as file:
            self.start_reading(reader)
            for _ in range(steps):
                self.write_lines(file)
                if self.random.random() < 0.04:
                    self.stop(signal.SIGTERM)
                    self.start_reading(reader)
        self.await_end(0)

    def check(self, bodies):
        kept = b""
        for number, sent in enumerate(bodies):
            rejects = self.directory / f"rejects-{number}"
            kept += b"".join(sent) + (rejects.read_bytes() if rejects.exists() else b"")
        assert kept == self.written, f"{self.name}: differs at {len(os.path.commonprefix([kept, self.written]))}"


class Log(Scenario):
    """Rotated between two lines, which is often inside a message."""

    def follow(self, how):
        name = "app-*.log" if self.name == "glob" else "app.log"
        self.start("-f", self.directory / name, "--follow=" + how, "--checkpoint", self.directory / "state")

    def catch_up(self):
        self.follow("once")
        self.await_end(0)

    def rotate(self, live, step):
        """Returns the file to write to next."""
        rotated = self.directory / f"app.log.20260131-{step:06}"
        if self.name == "glob":
            return self.directory / f"app-{step + 1:06}.log"
        if self.name == "copytruncate":
            rotated.write_bytes(live.read_bytes())
            os.truncate(live, 0)
            return live
        live.rename(rotated)
        if self.name == "compress":
            pathlib.Path(f"{rotated}.gz").write_bytes(gzip.compress(rotated.read_bytes()))
            rotated.unlink()
        return live

    def play(self, steps):
        live = self.directory / ("app-000000.log" if self.name == "glob" else "app.log")
        with live.open("ab", buffering=0) as file:
            self.write_lines(file)
        self.catch_up()
        self.follow("forever")
        for step in range(steps):
            with live.open("ab", buffering=0) as file:
                self.write_lines(file)
            if self.random.random() < 0.08:
                live = self.rotate(live, step)
            if self.random.random() < 0.05:
                self.stop(self.random.choice([signal.SIGTERM, signal.SIGKILL]))
                self.follow("forever")
        self.stop(signal.SIGTERM)
        self.catch_up()

    def check(self, bodies):
        """Each sender goes on where the last one ended, or after SIGKILL at any boundary of its messages."""
        offsets = {0}
        for number, (sender, sent) in enumerate(zip(self.senders, bodies)):
            starts = {offset for offset in offsets if self.written.startswith(b"".join(sent), offset)}
            assert starts, f"{self.name}: sender {number} did not send what follows one of {sorted(offsets)}"
            ends = list(itertools.accumulate(map(len, sent), initial=0))
            ends = ends if sender.returncode == -signal.SIGKILL else ends[-1:]
            offsets = {start + end for start in starts for end in ends}
        assert len(self.written) in offsets, f"{self.name}: ends at {max(offsets)} of {len(self.written)}"


def main(steps):
    print("RMQ_SEED", SEED, file=sys.stderr)
    scenarios = [Pipe("pipe-1"), Pipe("pipe-2"), *map(Log, ["rename", "copytruncate", "compress", "glob"])]
    with concurrent.futures.ThreadPoolExecutor(len(scenarios)) as pool:
        print(*pool.map(lambda scenario: scenario.run(steps), scenarios), sep="\n")


if __name__ == "__main__":
    enter_vhost()
    main(int(sys.argv[1]))
