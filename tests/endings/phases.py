# SPDX-License-Identifier: MIT
"""A proxy that keeps one program in one phase of its run, and reports when the program has got there."""

import contextlib
import socket
import struct
import threading
import time

import proxy

EXCHANGE_CLASS, QUEUE_CLASS = 40, 50


class Answers(proxy.Silence):
    """The broker's frames on one connection, without those that the phase withholds or delays."""

    def __init__(self, owner, client):
        self.owner, self.client, self.rest, self.muted = owner, client, b"", False

    def keeps(self, frame):
        """Forwards each frame by itself, so that those before a delayed one arrive."""
        kind, channel = struct.unpack_from(">BH", frame)
        method = struct.unpack_from(">HH", frame, 7) if kind == proxy.METHOD else (0, 0)
        owner = self.owner
        if owner.phase == "Declaring" and method[0] in (EXCHANGE_CLASS, QUEUE_CLASS):
            self.muted = True
        if (self.muted and channel) or (owner.phase == "Unconfirmed" and method in owner.kind.confirms):
            owner.reached.set()
        elif owner.phase == "Working" and method in owner.kind.progress:
            self.pass_progress(frame)
        else:
            self.send(frame)
        return True

    def pass_progress(self, frame):
        owner = self.owner
        owner.steps += 1
        if owner.steps > owner.kind.steps_before_stop:
            owner.reached.set()
            owner.resumed.wait()
        self.send(frame)
        if owner.kind.idles:
            owner.reached.set()

    def send(self, frame):
        with contextlib.suppress(OSError):  # the program has ended
            self.client.sendall(frame)


class PhaseProxy:
    """`reached` is set in the phase. Set `resumed` to release the frames that the phase Working delays."""

    def __init__(self, phase, kind):
        self.phase, self.kind = phase, kind
        self.reached, self.resumed = threading.Event(), threading.Event()
        self.steps = 0
        self.connected_at = None  # time of the first connection; the program's -W has begun by then
        self.listener = socket.create_server(("127.0.0.1", 0))
        self.address = "127.0.0.1:%d" % self.listener.getsockname()[1]
        self.clients = []
        threading.Thread(target=self.serve, daemon=True).start()

    def serve(self):
        with self.listener, contextlib.suppress(OSError):  # close() interrupts accept()
            while True:
                self.handle(self.listener.accept()[0])

    def handle(self, client):
        self.connected_at = self.connected_at or time.monotonic()
        self.clients.append(client)
        if self.phase not in ("Refusing", "Silent"):
            proxy.connect(client, Answers(self, client))
            return
        client.recv(4096)
        if self.phase == "Refusing":
            client.close()
        if self.phase == "Silent" or len(self.clients) > 1:  # only a program that tries again stays in Refusing
            self.reached.set()

    def close(self):
        self.resumed.set()
        with contextlib.suppress(OSError):
            self.listener.shutdown(socket.SHUT_RDWR)
        for client in self.clients:
            client.close()
