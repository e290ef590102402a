#!/usr/bin/env python3
# SPDX-License-Identifier: MIT
"""A resident handler: worker --resident -P 4 -- ./handler.py"""

import base64
import json
import os
import sys


def handle(body: bytes, attempt: int) -> None:
    """Replace this with your work. An exception fails the attempt."""
    if not body:
        raise ValueError("empty message")
    print(f"attempt {attempt}: {len(body)} bytes", flush=True)


for line in sys.stdin.buffer:
    request, envelope = line.split(b" ", 1)
    message = json.loads(envelope)
    payload = message["payload"].encode()
    try:
        handle(base64.b64decode(payload) if message["payload_encoding"] == "base64" else payload, message["attempt"])
        answer = "0"
    except Exception as error:
        answer = "1 " + " ".join(str(error).splitlines())
    os.write(3, b"%s %s\n" % (request, answer.encode()))
