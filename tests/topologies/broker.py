# SPDX-License-Identifier: MIT
"""Creates and removes topologies in the virtual host of AMQP_URL, and reads their statistics."""

import base64
import json
import os
import time
import urllib.parse
import urllib.request

import pika


def policies(topology):
    for resource in topology.queues + topology.exchanges:
        for kind, definition in ("policies", resource.policy), ("operator-policies", resource.operator_policy):
            if definition:
                yield kind, resource.name, {"pattern": f"^{resource.name}$", "definition": definition,
                                            "apply-to": "queues" if resource in topology.queues else "exchanges"}


class Broker:
    def __init__(self):
        self.parameters = pika.URLParameters(os.environ["AMQP_URL"])
        self.parameters.heartbeat = 0
        self.connection = pika.BlockingConnection(self.parameters)
        self.channel = self.connection.channel()
        self.channel.confirm_delivery()
        self.channel.basic_qos(prefetch_count=500)

    def api(self, method, resource, rest="", body=None):
        login = self.parameters.credentials
        token = base64.b64encode(f"{login.username}:{login.password}".encode()).decode()
        vhost = urllib.parse.quote(self.parameters.virtual_host, safe="")
        request = urllib.request.Request(f"{os.environ['AMQP_MANAGEMENT_URL']}/api/{resource}/{vhost}{rest}",
                                         body and json.dumps(body).encode(), method=method,
                                         headers={"Authorization": f"Basic {token}",
                                                  "Content-Type": "application/json"})
        with urllib.request.urlopen(request, timeout=120) as reply:
            return json.loads(reply.read() or "null")

    def publish(self, exchange, key, body, **properties):
        """Returns whether the broker accepted the message."""
        try:
            self.channel.basic_publish(exchange, key, body, pika.BasicProperties(**properties), mandatory=True)
        except pika.exceptions.NackError:
            return False
        return True

    def wait(self, condition):
        """Serves the consumers meanwhile. Returns False after a minute."""
        deadline = time.monotonic() + 60
        while time.monotonic() < deadline:
            self.connection.sleep(1)
            if condition():
                return True
        return False

    def samples(self):
        return {row["name"]: row for row in self.api("GET", "queues") if "messages" in row and "consumers" in row}

    def create(self, topologies):
        """Policies come first, because setting one makes the broker visit every queue."""
        for topology in topologies:
            for kind, name, body in policies(topology):
                self.api("PUT", kind, f"/{name}", body)
        for topology in topologies:
            self.declare(topology)

    def declare(self, topology):
        for exchange in topology.entry, *topology.exchanges:
            self.channel.exchange_declare(exchange.name, exchange.type, durable=True, arguments=exchange.arguments)
        for queue in topology.queues:
            arguments = {f"x-{name}": value for name, value in {**queue.arguments, "queue-type": queue.type}.items()}
            self.channel.queue_declare(queue.name, durable=True, arguments=arguments)
            for _ in range(2 * queue.prefilled):
                self.publish("", queue.name, "filler")
        for source, target, key, headers in topology.bindings:
            is_queue = any(queue.name == target for queue in topology.queues)
            (self.channel.queue_bind if is_queue else self.channel.exchange_bind)(target, source, key, headers)

    def remove(self, topologies):
        self.channel.close()
        channel = self.connection.channel()
        for topology in topologies:
            for queue in topology.queues:
                channel.queue_delete(queue.name)
            for exchange in topology.entry, *topology.exchanges:
                channel.exchange_delete(exchange.name)
        for topology in topologies:
            for kind, name, _ in policies(topology):
                self.api("DELETE", kind, f"/{name}")
        self.connection.close()
