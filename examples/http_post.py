#!/usr/bin/env python3
# SPDX-License-Identifier: MIT
"""A resident handler that posts each message to a local HTTP service, over one kept-alive connection.

usage: worker --resident -P 4 -- ./http_post.py http://127.0.0.1:8000/jobs

2xx acknowledges the message. 408, 429 and 503 postpone it, by Retry-After if that is given in seconds. Any other 4xx
dead-letters it. Everything else, including an unreachable service, is a failed attempt.
"""

import base64
import http.client
import json
import os
import select
import sys
import urllib.parse
from typing import Any


def answer_for(response: http.client.HTTPResponse) -> str:
    if 200 <= response.status < 300:
        return "0"
    reason = f"HTTP {response.status}"
    if response.status in (408, 429, 503):
        seconds = response.getheader("Retry-After", "")
        return f"75 after={seconds}s {reason}" if seconds.isdecimal() else f"75 {reason}"
    return f"65 {reason}" if 400 <= response.status < 500 else f"1 {reason}"


def post(service: http.client.HTTPConnection, target: str, message: dict[str, Any]) -> str:
    body = message["payload"].encode()
    if message["payload_encoding"] == "base64":
        body = base64.b64decode(body)
    properties = message["properties"]
    headers = {"Content-Type": properties.get("content_type", "application/octet-stream"),
               "X-Attempt": message["attempt"]}
    if "message_id" in properties:
        headers["Idempotency-Key"] = urllib.parse.quote(str(properties["message_id"]))
    if service.sock and select.select([service.sock], [], [], 0)[0]:
        service.close()  # the service has closed the idle connection
    try:
        service.request("POST", target, body, headers)
        response = service.getresponse()
        response.read()
    except (OSError, http.client.HTTPException) as error:
        service.close()
        return f"1 {error!r}"
    return answer_for(response)


def main() -> None:
    if len(sys.argv) != 2 or not sys.argv[1].startswith("http://"):
        sys.exit("usage: http_post.py http://HOST:PORT/PATH")
    url = urllib.parse.urlsplit(sys.argv[1])
    service = http.client.HTTPConnection(url.netloc, timeout=60)
    target = urllib.parse.urlunsplit(("", "", url.path or "/", url.query, ""))
    for line in sys.stdin.buffer:
        request, envelope = line.split(b" ", 1)
        os.write(3, b"%s %s\n" % (request, post(service, target, json.loads(envelope)).encode()))


main()
