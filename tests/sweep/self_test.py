#!/usr/bin/python3
# SPDX-License-Identifier: MIT
"""Plays cells whose command has a known flaw, and checks that the sweep finds just that flaw."""

import os
import shlex
import sys
import tempfile

sys.dont_write_bytecode = True
import play  # noqa: E402
from injection import Call, Fault  # noqa: E402
from scenarios import SCENARIOS, Scenario  # noqa: E402
from trial import Run, Trial  # noqa: E402

# Its first run fails to write to a file, and then shows the flaw. The next run copies the input.
PROGRAM = """
import os
def write(path, text):
    try:
        os.write(os.open(path, os.O_WRONLY | os.O_APPEND | os.O_CREAT) if path else 2, text.encode())
    except OSError:
        pass
messages = open("in").read()
if os.path.exists("state"):
    write("out", messages)
else:
    open("state", "w")
    write({struck!r}, "x")
    {flaw}
"""

# The struck file, which writes fail, the flaw, the verdict, and the problems.  /dev/null never gives ENOSPC.
CASES = [
    ("out", "1+", "write(None, 'No space left on device'); os._exit(74)", "passed", []),
    ("out", "1+", "write(None, 'Permission denied'); os._exit(74)", "failed", ["does not name the cause"]),
    ("out", "1", "write('out', messages * 2)", "passed", []),
    ("out", "1", "write('out', messages * 2 + 'm1')", "failed", ["too many duplicates"]),
    ("/dev/null", "1", "os._exit(74)", "struck another call", ["does not name the cause"]),
    ("/dev/null", "1", "os.kill(os.getpid(), 9)", "failed", ["crashed"]),
    ("/dev/null", "1", "write('out', 'm1')", "failed", ["lost or damaged messages"]),
]


def check(struck, when, flaw, verdict, problems):
    program = PROGRAM.format(struck=struck, flaw=flaw)
    SCENARIOS["flawed"] = Scenario(f"/usr/bin/python3 -BS -c {shlex.quote(program)}")
    fault = Fault("ENOSPC", Call("write(3</WORK/out>"), 1, f"-e inject=write:error=ENOSPC:when={when}")
    cell, trial = play.Cell("flawed", (fault,), Run(0, "", [], False)), Trial(SCENARIOS["flawed"])
    cell.play(trial, None)
    trial.close(keep=False)
    is_right = (cell.verdict, [text.partition(":")[0] for text in cell.problems]) == (verdict, problems)
    if not is_right:
        print(f"{flaw}: {cell.verdict}, with {cell.problems}")
    return is_right


def main():
    play.enter_vhost()
    with tempfile.TemporaryDirectory() as programs:
        os.environ["SWEEP_PROGRAMS"] = programs
        return 0 if all([check(*case) for case in CASES]) else 1


if __name__ == "__main__":
    sys.exit(main())
