# SPDX-License-Identifier: MIT
"""The broker that bench/run measures with, near or behind a delay, and the queue in the middle."""

import os
import re
import socket
import subprocess
import tempfile
import time
import urllib.parse

from measure import say

ROOT = os.path.dirname(os.path.dirname(os.path.abspath(__file__)))
QUEUE = "bench"
PATIENCE = 60


def script(*words):
    return subprocess.run([os.path.join(ROOT, "scripts", "broker"), *words], stdout=subprocess.PIPE,
                          stderr=subprocess.DEVNULL, text=True)


def start_broker(state: str) -> None:
    """Replaces the environment with one that names only the broker to measure with."""
    words = """. "$1/scripts/isolate.bash"
        isolate_with_notice "$1" run
        AMQP_URL=$("$1/scripts/broker" up --tls) || exit_without_broker run
        AMQP_URL=$AMQP_URL env -0"""
    result = subprocess.run(["bash", "-c", words, "bash", ROOT], stdout=subprocess.PIPE,
                            env={**os.environ, "BROKER_DIR": state})
    if result.returncode != 0:
        raise SystemExit(result.returncode)
    os.environ.clear()
    os.environb.update(entry.partition(b"=")[::2] for entry in result.stdout.split(b"\0") if entry)


class Broker:
    """A new one of scripts/broker that goes at the end, or with BROKER_BACKEND=url the one of AMQP_URL."""

    def __init__(self, build):
        self.build, self.link = build, None
        self.state = tempfile.TemporaryDirectory(prefix="rmq-tools-bench.")
        start_broker(os.path.join(self.state.name, "broker"))
        self.near = self.url = os.environ["AMQP_URL"]
        self.tls = script("tls-url").stdout.strip()  # empty if it has no such listener

    def end(self):
        self.delay(0)
        self.queue("delete", "--force", QUEUE, check=False)
        script("down")
        self.state.cleanup()

    def version(self):
        """The broker says it before anybody has logged in."""
        address = urllib.parse.urlsplit(self.near)
        with socket.create_connection((address.hostname, address.port or 5672), 10) as link:
            link.sendall(b"AMQP\0\0\x09\x01")
            start = link.recv(4096)
        found = re.search(rb"\x07versionS...(.)", start, re.S)
        return start[found.end():found.end() + found[1][0]].decode() if found else "?"

    def delay(self, ms):
        """From now on the broker is so far away; 0: near again."""
        if self.link:
            self.link.kill()
            self.link.wait()
        self.link, self.url = None, self.near
        if ms > 0:
            address = urllib.parse.urlsplit(self.near)
            self.link = subprocess.Popen([os.path.join(self.build, "bench", "delay"), str(ms), address.hostname,
                                          str(address.port or 5672)], stdout=subprocess.PIPE, text=True)
            login = address.netloc.rpartition("@")
            place = "%s%s127.0.0.1:%s" % (login[0], login[1], self.link.stdout.readline().strip())
            self.url = urllib.parse.urlunsplit(address._replace(netloc=place))
        os.environ["AMQP_URL"] = self.url

    def queue(self, *words, check=True):
        """What the program `queue` prints; it goes the near way."""
        command = [os.path.join(self.build, "bin", "queue"), *words]
        errors = None if check else subprocess.DEVNULL
        return subprocess.run(command, check=check, stdout=subprocess.PIPE, stderr=errors, text=True,
                              env={**os.environ, "AMQP_URL": self.near}).stdout

    def empty_queue(self, kind="classic"):
        self.queue("delete", "--force", QUEUE)
        self.queue("declare", "--queue-type", kind, QUEUE)

    def fill_queue(self, count, size, kind="classic"):
        self.empty_queue(kind)
        subprocess.run([os.path.join(self.build, "bench", "blast"), QUEUE, str(count), str(size)], check=True,
                       env={**os.environ, "AMQP_URL": self.near})

    def await_depth(self, count):
        """Did so many arrive? Who does not wait for confirms is done before they have."""
        end = time.monotonic() + PATIENCE
        while time.monotonic() < end:
            depth = int(self.queue("stat", QUEUE).split()[1])
            if depth >= count:
                return depth == count
            time.sleep(0.05)
        return False

    def expect_depth(self, name, count):
        if not self.await_depth(count):
            say("%s: %s in the queue, not %d" % (name, self.queue("stat", QUEUE).split()[1], count))
