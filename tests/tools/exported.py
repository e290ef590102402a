#!/usr/bin/env python3
# SPDX-License-Identifier: MIT
"""A property test of exported connections, for exported.bats.  usage: exported.py QUEUE TLS_PORT ROUNDS [SEED]

Each round picks a virtual host, a user and a transport, and spreads them over a variable, a context and options, with
wrong values wherever something else takes precedence.  The command, in another directory, must then publish to that
virtual host and port; the broker refuses its user-id unless it is that user.
"""

import os
import random
import subprocess
import sys
from pathlib import Path
from urllib.parse import quote, unquote, urlsplit

BROKER = urlsplit(os.environ["AMQP_URL"])
VHOSTS = [BROKER.path[1:], BROKER.path[1:] + "_other"]
PASSWORDS = {"rmq-test-exported": "se/cret", unquote(BROKER.username): unquote(BROKER.password)}
VARIABLES = ["AMQP_URL", "RABBITMQ_URL", "CLOUDAMQP_URL"]


def url(vhost, user, password, port=BROKER.port, tls=False):
    login = quote(user) + (":" + quote(password, safe="") if password else "")
    return f"amqp{'s' * tls}://{login}@{'localhost' if tls else BROKER.hostname}:{port}/{vhost}"


def spread(rng, program, vhost, user, port, tls):
    """Returns a URL, and the options that complete it."""
    parts, options = dict(vhost=vhost, user=user, password=PASSWORDS[user], port=port, tls=tls), []
    if rng.random() < 0.5:
        parts["vhost"] = VHOSTS[vhost == VHOSTS[0]]
        options.append(("vhost", vhost))
    if rng.random() < 0.3:
        parts["port"] = 1
        options.append(("port", str(port)))
    if rng.random() < 0.6:
        Path("secret").write_text(PASSWORDS[user] + "\n")
        parts["password"] = rng.choice(["", "wrong"])
        options.append(rng.choice([("password-file", "secret"), ("password-command", "cat secret")]))
        if rng.random() < 0.5:
            # expect leaves another user's complete login to its command.
            parts.update(user="nobody", password="" if program == "expect" else "wrong")
            options.append(("username", user))
    if tls:
        options.append(("tls-ca", "tls/ca.pem"))
    return url(**parts), options


def place(rng, address, options):
    """Writes the configuration file, and returns the variables and arguments."""
    decoy = url("absent", "nobody", "wrong")
    how = rng.choice(["variable", "variable", "--url", "--context", "AMQP_CONTEXT", "default"])
    in_file = [option for option in options if how not in ("variable", "--url") and rng.random() < 0.5]
    lines = "".join(f"{name} = {value}\n" for name, value in [("url", address), *in_file])
    Path("rmq-tools").mkdir(exist_ok=True)
    Path("rmq-tools/config").write_text(lines if how == "default" else f"url = {decoy}\n[right]\n{lines}")
    variables, arguments = {
        "variable": ({"CLOUDAMQP_URL": decoy, rng.choice(VARIABLES): address}, []),
        "--url": ({rng.choice(VARIABLES): decoy}, ["--url", address]),
        "--context": ({rng.choice(VARIABLES): decoy}, ["--context", "right"]),
        "AMQP_CONTEXT": ({"AMQP_CONTEXT": "right"}, []),
        "default": ({}, []),
    }[how]
    return variables, arguments + [f"--{name}={value}" for name, value in options if (name, value) not in in_file]


def check(queue, tls_port, number, seed):
    rng = random.Random(f"{seed}.{number}")
    program = ["worker", "expect", "worker", "expect", "worker", "sandbox"][number % 6]
    vhost, user, tls = rng.choice(VHOSTS), rng.choice(sorted(PASSWORDS)), program != "sandbox" and rng.random() < 0.4
    port, direct = tls_port if tls else BROKER.port, ["--url", url(vhost, user, PASSWORDS[user])]
    variables, arguments = place(rng, *spread(rng, program, vhost, user, port, tls))
    # What expect's command reads from the configuration file itself is relative to its own directory.
    directory = "." if program == "expect" and not arguments else "/"
    send = f"cd {directory} && send -v --user-id {user} --declare=none"
    if program == "worker":
        subprocess.run(["work-publish", *direct, "-q", queue, "x"], check=True)
        arguments += ["--pass-url", "-q", queue, "-c", "1", "sh", "-c", f"{send} -q {queue} {number}"]
    elif program == "expect":
        arguments += ["-W", "60", "-e", "amq.topic", "sh", "-c", f"{send} -e amq.topic x"]
    else:
        arguments += ["--management-url", os.environ["AMQP_MANAGEMENT_URL"], "sh", "-c",
                      f'queue declare --vhost "$RMQ_SANDBOX" {queue}.inside && {send} -q {queue}.inside x']
    environment = {name: value for name, value in os.environ.items() if name not in VARIABLES} | variables
    done = subprocess.run([program, *arguments], env=environment, capture_output=True, text=True, check=False)
    case = seed, number, variables, Path("rmq-tools/config").read_text(), done
    assert done.returncode == 0 and f" port {port}," in done.stderr, case
    assert "warning" not in done.stderr, case
    if program == "worker":
        assert subprocess.check_output(["receive", *direct, "-q", queue, "-c", "1", "-W", "60"], text=True) == \
            f"{number}\n", case


def main(queue, tls_port, rounds, seed="1"):
    for number in range(int(rounds)):
        check(queue, int(tls_port), number, seed)


if __name__ == "__main__":
    main(*sys.argv[1:])
