#!/usr/bin/python3
# SPDX-License-Identifier: MIT
"""A management API with the faults that a real broker does not show on demand.

usage: management_mock.py ADDRESS PORT [CERTIFICATES]

Prints its port, then each request's path and Authorization header. The path's first segment selects the behaviour.
If "/gzip" comes before "/api", the reply is compressed for a client that offers it.
With a directory of certificates it speaks TLS and requires a client certificate.
It also serves as an HTTPS proxy for the ports of 127.0.0.1.
"""

import collections
import gzip
import http.server
import json
import select
import socket
import socketserver
import ssl
import sys
import time
import urllib.parse

IDENTITY = {"/api/cluster-name": {"name": "mock"}}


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
        "no-acks": (200, json.dumps({"page_count": 1, "items": [
            {"name": name, "messages_ready": 5, "consumers": 1, "message_stats": {"ack_details": {"rate": 0}}}
            for name in ("hung", "no-channel")]})),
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
        "in-transit": quorum(messages=1, messages_ready=0, messages_unacknowledged=0, messages_dlx=1, consumers=0,
                             exclusive=True, messages_details=history(1, 2, 1, 1, 1, 1, 1),
                             messages_ready_details=history(*[0] * 7),
                             messages_unacknowledged_details=history(*[0] * 7)),
        "dlx-unread": classic(incoming=[], arguments={"x-dead-letter-exchange": "x"}, effective_policy_definition={}),
        "dlx-plugin": classic(incoming=[], arguments={"x-dead-letter-exchange": "q"}, effective_policy_definition={}),
        "dlx-no-policy": classic(incoming=[], arguments={"x-dead-letter-exchange": ""}),
        "no-search": (503, "") if requests > 1 else fine,
        "flaky": (503, "") if requests == 2 else fine,
        "restarts": (404, '{"reason": "Not Found"}') if requests == 2 else fine,
        "expires": (401, "") if requests > 1 and login.endswith(".old") or "Basic" in login else fine,
    }.get(behaviour, fine)


def history(*samples):
    return {"rate": (samples[0] - samples[1]) / 5, "samples": [{"sample": n} for n in samples]}


def channel(unacked, delivered, acked=(0, 0, 0), redelivered=(0, 0, 0), prefetch=1, consumers=1):
    counters = {"deliver_get_details": delivered, "deliver_details": delivered, "ack_details": acked,
                "redeliver_details": redelivered}
    return {"messages_unacknowledged": unacked, "prefetch_count": prefetch, "consumer_details": [{}] * consumers,
            "message_stats": {name: history(*samples) for name, samples in counters.items()}}


def holders(state, resource, name):
    """Below /holders-STATE: a queue's unacked messages, newest sample first, its consumer count and channels."""
    hung, working = channel(1, (1, 1, 1)), channel(1, (39, 20, 1), (38, 19, 0))
    quick = channel(0, (900, 600, 300), (900, 600, 300), prefetch=10)
    unacked, count, channels = {
        "three": ((7, 7, 7), 2, [working, hung]),
        "many-more": ((50, 50, 50), 1, [quick]),
        "just-started": ((1, 1, 0), 1, [channel(1, (1, 1, 0))]),
        "restarted": ((1, 1, 1), 1, [channel(1, (1, 0, 0), redelivered=(1, 0, 0))]),
        "quick": ((9, 7, 10), 1, [quick]),
        "replaced": ((7, 7, 7), 2, [working]),
        "not-listed-yet": ((7, 7, 7), 1, []),
        "counter-lags": ((2, 2, 2), 1, [channel(2, (1, 0, 0), prefetch=2)]),
        "backlog": ((0, 0, 0), 1, [channel(1, (0, 0, 0))]),
        "other-queue": ((0, 0, 0), 1, [channel(1, (1, 1, 1), consumers=2)]),
        "lowered-prefetch": ((50, 50, 50), 1, [quick]),
        "unknown-client": ((50, 50, 50), 1, [quick]),
        "unknown-acks": ((50, 50, 50), 1, [channel(10, (900, 600, 300), redelivered=(900, 600, 300), prefetch=10)]),
        "peeked": ((20, 20, 0), 1, []),
        "peeked-by-get": ((20, 20, 0), 1, [channel(0, (0, 0, 0))]),
        "all-redelivered": ((10, 10, 10), 1, [channel(10, (910, 605, 305), (900, 600, 300), (910, 605, 305), 10)]),
        "gone": ((0, 5, 5), 0, [hung]),
        "crowd": ((201, 201, 201), 201, [hung] * 201),
        "shovel": ((1, 1, 1), 1, [hung]),
        "no-channel": ((1, 1, 1), 1, [hung]),
        "timed-out": ((0, 0, 0), 0, [hung]),
        "new-on-quorum": ((0, 0, 0), 0, [channel(1, (1, 0, 0))]),
        "resubscribed": ((0, 0, 0), 0, [working]),
        "slow": ((100, 100, 100), 100, [hung] * 100),
    }[state]
    if state == "unknown-acks":
        del channels[0]["message_stats"]["ack_details"]
    if resource == "channels":
        time.sleep(0.2 if state == "slow" else 0)
        return channels[int(name)]
    if resource == "connections":
        if state == "unknown-client":
            return {}
        product = "rmq-tools" if state in ("lowered-prefetch", "unknown-acks") else "Pika"
        return {"client_properties": {"connection_name": f"billing-{int(name) + 1}", "product": product}}
    counters = (channels or [channel(0, (40, 6, 0)) if state == "peeked" else working])[0]["message_stats"]
    if state == "peeked-by-get":
        counters["deliver_get_details"] = history(40, 6, 0)
    ready = 9 if state == "backlog" else 0
    details = [{"prefetch_count": each["prefetch_count"], "ack_required": True, "channel_details": {
        "name": str(i), "connection_name": str(i), "peer_host": "127.0.0.1", "peer_port": 60000 + i, "user": "app"}}
        for i, each in enumerate(channels)]
    if state == "shovel":
        details[0]["channel_details"].update(peer_host="undefined", peer_port="undefined")
    if state == "no-channel":
        details[0]["channel_details"] = {}
    uncounted = state in ("timed-out", "new-on-quorum", "resubscribed")
    return {"name": "q", "vhost": urllib.parse.unquote(name), "exclusive": not uncounted, "reductions": 1,
            "messages": unacked[0] + ready,
            "type": "classic" if channels and not uncounted else "quorum",
            "consumers": count, "consumer_details": details,
            "message_stats": counters,
            "messages_ready": ready, "messages_ready_details": history(ready, ready, ready),
            "messages_unacknowledged": unacked[0], "messages_unacknowledged_details": history(*unacked)}


