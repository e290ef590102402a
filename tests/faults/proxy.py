#!/usr/bin/python3
# SPDX-License-Identifier: MIT
"""Between clients and the broker of AMQP_URL; stopped by SIGSTOP it is a network that went away.

usage: proxy.py                 one connection, and no other one after it
       proxy.py --idle SECS     a load balancer: cuts every connection on which no byte went for this time
       proxy.py --delay SECS    a distant broker: what it says arrives at least this much later
       proxy.py --late-confirms SECS  a slow disk: delays what the broker says by this time if it has a confirm, and
                                prints a line on standard error for each delay
       proxy.py --silence CLASS.METHOD[@N]  of each connection: nothing of the channel on which the broker says this,
                                from the first or N-th time on
       proxy.py --poison TEXT   closes each connection, as a crash of the broker does, in place of a frame with this text
       proxy.py --reset TEXT    once, at a frame with this text: resets the client's side, and keeps the broker's open
       proxy.py --withhold TEXT drops each delivery whose body has this text, as a replica that lags would lack it
       proxy.py --lag TEXT      a replica that catches up: holds back the deliveries from the first whose body has this
                                text, until the broker has answered a cancel and then three counts; once per connection
       proxy.py --product NAME/VERSION  the broker reports these; an empty part is left out
       proxy.py --amqproxy SECS greets as AMQProxy, and sends heartbeats only after so long a silence of the client
       proxy.py --stall CLASS.METHOD[@N][:SECS]  of each connection: delays the client (2 s) when it says this for the
                                first or about the N-th time, and prints "stalling" on standard error
       proxy.py --outage CLASS.METHOD[@N][:SECS]  once: cuts the connection at that point, and stalls new ones so long
       proxy.py --ignore TEXT   the broker ignores arguments with this in their name, as RabbitMQ 3.9 does a stream offset
       proxy.py --refuse-dlx CODE  the broker refuses every dead-letter exchange with this reply code; from 500 on,
                                it closes the connection
       proxy.py --quorum refuse|ignore  as a cluster without a majority: the declaration of a quorum queue closes the
                                connection with an internal error, or is never answered
       proxy.py --rate BYTES    a thin link: each connection carries so many bytes a second in each direction
       proxy.py --trace FILE    appends "subscribed" for each subscription, "rejected" for each basic.reject,
                                "acked" for each basic.ack, "deleted" for each queue.delete,
                                "returned N" for each delivery count or redelivered flag, which counts as 1, and
                                "requeued again" when the client requeues a delivery whose count is above 0
Prints its port.
"""

import contextlib
import os
import socket
import struct
import sys
import threading
import time
import urllib.parse

METHOD, HEADER, HEARTBEAT = 1, 2, 8
CONNECTION_OPEN_OK, CHANNEL_CLOSE, CONSUME_OK, DELIVER = (10, 41), (20, 40), (60, 21), (60, 60)
CONNECTION_CLOSE = 10, 50
CANCEL_OK = 60, 31
QUEUE_DECLARE_OK, QUEUE_DELETE, ACK, REJECT, NACK = (50, 11), (50, 40), (60, 80), (60, 90), (60, 120)


class HalfOpen(Exception):
    pass


class Connection:
    def __init__(self, client, broker, answers, requests):
        self.ends = client, broker
        self.heard = time.monotonic()
        self.answers, self.requests = answers, requests
        self.abandoned = False

    def start(self):
        client, broker = self.ends
        broker.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)  # what a stall held back arrives together
        threading.Thread(target=self.copy, args=(broker, client, self.answers), daemon=True).start()
        threading.Thread(target=self.copy, args=(client, broker, self.requests), daemon=True).start()

    def copy(self, source, target, keep):
        try:
            while data := source.recv(getattr(keep, "piece", 65536)):
                self.heard = time.monotonic()
                target.sendall(keep(data))
            if not self.abandoned:
                target.shutdown(socket.SHUT_WR)
        except HalfOpen as last:
            self.abandoned = True
            target.sendall(last.args[0])
            target.shutdown(socket.SHUT_WR)
            threading.Event().wait()
        except OSError:
            if not self.abandoned:
                self.cut()

    def cut(self):
        for end in self.ends:
            try:
                end.shutdown(socket.SHUT_RDWR)
            except OSError:
                pass

    def watch(self, idle):
        while (left := self.heard + idle - time.monotonic()) > 0:
            time.sleep(left)
        self.cut()


