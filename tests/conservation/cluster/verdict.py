# SPDX-License-Identifier: MIT
"""Compares what a lane's programs did and reported with its ledger, after the cluster is whole again."""

import re
import time
from collections import Counter

from account import numbers_in

from .plan import PREFETCH

SETTLE_SECONDS = 60  # until the broker has noticed a dead connection and requeued its messages
UNSENT, IN_DOUBT = 69, 75


class Ledger:
    def __init__(self, broker, lane, queue, folder):
        self.lane, self.folder = lane, folder
        self.input = numbers_in(folder / "input")
        attempts = numbers_in(folder / "attempts")
        self.attempts = dict(zip(attempts[::2], attempts[1::2]))
        self.owed = {number for number in self.input if self.attempts.get(number, 0) == 0}
        self.processed, self.queued, self.moved = numbers_in(folder / "processed"), [], []
        deadline = time.monotonic() + SETTLE_SECONDS
        while lane.queue_type != "stream":
            self.queued += broker.drain(queue)
            self.moved += broker.drain(queue + ".moved")
            if self.owed <= self.found().keys() or time.monotonic() > deadline:
                break
            broker.connection.sleep(0.5)

    def found(self):
        return Counter(self.processed + self.queued + self.moved)

    def surplus(self):
        return self.found().total() - len(self.found())

    def read(self, name):
        return (self.folder / name).read_text(errors="replace")

    def status(self):
        return int(self.read("command.status"))


def statuses_are_true(ledger):
    found = ledger.found()
    for number, status in ledger.attempts.items():
        if status not in (0, UNSENT, IN_DOUBT):
            yield f"status: message {number} got status {status}"
        elif status == UNSENT and number in found:
            yield f"truth: message {number} arrived after status {UNSENT}"


def replies_match(ledger):
    if numbers_in(ledger.folder / "replies") != sorted(ledger.owed):
        yield "truth: the replies are not those of the calls with status 0"


def source_is_empty(ledger):
    """Apart from what a lost connection still held, which counts as another consumer's."""
    left = set(ledger.queued) - set(ledger.processed + ledger.moved)
    if ledger.status() == 0 and len(left) > PREFETCH:
        yield f"truth: status 0 with {len(left)} messages left"


def duplicates_are_reported(ledger):
    reported = ledger.status() == IN_DOUBT or re.search("in-doubt=[1-9]", ledger.read("command.err"))
    if ledger.lane.queue_type == "quorum" and ledger.surplus() and not reported:
        yield f"truth: status {ledger.status()} and nothing in doubt, with {ledger.surplus()} surplus copies"


def all_were_seen(ledger):
    seen = ledger.read("seen").count("\n")
    if ledger.status() == 0 and seen < len(ledger.input):
        yield f"truth: status 0 after {seen} of {len(ledger.input)} messages"


def findings(ledger, outages):
    lane, found = ledger.lane, ledger.found()
    if lost := sorted(ledger.owed - found.keys()):
        yield f"lost: {lost}"
    if strangers := sorted(found.keys() - set(ledger.input)):
        yield f"never published: {strangers}"
    # After a kill, a classic queue redelivers any number of acknowledged messages.
    if lane.queue_type == "quorum" and lane.duplicates is not None and ledger.surplus() > lane.duplicates * outages:
        yield f"duplicates: {ledger.surplus()}, more than {lane.duplicates} for each of {outages} outages"
    for claim in lane.claims:
        yield from claim(ledger)
