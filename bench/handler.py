#!/usr/bin/python3
# SPDX-License-Identifier: MIT
"""One trivial handler under worker --resident and under pika, for bench/run.

usage: handler.py resident
       handler.py pika QUEUE N      prefetch 100, each message acknowledged after its job
       handler.py resident-rpc
       handler.py pika-rpc QUEUE    the tutorial's server
       handler.py resident-stage
       handler.py pika-stage QUEUE TARGET N   publishes each result, and acknowledges its job after the confirm
       handler.py call QUEUE N      N calls in turn; prints the 50th and 99th percentile in microseconds
       handler.py call-lines QUEUE WINDOW   a call for each line, without confirms; prints the replies in order
"""

import importlib
import json
import os
import sys
import time
from typing import Any


def handle(body: str) -> int:
    return len(body)


def resident() -> None:
    for line in sys.stdin:
        request, message = line.split(" ", 1)
        handle(json.loads(message)["payload"])
        os.write(3, f"{request} 0\n".encode())


def resident_rpc() -> None:
    for line in sys.stdin:
        request, message = line.split(" ", 1)
        os.write(3, f"{request} 0 {handle(json.loads(message)['payload'])}\n".encode())


def resident_stage() -> None:
    for line in sys.stdin:
        request, message = line.split(" ", 1)
        os.write(3, f"{request} 0 {json.loads(message)['payload'].upper()}\n".encode())


def connect() -> tuple[Any, Any]:
    """Returns pika and a channel. The resident handlers do not pay for this import."""
    pika = importlib.import_module("pika")
    channel = pika.BlockingConnection(pika.URLParameters(os.environ["AMQP_URL"])).channel()
    channel.basic_qos(prefetch_count=100)
    return pika, channel


def consume(queue: str, count: str) -> None:
    channel, last = connect()[1], int(count)
    for method, _, body in channel.consume(queue):
        handle(body.decode())
        channel.basic_ack(method.delivery_tag)
        if method.delivery_tag == last:
            break
    channel.connection.close()


def serve(queue: str) -> None:
    pika, channel = connect()
    for method, request, body in channel.consume(queue):
        channel.basic_publish("", request.reply_to, str(handle(body.decode())),
                              pika.BasicProperties(correlation_id=request.correlation_id))
        channel.basic_ack(method.delivery_tag)


class Stage:
    """Does not wait for a confirm before the next job. Each job makes one message, so their tags are equal."""

    def __init__(self, queue: str, target: str, count: str) -> None:
        self.pika = importlib.import_module("pika")
        self.queue, self.target, self.unconfirmed = queue, target, set(range(1, int(count) + 1))
        self.oldest = 1
        self.connection = self.pika.SelectConnection(
            self.pika.URLParameters(os.environ["AMQP_URL"]),
            on_open_callback=lambda connection: connection.channel(on_open_callback=self.on_channel),
            on_close_callback=lambda connection, _: connection.ioloop.stop())
        self.connection.ioloop.start()
        if self.unconfirmed:
            sys.exit("handler.py: the connection ended before the last confirm")

    def on_channel(self, channel: Any) -> None:
        self.channel = channel
        channel.confirm_delivery(self.on_confirm)
        channel.basic_qos(prefetch_count=1000)
        channel.basic_consume(self.queue, self.on_job)

    def on_job(self, channel: Any, _: Any, job: Any, body: bytes) -> None:
        properties = self.pika.BasicProperties(delivery_mode=2, message_id=job.message_id)
        channel.basic_publish("", self.target, body.decode().upper(), properties, mandatory=True)

    def on_confirm(self, frame: Any) -> None:
        if not isinstance(frame.method, self.pika.spec.Basic.Ack):
            sys.exit("handler.py: a result was rejected")
        tag, multiple = frame.method.delivery_tag, frame.method.multiple
        self.channel.basic_ack(tag, multiple)
        self.unconfirmed.discard(tag)
        if multiple:
            self.unconfirmed.difference_update(range(self.oldest, tag))
            self.oldest = tag + 1
        if not self.unconfirmed:
            self.connection.close()


def call(queue: str, count: str) -> None:
    pika, channel = connect()
    reply_to = channel.queue_declare("", exclusive=True).method.queue
    replies = channel.consume(reply_to, auto_ack=True, inactivity_timeout=60)
    times = []
    for number in range(int(count)):
        start = time.perf_counter()
        channel.basic_publish("", queue, "x" * 100, pika.BasicProperties(reply_to=reply_to, correlation_id=str(number)))
        if next(replies)[2] != b"100":
            sys.exit("handler.py: no reply, or a wrong one")
        times.append(1e6 * (time.perf_counter() - start))
    times = sorted(times[1:])  # the first call waits for the server to start
    print(times[len(times) // 2], times[len(times) * 99 // 100])


def call_lines(queue: str, window: str) -> None:
    pika, channel = connect()
    reply_to = f"{queue}.{os.getpid()}"
    channel.queue_declare(reply_to, durable=True, arguments={"x-expires": 60000})
    replies = channel.consume(reply_to)
    held: dict[int, bytes] = {}
    sent = printed = 0
    while True:
        while sent - printed - len(held) < int(window) and (line := sys.stdin.buffer.readline()):
            channel.basic_publish("", queue, line.rstrip(b"\n"),
                                  pika.BasicProperties(reply_to=reply_to, correlation_id=str(sent), delivery_mode=2))
            sent += 1
        if printed == sent:
            break
        method, reply, body = next(replies)
        channel.basic_ack(method.delivery_tag)
        held[int(reply.correlation_id)] = body
        while printed in held:
            sys.stdout.buffer.write(held.pop(printed) + b"\n")
            printed += 1
    channel.queue_delete(reply_to)
    channel.connection.close()


MODES: dict[str, Any] = {"resident": resident, "pika": consume, "resident-rpc": resident_rpc, "pika-rpc": serve,
                         "call": call, "call-lines": call_lines, "resident-stage": resident_stage, "pika-stage": Stage}
MODES[sys.argv[1]](*sys.argv[2:])
