#!/usr/bin/python3
# SPDX-License-Identifier: MIT
"""A resident handler that does what each body says, and appends "BODY ATTEMPT PID" to the file `seen' first."""

import json
import os
import sys
import time

seen = open("seen", "a", buffering=1)
answers = open(3, "w", buffering=1)


def wait_for(name):
    while not os.path.exists(name):
        time.sleep(0.02)


for line in sys.stdin:
    request, envelope = line.split(" ", 1)
    message = json.loads(envelope)
    seen.write(f"{message['payload']} {message['attempt']} {os.getpid()}\n")
    verb, _, argument = message["payload"].partition(":")
    answer = f"{request} 0"
    if verb == "say" or (verb == "first" and message["attempt"] == 1):
        answer = argument.replace("ID", request)
    elif verb == "exit":
        print("last words", file=sys.stderr)
        sys.exit(int(argument))
    elif verb == "wait":
        wait_for(argument)
    elif verb == "close":
        answers.close()
        wait_for("never")
    while verb == "endless":
        answers.write("x" * 65536)
    answers.write(answer + "\n")
    if verb == "leave":
        sys.exit(0)
