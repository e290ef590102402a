#!/usr/bin/python3
# SPDX-License-Identifier: MIT
"""Runs the commands of peer.py without importing pika for each. Prints its loopback port.

A request is the number of words, the broker's URL and the words, each ended by NUL. The reply is an error message,
which is empty after success, a NUL, and the command's output. Each request has its own process and AMQP connection.
"""

import io
import os
import socketserver
import sys

import peer


class Handler(socketserver.BaseRequestHandler):
    def handle(self):
        request = b""
        while b"\0" not in request or request.count(b"\0") < int(request.partition(b"\0")[0]) + 2:
            if not (more := self.request.recv(65536)):
                return
            request += more
        sys.stdout = io.TextIOWrapper(io.BytesIO(), "utf-8", write_through=True)
        error = ""
        try:
            peer.run(*map(os.fsdecode, request.split(b"\0")[1:-1]))
        except SystemExit as failure:
            error = str(failure)
        self.request.sendall(os.fsencode(error) + b"\0" + sys.stdout.buffer.getvalue())


class Server(socketserver.ForkingTCPServer):
    request_queue_size = 64


"localhost".encode("idna")  # Load the codec that getaddrinfo() needs before forking.
with Server(("127.0.0.1", 0), Handler) as server:
    print(server.server_address[1], flush=True)
    server.serve_forever()
