#!/usr/bin/python3
# SPDX-License-Identifier: MIT
"""Publish the numbers from FIRST to LAST, and disturb a peek of the whole queue while it prints them.

usage: disturb.py QUEUE FIRST LAST CONDITION[,CONDITION] PEEK...
  expiry   expired messages lie between the numbers, and others of a higher priority keep arriving
  holder   most messages were peeked at before, and a client that holds some with basic.get lets go

Unless the peek warns, the messages that were ready throughout and that it did not print go to ./missed.
Uses the broker of DIRECT_URL, and exits with the peek's status.
"""

import contextlib
import os
import subprocess
import sys
import time
from pathlib import Path

import pika

from account import MARKER, SETTLE_SECONDS, Broker
from steady import FIRST_NUMBER

HELD, RELEASE_AT = 20, 10
EXPIRED_EVERY, ARRIVAL_EVERY = 100, 4


def publish(broker, exchange, number, priority):
    properties = pika.BasicProperties(message_id=str(number), priority=priority)
    broker.channel.basic_publish(exchange, "order.c", str(number), properties)


def depth(broker, queue):
    return broker.channel.queue_declare(queue, passive=True).method.message_count


def hold(broker, queue, count):
    channel = broker.connection.channel()
    return channel, {channel.basic_get(queue)[2] for _ in range(count)}


def peek_before(broker, queue, count):
    hold(broker, queue, count)[0].close()
    deadline = time.monotonic() + SETTLE_SECONDS
    while depth(broker, queue) < count and time.monotonic() < deadline:
        broker.connection.sleep(0.01)


def main(queue, first, last, conditions, *command):
    numbers, printed, holder, held = range(int(first), int(last) + 1), set(), None, set()
    with contextlib.closing(Broker(os.environ["DIRECT_URL"])) as broker, open("arrived", "a") as arrived:
        for number in numbers:
            publish(broker, queue, number, 1)
            if "expiry" in conditions and (number - numbers[0]) % EXPIRED_EVERY == EXPIRED_EVERY // 10:
                broker.channel.basic_publish("", queue, MARKER, pika.BasicProperties(priority=1, expiration="1"))
        if "holder" in conditions:
            peek_before(broker, queue, len(numbers) * 2 // 3)
            holder, held = hold(broker, queue, HELD)
        with open("warnings", "w") as warnings:
            peek = subprocess.Popen(command, stdout=subprocess.PIPE, stderr=warnings)
        for count, line in enumerate(peek.stdout, 1):
            printed.add(line.rstrip(b"\n"))
            if holder and count == RELEASE_AT:
                holder.close()
            if "expiry" in conditions and count % ARRIVAL_EVERY == 0:
                publish(broker, queue, FIRST_NUMBER + count, 5)
                print(FIRST_NUMBER + count, file=arrived)
        status = peek.wait()
    # A quorum queue's notice of its delivery limit says nothing about the scan.
    warned = [line for line in Path("warnings").read_text().splitlines() if "counts each requeue" not in line]
    sys.stderr.writelines(f"{line}\n" for line in warned)
    if not warned:
        Path("missed").write_bytes(b"\n".join({b"%d" % number for number in numbers} - held - printed))
    return status


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]))
