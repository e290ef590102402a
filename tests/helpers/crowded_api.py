#!/usr/bin/python3
# SPDX-License-Identifier: MIT
"""The management API of a virtual host with the queues app.1 to app.60, and 1,200 others.

Prints its port, and then each request without its columns. The path's first segment can name a fault:
    gap         listings of samples lack app.7
    no-listing  listings of samples fail
    paged       unpaged listings fail
    old         the same, and a single queue has no live counts
    old-slow    unpaged listings get no reply, and a single queue has no live counts
    busy        unpaged listings fail, and so do requests for the live counts of app.6 and app.60
    slow        requests for samples take 6 s
    silent      requests for samples get no reply
Every sample shows 1 unacknowledged message, but the live count of app.60 is 9.
"""

import http.server
import json
import re
import threading
import urllib.parse

NAMES = sorted([f"app.{i}" for i in range(1, 61)] + [f"other.{i}" for i in range(1200)])


def reply(path, query):
    _, fault, _, _, vhost, *name = map(urllib.parse.unquote, path.split("/"))
    sample = "disable_stats" not in query

    def row(queue):
        members = {"vhost": vhost, "name": queue, "type": "classic"}
        unacked = 9 if queue == "app.60" and not sample else 1
        if sample or ("enable_queue_totals" in query and not fault.startswith("old")):
            members.update(messages=unacked, messages_ready=0, messages_unacknowledged=unacked, reductions=1)
        return members

    if (sample and fault == "silent") or (fault == "old-slow" and not name and "page" not in query):
        threading.Event().wait()
    if sample and fault == "slow":
        threading.Event().wait(6)
    if fault == "busy" and not sample and name in (["app.6"], ["app.60"]):
        return 503, {}
    if len(query.get("name", "")) > 1024:  # as RabbitMQ 4.3 does
        return 400, {}
    if name:
        return (200, row(name[0])) if name[0] in NAMES else (404, {"reason": "Not Found"})
    if "page" not in query:
        return (503, {}) if fault in ("paged", "old", "busy") else (200, [row(queue) for queue in NAMES])
    if sample and fault == "no-listing":
        return 503, {}
    hidden = "app.7" if sample and fault == "gap" else None
    rows = [row(queue) for queue in NAMES if re.search(query.get("name", ""), queue) and queue != hidden]
    end = 500 * int(query["page"])
    return 200, {"items": rows[end - 500:end], "page_count": (len(rows) + 499) // 500, "filtered_count": len(rows),
                 "total_count": len(NAMES)}


class Handler(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        print(re.sub("columns=[^&]*", "", self.path), flush=True)
        path, _, query = self.path.partition("?")
        status, body = reply(path, dict(urllib.parse.parse_qsl(query)))
        self.send_response(status)
        self.end_headers()
        self.wfile.write(json.dumps(body).encode())


if __name__ == "__main__":
    server = http.server.ThreadingHTTPServer(("127.0.0.1", 0), Handler)
    print(server.server_address[1], flush=True)
    server.serve_forever()