def delay(seconds):
    def delayed(data):
        time.sleep(float(seconds))
        return data
    return delayed


class Silence:
    """Of the frames of the broker all before the n-th of one method, and then none of its channel."""

    def __init__(self, text):
        method, _, number = text.partition("@")
        self.method = tuple(int(part) for part in method.split("."))
        self.left = int(number or 1)
        self.channel = None
        self.rest = b""

    def __call__(self, data):
        passed = b""
        self.rest += data
        while (size := self.size()) <= len(self.rest):
            if not self.keeps(self.rest[:size]):
                passed += self.rest[:size]
            self.rest = self.rest[size:]
        return passed

    def size(self):
        return 8 + struct.unpack_from(">I", self.rest, 3)[0] if len(self.rest) >= 7 else 8

    def keeps(self, frame):
        kind, channel = struct.unpack_from(">BH", frame)
        if kind == METHOD and struct.unpack_from(">HH", frame, 7) == self.method:
            self.left -= 1
            if self.left == 0:
                self.channel = channel
        return kind != HEARTBEAT and channel == self.channel


class LateConfirms(Silence):
    def __init__(self, seconds: str) -> None:
        self.seconds, self.rest, self.has_confirm = float(seconds), b"", False

    def keeps(self, frame: bytes) -> bool:
        self.has_confirm |= frame[0] == METHOD and struct.unpack_from(">HH", frame, 7) == ACK
        return False

    def __call__(self, data: bytes) -> bytes:
        self.has_confirm = False
        passed = super().__call__(data)
        if self.has_confirm:
            print("delayed", file=sys.stderr, flush=True)
            time.sleep(self.seconds)
        return passed


def internal_error(text):
    close = struct.pack(f">HHH{len(text) + 1}pHH", 10, 50, 541, text, 0, 0)
    return struct.pack(">BHI", METHOD, 0, len(close)) + close + b"\xce"


class Poison(Silence):
    """The frames of the broker before the first that has the text, and then connection.close."""

    def __init__(self, text):
        self.text, self.rest, self.closed = text.encode(), b"", False

    def keeps(self, frame):
        self.closed = self.closed or self.text in frame
        return self.closed

    def __call__(self, data):
        was_closed, passed = self.closed, super().__call__(data)
        if self.closed == was_closed:
            return passed
        return passed + internal_error(b"INTERNAL_ERROR")


class Reset(Poison):
    """The frames before the first that has the text."""

    done = False

    def __call__(self, data):
        if Reset.done:
            return data
        passed = Silence.__call__(self, data)
        if self.closed:
            Reset.done = True
            raise HalfOpen(passed)
        return passed


class Withhold(Silence):
    def __init__(self, text):
        self.text, self.rest, self.content = text.encode(), b"", b""

    def __call__(self, data):
        passed = b""
        self.rest += data
        while (size := self.size()) <= len(self.rest):
            frame, self.rest = self.rest[:size], self.rest[size:]
            self.content += frame
            if frame[0] == HEADER or (frame[0] == METHOD and struct.unpack_from(">HH", frame, 7) == DELIVER):
                continue
            passed += self.choose(self.content, frame)
            self.content = b""
        return passed

    def choose(self, frames, last):
        return b"" if self.text in last else frames


class Lag(Withhold):
    def __init__(self, text):
        super().__init__(text)
        self.held, self.cancelled, self.counts_left = b"", False, 3

    def choose(self, frames, last):
        method = frames[0] == METHOD and struct.unpack_from(">HH", frames, 7)
        if method == DELIVER and self.counts_left > 0 and (self.held or self.text in last):
            self.held += frames
            return b""
        self.cancelled |= method == CANCEL_OK and bool(self.held)
        self.counts_left -= self.cancelled and method == QUEUE_DECLARE_OK
        if self.counts_left == 0:
            frames, self.held = frames + self.held, b""
        return frames


