# SPDX-License-Identifier: MIT
"""sandbox beside the same requests with curl."""

import os
import shlex
import urllib.parse
from typing import Any

from broker import script
from measure import Case, have, median, ratio, rounds, table


def curl_cases(api: str, url: str) -> list[Case]:
    address = urllib.parse.urlsplit(url)
    user = address.username or "guest"
    login = urllib.parse.unquote(f"{user}:{address.password or 'guest'}")
    common = ["-fsS", "-u", login, "-H", "Content-Type: application/json"]
    vhost = f"bench-sandbox-{os.getpid()}"
    create, grant, delete = (shlex.join(common + words) for words in (
        ["-X", "PUT", "-d", '{"tags":"bench"}', f"{api}/api/vhosts/{vhost}"],
        ["-X", "PUT", "-d", '{"configure":".*","write":".*","read":".*"}', f"{api}/api/permissions/{vhost}/{user}"],
        ["-X", "DELETE", f"{api}/api/vhosts/{vhost}"]))
    return [Case("curl", shlex.join(["sh", "-c", f"curl {create} --next {grant} && /bin/true && curl {delete}"])),
            Case("curl, one process", f"curl {create} --next {grant} --next {delete}")]


def sandbox(bench: Any) -> str:
    api = script("management-url").stdout.strip()
    if not api or not have("curl"):
        return "Needs curl and the management plugin."
    cases = curl_cases(api, bench.broker.url)
    cases.append(Case("sandbox -- true", bench.tool("rmq sandbox -- /bin/true"), env={"AMQP_MANAGEMENT_URL": api}))
    count = bench.rounds(41)
    rows = rounds(cases, count, bench.timed)
    cells = [[name, 1e3 * median(row, "wall"), ratio(row, rows["curl"], "wall")] for name, row in rows.items()]
    return f"{table(['one sandbox', 'ms', 'x'], cells)}{bench.note(count)}"
