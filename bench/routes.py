# SPDX-License-Identifier: MIT
"""exchange route among many bindings, beside a download of the same bindings with curl."""

import shlex
import subprocess
import urllib.parse
from typing import Any

from broker import script
from measure import Case, have, median, rounds, table

VHOST = "bench-route"
BIND = """import pika, sys
channel = pika.BlockingConnection(pika.URLParameters(sys.argv[1])).channel()
for n in range(int(sys.argv[2])):
    queue = f"q{n // 100}"
    channel.queue_declare(queue, durable=True, arguments={"x-queue-type": "classic"})
    channel.queue_bind(queue, "amq.topic", f"order.#.{n}.*")
"""


def route(bench: Any) -> str:
    api = script("management-url").stdout.strip()
    if not api or not have("pika") or not have("curl") or script("can", "vhosts").returncode != 0:
        return "Needs pika, curl, the management plugin and control of the broker."
    size, count = bench.scaled(10000), bench.rounds(11)
    script("vhosts", VHOST).check_returncode()
    try:
        url = script("url", VHOST).stdout.strip()
        address = urllib.parse.urlsplit(url)
        login = urllib.parse.unquote(f"{address.username or 'guest'}:{address.password or 'guest'}")
        subprocess.run(["/usr/bin/python3", "-c", BIND, url, str(size)], check=True)
        download = shlex.join(["curl", "-fsS", "-u", login, f"{api}/api/bindings/{VHOST}"])
        rows = rounds([Case("curl /api/bindings", download),
                       Case("exchange route", bench.tool("exchange route amq.topic order.eu.7.new"),
                            env={"AMQP_URL": url, "AMQP_MANAGEMENT_URL": api})], count, bench.timed)
    finally:
        script("rmvhosts", VHOST)
    cells = [[name, median(row, "wall"), median(row, "cpu")] for name, row in rows.items()]
    return f"{table([f'seconds with {size:,} bindings', 'elapsed', 'client CPU'], cells)}{bench.note(count)}"