class Product(Silence):
    """Replaces the server properties of connection.start, which is the first frame."""

    def __init__(self, text):
        self.rest, self.done = b"", False
        self.table = b"".join(bytes([len(name)]) + name + b"S" + struct.pack(">I", len(value)) + value
                              for name, value in zip((b"product", b"version"), text.encode().split(b"/")) if value)

    def __call__(self, data):
        if self.done:
            return data
        self.rest += data
        if (size := self.size()) > len(self.rest):
            return b""
        self.done = True
        after = 17 + struct.unpack_from(">I", self.rest, 13)[0]
        start = self.rest[7:13] + struct.pack(">I", len(self.table)) + self.table + self.rest[after:size - 1]
        return struct.pack(">BHI", METHOD, 0, len(start)) + start + self.rest[size - 1:]


class AMQProxy(Silence):
    """Replaces the broker's heartbeats with those of AMQProxy 3.1.3; see read_loop in its src/amqproxy/client.cr."""

    def __init__(self, client, secs):
        self.client, self.rest, self.greet = client, b"", Product("AMQProxy/3.1.3")
        self.heard, self.writing = threading.Event(), threading.Lock()
        self.heartbeats = threading.Thread(target=self.send_heartbeats, args=(secs,), daemon=True)

    def keeps(self, frame):
        if frame[0] == METHOD and struct.unpack_from(">HH", frame, 7) == CONNECTION_OPEN_OK:
            self.heartbeats.start()
        return frame[0] == HEARTBEAT

    def answers(self, data):
        with self.writing:
            self.client.sendall(self(self.greet(data)))
        return b""

    def requests(self, data):
        self.heard.set()
        return data

    def send_heartbeats(self, secs):
        with contextlib.suppress(OSError):
            while True:
                self.heard.clear()
                if not self.heard.wait(secs):
                    with self.writing:
                        self.client.sendall(struct.pack(">BHIB", HEARTBEAT, 0, 0, 0xce))


class Trace(Silence):
    """Both directions of a connection share `counted`, the channel and tag of unsettled deliveries with a count."""

    def __init__(self, path, counted):
        self.file, self.counted, self.rest, self.delivery = open(path, "a", buffering=1), counted, b"", None

    def size(self):
        return 8 if self.rest.startswith(b"AMQP") else super().size()

    def settle(self, channel, tag, multiple, requeue):
        settled = {(c, t) for c, t in self.counted.copy() if c == channel and (t == tag or multiple and t < tag)}
        self.counted -= settled
        if requeue:
            self.file.write("requeued again\n" * len(settled))

    def keeps(self, frame):
        kind, channel = struct.unpack_from(">BH", frame)
        method = kind == METHOD and struct.unpack_from(">HH", frame, 7)
        if method == CONSUME_OK:
            self.file.write("subscribed\n")
        elif method == QUEUE_DELETE:
            self.file.write("deleted\n")
        elif method == DELIVER:
            tag, redelivered = struct.unpack_from(">QB", frame, 12 + frame[11])  # after the consumer tag
            self.delivery = channel, tag
            if redelivered:
                self.file.write("returned 1\n")
        elif kind == HEADER and (count := frame.partition(b"\x10x-delivery-countl")[2][:8]):
            self.file.write(f"returned {int.from_bytes(count, 'big')}\n")
            if any(count) and self.delivery:
                self.counted.add(self.delivery)
        elif method == REJECT:
            self.file.write("rejected\n")
            tag, requeue = struct.unpack_from(">QB", frame, 11)
            self.settle(channel, tag, False, requeue)
        elif method in (ACK, NACK) and not self.delivery:  # from the broker, these are confirms
            tag, flags = struct.unpack_from(">QB", frame, 11)
            self.settle(channel, tag, flags & 1, flags & 2)
            self.file.write("acked\n" * (method == ACK))
        elif method == CHANNEL_CLOSE:
            self.settle(channel, 2 ** 64, True, True)
        return False


class Stall:
    """Holds back the client's bytes once, as a slow network or a busy broker does."""

    def __init__(self, text):
        method, _, secs = text.partition(":")
        method, _, number = method.partition("@")
        self.method = struct.pack(">HH", *(int(part) for part in method.split(".")))
        self.secs = float(secs or 2)
        self.left = int(number or 1)

    def is_due(self, data):
        before = self.left
        self.left -= data.count(self.method)
        return before > 0 >= self.left

    def __call__(self, data):
        if self.is_due(data):
            print("stalling", file=sys.stderr, flush=True)
            time.sleep(self.secs)
        return data


