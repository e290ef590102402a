#!/usr/bin/python3
# SPDX-License-Identifier: MIT
"""A management API with the faults that a real broker does not show on demand.

usage: management_mock.py ADDRESS PORT [CERTIFICATES]

Prints its port, then each request's path and Authorization header. The path's first segment selects the behaviour.
With a directory of certificates it speaks TLS and requires a client certificate.
"""

import collections
import http.server
import json
import os
import socketserver
import ssl
import sys
import urllib.parse

IDENTITY = {
    "/api/cluster-name": {"name": os.environ.get("MOCK_CLUSTER", "mock")},
    "/api/vhosts": [{"cluster_state": dict.fromkeys(os.environ.get("MOCK_NODES", "").split(), "running")}],
}


def page(names, number, ready=3):
    shown = names[(number - 1) * 500:number * 500]
    items = [{"name": name, "type": "classic", "messages_ready": ready} for name in shown]
    if not items:
        return 400, json.dumps({"error": "page_out_of_range"})
    return 200, json.dumps({"items": items, "page_count": (len(names) + 499) // 500, "filtered_count": len(names)})


def reply(behaviour, number, requests, login, totals):
    names = [f"q{i:04}" for i in range(1200)]
    stats = {"publish_details": {"rate": 2.4}, "ack_details": {"rate": 1}, "deliver_no_ack_details": {"rate": 0.5}}
    fine = page(["q"], number)

    def quorum(**members):
        return 200, json.dumps({"items": [{"name": "q", "type": "quorum", **members}], "page_count": 1})

    def classic(**members):
        row = {"name": "q", "type": "classic", "messages_unacknowledged": 0, "consumers": 0, **members}
        return 200, json.dumps({"items": [row], "page_count": 1})

    zeros = {"messages": 0, "messages_unacknowledged": 0}
    return {
        "absent": quorum(),
        "frozen": quorum(**zeros, reductions=7, state="running", consumers=0),
        "sampled": quorum(**zeros, reductions=requests, state="running", consumers=0),
        "partial": quorum(**zeros, reductions=requests, state="running"),
        "zeroed": quorum(messages=3 if requests < 4 else 0, reductions=min(requests, 3), state="running", consumers=0),
        "stateless": quorum(**zeros, reductions=requests),
        "minority": quorum(**zeros, reductions=requests, state="minority", consumers=0),
        "lagging": classic(messages=1, messages_ram=0, message_bytes=0, head_message_timestamp=None),
        "mixed": classic(messages=9, messages_ram=2, message_bytes=6000, head_message_timestamp=None),
        "overflow": (200, '{"items": [{"name": "\\"1e999", "messages_ready": 18446744073709551615, '
                          '"messages_unacknowledged": 2, "consumers": -1e999}], "page_count": 1}'),
        "long-token": (431, ""),
        "rates": (200, json.dumps({"items": [{"name": "q", "message_stats": stats}], "page_count": 1})),
        "disabled": page(["b"], number) if totals else page(["a", "b"], number, None),
        "shrinks-once": page(names[requests > 1:], number),
        "shrinks": page(names[requests:], number),
        "endless": (200, '{"items": [], "page_count": 2001}'),
        "huge": (200, " " * (65 << 20) if behaviour == "huge" else ""),
        "html": (200, "<html>"),
        "other": (200, '{"status": "ok"}'),
        "redirect": (302, ""),
        "down": (503, ""),
        "unknown": (404, '{"reason": "Not Found"}'),
        "unsampled": classic(incoming=[]),
        "unlisted": classic(incoming=[], reductions=1),
        "just-started": classic(exclusive=True, messages_ready=9, messages_unacknowledged=1, consumers=1,
                                consumer_details=[{"prefetch_count": 1}], message_stats={"ack_details": {"rate": 0}},
                                messages_unacknowledged_details={"samples": [{"sample": n} for n in (1, 1, 0)]}),
        "dlx-unread": classic(incoming=[], arguments={"x-dead-letter-exchange": "x"}, effective_policy_definition={}),
        "dlx-plugin": classic(incoming=[], arguments={"x-dead-letter-exchange": "q"}, effective_policy_definition={}),
        "dlx-no-policy": classic(incoming=[], arguments={"x-dead-letter-exchange": ""}),
        "no-search": (503, "") if requests > 1 else fine,
        "flaky": (503, "") if requests == 2 else fine,
        "restarts": (404, '{"reason": "Not Found"}') if requests == 2 else fine,
        "expires": (401, "") if requests > 1 and login.endswith(".old") or "Basic" in login else fine,
    }.get(behaviour, fine)


class Handler(http.server.BaseHTTPRequestHandler):
    requests = 0
    writes = collections.Counter()

    def do_PUT(self):
        """Below /fail-N-STATUS, the Nth write gets that status."""
        behaviour = self.path.split("/")[1]
        _, number, status = behaviour.split("-")
        self.rfile.read(int(self.headers.get("Content-Length", 0)))
        Handler.writes[behaviour] += 1
        print(self.command, self.path, flush=True)
        fails = Handler.writes[behaviour] == int(number)
        self.send_response(int(status) if fails else 204)
        self.end_headers()
        self.wfile.write(b'{"reason": "as asked"}' if fails else b"")

    do_DELETE = do_PUT

    def do_GET(self):
        url = urllib.parse.urlsplit(self.path)
        query = urllib.parse.parse_qs(url.query)
        number = int(query.get("page", [1])[0])
        login = self.headers["Authorization"]
        Handler.requests += 1
        print(url.path, login, flush=True)
        totals = "enable_queue_totals=true" in url.query
        status, body = reply(url.path.split("/")[1], number, Handler.requests, login, totals)
        if url.path in IDENTITY or url.path.endswith("/api/cluster-name"):
            self.send_response(200)
            self.end_headers()
            self.wfile.write(json.dumps(IDENTITY.get(url.path, {})).encode())
            return
        _, vhost, *name = url.path.split("/api/")[-1].split("/")
        body = body.replace('{"name":', f'{{"vhost": {json.dumps(urllib.parse.unquote(vhost))}, "name":')
        if name[1:] == ["bindings", "source"]:
            body = json.dumps([{"destination_type": "queue", "destination": "sink", "routing_key": "1"}])
        elif name and status == 200:
            body = json.dumps(json.loads(body)["items"][0])
        self.send_response(status)
        self.send_header("Location", "/followed?page=1")
        self.send_header("Content-Length", len(body))
        self.end_headers()
        self.wfile.write(body.encode())


def main(address, port, certificates=None):
    socketserver.TCPServer.allow_reuse_address = True
    server = socketserver.TCPServer((address, int(port)), Handler)
    if certificates:
        context = ssl.create_default_context(ssl.Purpose.CLIENT_AUTH, cafile=f"{certificates}/ca.pem")
        context.load_cert_chain(f"{certificates}/server.pem", f"{certificates}/server.key")
        context.verify_mode = ssl.CERT_REQUIRED
        server.socket = context.wrap_socket(server.socket, server_side=True)
    print(server.server_address[1], flush=True)
    server.serve_forever()


if __name__ == "__main__":
    main(*sys.argv[1:])
