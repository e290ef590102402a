#!/usr/bin/python3
# SPDX-License-Identifier: MIT
"""One trivial handler under worker --resident and under pika, for bench/run.

usage: handler.py resident
       handler.py pika QUEUE N      prefetch 100, each message acknowledged after its job
       handler.py resident-rpc
       handler.py pika-rpc QUEUE    the tutorial's server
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
                         "call": call, "call-lines": call_lines}
MODES[sys.argv[1]](*sys.argv[2:])
