#!/usr/bin/python3
# SPDX-License-Identifier: MIT
"""Type lines into an interactive shell on a terminal, each at its prompt, and print the screen's bytes.

usage: keys.py 'SHELL [ARG...]' LINE...

The first line must set the prompt to READY> without spelling that out.
"""

import os
import pty
import signal
import sys

pid, master = pty.fork()
if pid == 0:
    os.environ["TERM"] = "dumb"
    os.execvp(sys.argv[1].split()[0], sys.argv[1].split())
signal.alarm(60)
for line in sys.argv[2:]:
    os.write(master, os.fsencode(line) + b" ; echo DO''NE\n")
    seen = b""
    while b"READY>" not in seen.partition(b"DONE")[2]:
        data = os.read(master, 65536)
        os.write(1, data.replace(b"\r", b""))
        seen += data
os.kill(pid, signal.SIGKILL)
os.waitpid(pid, 0)
