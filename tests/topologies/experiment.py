# SPDX-License-Identifier: MIT
"""Rejects, expires and overflows messages in one topology, and compares the results with `queue info`.

Nothing here knows the broker's routing rules: every expectation comes from the report.
"""

import dataclasses
import json
import subprocess

from generate import BODY_SIZE

MAX_DELIVERIES = 25


@dataclasses.dataclass
class Probe:
    cause: str
    key: str
    claim: dict
    deliveries: int = 0
    died: bool = True
    seen_in: set = dataclasses.field(default_factory=set)

    def is_missing(self):
        return self.died and self.claim["outcome"] == "arrives" and not (
            self.claim["queue"] in self.seen_in if self.claim["queue"] else self.seen_in)


class Experiment:
    def __init__(self, broker, topology):
        self.broker, self.topology, self.source = broker, topology, topology.source
        self.probes, self.consumers, self.errors = {}, {}, []
        self.overflows = self.source.has("max-length", "max-length-bytes") and not self.source.has("message-ttl")
        self.report = self.ask()

    def ask(self):
        return json.loads(subprocess.check_output(["queue", "info", "-J", self.source.name]))

    def expect(self, condition, text):
        if not condition:
            self.errors.append(text)

    def setting(self, name, default):
        return self.report["settings"].get(name, {"value": default})["value"]

    def claim(self, key, pattern, member):
        dead_letters = self.report["dead_letters"]
        if not dead_letters:
            return {"outcome": "dropped" if dead_letters is False else "unchecked"}
        route, = [route for route in dead_letters["routes"] if dead_letters["routing_key"] is not False
                  or (route["routing_key"], route["pattern"]) == (pattern or key, bool(pattern))]
        is_bound = any(target == self.source.name for _, target, _, _ in self.topology.bindings)
        bypasses = is_bound and key == self.source.name and dead_letters["routing_key"] is False
        self.expect(route["expected"] or bypasses, f"the key {key} is not expected")
        return {**(route[member] if member else route), "expected": route["expected"]}

    def send(self, cause, member, ways, **properties):
        """Returns whether the last message was accepted. No claim is checked for a refused one."""
        for exchange, key, pattern in ways:
            body = b"%0*d" % (BODY_SIZE, len(self.probes))
            probe = self.probes[body] = Probe(cause, key, self.claim(key, pattern, member))
            headers = {"kind": self.topology.random.choice("ab")}
            probe.died = self.broker.publish(exchange, key, body, headers=headers, **properties)
        return probe.died

    def on_message(self, queue, channel, method, properties, body):
        probe = self.probes.get(body)
        if probe and ("x-death" in properties.headers or queue.type == "stream"):  # older streams drop that header
            probe.seen_in.add(queue.name)
        elif probe:
            probe.deliveries += 1
            if probe.cause in ("reject", "requeue") and probe.deliveries < MAX_DELIVERIES:
                return channel.basic_reject(method.delivery_tag, requeue=probe.cause == "requeue")
            probe.died = False
        channel.basic_ack(method.delivery_tag)

    def consume(self, queue):
        self.consumers[queue.name] = self.broker.channel.basic_consume(
            queue.name, lambda *delivery: self.on_message(queue, *delivery),
            arguments={"x-stream-offset": "first"} if queue.type == "stream" else None)

    def reject_with_consumers(self):
        for queue in self.topology.queues:
            if not queue.prefilled:
                self.consume(queue)
        self.send("reject", None, self.topology.ways_in())

    def reject_and_let_expire(self):
        for queue in self.topology.targets:
            if queue.has("message-ttl"):
                self.broker.channel.basic_cancel(self.consumers[queue.name])
        self.send("reject", "after_rejection", self.topology.ways_in())
        if self.source.type == "quorum" and not self.source.has("message-ttl"):
            self.send("requeue", "after_limit", list(self.topology.ways_in())[-1:])

    def expire(self):
        self.broker.channel.basic_cancel(self.consumers[self.source.name])
        self.send("expire", "after_limit", self.topology.ways_in(),
                  expiration=None if self.source.has("message-ttl") else "1")

    def fill(self):
        if self.overflows:
            self.send("overflow", "after_limit", (list(self.topology.ways_in()) * 7)[:7])

    def overflow_and_drain(self):
        if self.overflows:
            now = {finding["code"] for finding in self.ask()["findings"] if finding["now"]}
            accepted = self.send("overflow", "after_limit", list(self.topology.ways_in())[:1])
            effect = "rejects" if not accepted else "dead_letters" if self.report["dead_letters"] else "drops"
            self.expect(f"length_limit_{effect}" in now, f"the full queue {effect}, but the findings are {now}")
            length = self.broker.channel.queue_declare(self.source.name, passive=True).method.message_count
            self.expect(length == self.capacity() or (not accepted and self.source.type == "quorum"),
                        f"the full queue has {length} messages")
        for queue in self.topology.queues:
            if queue is self.source or queue.prefilled:
                self.consume(queue)

    def capacity(self):
        return self.setting("max-length", self.setting("max-length-bytes", 0) // BODY_SIZE)

    def is_sampled_full(self, samples):
        return not self.overflows or samples[self.source.name]["message_bytes_ready"] >= self.capacity() * BODY_SIZE

    def outstanding(self):
        """Yields what the report has promised and has not happened yet."""
        deliveries = {"reject": 1, "requeue": min(self.setting("delivery-limit", MAX_DELIVERIES) + 1, MAX_DELIVERIES)}
        for probe in self.probes.values():
            if probe.is_missing():
                yield f"did not arrive: {probe}"
            if probe.cause in deliveries and probe.deliveries != deliveries[probe.cause]:
                yield f"wrong number of deliveries: {probe}"

    def outcomes(self):
        return [probe.claim["outcome"] for probe in self.probes.values() if probe.died]

    def holds_as_claimed(self, samples):
        held = sum(samples[queue.name]["messages"] - samples[queue.name]["messages_ready"] -
                   samples[queue.name]["messages_unacknowledged"]
                   for queue in self.topology.queues if queue.type == "quorum")
        return held == 0 if set(self.outcomes()) == {"dropped"} else held >= self.outcomes().count("held")

    def has_warned_of(self, probe):
        """A message's own TTL is invisible to info, and a rejection without a dead-letter exchange is deliberate."""
        codes = {finding["code"] for finding in self.report["findings"]}
        if probe.claim["outcome"] in ("unchecked", "depends") or probe.claim.get("expected") is False:
            return True
        if probe.cause == "expire" and not self.source.has("message-ttl"):
            return True
        if self.report["dead_letters"]:
            return any(code.startswith("dead_letter") for code in codes)
        needed = {"expire": "ttl_drops", "overflow": "length_limit_drops", "requeue": "delivery_limit_drops"}
        return probe.cause == "reject" or needed[probe.cause] in codes

    def judge(self, samples):
        self.errors += self.outstanding()
        self.expect(not self.report["full"], "the empty queue is called full")
        self.expect(self.holds_as_claimed(samples), "wrong number of held messages")
        for probe in self.probes.values():
            if probe.seen_in:
                self.expect(probe.claim["outcome"] not in ("dropped", "held"), f"arrived after all: {probe}")
            elif probe.died:
                self.expect(self.has_warned_of(probe), f"lost without a finding: {probe}")
