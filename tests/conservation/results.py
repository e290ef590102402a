# SPDX-License-Identifier: MIT
"""What a user can see of a scenario's run, in a form that is equal for two runs, and the differences between two.

A run is a list of stages: the preparation, each command line, and what is left in the queues.
"""

import json
import re
from collections import Counter, defaultdict
from dataclasses import dataclass, field

OUTPUTS = ["stdout", "seen", "backup", "processed", "consumed"]
# Only their presence is compared.
VOLATILE = re.compile(r"message_id|timestamp|.*\.(time|\$timestamp|x-(first|last)-failed-at)")
# These depend on how far the broker had sent ahead.
IGNORED = re.compile(r"redelivered|delivery_tag|.*headers\.x-(delivery|acquired)-count(\..*)?")
ABSENT = "absent"
WITNESSES = "$q.bystander", "$q.by-name"  # these queues only detect extra copies


@dataclass
class Stage:
    command: str
    lines: dict = field(default_factory=dict)  # statuses, lines of output or bodies, by where they are
    fields: dict = field(default_factory=dict)  # by place and body: the flattened messages with that body
    saved: set = field(default_factory=set)  # the bodies in rescue files

    def add_lines(self, place, lines, ordered):
        self.lines[place] = lines if ordered else sorted(lines)

    def add_messages(self, place, messages, ordered):
        self.add_lines(place, [message["payload"] for message in messages], ordered)
        for message in messages:
            values = self.fields.setdefault((place, message["payload"]), defaultdict(set))
            for path, value in flattened(message):
                if not IGNORED.fullmatch(path):
                    values[path].add("present" if VOLATILE.fullmatch(path) else repr(value))


@dataclass(frozen=True)
class Difference:
    after: str  # the command lines so far
    text: str  # "WHERE: OLD -> NEW"
    loss: bool = False  # which nothing can permit

    def kind(self):
        """Equal for most appearances of one change, so that it is reported once."""
        if self.text.startswith(("status:", "warnings:")):
            return self.text, self.after.splitlines()[-1]
        return frozenset(re.findall(r"[^\d\s,]+", self.text))


def flattened(value, path=""):
    """Yields the path and value of each leaf. Envelopes and pika's messages get the same paths."""
    if not isinstance(value, (dict, list)):
        yield path.removeprefix(".").removeprefix("properties."), value
        return
    for name, member in value.items() if isinstance(value, dict) else enumerate(value):
        if member is not None:
            yield from flattened(member, f"{path}.{name}")


def recording_script(scenario, name, programs):
    """The scenario's script, which keeps each stage's statuses and output in a numbered folder instead of checking."""
    lines = [f"PATH='{programs.resolve()}':$PATH; exec >>stdout 2>>stderr", *scenario.preparation(name),
             "status_in() { echo $? >>status; }",
             f"stage() {{ mkdir $1; cat stderr >>log; mv status stderr {' '.join(OUTPUTS)} $1 2>/dev/null",
             "exec >>stdout 2>>stderr; }", "stage 0"]
    for number, command in enumerate(scenario.commands(), 1):
        lines += [command, f"stage {number}"]
    return "\n".join(lines) + "\n"


def count_warnings(path):
    """Lines that differ only in names and numbers are one warning, and the wording is not compared."""
    lines = path.read_text(errors="replace").splitlines() if path.exists() else []
    return len({re.sub(r"'[^']*'|[\d.]+", "", line) for line in lines})


def of_commands(scenario, name, folder, ordered):
    preparation = "the preparation for a restricted user" if scenario.restricted else "the preparation"
    for number, command in enumerate([preparation, *scenario.commands()]):
        stage = Stage(command)
        for place in "status", *OUTPUTS:
            path = folder / str(number) / place
            lines = path.read_text().replace(name, "$q").splitlines() if path.exists() else []
            if lines and all(line.startswith("{") for line in lines):
                stage.add_messages(place, [json.loads(line) for line in lines], ordered)
            else:
                stage.add_lines(place, lines, ordered or place == "status")
        stage.lines["warnings"] = [str(count_warnings(folder / str(number) / "stderr"))]
        yield stage


def of_queues(name, queues, ordered):
    """queues: the deliveries from each queue, by its suffix."""
    stage = Stage("the end")
    for suffix, deliveries in queues.items():
        text = json.dumps([{"exchange": method.exchange, "routing_key": method.routing_key, "payload": body.decode(),
                            **vars(properties)} for method, properties, body in deliveries], default=str)
        stage.add_messages("$q" + suffix, json.loads(text.replace(name, "$q")), ordered)
    return stage


def compare_lines(place, old, new):
    if place == "status":
        return f"status: {' '.join(old)} -> {' '.join(new)}"
    removed, added = (", ".join((Counter(a) - Counter(b)).elements()) for a, b in ((old, new), (new, old)))
    if removed or added:
        return f"{place}: {removed or ABSENT} -> {added or ABSENT}"
    return next(f"{place} order, at position {n}: {a} -> {b}" for n, (a, b) in enumerate(zip(old, new), 1) if a != b)


def compare_fields(old, new):
    for place, body in old.keys() & new.keys():
        before, now = old[place, body], new[place, body]
        for path in before.keys() | now.keys():
            if before[path] != now[path]:
                values = (" ".join(sorted(side[path])) or ABSENT for side in (before, now))
                yield f"{place} {path}: " + " -> ".join(values).replace(f".{body}.", ".N.")


def surviving(stages):
    """The bodies that were processed, or saved from a full queue, or are in a queue at the end."""
    taken = [line for stage in stages for place in ("processed", "consumed") for line in stage.lines.get(place, [])]
    queued = [body for place, bodies in stages[-1].lines.items() if place.startswith("$q") and place not in WITNESSES
              for body in bodies]
    return {line.partition(" ")[0] for line in taken + queued} | stages[-1].saved


def losses(old, new):
    if lost := surviving(old) - surviving(new):
        yield Difference(new[-1].command, "in no queue: " + ", ".join(sorted(lost)), loss=True)


def differences(old, new):
    """Ends at the first stage with other statuses or other processed messages, because the later ones depend on it."""
    commands = []
    for before, now in zip(old, new):
        commands.append(now.command)
        changed = [place for place in now.lines if before.lines[place] != now.lines[place]]
        if "status" in changed:
            changed = ["status"]
        texts = [compare_lines(place, before.lines[place], now.lines[place]) for place in changed]
        for text in texts + sorted(set(compare_fields(before.fields, now.fields))):
            yield Difference("\n".join(commands), text)
        if "status" in changed or "processed" in changed:
            return
