#!/usr/bin/python3
# SPDX-License-Identifier: MIT
"""What a script with pika does, for bench/run; the broker is the one of AMQP_URL.

usage: pika_peer.py oneshot EXCHANGE KEY BODY
       pika_peer.py lines QUEUE             a message for each line, each confirmed before the next
       pika_peer.py drain QUEUE N           N messages, each acknowledged
       pika_peer.py empty QUEUE             the same with basic.get, until the queue is empty
       pika_peer.py move QUEUE TARGET       until the queue is empty, each copy confirmed before the ack
       pika_peer.py jobs QUEUE N PROGRAM    a process for each of N messages
"""

import os
import sys

import pika

PERSISTENT = pika.BasicProperties(delivery_mode=2)


def oneshot(channel, exchange, key, body):
    channel.exchange_declare(exchange=exchange, exchange_type="topic")
    channel.confirm_delivery()
    channel.basic_publish(exchange=exchange, routing_key=key, body=body, properties=PERSISTENT)


def lines(channel, queue):
    channel.confirm_delivery()
    for line in sys.stdin.buffer:
        channel.basic_publish(exchange="", routing_key=queue, body=line.rstrip(b"\n"), properties=PERSISTENT)


def drain(channel, queue, count):
    channel.basic_qos(prefetch_count=500)
    for number, (method, _, body) in enumerate(channel.consume(queue), 1):
        sys.stdout.buffer.write(body + b"\n")
        channel.basic_ack(method.delivery_tag)
        if number == int(count):
            break
    sys.stdout.flush()


def messages(channel, queue):
    """Yields each message until the queue is empty, and then acknowledges it."""
    while (message := channel.basic_get(queue))[0] is not None:
        yield message
        channel.basic_ack(message[0].delivery_tag)


def empty(channel, queue):
    for _, _, body in messages(channel, queue):
        sys.stdout.buffer.write(body + b"\n")
    sys.stdout.flush()


def move(channel, queue, target):
    channel.confirm_delivery()
    for _, properties, body in messages(channel, queue):
        channel.basic_publish(exchange="", routing_key=target, body=body, properties=properties, mandatory=True)


def jobs(channel, queue, count, program):
    import subprocess

    channel.basic_qos(prefetch_count=500)
    for number, (method, _, body) in enumerate(channel.consume(queue), 1):
        subprocess.run([program], input=body, check=True)
        channel.basic_ack(method.delivery_tag)
        if number == int(count):
            break


command, *arguments = sys.argv[1:]
connection = pika.BlockingConnection(pika.URLParameters(os.environ["AMQP_URL"]))
commands = {"oneshot": oneshot, "lines": lines, "drain": drain, "empty": empty, "move": move, "jobs": jobs}
commands[command](connection.channel(), *arguments)
connection.close()
