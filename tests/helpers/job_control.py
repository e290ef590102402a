#!/usr/bin/python3
# SPDX-License-Identifier: MIT
"""Run a command in an interactive bash on a terminal, disturb it, and print the screen.

usage: job_control.py EVENT COMMAND

COMMAND is for /bin/sh, and must end with an exec. Its exit status is written to the file "status".
The event begins once the file "ready" exists, and this program creates the file "go" when it has taken effect.

suspend   Ctrl-Z, and then fg.
hammer    The same a hundred times, and then SIGTERM.
close     The terminal closes, and the shell passes its SIGHUP on.
logout    The command runs in the background, the shell exits, and the terminal closes without a SIGHUP.
"""

import contextlib
import os
import pty
import select
import signal
import sys
import time
from collections.abc import Callable
from pathlib import Path

PATIENCE = 60
PRESSES = 100


class Terminal:
    def __init__(self) -> None:
        self.shell, self.master = pty.fork()
        if self.shell == 0:
            for ignored in signal.SIGPIPE, signal.SIGHUP, signal.SIGTSTP:
                signal.signal(ignored, signal.SIG_DFL)
            os.execvpe("bash", ["bash", "--norc", "--noediting"], {**os.environ, "TERM": "dumb", "HISTFILE": ""})
        self.is_open = True

    def type(self, keys: str) -> None:
        os.write(self.master, keys.encode())

    def show(self, seconds: float) -> bool:
        """Prints what is written within that time.  Returns whether there was anything."""
        if not select.select([self.master] if self.is_open else [], [], [], seconds)[0]:
            return False
        try:
            return os.write(1, os.read(self.master, 65536)) > 0
        except OSError:  # Linux's way to say that nobody has the other end any more
            time.sleep(seconds)
            return False

    def wait_until(self, what: str, condition: Callable[[], bool]) -> None:
        deadline = time.monotonic() + PATIENCE
        while not condition():
            if time.monotonic() > deadline:
                raise TimeoutError(f"not within {PATIENCE} s: {what}")
            self.show(0.005)

    def await_shell_exit(self) -> None:
        self.wait_until("the shell exits", lambda: os.waitpid(self.shell, os.WNOHANG)[0] != 0)

    def close(self) -> None:
        os.close(self.master)
        self.is_open = False


def has_ended() -> bool:
    return os.path.exists("status") and os.path.getsize("status") > 0


def is_stopped(pid: int) -> bool:
    try:
        return "\nState:\tT" in Path(f"/proc/{pid}/status").read_text()
    except OSError:  # it has ended
        return False


def suspend(terminal: Terminal, pid: int) -> None:
    terminal.type("\x1a")
    terminal.wait_until("Ctrl-Z stops the command", lambda: is_stopped(pid))
    terminal.wait_until("the shell has the terminal", lambda: os.tcgetpgrp(terminal.master) == terminal.shell)


def resume(terminal: Terminal, pid: int) -> None:
    terminal.type("fg\n")
    terminal.wait_until("fg resumes the command", lambda: not is_stopped(pid))


def disturb(terminal: Terminal, event: str, pid: int) -> None:
    if event == "suspend":
        suspend(terminal, pid)
        Path("go").touch()
        resume(terminal, pid)
    elif event == "hammer":
        for _ in range(PRESSES):
            suspend(terminal, pid)
            resume(terminal, pid)
            time.sleep(0.005)
        os.kill(pid, signal.SIGTERM)
    elif event == "close":
        terminal.close()
        terminal.await_shell_exit()
    else:
        terminal.type("exit\n")
        terminal.await_shell_exit()
        terminal.close()
    Path("go").touch()


def main() -> None:
    event, command = sys.argv[1:]
    Path("command").write_text(f"echo $$ >pid\n{command}\n")
    terminal = Terminal()
    # The subshell outlives a SIGHUP to record the status, and its trap is not inherited.
    terminal.type(f"(trap : HUP; sh command; echo $? >status) {'&' if event == 'logout' else ''}\n")
    try:
        terminal.wait_until("the command is ready", Path("ready").exists)
        disturb(terminal, event, int(Path("pid").read_text()))
        terminal.wait_until("the command ends", has_ended)
    except TimeoutError:
        with contextlib.suppress(OSError):
            os.kill(int(Path("pid").read_text()), signal.SIGKILL)
        raise
    while terminal.show(0):
        pass


if __name__ == "__main__":
    main()
