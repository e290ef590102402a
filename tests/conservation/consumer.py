#!/usr/bin/python3
# SPDX-License-Identifier: MIT
"""Stands for another team's consumer, which trusts the exchange and routing key of a delivery.

usage: consumer.py dispatch|forward|retry QUEUE

dispatch  takes all messages, and prints each number with the routing key that would select its handler.
forward   also publishes each with its received properties to the scenario's topic exchange, with the key "next".
retry     first republishes each message to its delivery's exchange and key, as Celery does, and exits with 1 unless all
          come back. Those that went through the scenario's fanout exchange again are listed in ./rebroadcast.
"""

import contextlib
import os
import sys
from collections import Counter

from account import Broker


def republish(broker, deliveries, fanout):
    with open("rebroadcast", "w") as rebroadcast:
        for method, properties, body in deliveries:
            broker.channel.basic_publish(method.exchange, method.routing_key, body, properties)
            if method.exchange == fanout:
                print(int(body), file=rebroadcast)


def main(mode, queue):
    name = queue.partition(".")[0]
    with contextlib.closing(Broker(os.environ["AMQP_URL"])) as broker:
        taken = handled = broker.take_all(queue)
        if mode == "retry":
            republish(broker, taken, fanout=name)
            handled = broker.take_all(queue)
        elif mode == "forward":
            for _, properties, body in taken:
                broker.channel.basic_publish(f"{name}.stages", "next", body, properties)
    for method, _, body in handled:
        print(int(body), method.routing_key)
    missing = Counter(delivery.body for delivery in taken) - Counter(delivery.body for delivery in handled)
    for method, _, body in taken:
        if body in missing:
            sys.exit(f"{int(body)} did not come back through '{method.exchange}' with the key '{method.routing_key}'")


if __name__ == "__main__":
    main(*sys.argv[1:])
