#!/usr/bin/python3
# SPDX-License-Identifier: MIT
"""Run a scan through a relay, and run a shell command just after the scan has started.

usage: arrivals.py SHELL-COMMAND SCAN...

A scan starts with the first count that it requests after its first message.  The answer is held back while the
command runs.  A scan also counts while it waits for that message, and such a request could cross it.  So the message
is passed on only together with one of those answers, when no request is in flight.
"""

import contextlib
import os
import socket
import struct
import subprocess
import sys
import threading
from urllib.parse import urlsplit

METHOD_FRAME = 1
QUEUE_DECLARE_OK, DELIVER, GET_OK = (50, 11), (60, 60), (60, 71)


def forward_requests(client: socket.socket, broker: socket.socket) -> None:
    with contextlib.suppress(OSError):
        while data := client.recv(65536):
            broker.sendall(data)
    with contextlib.suppress(OSError):
        broker.shutdown(socket.SHUT_WR)


def forward_replies(client: socket.socket, broker: socket.socket, command: str) -> None:
    delivered, counts, pending = False, 0, b""
    with contextlib.suppress(OSError), broker.makefile("rb") as frames:
        while header := frames.read(7):
            kind, _, size = struct.unpack(">BHI", header)
            payload = frames.read(size + 1)
            method = struct.unpack_from(">HH", payload) if kind == METHOD_FRAME else None
            delivered = delivered or method in (DELIVER, GET_OK)
            if delivered and method == QUEUE_DECLARE_OK:
                counts += 1
                if counts == 2:
                    subprocess.run(command, shell=True, check=True)
            pending += header + payload
            if counts > 0 or not delivered:
                client.sendall(pending)
                pending = b""
        client.shutdown(socket.SHUT_WR)


def serve(server: socket.socket, address: tuple[str, int], command: str) -> None:
    while True:
        client, broker = server.accept()[0], socket.create_connection(address)
        for end in client, broker:
            end.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        threading.Thread(target=forward_requests, args=(client, broker), daemon=True).start()
        threading.Thread(target=forward_replies, args=(client, broker, command), daemon=True).start()


def main(command: str, *scan: str) -> int:
    url = urlsplit(os.environ["AMQP_URL"])
    server = socket.create_server(("127.0.0.1", 0))
    threading.Thread(target=serve, args=(server, (url.hostname, url.port or 5672), command), daemon=True).start()
    login = "".join(url.netloc.rpartition("@")[:2])
    relayed = url._replace(netloc=f"{login}127.0.0.1:{server.getsockname()[1]}")
    return subprocess.call(scan, env={**os.environ, "AMQP_URL": relayed.geturl()})


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]))
