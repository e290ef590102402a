#!/usr/bin/python3
# SPDX-License-Identifier: MIT
"""A JSON Web Token for tests/tools/credentials.bats, as a password command.

usage: signed.py KEY SECS [FILE]    print one that ends after SECS, signed with the bytes in KEY, and add
                                   it to FILE, where the test can look it up
"""

import base64
import hashlib
import hmac
import json
import pathlib
import sys
import time


def encode(data):
    return base64.urlsafe_b64encode(data).rstrip(b"=").decode()


def token(key, secs):
    claims = {
        "sub": "tester",
        "client_id": "tester",
        "aud": ["rabbitmq"],
        "exp": int(time.time() + secs),
        "scope": [f"rabbitmq.{may}:*/*" for may in ("read", "write", "configure")],
    }
    parts = ({"alg": "HS256", "typ": "JWT", "kid": "test"}, claims)
    text = ".".join(encode(json.dumps(part).encode()) for part in parts)
    return f"{text}.{encode(hmac.digest(key, text.encode(), hashlib.sha256))}"


def main():
    key, secs, *files = sys.argv[1:]
    text = token(pathlib.Path(key).read_bytes(), float(secs))
    for name in files:
        with open(name, "a", encoding="ascii") as file:
            print(text, file=file)
    print(text)


if __name__ == "__main__":
    main()
