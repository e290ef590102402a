#!/usr/bin/python3
# SPDX-License-Identifier: MIT
"""Runs generated workloads through outages of a cluster, and prints a script for each workload that fails.

Start it with "scripts/cluster enter" or "scripts/cluster run". It tests the programs in PATH.
"""

import argparse
import contextlib
import os
import random
import shutil
import subprocess
import sys
import tempfile
import time
import uuid
from collections import Counter
from pathlib import Path

import pika

from account import Broker
from cluster import plan, verdict, workloads
from run import run_script

CLUSTER = Path(__file__).resolve().parents[2] / "scripts/cluster"
FAULTS_PER_PLAN = 2
SCRIPT_SECONDS = 1200


def last_lines(path, count):
    return list(dict.fromkeys(path.read_text(errors="replace").splitlines()))[-count:]


def report(findings, outages, lanes, logs):
    notes = [f"FAILED: {finding}" for finding in findings[:3]]
    notes += [f"{path.name}: {line}" for path in logs for line in last_lines(path, 12)]
    notes.append("To repeat it, in an empty folder: scripts/cluster run bash THIS-FILE")
    return "#!/bin/bash\n" + "".join(f"# {note:.240}\n" for note in notes) + plan.script("c$$", outages, lanes)


def judge(broker, name, outages, lane, folder):
    queue = f"{name}.{lane.number}"
    if (folder / "findings").exists():
        findings = last_lines(folder / "findings", 3)
    else:
        findings = list(verdict.findings(verdict.Ledger(broker, lane, queue, folder), len(outages)))
    for suffix in "", ".moved":
        try:
            broker.channel.queue_delete(queue + suffix)
        except pika.exceptions.ChannelClosedByBroker as error:
            findings.append(f"the broker has not recovered {queue + suffix}: {error.reply_text}")
            broker.open_channel()
    return [f"{lane.queue_type} queue: {finding}" for finding in findings]


def play(outages, lanes, folder):
    """Yields a script for each failure."""
    name = "c" + uuid.uuid4().hex[:8]
    if broken := run_script(plan.script(name, outages, lanes), folder, SCRIPT_SECONDS):
        yield report([f"{kind}: {what}" for kind, what in broken.items()], outages, lanes, [folder / "log"])
        subprocess.run([CLUSTER, "heal"], check=True)
        return
    for lane in lanes:
        # After a partition, Mnesia can leave a classic queue unreachable from all nodes but its own.
        url = subprocess.check_output([CLUSTER, "url", str(lane.home)], text=True).strip()
        with contextlib.closing(Broker(url)) as broker:
            own = folder / str(lane.number)
            if findings := judge(broker, name, outages, lane, own):
                yield report(findings, outages, [lane], [folder / "timeline", *sorted(own.glob("*.err"))])


def plans(options):
    """Deals all faults before it repeats one."""
    generator = random.Random(options.seed)
    while True:
        deck = generator.sample(options.faults, len(options.faults))
        for first in range(0, len(deck), FAULTS_PER_PLAN):
            outages = list(workloads.draw_outages(generator, deck[first:first + FAULTS_PER_PLAN]))
            yield outages, workloads.Workloads(generator, outages, options.without).draw()


def parse_options():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("--seconds", type=float, default=0, help="time after which no further plan begins")
    parser.add_argument("--count", type=int, default=1, help="least number of plans")
    parser.add_argument("--faults", nargs="+", choices=plan.FAULTS, default=plan.FAULTS)
    parser.add_argument("--keep", type=Path, metavar="DIR", help="keep the files of each plan in DIR")
    parser.add_argument("--without", nargs="+", default=[], choices=["check", "drained"],
                        help="commands to leave out, for testing an earlier release")
    return parser.parse_args()


def main():
    options = parse_options()
    own = subprocess.run([CLUSTER, "url"], capture_output=True, text=True)
    if own.returncode or own.stdout.strip() != os.environ.get("AMQP_URL"):
        sys.exit('test: cannot use AMQP_URL: it is not that of "scripts/cluster enter" or "scripts/cluster run"')
    if subprocess.call([CLUSTER, "can-partition"]):
        print("no partitions, because network namespaces are not available")
        options.faults = [fault for fault in options.faults if fault not in plan.PARTITIONS] or sys.exit(1)
    print(f"seed {options.seed}", flush=True)
    deadline = time.monotonic() + options.seconds
    faults, played, failures = Counter(), 0, 0
    for number, (outages, lanes) in enumerate(plans(options)):
        with tempfile.TemporaryDirectory() as folder:
            for script in play(outages, lanes, Path(folder)):
                print(script, flush=True)
                failures += 1
            if options.keep:
                shutil.copytree(folder, options.keep / f"{options.seed}.{number}")
        faults.update({outage.fault for outage in outages})
        played += len(lanes)
        if number + 1 >= options.count and time.monotonic() > deadline:
            break
    print(f"{played} workloads, {failures} violations; faults:",
          ", ".join(f"{count} {fault}" for fault, count in sorted(faults.items())))
    return 1 if failures else 0


if __name__ == "__main__":
    sys.exit(main())
