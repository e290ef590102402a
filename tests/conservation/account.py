# SPDX-License-Identifier: MIT
"""Accounts for every numbered message after a scenario, with pika as the independent client."""

import json
import math
import time
import uuid
from collections import Counter, namedtuple

import pika

from scenario import ORDER_JOURNAL, WARNINGS

SETTLE_SECONDS = 10  # for requeued and dead-lettered messages that are still on their way inside the broker
DRAIN_SECONDS = 60
MARKER = b"end "
PLACES = {"": "queued", ".second": "queued", ".moved": "moved", ".full": "moved", ".bouncing": "moved",
          ".named": "moved", ".work": "moved",
          ".dead": "dead", ".parked": "dead", ".named.dead": "dead", ".work.dead": "dead", ".by-name": "dead by name"}
SUFFIXES = [*PLACES, ".bystander", ".first", ".retry.50ms", ".retry.2s", ".next", ".stray"]
LONG_TIMEOUT = {"x-consumer-timeout": 2 * DRAIN_SECONDS * 1000}
NOT_FOUND, PRECONDITION_FAILED = 404, 406

Delivery = namedtuple("Delivery", "method properties body")


class Broker:
    def __init__(self, url):
        self.connection = pika.BlockingConnection(pika.URLParameters(url))
        self.open_channel()

    def open_channel(self):
        self.channel = self.connection.channel()
        self.channel.confirm_delivery()

    def version(self):
        text = self.connection._impl.server_properties["version"]
        return tuple(int(part) for part in text.split(".")[:2])

    def mark(self, queue, marker):
        try:
            self.channel.basic_publish("", queue, marker)
        except pika.exceptions.NackError:  # the queue is full
            return False
        return True

    def consume(self, queue, deliveries, arguments):
        """Returns whether it got as far as its marker."""
        marker, deadline = MARKER + uuid.uuid4().hex.encode(), time.monotonic() + DRAIN_SECONDS
        marked = self.mark(queue, marker)
        for method, properties, body in self.channel.consume(queue, inactivity_timeout=0.1, arguments=arguments):
            assert time.monotonic() < deadline, f"no marker from {queue}"
            if method is None:
                marked = marked or self.mark(queue, marker)
            elif body == marker:
                self.channel.basic_ack(method.delivery_tag, multiple=True)
                self.channel.cancel()
                return True
            elif not body.startswith(MARKER):
                deliveries.append(Delivery(method, properties, body))
        return False

    def take_all(self, queue, arguments=None):
        """Consumes up to a marker of its own, because the depth that a quorum queue reports can be stale."""
        deliveries = []
        try:
            while not self.consume(queue, deliveries, arguments):
                self.open_channel()
        except pika.exceptions.ChannelClosedByBroker as error:
            self.open_channel()
            if error.reply_code == PRECONDITION_FAILED:  # a consumer timeout
                return deliveries + self.take_all(queue, arguments)
            if error.reply_code != NOT_FOUND:
                raise
        return deliveries

    def drain(self, queue, arguments=None):
        return [int(delivery.body) for delivery in self.take_all(queue, arguments)]

    def delete(self, name):
        for suffix in SUFFIXES:
            self.channel.queue_delete(name + suffix)
        for suffix in "", ".dlx", ".stages":
            self.channel.exchange_delete(name + suffix)

    def close(self):
        self.connection.close()


def numbers_in(path):
    return [int(word) for word in path.read_text().split()] if path.exists() else []


def journal(path):
    """The worker, event and number of each complete line that handler.sh has written."""
    lines = path.read_text().split("\n")[:-1] if path.exists() else []
    return [(worker, event, int(number)) for worker, event, number in map(str.split, lines)]


def consumed(folder):
    """The number and routing key of each message that consumer.py has dispatched."""
    path = folder / "consumed"
    return [(int(number), key) for number, key in map(str.split, path.open())] if path.exists() else []


def saved_numbers(folder):
    """What the programs wrote to a file, because a full queue refused its protective copy."""
    lines = [line for path in folder.glob("rmq-tools/**/*.jsonl") for line in path.read_text().splitlines()]
    return [int(json.loads(line)["payload"]) for line in lines]


def warned_of_loss(folder):
    path = folder / WARNINGS
    return path.exists() and "may have dropped or dead-lettered" in path.read_text()


def suffixes_in_use(scenario):
    script = scenario.script("")
    return [suffix for suffix in PLACES if f"$q{suffix}" in script or suffix in (".dead", ".work.dead")]


def collect(broker, scenario, name, folder):
    """Returns the numbers in each place, in that place's order."""
    places = {place: [] for place in PLACES.values()}
    places.update(processed=numbers_in(folder / "processed"), saved=saved_numbers(folder))
    if scenario.consumer:
        places[PLACES[scenario.consumed_queue().removeprefix("$q")]] = [number for number, _ in consumed(folder)]
    published = {*scenario.published(), *numbers_in(folder / "arrived")}
    deadline = time.monotonic() + SETTLE_SECONDS
    while scenario.queue.name != "stream":
        for suffix in suffixes_in_use(scenario):
            arguments = LONG_TIMEOUT if scenario.queue.exhausted and not suffix else None
            places[PLACES[suffix]] += broker.drain(name + suffix, arguments)
        found = set().union(*(numbers for place, numbers in places.items() if place != "dead by name"))
        if published <= found or warned_of_loss(folder) or time.monotonic() > deadline:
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


