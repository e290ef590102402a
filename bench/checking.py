# SPDX-License-Identifier: MIT
"""How the time to check ten queues depends on the number of other queues in their virtual host."""

import os
import subprocess
import time
from typing import Any

from broker import PATIENCE, script
from measure import Case, have, median, ratio, rounds, table

CHECKED = [f"jobs.{n}" for n in range(10)]
DECLARE = """import pika, sys
channel = pika.BlockingConnection(pika.URLParameters(sys.argv[1])).channel()
for n in range(int(sys.argv[2])):
    channel.queue_declare(f"jobs.{n}", durable=True, arguments={"x-queue-type": "classic"})
"""


def await_samples(bench: Any, env: dict[str, str]) -> None:
    end = time.monotonic() + PATIENCE
    while time.monotonic() < end:
        listing = subprocess.run([bench.tool("queue"), "list", "-W", str(PATIENCE), "-J"], env={**os.environ, **env},
                                 stdout=subprocess.PIPE, check=True).stdout
        if b'"consumers":null' not in listing:
            return
        time.sleep(1)


def check(bench: Any) -> str:
    api = script("management-url").stdout.strip()
    if not api or not have("pika") or script("can", "vhosts").returncode != 0:
        return "Needs pika, the management plugin and control of the broker."
    few, many = 11, bench.scaled(1500)
    vhosts = {size: f"bench-check-{size}" for size in (few, many)}
    commands = {"--max-ready": "--max-ready 100", "all limits": "--max-ready 100 --max-unacked 100 --max-age 10m"}
    count, cases = bench.rounds(21), []
    script("vhosts", *vhosts.values()).check_returncode()
    try:
        for size, vhost in vhosts.items():
            env = {"AMQP_URL": script("url", vhost).stdout.strip(), "AMQP_MANAGEMENT_URL": api}
            subprocess.run(["/usr/bin/python3", "-c", DECLARE, env["AMQP_URL"], str(size)], check=True)
            await_samples(bench, env)
            cases += [Case(f"{name} {size}", bench.tool(f"queue check {limits} {' '.join(CHECKED)}"), env=env)
                      for name, limits in commands.items()]
        rows = rounds(cases, count, bench.timed)
    finally:
        script("rmvhosts", *vhosts.values())
    pairs = {name: (rows[f"{name} {few}"], rows[f"{name} {many}"]) for name in commands}
    cells = [[name, 1e3 * median(small, "wall"), 1e3 * median(large, "wall"), ratio(large, small, "wall")]
             for name, (small, large) in pairs.items()]
    return f"{table(['ms for ten queues', f'among {few}', f'among {many:,}', 'x'], cells)}{bench.note(count)}"
