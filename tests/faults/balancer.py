#!/usr/bin/python3
# SPDX-License-Identifier: MIT
"""usage: balancer.py HOST:PORT...

A load balancer that connects each client to the first of these addresses that answers. Prints its port.
"""

import contextlib
import select
import socket
import sys
import threading


def connect():
    for address in sys.argv[1:]:
        host, port = address.rsplit(":", 1)
        with contextlib.suppress(OSError):
            return socket.create_connection((host, int(port)))
    raise ConnectionRefusedError


def relay(client):
    with contextlib.suppress(OSError), client, connect() as server:
        while True:
            for source in select.select([client, server], [], [])[0]:
                data = source.recv(65536)
                if not data:
                    return
                (server if source is client else client).sendall(data)


with socket.create_server(("127.0.0.1", 0)) as listener:
    print(listener.getsockname()[1], flush=True)
    while True:
        threading.Thread(target=relay, args=(listener.accept()[0],), daemon=True).start()
