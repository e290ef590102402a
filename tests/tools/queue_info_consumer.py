# SPDX-License-Identifier: MIT
"""A consumer that treats every message alike.

usage: queue_info_consumer.py QUEUE hold|ack|requeue|reject|no-ack PREFETCH [channel]
"""

import os
import sys

import pika


def main(queue, behaviour, prefetch, scope="consumer"):
    connection = pika.BlockingConnection(pika.URLParameters(os.environ["AMQP_URL"]))
    channel = connection.channel()
    channel.basic_qos(prefetch_count=int(prefetch), global_qos=scope == "channel")
    for method, _, _ in channel.consume(queue, auto_ack=behaviour == "no-ack"):
        connection.sleep(0.05)
        if behaviour == "ack":
            channel.basic_ack(method.delivery_tag)
        elif behaviour in ("requeue", "reject"):
            channel.basic_nack(method.delivery_tag, requeue=behaviour == "requeue")


if __name__ == "__main__":
    main(*sys.argv[1:])
