#!/usr/bin/python3
# SPDX-License-Identifier: MIT
"""Type a line into an interactive shell on a terminal, print its output, and exit with its status.

usage: prompt.py bash|zsh|fish LINE
"""

import os
import pty
import re
import signal
import sys

OPTIONS = {"bash": ["--norc"], "zsh": ["-f"], "fish": ["--no-config", "--private"]}


def main():
    shell, line = sys.argv[1:]
    pid, master = pty.fork()
    if pid == 0:
        os.environ.pop("_", None)
        os.execvpe(shell, [shell, *OPTIONS[shell]], {**os.environ, "TERM": "dumb", "HISTFILE": ""})
    signal.alarm(120)
    status = "$status" if shell == "fish" else "$?"
    os.write(master, f"printf '<%s>' begin; {line}; printf '<end %s>\\n' {status}\n".encode())
    screen = b""
    while not (found := re.search(rb"<begin>(.*)<end (\d+)>", screen, re.S)):
        screen += os.read(master, 65536)
    os.kill(pid, signal.SIGKILL)
    os.waitpid(pid, 0)
    # A progress line is overwritten after a carriage return.
    sys.stdout.buffer.write(re.sub(rb".*\r(\x1b\[K)?", b"", found[1].replace(b"\r\n", b"\n")))
    return int(found[2])


if __name__ == "__main__":
    sys.exit(main())
