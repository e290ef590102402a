#!/usr/bin/env python3
# SPDX-License-Identifier: MIT
"""A property test of conditions.  usage: misspell.py QUEUE ROUNDS [SEED]

Each round generates a message and an equality that is true of it, and then misspells the equality.  With its negation,
move --discard must keep the message or warn; with the equality itself, expect --none must fail or warn.
"""

import json
import random
import signal
import subprocess
import sys
from concurrent.futures import ThreadPoolExecutor

NAMES = ["order_id", "retry-count", "customerName", "region", "total", "paid"]
VALUES = [7, 120, 1.5, True, False, "eu", "c17"]

NAME_MISTAKES = [
    str.upper, str.title,
    lambda name: name.replace("_", "-").replace("N", "_n") + "s",
    lambda name: name[1:] if name.startswith(".") else "." + name,
    lambda name: name[:-2] + name[-1] + name[-2],
    lambda name: name[:2] + name[3:],
    lambda name: name.replace("[0]", "") + ".value",
    lambda name: name.replace("[0]", ".0").replace("_", ""),
    lambda name: name + "[0]",
    lambda name: "body." + name.lstrip("."),
    lambda name: "." + name.rsplit(".", 1)[-1],
]
VALUE_MISTAKES = [
    lambda value: f"{value},.other=1",
    lambda value: f"{value} && other=1",
    lambda value: f"={value}" if isinstance(value, bool) else f"{value} and other=1",
    lambda value: json.dumps(json.dumps(value)) if not isinstance(value, str) else value,
    str,
]


def generate(rng):
    """Returns send's arguments, a field's name, and its value."""
    outer, inner = rng.sample(NAMES, 2)
    value = rng.choice(VALUES)
    nested, steps = rng.choice([(value, ""), ({inner: value}, f".{inner}"), ([{inner: value}], f"[0].{inner}"),
                                (json.dumps({inner: value}), f".{inner}")])
    if rng.random() < 0.5:
        return [json.dumps({outer: nested})], f".{outer}{steps}", value
    return ["-H", f"{outer}:json={json.dumps(nested)}", "{}"], outer + steps, value


def run(*words):
    return subprocess.run(words, capture_output=True, text=True, stdin=subprocess.DEVNULL, check=False)


def check(queue, seed):
    rng = random.Random(seed)
    message, name, value = generate(rng)
    text = value if isinstance(value, str) else json.dumps(value)
    if rng.random() < 0.7:
        name = rng.choice(NAME_MISTAKES)(name)
    else:
        text = rng.choice(VALUE_MISTAKES)(value)
    assert run("send", "-q", queue, *message).returncode == 0
    moved = run("move", "--discard", "--filter", f"{name}!={text}", queue)
    assert moved.returncode == 64 or " 0 messages" in moved.stderr or "warning" in moved.stderr, (seed, message, moved)
    # Pausing expect during the publish makes the short time limit safe on a busy machine.
    with subprocess.Popen(["expect", "--none", "-W", "1", "--chat=always", "-e", "amq.direct", "-r", queue,
                           "--filter", f"{name}={text}"], text=True, stdin=subprocess.DEVNULL,
                          stdout=subprocess.PIPE, stderr=subprocess.PIPE) as expect:
        expect.stdout.readline()
        expect.send_signal(signal.SIGSTOP)
        run("send", "-e", "amq.direct", "-r", queue, *message)
        expect.send_signal(signal.SIGCONT)
        errors = expect.communicate()[1]
    assert expect.returncode in (1, 64) or "warning" in errors, (seed, message, expect.args, errors)


def main(queue, rounds, seed="1"):
    with ThreadPoolExecutor(3) as pool:
        list(pool.map(lambda n: check(f"{queue}.{n}", f"{seed}.{n}"), range(int(rounds))))


if __name__ == "__main__":
    main(*sys.argv[1:])
