#!/usr/bin/python3
# SPDX-License-Identifier: MIT
"""Run a scan through a relay, and run a shell command just after the scan has started.

usage: arrivals.py SHELL-COMMAND SCAN...

A scan starts with the first count that it requests after its first message.  The answer is held back while the
command runs.  A scan also counts while it waits for that message, and such a request could cross it.  So the message
is passed on only together with one of those answers, when no request is in flight.
"""

import os
import socket
import subprocess
import sys
from collections.abc import Iterator
from typing import BinaryIO

from relay import Relay, frames, in_background

QUEUE_DECLARE_OK, DELIVER, GET_OK = (50, 11), (60, 60), (60, 71)


class Arrivals(Relay):
    def __init__(self, command: str) -> None:
        super().__init__(os.environ["AMQP_URL"])
        self.command = command

    def replies(self, stream: BinaryIO) -> Iterator[bytes]:
        delivered, counts, pending = False, 0, b""
        for method, frame in frames(stream):
            delivered = delivered or method in (DELIVER, GET_OK)
            if delivered and method == QUEUE_DECLARE_OK:
                counts += 1
                if counts == 2:
                    subprocess.run(self.command, shell=True, check=True)
            pending += frame
            if counts > 0 or not delivered:
                yield pending
                pending = b""


def main(command: str, *scan: str) -> int:
    relay, listener = Arrivals(command), socket.create_server(("127.0.0.1", 0))
    in_background(relay.serve, listener)
    return subprocess.call(scan, env={**os.environ, "AMQP_URL": relay.url_through(listener)})


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]))