def routes(kind, resource, vhost):
    """Below /route-TYPE: exchanges and bindings around an exchange x of that type, whose policy is unreadable."""
    if resource == "exchanges":
        rows = [{"name": "entry", "type": "fanout"}, {"name": "x", "type": kind, "policy": "secret"},
                {"name": "patterns", "type": "topic"}]
        return 200, json.dumps({"items": [{**row, "vhost": vhost, "durable": True} for row in rows], "page_count": 1})
    if resource != "bindings":
        return (200, "[]") if kind == "topic" else (401, "{}")
    rows = [("entry", "queue", "certain", ""), ("entry", "exchange", "x", ""), ("x", "queue", "q", "k")]
    if kind == "topic":
        rows += [("patterns", "queue", f"q{i}", "#.a." * 12 + str(i)) for i in range(10000)]
    names = "vhost", "source", "destination_type", "destination", "routing_key"
    return 200, json.dumps([dict(zip(names, (vhost, *row))) for row in rows])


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

    do_DELETE = do_POST = do_PUT

    def do_CONNECT(self):
        print(self.command, self.path, flush=True)
        with socket.create_connection(("127.0.0.1", int(self.path.rpartition(":")[2]))) as target:
            self.send_response(200)
            self.end_headers()
            other = {target: self.connection, self.connection: target}
            while data := (source := select.select(list(other), [], [])[0][0]).recv(65536):
                other[source].sendall(data)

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
        resource, _, rest = url.path.split("/api/")[-1].partition("/")
        vhost, *name = rest.split("/")
        body = body.replace('{"name":', f'{{"vhost": {json.dumps(urllib.parse.unquote(vhost))}, "name":')
        if url.path.startswith("/holders-"):
            body = json.dumps(holders(url.path.split("/")[1].partition("-")[2], resource, vhost))
        elif url.path.startswith("/route-"):
            status, body = routes(url.path.split("/")[1].partition("-")[2], resource, urllib.parse.unquote(vhost))
        elif url.path.startswith("/no-acks/api/consumers/"):
            body = json.dumps([{"queue": {"name": "hung"}, "channel_details": {"name": "1"}},
                               {"queue": {"name": "no-channel"}, "channel_details": {}}])
        elif resource == "definitions":
            status = 403
        elif name[1:] == ["bindings", "source"]:
            body = json.dumps([{"destination_type": "queue", "destination": "sink", "routing_key": "1"}])
        elif name and status == 200:
            body = json.dumps(json.loads(body)["items"][0])
        data = body.encode()
        self.send_response(status)
        if url.path.endswith("gzip", 0, url.path.find("/api/")) and "gzip" in self.headers.get("Accept-Encoding", ""):
            data = gzip.compress(data, 1)
            print("compressed", flush=True)
            self.send_header("Content-Encoding", "gzip")
        if url.path.startswith("/charset/"):
            self.send_header("Content-Encoding", "UTF-8")
        self.send_header("Location", "/followed?page=1")
        self.send_header("Content-Length", len(data))
        self.end_headers()
        self.wfile.write(data)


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
