#!/usr/bin/python3
# SPDX-License-Identifier: MIT
"""Run a command through a relay to the broker of AMQP_URL, and interrupt it at its Nth delivery or confirm.

usage: interrupt.py term|pause|cut N COMMAND...    send SIGTERM, send SIGUSR1 twice, or cut its connections
       interrupt.py offline 0 COMMAND...           refuse every connection

Exits with the command's status.
"""

import contextlib
import itertools
import os
import signal
import socket
import struct
import subprocess
import sys
import threading
import urllib.parse

METHOD_FRAME = 1
COUNTED_METHODS = {(60, 60), (60, 71), (60, 80)}  # basic.deliver, basic.get-ok, basic.ack
PAUSE_SECONDS = 0.4


def in_background(function, *arguments):
    threading.Thread(target=function, args=arguments, daemon=True).start()


def shut_down(connection, how):
    with contextlib.suppress(OSError):
        connection.shutdown(how)


class Relay:
    def __init__(self, action, at, child):
        self.action, self.at, self.child = action, at, child
        self.counter = itertools.count(1)
        self.sockets = []

    def serve(self, listener, address):
        while True:
            client, broker = listener.accept()[0], socket.create_connection(address)
            for end in client, broker:
                end.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
                self.sockets.append(end)
            in_background(self.forward_requests, client, broker)
            in_background(self.forward_frames, broker, client)

    def forward_requests(self, client, broker):
        with contextlib.suppress(OSError):
            while data := client.recv(65536):
                broker.sendall(data)
        shut_down(broker, socket.SHUT_WR)

    def forward_frames(self, broker, client):
        with contextlib.suppress(OSError, struct.error), broker.makefile("rb") as frames:
            while header := frames.read(7):
                kind, _, size = struct.unpack(">BHI", header)
                payload = frames.read(size + 1)
                counted = kind == METHOD_FRAME and struct.unpack_from(">HH", payload) in COUNTED_METHODS
                if counted and next(self.counter) == self.at:
                    getattr(self, self.action)()
                client.sendall(header + payload)
        shut_down(client, socket.SHUT_WR)

    def term(self):
        self.child.terminate()

    def pause(self):
        self.child.send_signal(signal.SIGUSR1)
        threading.Timer(PAUSE_SECONDS, self.child.send_signal, [signal.SIGUSR1]).start()

    def cut(self):
        for end in list(self.sockets):
            shut_down(end, socket.SHUT_RDWR)


def main(action, at, *command):
    url = urllib.parse.urlsplit(os.environ["AMQP_URL"])
    listener = socket.socket()
    listener.bind(("127.0.0.1", 0))
    credentials = "".join(url.netloc.rpartition("@")[:2])
    os.environ["AMQP_URL"] = url._replace(netloc=f"{credentials}127.0.0.1:{listener.getsockname()[1]}").geturl()
    if action == "offline":
        return subprocess.call(command)
    listener.listen()
    child = subprocess.Popen(command)
    in_background(Relay(action, int(at), child).serve, listener, (url.hostname, url.port or 5672))
    status = child.wait()
    return status if status >= 0 else 128 - status


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]))
