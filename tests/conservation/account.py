# SPDX-License-Identifier: MIT
"""Accounts for every numbered message after a scenario, with pika as the independent client."""

import time
from collections import Counter

import pika

SETTLE_SECONDS = 10  # for requeued and dead-lettered messages that are still on their way inside the broker
MARKER = b"end"
SUFFIXES = ["", ".moved", ".dead", ".bystander", ".first", ".retry.50ms"]


class Broker:
    def __init__(self, url):
        self.connection = pika.BlockingConnection(pika.URLParameters(url))
        self.channel = self.connection.channel()

    def version(self):
        text = self.connection._impl.server_properties["version"]
        return tuple(int(part) for part in text.split(".")[:2])

    def drain(self, queue):
        """Consumes up to a marker of its own, because the depth that a quorum queue reports can be stale."""
        numbers = []
        self.channel.basic_publish("", queue, MARKER)
        try:
            for method, _, body in self.channel.consume(queue, inactivity_timeout=60):
                assert method, f"no marker from {queue}"
                if body == MARKER:
                    self.channel.basic_ack(method.delivery_tag, multiple=True)
                    break
                numbers.append(int(body))
            self.channel.cancel()
        except pika.exceptions.ChannelClosedByBroker as error:
            if error.reply_code != 404:
                raise
            self.channel = self.connection.channel()
        return numbers

    def delete(self, name):
        for suffix in SUFFIXES:
            self.channel.queue_delete(name + suffix)
        self.channel.exchange_delete(name)

    def close(self):
        self.connection.close()


def numbers_in(path):
    return [int(word) for word in path.read_text().split()] if path.exists() else []


def collect(broker, scenario, name, folder):
    """Returns the numbers in each place, in that place's order."""
    places = {"processed": numbers_in(folder / "processed"), "queued": [], "moved": [], "dead": []}
    deadline = time.monotonic() + SETTLE_SECONDS
    while scenario.queue.name != "stream":
        for place, suffix in ("queued", ""), ("moved", ".moved"), ("dead", ".dead"):
            places[place] += broker.drain(name + suffix)
        if set(scenario.published()) <= set().union(*places.values()) or time.monotonic() > deadline:
            break
        broker.connection.sleep(0.1)
    return places


def order_is_promised(scenario, version):
    if not scenario.queue.ordered or any(step.fault or not step.ordered for step in scenario.steps):
        return False
    if not scenario.queue.quorum:
        return True
    # A quorum queue redelivers in the order of the returns, which only --order-by allows for.
    if not all("--order-by" in step.command for step in scenario.steps):
        return False
    # Before 4.3 each requeue counts, and from half of the delivery limit on a copy goes to the end of the queue.
    requeues = sum(step.repeats for step in scenario.steps if "--max-jobs" not in step.command and not step.drains)
    limit = scenario.queue.delivery_limit or 20
    return version >= (4, 3) or limit < 0 or requeues < limit // 2


def out_of_order(scenario, numbers):
    for key in "ab":
        run = [number for number in numbers if scenario.key(number) == key]
        yield from (later for earlier, later in zip(run, run[1:]) if later < earlier)


def violations(broker, scenario, name, folder):
    """Returns the offending numbers by kind of violation; empty if all is well."""
    places = collect(broker, scenario, name, folder)
    published = Counter(scenario.published())
    found = Counter(number for numbers in places.values() for number in numbers)
    bystander = Counter(broker.drain(name + ".bystander"))
    resent = {number for step in scenario.steps if step.fault for number in step.publishes}
    result = {
        "lost": published - found,
        "never published": found.keys() - published.keys(),
        "bystander changed": (published - bystander).keys() | (bystander - published).keys() - resent,
    }
    if not any(step.fault for step in scenario.steps):
        result["duplicated"] = found - published
        result["dead-lettered without a reason"] = set(places["dead"]) - set(numbers_in(folder / "refused"))
    if all(step.read_only for step in scenario.steps):
        result["taken by a read-only command"] = places["moved"]
    if len(scenario.steps) == 1 and scenario.steps[0].drains:
        result["left in the queue"] = places["queued"]
    if order_is_promised(scenario, broker.version()):
        result["out of order"] = [*out_of_order(scenario, places["processed"] + places["queued"]),
                                  *out_of_order(scenario, places["moved"])]
    return {kind: sorted(numbers) for kind, numbers in result.items() if numbers}
