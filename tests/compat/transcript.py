# SPDX-License-Identifier: MIT
"""Runs a scenario's command lines on the files and queues that a release left.

A transcript has each command after "$ ", its standard output after "| ", and a status other than 0 after "? ".
"""

import json
import os
import pathlib
import re
import socket
import subprocess
import tempfile

import pika
import queues

# JSON members that differ from run to run: only their type is compared.
VOLATILE = {"device", "inode", "vhost", "reply_queue", "seconds", "started", "x-first-failed-at", "x-last-failed-at"}


def queue_name(scenario):
    return f"{scenario.parent.name}.{scenario.name}"


def shell(command, programs, url, scenario, directory):
    environment = {name: value for name, value in os.environ.items() if name.endswith("SAN_OPTIONS")}
    with socket.socket() as closed:
        closed.bind(("127.0.0.1", 0))  # reserved without listening, so connections are refused
        environment.update(PATH=f"{programs}:{os.defpath}", AMQP_URL=url, Q=queue_name(scenario), HOME=str(directory),
                           CLOSED_PORT=str(closed.getsockname()[1]), VHOST=pika.URLParameters(url).virtual_host)
        return subprocess.run(["timeout", "-k", "5", "90", "bash", "-o", "pipefail", "-c", command], cwd=directory,
                              env=environment, stdin=subprocess.DEVNULL, capture_output=True, text=True, umask=0o077)


def copy_private(source, target):
    """The programs refuse files that others can read or write, and git keeps no such modes."""
    for path in sorted(source.rglob("*")):
        copy = target / path.relative_to(source)
        if path.is_dir():
            copy.mkdir(0o700)
        else:
            copy.touch(0o600)
            copy.write_bytes(path.read_bytes())


def play(commands, programs, url, scenario):
    """Yields the transcript and the standard error of each command."""
    saved = scenario / "queues.jsonl"
    queues.restore(url, queue_name(scenario), saved.read_text() if saved.exists() else "")
    with tempfile.TemporaryDirectory() as directory:
        copy_private(scenario / "files", pathlib.Path(directory))
        for command in commands:
            result = shell(command, programs, url, scenario, directory)
            if result.returncode == 124:
                raise SystemExit(f"{queue_name(scenario)}: timed out: {command}\n{result.stderr}")
            *lines, rest = result.stdout.split("\n")
            text = f"$ {command}\n" + "".join(f"| {line}\n" for line in lines)
            text += f"| {rest}\n\\ no newline\n" if rest else ""
            yield text + (f"? {result.returncode}\n" if result.returncode else ""), result.stderr


def extends(old, new):
    """A JSON object may gain members."""
    if not isinstance(old, dict) or not isinstance(new, dict):
        return type(old) is type(new) and old == new
    return all(name in new and (isinstance(new[name], type(value)) if name in VOLATILE else extends(value, new[name]))
               for name, value in old.items())


def same_line(old, new):
    if old != new and all(re.fullmatch(r"\| \{.*\}", line) for line in (old, new)):
        return extends(json.loads(old[2:]), json.loads(new[2:]))
    return old == new


def check(programs, url, scenario):
    """Yields the first command whose result differs; the later ones depend on it."""
    steps = re.findall(r"^(\$ (.*)\n(?:[^$].*\n)*)", (scenario / "transcript").read_text(), re.M)
    for (old, _), (new, errors) in zip(steps, play([command for _, command in steps], programs, url, scenario)):
        if old.count("\n") != new.count("\n") or not all(map(same_line, old.split("\n"), new.split("\n"))):
            yield f"{scenario.name}: the release had\n{old}but today has\n{new}{errors}"
            return
