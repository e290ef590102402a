# SPDX-License-Identifier: MIT
"""Checks `exchange route` against generated topologies. Needs a broker with the management plugin.

Nothing here knows the routing rules: each message is published, and the queues that get it are the expected answer.
"""

import argparse
import collections
import json
import random
import subprocess
import sys
from pathlib import Path

import pika

from broker import Broker
from generate import Resource

sys.path.append(str(Path(__file__).resolve().parents[1] / "harness"))
from entry import enter_vhost  # noqa: E402

WORDS = ["a", "a", "b", "b", "", "*", "#"]
HEADERS = ["n", "kind", "x-zone"]
VALUES = [1, 1, "1", True, "true", 2 ** 40]
MODES = [None, "all", "any", "all-with-x", "any-with-x"]
MESSAGES = 20  # for each topology


class Topology:
    def __init__(self, seed):
        self.random = rng = random.Random(seed)
        types = rng.choices(["direct", "topic", "headers", "fanout"], [2, 4, 4, 1], k=rng.randint(2, 6))
        self.exchanges = [Resource(f"r{seed}-x{i}", kind) for i, kind in enumerate(types)]
        self.entry = self.exchanges[0]
        self.queues = [Resource(f"r{seed}-q{i}", "classic") for i in range(4)]
        self.missing = f"r{seed}-missing"
        self.bindings = []
        for exchange in self.exchanges:
            for target in rng.choices(self.queues + self.exchanges, k=rng.randint(0, 5)):
                self.bindings.append((exchange.name, target.name, self.pattern(), self.arguments()))
            for place in exchange.arguments, exchange.policy:
                if rng.random() < 0.25:
                    place["alternate-exchange"] = rng.choice(self.names(self.exchanges * 2) + [""])

    def __str__(self):
        return "\n".join(map(str, self.exchanges + self.bindings))

    def names(self, resources):
        return [resource.name for resource in resources] + [self.missing]

    def key(self, wildcards=()):
        return ".".join(self.random.choices(WORDS + [*wildcards], k=self.random.choice([0, 1, 1, 1, 2, 2, 3, 4])))

    def pattern(self):
        """RabbitMQ 4.3 refuses a pattern with more than two # wildcards."""
        key = self.key(["*", "#", "#"])
        return key if key.count("#") <= 2 else self.pattern()

    def headers(self, values, most):
        return {name: self.random.choice(values) for name in self.random.sample(HEADERS, self.random.randint(0, most))}

    def arguments(self):
        mode = self.random.choice(MODES)
        arguments = self.headers(VALUES * 4 + [None], 2)
        if self.random.random() < 0.05:
            arguments[self.random.choice(["CC", "BCC"])] = None
        return {**arguments, **({"x-match": mode} if mode else {})}

    def message(self):
        """Returns an exchange, a key and headers."""
        exchange = self.random.choice([each.name for each in self.exchanges] * 4 + [""])
        key = self.key if exchange else lambda: self.random.choice(self.names(self.queues))
        headers = self.headers(VALUES, 3)
        for name in "CC", "BCC":
            if self.random.random() < 0.15:
                headers[name] = [key() for _ in range(self.random.randint(0, 2))]
        return exchange, key(), headers


def command(exchange, key, headers):
    options = [f"--header={name}:json={json.dumps(value)}" for name, value in headers.items()]
    return ["exchange", "route", *options, exchange, key]


def receivers(broker, topology, exchange, key, headers):
    broker.channel.basic_publish(exchange, key, b"", pika.BasicProperties(headers=headers))
    return [queue.name for queue in topology.queues if broker.channel.queue_purge(queue.name).method.message_count]


def agrees(answer, queues):
    """An incomplete answer must have a warning, and name no wrong queue."""
    if answer.returncode == 75:
        return answer.stderr != "" and set(answer.stdout.split()) <= set(queues)
    return (answer.returncode, answer.stdout.split(), answer.stderr) == (0 if queues else 1, queues, "")


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--seed", type=int, default=1, help="of the first topology; the others count up")
    parser.add_argument("--count", type=int, default=1)
    options = parser.parse_args()
    statuses, failures = collections.Counter(), 0
    for seed in range(options.seed, options.seed + options.count):
        broker, topology = Broker(), Topology(seed)
        broker.create([topology])
        for message in (topology.message() for _ in range(MESSAGES)):
            answer = subprocess.run(command(*message), capture_output=True, text=True, check=False)
            queues = receivers(broker, topology, *message)
            statuses[answer.returncode] += 1
            if not agrees(answer, queues):
                failures += 1
                print(f"--seed {seed}: the message reached {queues}", answer, topology, sep="\n", flush=True)
        broker.remove([topology])
    print(f"{sum(statuses.values())} messages, {failures} failed; statuses: {dict(sorted(statuses.items()))}")
    return failures > 0 or statuses[75] > 0.2 * sum(statuses.values())


if __name__ == "__main__":
    enter_vhost()
    sys.exit(main())