def freed_early(scenario, folder, dead):
    """Jobs that had neither succeeded nor died when their worker started another job with the same key."""
    if scenario.uses("--to-origin"):  # may have returned the dead letters since
        dead = dead + numbers_in(folder / "refused")
    unfinished = {}
    for worker, event, number in journal(folder / ORDER_JOURNAL):
        if key := scenario.key(number):
            previous = unfinished.pop((worker, key), number)
            if previous != number and previous not in dead:
                yield previous
            if event == "start":
                unfinished[worker, key] = number


def multiplied(broker, name, folder):
    """What the broker delivered beyond one copy of each forwarded message. $q.stray is bound by all earlier keys."""
    delivered = Counter(broker.drain(name + ".next") + broker.drain(name + ".stray"))
    return delivered - Counter(number for number, _ in consumed(folder))


def wrongly_selected(scenario, places):
    """What was moved although no filter selected it, and what the last command should have moved and did not."""
    last, keys = scenario.steps[-1], "".join(step.selects for step in scenario.steps)
    yield from (number for number in places["moved"] if (scenario.key(number) or "c") not in keys)
    # A retried message can arrive later, and a move between queues replaces the routing key.
    settled = not any(step.fault for step in scenario.steps) and not scenario.uses("--delays")
    if settled and last.statuses == (0,) and not any(map(scenario.uses, ("$q.moved $q", "$q.full", "$q.bouncing"))):
        yield from (number for number in places["queued"] if number <= scenario.count
                    and scenario.key(number) in last.selects)


def retries(scenario):
    return any("--delays" in step.command and not step.command.endswith("poison") for step in scenario.steps)


def keys_are_promised(scenario):
    """Dead-lettering with a key replaces it, as do a quorum retry queue and a copy that must go by name."""
    return not (scenario.queue.name == "chain-end" or scenario.queue.exhausted or scenario.uses("$q.bouncing")
                or retries(scenario) or scenario.lacks_permissions())


def violations(broker, scenario, name, folder):
    """Returns the offending numbers by kind of violation; empty if all is well."""
    places = collect(broker, scenario, name, folder)
    arrived = numbers_in(folder / "arrived")
    published = Counter(scenario.published() + arrived)
    saved = places.pop("saved")  # as a precaution, so it may also be elsewhere
    dead_by_name = places.pop("dead by name")  # in addition, for a copy that went by name
    retried = [n for n in dead_by_name if retries(scenario) and (folder / f"tried.{n}").exists()]
    found = Counter(number for numbers in places.values() for number in numbers)
    broadcast = Counter(scenario.broadcast() + arrived + numbers_in(folder / "rebroadcast"))
    if scenario.expired:
        broadcast -= Counter(range(1, scenario.count + 1))
    bystander = Counter(broker.drain(name + ".bystander"))
    resent = {number for step in scenario.steps if step.fault for number in step.publishes}
    result = {
        "lost": [] if warned_of_loss(folder) else published - found - Counter(saved + retried),
        "never published": found.keys() - published.keys(),
        "bystander changed": (broadcast - bystander).keys() | (bystander - broadcast).keys() - resent,
        "wrongly selected": list(wrongly_selected(scenario, places)),
        "key freed early": set(freed_early(scenario, folder, places["dead"])),
        "ready throughout a peek that neither printed it nor warned": numbers_in(folder / "missed"),
        "not started although a worker had a free slot": numbers_in(folder / "stranded"),
        "not run within its bound, and no stall explains that": numbers_in(folder / "overdue"),
    }
    if scenario.consumer == "forward":
        result["multiplied by a forwarder"] = multiplied(broker, name, folder)
    if keys_are_promised(scenario):
        result["dispatched by another key"] = [n for n, key in consumed(folder) if key != scenario.routing_key(n)]
    if not scenario.lacks_permissions():
        result["dead-lettered by its queue's name"] = set(dead_by_name) - set(retried)
    if not any(step.fault for step in scenario.steps):
        most = math.prod(1 + step.bounces for step in scenario.steps)
        result["duplicated"] = [number for number, copies in found.items() if copies > most]
        dead = {*places["dead"], *dead_by_name}
        result["dead-lettered without a reason"] = dead - set(numbers_in(folder / "refused"))
    if all(step.read_only for step in scenario.steps):
        result["taken by a read-only command"] = places["moved"]
    if len(scenario.steps) == 1 and scenario.steps[0].drains:
        result["left in the queue"] = set(places["queued"]) - set(places["processed"])
    # Under a low delivery limit, a prefetched message that is requeued twice goes to the end of the queue.
    if scenario.steps[0].serial and scenario.queue.ordered and scenario.queue.delivery_limit <= 0:
        result["jobs out of order"] = list(out_of_order(scenario, places["processed"][:scenario.count]))
    if order_is_promised(scenario, broker.version()):
        result["out of order"] = [*out_of_order(scenario, places["processed"] + places["queued"]),
                                  *out_of_order(scenario, places["moved"])]
    return {kind: sorted(numbers) for kind, numbers in result.items() if numbers}
