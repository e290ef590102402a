# SPDX-License-Identifier: MIT
"""A plan is a sequence of outages and the lanes that work through them. It runs as the script that a failure prints.

Outages take many seconds, so a dozen lanes share them. The script of a failure has only the lane that failed.
"""

from dataclasses import dataclass, field
from pathlib import Path

HERE = Path(__file__).resolve().parent
PREFETCH = 10
NODES = (1, 2, 3)
PARTITIONS = ["partition-both", "partition-majority", "partition-minority"]
FAULTS = ["kill", "down", "pause", "stop", "rolling", *PARTITIONS]


@dataclass(frozen=True)
class Outage:
    fault: str
    node: int
    seconds: int  # at least

    def commands(self):
        kind, _, side = self.fault.partition("-")
        verbs = {"down": ["kill"], "rolling": ["drain", "stop"]}.get(kind, [kind])
        return [f"inflict {verb} {self.node} {side}".strip() for verb in verbs]

    def serves(self, lane):
        """Whether the lane must make progress before the outage is healed."""
        if self.fault in ("kill", "partition-minority") or (lane.queue_type == "classic" and lane.home == self.node):
            return False
        # A command that gives up after seconds cannot tell a node that is cut off from a slow one.
        if lane.short_lived and any(route[0] == self.node for route in lane.routes):
            return self.fault in ("down", "stop", "rolling") and all(len(route) > 1 for route in lane.routes)
        return all(route != (self.node,) for route in lane.routes)


@dataclass
class Lane:
    number: int
    queue_type: str
    home: int  # the node that hosts or first leads the queue
    routes: list = field(default_factory=list)  # for each program, the nodes in its URL
    phases: dict = field(default_factory=dict)  # shell commands, by the name of the phase
    short_lived: bool = False
    begins: tuple = (0, "before")  # the outage, and whether the phase "begin" comes before or during it
    duplicates: int = None  # allowed for each outage, on a quorum queue
    claims: tuple = ()  # checks of verdict.py

    def add(self, phase, *commands):
        self.phases.setdefault(phase, []).extend(commands)

    def functions(self):
        for phase, commands in self.phases.items():
            yield from (f"{phase}_{self.number}() {{", *(f"\t{command}" for command in commands), "}")


def phase(name, lanes):
    numbers = [str(lane.number) for lane in lanes if name in lane.phases]
    return [f"phase {name} {' '.join(numbers)}"] if numbers else []


def outage_lines(index, outage, lanes):
    if before := phase("begin", [lane for lane in lanes if lane.begins == (index, "before")]):
        yield f"{before[0]}; sleep 1"
    yield from outage.commands()
    yield from phase("begin", [lane for lane in lanes if lane.begins == (index, "during")])
    yield from phase("progress", [lane for lane in lanes if outage.serves(lane) and lane.begins[0] <= index])
    yield f"heal_after {outage.seconds}"
    yield from phase("progress", [lane for lane in lanes if lane.begins[0] <= index])


def script(name, outages, lanes):
    lines = [f". {HERE}/lanes.bash {name}"]
    for lane in lanes:
        lines += lane.functions()
    lines += phase("prepare", lanes)
    lines.append("sleep 2  # a kill in its first moments can lose a queue")
    for index, outage in enumerate(outages):
        lines += outage_lines(index, outage, lanes)
    return "\n".join(lines + phase("finish", lanes)) + "\n"
