# SPDX-License-Identifier: MIT
"""Numbered lines are written, rotated in many ways side by side, and sent by --follow.

usage: follow_rotation.py ROTATIONS BROKER-KILLS

Senders are stopped and restarted at random; with BROKER-KILLS above 0 also by SIGKILL. RMQ_SEED repeats the choices.
"""

import collections
import concurrent.futures
import datetime
import grp
import gzip
import json
import os
import pathlib
import pwd
import random
import shutil
import signal
import subprocess
import sys
import threading
import time

from killed_broker import BROKER, PEACE, connect

SEED = int(os.environ.get("RMQ_SEED", random.randrange(1 << 30)))
BROKER_UP = threading.Event()
MODES = {
    "create": ["create"],
    "copytruncate": ["copytruncate"],
    "dateext": ["create", "dateext", "dateformat -%Y%m%d-%s"],
    "compress": ["create", "compress"],
    "delaycompress": ["nocreate", "compress", "delaycompress"],
    "copytruncate-compress": ["copytruncate", "compress"],
    "olddir-glob": ["create", "compress", "delaycompress", "olddir old"],
    "olddir": ["create", "olddir old"],
    "lz4": ["create", "compress", f"compresscmd {shutil.which('lz4')}", "compressext .gz"],
}
GLOBS = {"olddir-glob": "{,old/}app.log*", "dated": "logs/app-*.log", "numbered": "logs/*.log",
         "kubelet": "logs/*.log*"}
LOGGERS = {"svlogd": ["svlogd", "."], "s6-log": ["s6-log", "-b", "s16384", "n1000", "./"]}
WITH_GAPS = ("olddir", "lz4")


def line(number):
    """64 bytes: a line that crossed a page could be cut by logrotate's own copy."""
    return b"%09d %s\n" % (number, b"x" * 53)


def content_of(path):
    data = path.read_bytes()
    if path.suffix != ".gz":
        return data
    return gzip.decompress(data) if data.startswith(b"\x1f\x8b") else subprocess.check_output(["lz4", "-d"], input=data)


class Run:
    """One sender process."""

    def __init__(self, log, how):
        self.confirmed_before = log.checkpointed()
        self.killed = self.lost_broker = self.warned = self.missed = False
        self.errors = log.directory / f"errors-{len(log.runs)}"
        with self.errors.open("w") as errors:
            self.process = subprocess.Popen(
                ["send", "-q", log.queue, "-l", "-f", log.directory / GLOBS.get(log.mode, log.path),
                 "--follow=" + how, "--checkpoint", log.state, "--app-id", str(len(log.runs))], stderr=errors)

    def stop(self, sig):
        assert self.process.poll() is None, self.errors.read_text()
        self.killed = sig == signal.SIGKILL
        self.process.send_signal(sig)
        self.process.wait(PEACE)


