# SPDX-License-Identifier: MIT
"""A proxy that acts as a narrow or unsteady link to the broker of AMQP_URL, and records what crosses it."""

import contextlib
import math
import os
import select
import socket
import struct
import threading
import time
from collections import Counter, deque
from urllib.parse import urlsplit

import proxy

TUNE_OK, QOS, CONSUME, PUBLISH, GET_OK = (10, 31), (60, 10), (60, 20), (60, 40), (60, 71)
TICK = 0.1  # seconds of data in each piece; shorter ones cost more CPU time
BUFFER, SEGMENT = 65536, 1400  # bytes


def short_string(frame, offset):
    return frame[offset + 1:offset + 1 + frame[offset]]


class Methods(proxy.Silence):
    """Passes each method frame of one direction to a function, and stops after one for which that returns true."""

    def __init__(self, note):
        self.note, self.rest, self.stopped = note, b"", False

    def size(self):
        return 8 if self.rest.startswith(b"AMQP") else super().size()

    def keeps(self, frame):
        if frame[0] == proxy.METHOD and not self.stopped:
            self.stopped = self.note(struct.unpack_from(">HH", frame, 7), frame)
        return not self.stopped

    def passable(self, data):
        """The part of the data before the frame at which it has stopped."""
        withheld = self(data)
        return data[:max(0, len(data) - len(withheld) - len(self.rest))] if self.stopped else data


class Connection(proxy.Connection):
    def __init__(self, link, client, broker):
        super().__init__(client, broker, Methods(self.note), Methods(self.note))
        self.link, self.carried, self.publishes = link, Counter(), 0
        self.qos, self.prefetch_of = {}, {}  # by channel, and by consumer tag
        self.cut_at = math.inf
        self.broken = self.carried_message = False

    def note(self, method, frame):
        link, channel = self.link, frame[1:3]
        if method == TUNE_OK:
            link.heartbeats.append(struct.unpack_from(">H", frame, 17)[0])
        elif method == QOS and not frame[17]:
            self.qos[channel] = struct.unpack_from(">H", frame, 15)[0]
        elif method == CONSUME:
            self.prefetch_of[short_string(frame, 14 + frame[13])] = self.qos.get(channel, 0)
        elif method == proxy.CONSUME_OK:
            link.subscribed.set()
        elif method == proxy.DELIVER:
            link.prefetches.append(self.prefetch_of.get(short_string(frame, 11), 0))
            link.redelivered += frame[20 + frame[11]]  # after the consumer tag and the delivery tag
        elif method == PUBLISH:
            self.publishes += 1
        if method in (proxy.DELIVER, GET_OK, PUBLISH):
            self.carried_message = True
            self.cut_at = min(self.cut_at, time.monotonic() + link.words.get("cut-secs", math.inf))
            link.first_message_at = link.first_message_at or time.monotonic()
        return self.publishes >= link.words.get("cut-publishes", math.inf) and method == PUBLISH and link.may_cut()

    def copy(self, source, target, methods):
        with contextlib.suppress(OSError):
            for data in self.paced(source, methods is self.requests and "tunnel" in self.link.words):
                if self.broken:
                    return
                self.forward(data, target, methods)
            if not self.broken:
                target.shutdown(socket.SHUT_WR)
            return
        if not self.broken:
            self.cut()

    def paced(self, source, unbounded):
        """Yields each piece when it is due, and nothing in each idle tick. Reads no faster unless it is unbounded."""
        rate, delay = self.link.rate, self.link.words.get("delay", 0)
        pieces, free_at, is_open, poll = deque(), 0, True, select.poll()
        poll.register(source, select.POLLIN)
        while is_open or pieces:
            now = time.monotonic()
            due = pieces[0][0] if pieces else now + (TICK if "cut-secs" in self.link.words else 60)
            read_at = math.inf if not is_open else now if unbounded else free_at
            if due <= now:
                yield pieces.popleft()[1]
            elif read_at > now:
                time.sleep(min(due, read_at) - now)
            elif poll.poll((due - now) * 1000):
                data = source.recv(int(min(BUFFER, rate * TICK)))
                free_at = max(free_at, time.monotonic() - TICK) + len(data) / rate
                pieces.append((max(free_at, time.monotonic()) + delay, data))
                is_open = bool(data)
            else:
                yield b""

    def forward(self, data, target, methods):
        link, direction = self.link, "up" if methods is self.requests else "down"
        size = min(len(data), link.words.get("cut-bytes", math.inf) - self.carried[direction])
        if "cut-text" in link.words:
            size = len(data[:size].partition(link.words["cut-text"].encode())[0])
        cuts = (size < len(data) or time.monotonic() >= self.cut_at) and link.may_cut()
        data = methods.passable(data[:size] if cuts else data)
        target.sendall(data)
        self.carried[direction] += len(data)
        link.quiet = max(link.quiet, time.monotonic() - self.heard)
        if data and direction == "up":
            self.heard = time.monotonic()
        if (cuts or methods.stopped) and not self.broken:
            self.fail()

    def fail(self):
        link, self.broken = self.link, True
        link.cut_times.append(time.monotonic())
        if "recovers" in link.words:
            link.rate = math.inf
        if link.may_cut() or not {"dead", "half-open"} & set(link.words):
            self.cut()
        elif "half-open" in link.words:
            self.ends[0].shutdown(socket.SHUT_RDWR)


