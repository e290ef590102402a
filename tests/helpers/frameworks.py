# SPDX-License-Identifier: MIT
"""Declares the retry and delay topologies of frameworks in the virtual host of AMQP_URL, and prints their queues.

usage: frameworks.py retry-loop|nservicebus|celery QUEUE classic|quorum
"""

import os
import sys

import pika

LEVELS = 28


def declare(channel, name, queue_type, **settings):
    arguments = {"x-" + key.replace("_", "-"): value for key, value in settings.items()}
    channel.queue_declare(name, durable=True, arguments={"x-queue-type": queue_type, **arguments})


def retry_loop(channel, queue, queue_type):
    """A rejected message waits in QUEUE-retry for a second. Publish to the exchange QUEUE with the key "job"."""
    retry = f"{queue}-retry"
    declare(channel, queue, queue_type, dead_letter_exchange=retry)
    declare(channel, retry, queue_type, dead_letter_exchange=queue, message_ttl=1000)
    for name in queue, retry:
        channel.exchange_declare(name, "direct", durable=True)
        channel.queue_bind(name, name, "job")
    return [queue, retry]


def cascade(channel, queue, queue_type, level_format, delivery, endpoint_type):
    """Publish to the highest level. The key has a word for each of the delay's 28 bits, and then QUEUE."""
    levels = [level_format % level for level in range(LEVELS)]
    strategy = {"dead_letter_strategy": "at-least-once"} if queue_type == "quorum" else {}
    declare(channel, queue, queue_type)
    channel.exchange_declare(delivery, "topic", durable=True)
    channel.exchange_declare(queue, endpoint_type, durable=True)
    channel.exchange_bind(queue, delivery, f"#.{queue}")
    channel.queue_bind(queue, queue, f"#.{queue}")
    for level, (name, below) in enumerate(zip(levels, [delivery, *levels])):
        higher_bits = "*." * (LEVELS - 1 - level)
        channel.exchange_declare(name, "topic", durable=True)
        declare(channel, name, queue_type, message_ttl=1000 << level, dead_letter_exchange=below,
                overflow="reject-publish", **strategy)
        channel.queue_bind(name, name, higher_bits + "1.#")
        channel.exchange_bind(below, name, higher_bits + "0.#")
    return [queue, *levels]


def nservicebus(channel, queue, queue_type):
    return cascade(channel, queue, queue_type, "nsb.v2.delay-level-%02d", "nsb.v2.delay-delivery", "fanout")


def celery(channel, queue, queue_type):
    return cascade(channel, queue, queue_type, "celery_delayed_%d", "celery_delayed_delivery", "topic")


if __name__ == "__main__":
    build = {"retry-loop": retry_loop, "nservicebus": nservicebus, "celery": celery}[sys.argv[1]]
    with pika.BlockingConnection(pika.URLParameters(os.environ["AMQP_URL"])) as connection:
        print(*build(connection.channel(), *sys.argv[2:]), sep="\n")
