#!/usr/bin/python3
# SPDX-License-Identifier: MIT
"""Runs the commands of peer.py without importing pika for each. Prints its loopback port.

A request is the number of words, the broker's URL and the words, each ended by NUL. The reply is an error message,
which is empty after success, a NUL, and the command's output. Each request has its own AMQP connection, and a
process to itself. Processes are reused, because a new one would cost more than most requests.
"""

import gc
import io
import os
import signal
import socket
import sys

import peer

BUSY, IDLE = b"-", b"+"


def answer(client):
    """Return whether the command has succeeded."""
    request = b""
    while b"\0" not in request or request.count(b"\0") < int(request.partition(b"\0")[0]) + 2:
        if not (more := client.recv(65536)):
            return False
        request += more
    sys.stdout = io.TextIOWrapper(io.BytesIO(), "utf-8", write_through=True)
    error = ""
    try:
        peer.run(*map(os.fsdecode, request.split(b"\0")[1:-1]))
    except SystemExit as failure:
        error = str(failure)
    client.sendall(os.fsencode(error) + b"\0" + sys.stdout.buffer.getvalue())
    return not error


def serve(server, states):
    """End at the first failure, which may have left a connection open."""
    while True:
        with server.accept()[0] as client:
            os.write(states, BUSY)
            if not answer(client):
                return
        gc.collect()
        os.write(states, IDLE)


def keep_one_idle(server):
    states, writer = os.pipe()
    idle = 0
    while True:
        if idle > 0:
            idle += 1 if os.read(states, 1) == IDLE else -1
        elif os.fork() > 0:
            idle += 1
        else:
            return serve(server, writer)


"localhost".encode("idna")  # Load the codec that getaddrinfo() needs before forking.
signal.signal(signal.SIGCHLD, signal.SIG_IGN)
listener = socket.create_server(("127.0.0.1", 0), backlog=64)
print(listener.getsockname()[1], flush=True)
keep_one_idle(listener)