class Log:
    """Rotated by logrotate."""

    def __init__(self, mode, with_kills):
        self.mode, self.with_kills = mode, with_kills
        self.random = random.Random(f"{SEED} {mode}")
        self.queue = f"{mode}.{os.getpid()}"
        self.directory = pathlib.Path(mode).absolute()
        self.directory.mkdir(0o755)
        self.path, self.state, self.config = (self.directory / name for name in ("app.log", "checkpoint", "config"))
        self.prepare()
        self.written = self.rotations = 0
        self.runs = []
        subprocess.run(["queue", "declare", self.queue], check=True, stdout=subprocess.DEVNULL)
        self.catch_up()

    def prepare(self):
        (self.directory / "old").mkdir(0o755)
        owner = f"su {pwd.getpwuid(os.getuid()).pw_name} {grp.getgrgid(os.getgid()).gr_name}"
        self.config.write_text("\n".join([f'"{self.path}" {{', "rotate 1000", owner, *MODES[self.mode], "}\n"]))
        self.config.chmod(0o644)
        if self.mode in WITH_GAPS:
            self.path.touch()

    def checkpointed(self):
        files = json.loads(self.state.read_text())["files"] if self.state.exists() else []
        return {int(bytes.fromhex(file["head"])[:9]) + i for file in files for i in range(file["lines"])}

    def catch_up(self):
        run = Run(self, "once")
        self.runs.append(run)
        status = run.process.wait(PEACE)
        errors = run.errors.read_text()
        run.missed = status == 1 and "may have been missed" in errors
        assert status == 0 or (run.missed and self.mode in WITH_GAPS), errors

    def write_line(self, file):
        """In two parts, in the modes in which logrotate cannot separate them."""
        self.written += 1
        text = line(self.written)
        cut = 0 if {"copytruncate", "compress", "lz4"} & {*self.mode.split("-")} else self.random.randrange(len(text))
        file.write(text[:cut])
        time.sleep(0.002)
        file.write(text[cut:])

    def disturb(self):
        if self.runs[-1].process.returncode is not None:
            self.runs.append(Run(self, "forever"))
        elif self.random.random() < 0.7:
            self.runs[-1].stop(signal.SIGKILL if self.with_kills else signal.SIGTERM)

    def write_for(self, file, seconds):
        end = time.monotonic() + seconds
        while time.monotonic() < end:
            self.write_line(file)
            if self.random.random() < 0.004:
                self.disturb()

    def rotate(self):
        """The writer goes on during the rotation and reopens late. A name of dateext is unique for a second."""
        with self.path.open("ab", buffering=0) as file:
            self.write_line(file)
            self.write_for(file, 1.1 if self.mode == "dateext" else self.random.uniform(0, 1.5))
            logrotate = subprocess.Popen(["logrotate", "-f", "-s", self.directory / "status", self.config])
            while logrotate.poll() is None:
                self.write_line(file)
            assert logrotate.returncode == 0
            self.write_for(file, self.random.uniform(0, 0.1))

    def work(self, rotations, broker_kills):
        self.disturb()
        try:
            while self.rotations < rotations or not broker_kills.done():
                self.rotate()
                self.rotations += 1
                if self.rotations % 3 == 0:
                    BROKER_UP.wait(30)  # leaves the processor to a broker that is starting
            if self.runs[-1].process.returncode is None:
                self.runs[-1].stop(signal.SIGTERM)
            self.catch_up()
        finally:
            self.runs[-1].process.kill()

    def in_files(self):
        texts = (content_of(path) for path in self.directory.rglob("app.log*"))
        return {int(text[:9]) for content in texts for text in content.splitlines()}

    def arrived(self):
        """For each line, the runs that sent it."""
        senders = collections.defaultdict(list)
        output = subprocess.check_output(["receive", "-q", self.queue, "--until-empty", "-F", r"%{app_id} %s\n"])
        for message in output.splitlines(keepends=True):
            run, text = message.split(b" ", 1)
            assert text == line(int(text[:9])), f"{self.mode}: torn line {text}"
            senders[int(text[:9])].append(int(run))
        return {number: [self.runs[i] for i in sorted(runs)] for number, runs in senders.items()}

    def check_gaps(self, lost, arrived):
        """A gap is reported by the run that sent the line before it, or by a later one."""
        for number in lost - {number + 1 for number in lost}:
            first = self.runs.index(arrived[number - 1][0]) if number - 1 in arrived else 0
            assert any(run.warned for run in self.runs[first:]), f"{self.mode}: lost {sorted(lost)} in silence"

    def check_missed(self):
        """The last run exits with 1 if, and only if, it warns of a possible gap."""
        last = self.runs[-1]
        errors = last.errors.read_text()
        warned = any(words in errors for words in ("be missing", "cannot be recovered", "not sent"))
        assert last.missed == warned, f"{self.mode}: {errors}"

    def check(self):
        for run in self.runs:
            errors = run.errors.read_text()
            run.warned = "warning" in errors
            assert self.mode in WITH_GAPS or not run.warned, f"{self.mode}: {errors}"
            assert errors.count("still trying") <= 1, f"{self.mode}: {errors}"
            run.lost_broker = self.with_kills and "connecting again" in errors
        expected, arrived = self.in_files(), self.arrived()
        assert expected
        self.check_gaps(expected - set(arrived), arrived)
        self.check_missed()
        for number, runs in arrived.items():
            for first, second in zip(runs, runs[1:]):
                explained = first.lost_broker or (first.killed and first is not second)
                assert explained and number not in second.confirmed_before, f"{self.mode}: {number} came twice"
        print(f"{self.mode}: {self.rotations} rotations, {len(self.runs)} runs, {len(expected)} lines,",
              sum(len(runs) - 1 for runs in arrived.values()), "duplicates,", len(expected - set(arrived)), "in gaps")


