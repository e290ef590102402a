# SPDX-License-Identifier: MIT
"""Makes a topology from a seed: a source queue, its bindings, and what lies behind its dead-letter exchange."""

import dataclasses
import random

KEYS = ["new", "failed", "orders.new", "orders.eu.new", "billing.dead", "orders", ""]
PATTERNS = ["#", "*", "orders.*", "orders.#", "*.dead", "#.new", "*.*.new", "orders.#.new", "ord*"]
WORDS = ["orders", "new", "eu", "dead"]
BODY_SIZE = 1000


@dataclasses.dataclass
class Resource:
    name: str
    type: str
    arguments: dict = dataclasses.field(default_factory=dict)  # a queue's lack their "x-"
    policy: dict = dataclasses.field(default_factory=dict)
    operator_policy: dict = dataclasses.field(default_factory=dict)
    prefilled: bool = False

    def has(self, *settings):
        return any(name in {**self.arguments, **self.policy, **self.operator_policy} for name in settings)


class Topology:
    def __init__(self, seed):
        self.seed = seed
        self.random = rng = random.Random(seed)
        self.missing = f"t{seed}-missing"
        self.exchanges = self.make("x", rng.randint(1, 3), {"direct": 8, "topic": 8, "fanout": 4, "headers": 1})
        self.targets = self.make("q", rng.randint(1, 3), {"classic": 40, "quorum": 9, "stream": 1})
        self.source, = self.make("source", 1, {"classic": 3, "quorum": 2})
        self.entry, = self.make("entry", 1, {"direct": 6, "topic": 3, "fanout": 1})
        self.queues = [self.source, *self.targets]
        self.keys = rng.sample(KEYS, 2)
        self.entry_keys = [self.binding_key(self.entry) for _ in range(rng.randint(0, 2))]
        self.bindings = [(self.entry.name, self.source.name, key, {}) for key in self.entry_keys]
        for exchange in self.exchanges:
            self.configure_exchange(exchange)
        for queue in self.targets:
            self.configure_target(queue)
        self.configure_source(self.source)

    def __str__(self):
        return "\n".join(map(str, [*self.queues, self.entry, *self.exchanges, *self.bindings]))

    def make(self, stem, count, weights):
        types = self.random.choices(list(weights), list(weights.values()), k=count)
        return [Resource(f"t{self.seed}-{stem}{i}", kind) for i, kind in enumerate(types)]

    def chance(self, probability):
        return self.random.random() < probability

    def set(self, resource, name, values):
        """Sets an argument, a policy, or both with independent values."""
        places = self.random.choice([[resource.arguments]] * 4 + [[resource.policy],
                                                                  [resource.arguments, resource.policy]])
        if name in ("max-length", "message-ttl") and self.chance(0.1):
            places.append(resource.operator_policy)
        for place in places:
            place[name] = self.random.choice(values)

    def binding_key(self, exchange):
        return self.random.choice(PATTERNS if self.chance(0.6 if exchange.type == "topic" else 0.05) else self.keys)

    def exchange_names(self):
        return [exchange.name for exchange in self.exchanges] * 5 + [self.missing, ""]

    def configure_exchange(self, exchange):
        for _ in range(self.random.choice([0, 1, 2, 2, 3, 4])):
            target = self.random.choice(self.targets * 2 + self.exchanges + [self.source])
            key = self.source.name if self.chance(0.1) else self.binding_key(exchange)
            headers = {"kind": "a"} if exchange.type == "headers" and self.chance(0.7) else {}
            self.bindings.append((exchange.name, target.name, key, headers))
        if self.chance(0.35):
            self.set(exchange, "alternate-exchange", self.exchange_names())

    def configure_dead_letters(self, queue):
        by_name = self.chance(0.25)
        self.set(queue, "dead-letter-exchange", [""] if by_name else self.exchange_names())
        if self.chance(0.9 if by_name else 0.5):
            names = [other.name for other in self.queues] + [self.missing]
            self.set(queue, "dead-letter-routing-key", names if by_name else self.keys)
        if "dead-letter-exchange" not in queue.arguments:  # the broker refuses the key alone
            queue.arguments.pop("dead-letter-routing-key", None)
        if queue.type == "quorum" and self.chance(0.35):
            self.set(queue, "dead-letter-strategy", ["at-least-once"] * 3 + ["at-most-once"])
            self.set(queue, "overflow", ["reject-publish"] * 4 + ["drop-head", "reject-publish-dlx"])

    def configure_target(self, queue):
        if queue.type != "stream" and self.chance(0.35):
            self.set(queue, "message-ttl", [100, 200])
            if self.chance(0.85):
                self.configure_dead_letters(queue)
        elif queue.type != "stream" and self.chance(0.15):
            queue.prefilled = self.chance(0.3)
            self.set(queue, "max-length", [1] if queue.prefilled else [1000])
            self.set(queue, "overflow", ["drop-head", "reject-publish"])

    def configure_source(self, queue):
        if self.chance(0.9):
            self.configure_dead_letters(queue)
        if self.chance(0.3):
            self.set(queue, "message-ttl", [100, 200])
        if queue.type == "quorum" and self.chance(0.5):
            self.set(queue, "delivery-limit", [1, 2, 3])
        if not queue.has("dead-letter-strategy") and self.chance(0.5):  # held messages would fill it
            name, unit = self.random.choice([("max-length", 1)] * 2 + [("max-length-bytes", BODY_SIZE)])
            self.set(queue, name, [int(3.5 * unit), int(4.5 * unit)])  # newer quorum queues count metadata too
            if self.chance(0.7):
                self.set(queue, "overflow", ["drop-head", "reject-publish", "reject-publish-dlx"])

    def ways_in(self):
        """Yields an exchange, a key that leads from it to the source, and the pattern that admits the key, if any."""
        yield "", self.source.name, None
        for key in self.entry_keys:
            pattern = "#" if self.entry.type == "fanout" else key
            if self.entry.type == "direct" or not {"*", "#"} & set(pattern.split(".")):
                yield self.entry.name, key, None
                continue
            for _ in range(2):
                yield self.entry.name, ".".join(sum(map(self.expand, pattern.split(".")), [])), pattern

    def expand(self, word):
        if word not in ("*", "#"):
            return [word]
        return self.random.choices(WORDS, k=1 if word == "*" else self.random.randint(0, 2))
