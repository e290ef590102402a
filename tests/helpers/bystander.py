#!/usr/bin/python3
# SPDX-License-Identifier: MIT
"""Another application, written with pika: it publishes steadily with confirms, and consumes its own messages.

usage: bystander.py EXCHANGE QUEUE...

The queues must be bound to the exchange.  Each keeps a backlog, so that a peek finds something.  The routing key is
"a", and the header k is "a" too.  Prints "ready" once the backlog is there, and a line for each nack or duplicate.
After SIGTERM it takes the backlog, prints a line for each loss, and at last "published N".
"""

import functools
import os
import signal
import sys
import time
from typing import Any

import pika

INTERVAL = 0.001  # seconds between two messages
WINDOW = 200  # the most unconfirmed messages
BACKLOG = 300
PREFETCH = 50
PATIENCE = 30  # seconds without a delivery, after which the missing messages count as lost


class Bystander:
    def __init__(self, exchange: str, queues: list[str]) -> None:
        self.exchange = exchange
        self.published = 0
        self.unconfirmed: set[int] = set()
        self.received: dict[str, set[int]] = {queue: set() for queue in queues}
        self.unacked: dict[str, list[int]] = {queue: [] for queue in queues}
        self.delivered_at = time.monotonic()
        self.stopping = False
        self.channel: Any = None
        self.connection = pika.SelectConnection(
            pika.URLParameters(os.environ["AMQP_URL"]), lambda c: c.channel(on_open_callback=self.start),
            on_open_error_callback=self.closed, on_close_callback=self.closed)

    def closed(self, _: Any, reason: Exception) -> None:
        if not isinstance(reason, (pika.exceptions.ConnectionClosedByClient, pika.exceptions.ChannelClosedByClient)):
            print(f"closed: {reason!r}")
        self.connection.ioloop.stop()

    def start(self, channel: Any) -> None:
        self.channel = channel
        channel.add_on_close_callback(self.closed)
        channel.basic_qos(prefetch_count=PREFETCH)
        for queue in self.received:
            channel.basic_consume(queue, functools.partial(self.delivered, queue))
        channel.confirm_delivery(self.confirmed, lambda _: self.tick())

    def confirmed(self, frame: Any) -> None:
        last = frame.method.delivery_tag
        self.unconfirmed -= {tag for tag in self.unconfirmed if tag <= last} if frame.method.multiple else {last}
        if isinstance(frame.method, pika.spec.Basic.Nack):
            print(f"nack of {last}")

    def delivered(self, queue: str, _: Any, method: Any, __: Any, body: bytes) -> None:
        if int(body) in self.received[queue]:
            print(f"duplicate of {int(body)} in {queue}")
        self.received[queue].add(int(body))
        self.unacked[queue].append(method.delivery_tag)
        self.delivered_at = time.monotonic()

    def publish(self) -> None:
        self.published += 1
        self.unconfirmed.add(self.published)
        self.channel.basic_publish(self.exchange, "a", f"{self.published}\n", pika.BasicProperties(headers={"k": "a"}))
        if self.published == BACKLOG:
            print("ready")

    def acknowledge(self) -> None:
        for queue, tags in self.unacked.items():
            if self.stopping or self.published - len(self.received[queue]) > BACKLOG:
                while tags:
                    self.channel.basic_ack(tags.pop(0))

    def is_done(self) -> bool:
        complete = not self.unconfirmed and all(len(got) == self.published for got in self.received.values())
        return complete or time.monotonic() - self.delivered_at > PATIENCE

    def report(self) -> None:
        for queue, got in self.received.items():
            if len(got) < self.published:
                print(f"loss of {self.published - len(got)} in {queue}")
        if self.unconfirmed:
            print(f"no confirm for {len(self.unconfirmed)}")
        print(f"published {self.published}")

    def tick(self) -> None:
        self.acknowledge()
        if self.stopping and self.is_done():
            self.report()
            self.connection.close()
            return
        if not self.stopping and len(self.unconfirmed) < WINDOW:
            self.publish()
        self.connection.ioloop.call_later(INTERVAL, self.tick)

    def stop(self, *_: Any) -> None:
        self.stopping = True


if __name__ == "__main__":
    sys.stdout = open(sys.stdout.fileno(), "w", buffering=1)
    bystander = Bystander(sys.argv[1], sys.argv[2:])
    signal.signal(signal.SIGTERM, bystander.stop)
    bystander.connection.ioloop.start()