class OwnRotation(Log):
    """Rotated without logrotate, in ways that keep every line."""

    def prepare(self):
        (self.directory / "logs").mkdir()

    def in_files(self):
        return set(range(1, self.written + 1))

    def write_to(self, file):
        self.write_line(file)
        self.write_for(file, self.random.uniform(0, 1.5))


class NewNames(OwnRotation):
    """The writer starts a new file each time, and may point a link at it."""

    def rotate(self):
        day = datetime.date(2026, 12, 30) + datetime.timedelta(self.rotations)
        name = f"logs/{self.rotations + 8}.log" if self.mode == "numbered" else f"logs/app-{day}.log"
        with (self.directory / name).open("ab", buffering=0) as file:
            if self.mode == "link":
                subprocess.run(["ln", "-sfn", name, self.path], check=True)
            self.write_to(file)


class Kubelet(OwnRotation):
    """Compresses the previous rotation through a temporary name. The container restarts in every third round."""

    def rotate(self):
        live = self.directory / f"logs/{self.rotations // 3}.log"
        with live.open("ab", buffering=0) as file:
            self.write_to(file)
            if self.rotations % 3 == 2:
                return
            for rotated in list(live.parent.glob(f"{live.name}.*[0-9]")):
                with gzip.open(f"{rotated}.tmp", "wb") as archive:
                    for text in rotated.read_bytes().splitlines(keepends=True):
                        archive.write(text)
                        archive.flush()
                        self.write_for(file, 0.001)
                os.rename(f"{rotated}.tmp", f"{rotated}.gz")
                rotated.unlink()
            live.rename(f"{live}.20260131-{self.rotations:06}")
            self.write_line(file)


class Edited(OwnRotation):
    def rotate(self):
        with self.path.open("ab", buffering=0) as file:
            self.write_to(file)
        backup = self.path.rename(self.path.with_name("app.log~"))
        with backup.open("rb") as old, self.path.open("wb", buffering=0) as new:
            shutil.copyfileobj(old, new, 1000)
        backup.unlink()


class Logger(OwnRotation):
    """The logger rotates by size, and is restarted between the rounds."""

    def prepare(self):
        self.path = self.directory / "current"
        self.config.write_text("s16384\nn1000\n")
        subprocess.run(LOGGERS[self.mode], cwd=self.directory, stdin=subprocess.DEVNULL, check=True)

    def rotate(self):
        with subprocess.Popen(LOGGERS[self.mode], cwd=self.directory, stdin=subprocess.PIPE, bufsize=0) as logger:
            self.write_to(logger.stdin)
        assert logger.returncode == 0


def kill_broker(times):
    choices = random.Random(SEED)
    for _ in range(times):
        time.sleep(choices.uniform(2, 4))  # a queue that is younger may not survive
        subprocess.run([BROKER, "kill"], check=True, stdout=subprocess.DEVNULL)
        BROKER_UP.clear()
        subprocess.run([BROKER, "start"], stdout=subprocess.DEVNULL)  # on a busy machine it stops waiting too soon
        connect().close()
        BROKER_UP.set()


def main(rotations, kills):
    print("RMQ_SEED", SEED, file=sys.stderr)
    BROKER_UP.set()
    layouts = {Log: MODES, NewNames: ["link", "dated", "numbered"], Edited: ["editor"], Logger: LOGGERS,
               Kubelet: ["kubelet"]}
    logs = [layout(mode, kills > 0) for layout, modes in layouts.items() for mode in modes]
    with concurrent.futures.ThreadPoolExecutor(len(logs) + 1) as pool:
        killer = pool.submit(kill_broker, kills)
        for job in [killer] + [pool.submit(log.work, rotations, killer) for log in logs]:
            job.result()
    for log in logs:
        log.check()


if __name__ == "__main__":
    main(int(sys.argv[1]), int(sys.argv[2]))
