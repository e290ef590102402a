# SPDX-License-Identifier: MIT
"""A consumer that follows one rule.

usage: queue_info_consumer.py QUEUE hold|ack|requeue|reject|reject-half|no-ack|cancel|get|crowd PREFETCH [channel]
"""

import os
import sys

import pika


def main(queue, behaviour, prefetch, scope="consumer"):
    parameters = pika.URLParameters(os.environ["AMQP_URL"])
    parameters.client_properties = {"connection_name": behaviour}
    connection = pika.BlockingConnection(parameters)
    channel = connection.channel()
    channel.basic_qos(prefetch_count=int(prefetch), global_qos=scope == "channel")
    if behaviour == "get":
        channel.basic_get(queue)
    elif behaviour == "cancel":
        channel.basic_consume(queue, lambda _, method, *rest: (
            method.delivery_tag == int(prefetch) and channel.basic_cancel(method.consumer_tag)))
    elif behaviour == "crowd":
        for _ in range(100):
            channel.basic_consume(queue, lambda *delivery: None)
    else:
        consume(connection, channel, queue, behaviour)
    connection.sleep(3600)


def consume(connection, channel, queue, behaviour):
    for method, _, _ in channel.consume(queue, auto_ack=behaviour == "no-ack"):
        connection.sleep(0.05)
        if behaviour == "ack" or (behaviour == "reject-half" and method.delivery_tag % 2):
            channel.basic_ack(method.delivery_tag)
        elif behaviour in ("requeue", "reject", "reject-half"):
            channel.basic_nack(method.delivery_tag, requeue=behaviour == "requeue")


if __name__ == "__main__":
    main(*sys.argv[1:])