class Link:
    """`words` is the column Link of expected.md. If it is `shaped` elsewhere, the rate is not limited here."""

    def __init__(self, words, shaped):
        self.words, self.rate = words, math.inf if shaped else words.get("rate", math.inf)
        self.connections, self.connect_times, self.cut_times, self.heartbeats, self.prefetches = [], [], [], [], []
        self.subscribed, self.first_message_at, self.redelivered, self.quiet = threading.Event(), None, 0, 0
        self.listener = self.narrow_socket()
        self.listener.bind(("" if shaped else "127.0.0.1", 0))
        self.listener.listen()
        self.address = "127.0.0.1:%d" % self.listener.getsockname()[1]
        threading.Thread(target=self.serve, daemon=True).start()

    def narrow_socket(self):
        """With loopback's large segments, the peer's send buffer would grow to megabytes and hide the back-pressure."""
        end = socket.socket()
        for option in socket.SO_RCVBUF, socket.SO_SNDBUF:
            end.setsockopt(socket.SOL_SOCKET, option, int(min(BUFFER, max(4096, self.rate * TICK))))
        if "rate" in self.words:
            end.setsockopt(socket.IPPROTO_TCP, socket.TCP_MAXSEG, SEGMENT)
        end.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        return end

    def serve(self):
        url = urlsplit(os.environ["AMQP_URL"])
        with self.listener, contextlib.suppress(OSError):  # close() interrupts accept()
            while True:
                client, broker = self.listener.accept()[0], self.narrow_socket()
                broker.connect((url.hostname, url.port or 5672))
                self.connect_times.append(time.monotonic())
                for connection in self.connections:
                    if connection.broken and "dead" in self.words:
                        connection.cut()  # The broker would take a minute to notice.
                self.connections.append(Connection(self, client, broker))
                self.connections[-1].start()

    def may_cut(self):
        return len(self.cut_times) < self.words.get("cuts", math.inf)

    def facts(self):
        carried = sum((connection.carried for connection in self.connections), Counter())
        pauses = [min((at - cut for at in self.connect_times if at > cut), default=0) for cut in self.cut_times]
        facts = {"connections": sum(connection.carried_message for connection in self.connections),
                 "cuts": len(self.cut_times), "pause": round(max(pauses, default=0), 1),
                 "up": carried["up"], "down": carried["down"], "quiet": round(self.quiet, 1),
                 "redelivered": self.redelivered}
        for name, values in ("heartbeat", self.heartbeats), ("prefetch", self.prefetches):
            if values:
                facts |= {f"first-{name}": values[0], f"last-{name}": values[-1],
                          f"min-{name}": min(values), f"max-{name}": max(values)}
        return facts

    def close(self):
        with contextlib.suppress(OSError):
            self.listener.shutdown(socket.SHUT_RDWR)
        for connection in self.connections:
            connection.cut()