class Outage(Stall):
    end = 0

    def __call__(self, data):
        if not Outage.end and self.is_due(data):
            Outage.end = time.monotonic() + self.secs
            raise ConnectionResetError
        time.sleep(max(0, Outage.end - time.monotonic()))
        return data


class Ignore:
    """Capitalizes the text in the client's requests, each of which arrives in one piece."""

    def __init__(self, text):
        self.name = text.encode()

    def __call__(self, data):
        return data.replace(self.name, self.name.upper())


class NoQuorum(Silence):
    """Drops the broker's frames from its answer to the declaration of a quorum queue on."""

    def __init__(self, how):
        self.refuses, self.rest, self.asked, self.stuck = how == "refuse", b"", False, False

    def requests(self, data):
        self.asked = self.asked or b"x-queue-typeS\0\0\0\x06quorum" in data
        return data

    def keeps(self, frame):
        is_answer = frame[0] == METHOD and struct.unpack_from(">HH", frame, 7) == QUEUE_DECLARE_OK
        self.stuck = self.stuck or (self.asked and is_answer)
        return self.stuck

    def __call__(self, data):
        was_stuck, passed = self.stuck, super().__call__(data)
        if self.refuses and self.stuck and not was_stuck:
            return passed + internal_error(b"INTERNAL_ERROR - Cannot declare quorum queue")
        return passed


class RefuseDLX(Silence):
    """Gives the argument a type that the broker refuses, and replaces the code of that refusal."""

    def __init__(self, code: str) -> None:
        self.code, self.rest = int(code), b""

    def requests(self, data: bytes) -> bytes:
        return data.replace(b"x-dead-letter-exchangeS", b"x-dead-letter-exchangex")

    def __call__(self, data: bytes) -> bytes:
        passed = b""
        self.rest += data
        while (size := self.size()) <= len(self.rest):
            frame, self.rest = bytearray(self.rest[:size]), self.rest[size:]
            if b"x-dead-letter-exchange" in frame:
                struct.pack_into(">H", frame, 11, self.code)
                if self.code >= 500:
                    struct.pack_into(">HIHH", frame, 1, 0, size - 8, *CONNECTION_CLOSE)
            passed += frame
        return passed


class Throttle:
    """Delays each piece by the time that it takes at the given rate."""

    def __init__(self, text):
        self.rate = float(text)
        self.piece = max(1, int(self.rate / 50))

    def __call__(self, data):
        time.sleep(len(data) / self.rate)
        return data


def connect(client, answers=bytes, requests=bytes):
    url = urllib.parse.urlsplit(os.environ["AMQP_URL"])
    connection = Connection(client, socket.create_connection((url.hostname, url.port or 5672)), answers, requests)
    client.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
    connection.start()
    return connection


FILTERS = {"--delay": delay, "--silence": Silence, "--poison": Poison, "--reset": Reset, "--withhold": Withhold,
           "--lag": Lag, "--rate": Throttle, "--product": Product, "--late-confirms": LateConfirms}
REQUEST_FILTERS = {"--stall": Stall, "--outage": Outage, "--ignore": Ignore, "--rate": Throttle}


def main():
    how, value = (sys.argv[1:] + [None, None])[:2]
    listener = socket.create_server(("127.0.0.1", 0))
    print(listener.getsockname()[1], flush=True)
    if how is None:
        client, _ = listener.accept()
        listener.close()
        connect(client)
        threading.Event().wait()
    while True:
        client, _ = listener.accept()
        if how == "--amqproxy":
            amqproxy = AMQProxy(client, float(value))
            connect(client, amqproxy.answers, amqproxy.requests)
            continue
        if how == "--quorum":
            no_quorum = NoQuorum(value)
            connect(client, no_quorum, no_quorum.requests)
            continue
        if how == "--refuse-dlx":
            refusal = RefuseDLX(value)
            connect(client, refusal, refusal.requests)
            continue
        if how == "--trace":
            counted = set()
            connect(client, Trace(value, counted), Trace(value, counted))
            continue
        connection = connect(client, FILTERS[how](value) if how in FILTERS else bytes,
                             REQUEST_FILTERS[how](value) if how in REQUEST_FILTERS else bytes)
        if how == "--idle":
            threading.Thread(target=connection.watch, args=(float(value),), daemon=True).start()


if __name__ == "__main__":
    main()
