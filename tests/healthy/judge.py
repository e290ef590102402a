#!/usr/bin/python3
# SPDX-License-Identifier: MIT
"""usage: judge.py DAY

Compares what day.bash recorded in the current directory with the day's row in expected.md, and prints the observed row.
"""

import json
import re
import statistics
import sys
from collections import Counter
from pathlib import Path

STATES = {"no_consumer", "busy"}  # findings that claim no fault


def lines(pattern):
    return [line for path in sorted(Path().glob(pattern)) for line in path.read_text().splitlines()]


def expected(day):
    text = Path(__file__).with_name("expected.md").read_text()
    head, *rows = ([cell.strip() for cell in row.split("|")] for row in re.findall(r"^\|(.*)\|$", text, re.M))
    return next(dict(zip(head[1:], row[1:])) for row in rows if row[0] == day)


def findings():
    return [f"{report['queue']}: {finding['code']}" for report in map(json.loads, lines("*.info"))
            for finding in report["findings"] if finding["code"] not in STATES]


def observed():
    """Each column has a number, or the lines that it counts."""
    sent, runs, trace = Counter(lines("sent")), Counter(lines("runs")), lines("trace")
    return {
        "Lost": list((sent - runs).elements()),
        "Rerun": list((runs - sent).elements()),
        "Stderr": lines("*.err"),
        "Log": lines("errors"),
        "Subscriptions": round(trace.count("subscribed") / sum(sent.values()), 2),
        "Returns": max((int(line.split()[1]) for line in trace if line.startswith("returned")), default=0),
        "Again": trace.count("requeued again"),
        "Consumers": statistics.median_low(map(int, lines("counts"))),
        "Findings": findings(),
        "Files": [str(path) for path in Path().glob("rmq-tools/*")],
    }


def permits(cell, number):
    bound, limit = re.match(r"(≤?)([\d.]+)", cell).groups()
    return number <= float(limit) if bound else number == float(limit)


def main(day):
    found, row, wrong = observed(), [], []
    for column, cell in expected(day).items():
        value = found[column]
        number, evidence = (len(value), value) if isinstance(value, list) else (value, [])
        unchecked = cell.startswith("?")
        row.append(f"{column.lower()} {number}" + " (unchecked)" * unchecked)
        if not unchecked and not permits(cell, number):
            wrong += [f"{column} is {number}, not {cell}", *(f"  {line}" for line in evidence[:20])]
    print(f"# {day}:", ", ".join(row))
    return "\n".join(wrong) or 0


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]))
