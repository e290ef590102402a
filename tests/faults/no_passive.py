# SPDX-License-Identifier: MIT
"""A proxy to the broker of AMQP_URL that clears the passive flag of declarations.  Prints its port.

For a user without the configure permission, any broker then behaves like RabbitMQ 4.2.6 and 4.3.0.
"""

import contextlib
import os
import socket
import struct
import threading
import urllib.parse

METHOD = 1
STRINGS_BEFORE_FLAGS = {(40, 10): 2, (50, 10): 1}  # exchange.declare, queue.declare


def clear_passive(payload):
    if strings := STRINGS_BEFORE_FLAGS.get(struct.unpack_from(">HH", payload)):
        position = 6
        for _ in range(strings):
            position += 1 + payload[position]
        payload[position] &= ~1


def forward_requests(client, broker):
    with contextlib.suppress(OSError), client.makefile("rb") as stream:
        broker.sendall(stream.read(8))
        while header := stream.read(7):
            kind, _, size = struct.unpack(">BHI", header)
            payload = bytearray(stream.read(size + 1))
            if kind == METHOD:
                clear_passive(payload)
            broker.sendall(header + payload)
        broker.shutdown(socket.SHUT_WR)


def forward_replies(client, broker):
    with contextlib.suppress(OSError):
        while data := broker.recv(65536):
            client.sendall(data)
        client.shutdown(socket.SHUT_WR)


url = urllib.parse.urlsplit(os.environ["AMQP_URL"])
listener = socket.create_server(("127.0.0.1", 0))
print(listener.getsockname()[1], flush=True)
while True:
    ends = listener.accept()[0], socket.create_connection((url.hostname, url.port or 5672))
    for forward in forward_requests, forward_replies:
        threading.Thread(target=forward, args=ends, daemon=True).start()
