# SPDX-License-Identifier: MIT
"""What must hold after a fault. Each check yields the problems that it finds, as text."""

import errno
import os
import re

from injection import without_numbers
from scenarios import CUT, MESSAGES

OWN_FILES = r"in|out|out/[^.].*|state|rejected|saved|joblog|junit|logs?\b.*|rmq-tools/config"

# Problems that are accepted: the reason, a pattern for the problem, and one for the fault and the call that it struck.
# KILL also stands for another signal that has ended the program, as SIGTERM does before the main loop.
ALLOWED = [
    ("good jobs fail while TMPDIR does", "^good jobs failed", r'^E.*(/WORK/tmp|"/proc/self/fd/)'),
    ("a kill can leave a draft", r"^left the file ((.*/)?\..*\.rmq-tools|(out|spool/new)/\..*)$", "^KILL"),
    ("a kill can leave the reason of a spooled message", r"^left the file spool/.*\.why$", "^KILL"),
    ("a kill can leave an empty temporary file", r"^left the empty file tmp/worker\.N$", "^KILL"),
    ("a flush goes on after a message that it cannot read", "^wrong order", r"^E.*spool/new/\d"),
    ("a file stays if it cannot be deleted", "^left the (empty )?file", r"^E\S* unlink"),
    ("glibc aborts without getrandom", "^(crashed|does not name the cause)", r"^E\S* getrandom"),
    ("without /dev/fd, each possible descriptor is tried", "^spins", r'^E\S* openat\("/dev/fd"'),
]


def excuse(problem, strikes):
    """Returns the reason for which the problem is accepted, or None."""
    for reason, problems, faults in ALLOWED:
        if re.search(problems, problem) and any(re.search(faults, strike) for strike in strikes):
            return reason
    return None


def is_grave(problem):
    """Whether the problem counts even after an error that the kernel would never give for that call."""
    return problem.startswith(("crashed", "lost or damaged messages"))


def names_cause(fault, run):
    cause = "timed out" if fault.what == "ETIMEDOUT" else os.strerror(getattr(errno, fault.what))
    return cause.lower() in run.said.lower()


def claims_success(scenario, fault, run):
    """Whether a script would take the work for finished. A status such as 1 can also mean a stop or an error."""
    if run.status not in scenario.done:
        return False
    if run.status == 0 or fault is None:
        return True
    return run.status != scenario.stopped if fault.is_signal else not names_cause(fault, run)


def check_processes(run):
    if run.status is None:
        yield "does not end"
    if run.strays:
        yield "left a process"


def check_healthy_run(scenario, run):
    yield from check_processes(run)
    if run.status not in scenario.done:
        yield f"a run without faults has status {run.status}: {run.said!r}"


def check_signalled_run(scenario, fault, run, hit):
    yield from check_processes(run)
    must_stop = fault.what in ("TERM", "HUP") and scenario.stopped is not None
    if fault.has_ended(run):
        earlier = run.calls[:next(i for i, call in enumerate(run.calls) if call is hit)]
        if must_stop and any(call.name in ("poll", "ppoll") for call in earlier):  # The handlers are in place by then.
            yield "was ended by the signal"
    elif run.status not in scenario.done and not (must_stop and run.status == scenario.stopped):
        yield f"has status {run.status}"


def check_failed_run(scenario, fault, run, healthy):
    yield from check_processes(run)
    if len(run.calls) > 5 * len(healthy.calls) + 10000:
        yield "spins"
    if run.status is None:
        return
    if run.status < 0:
        yield "crashed"
    elif run.status == 0 and 0 not in scenario.done:
        yield "hides a failure behind status 0"
    elif not names_cause(fault, run) and run.status not in scenario.done:
        yield "does not name the cause"
    elif not names_cause(fault, run) and "warning" in run.said and "warning" not in healthy.said:
        yield "warns of another cause"


def allowed_repeats(scenario, fault):
    """An error can keep a run from recording its progress, just as SIGKILL does."""
    return scenario.stop_repeats if fault.is_signal and fault.what != "KILL" else scenario.kill_repeats


def check_messages(trial, faults):
    scenario = trial.scenario
    places = scenario.results.split()
    found = [body for place in places for body in trial.contents(place) if body != CUT]
    dead = trial.contents("$Q.dead") if "--attempts" in scenario.command else []
    if set(found + dead) != set(MESSAGES):
        yield f"lost or damaged messages: {found + dead}"
    elif set(dead) - {scenario.fails}:
        yield f"good jobs failed: {dead}"
    elif scenario.resumes and found.count(MESSAGES[0]) > 1:
        yield f"repeated the work of an earlier run: {found}"
    elif len(found + dead) > len(MESSAGES) + sum(allowed_repeats(scenario, fault) for fault in faults):
        yield f"too many duplicates: {found + dead}"
    elif scenario.ordered and list(dict.fromkeys(found)) != MESSAGES:
        yield f"wrong order: {found}"
    if scenario.queued and (left := trial.contents("$Q")):
        yield f"left messages in the queue: {left}"


def check_files(trial):
    for name, size in trial.files().items():
        if not re.fullmatch(OWN_FILES, name):
            yield f"left the {'empty ' if size == 0 and name.startswith('tmp/') else ''}file {without_numbers(name)}"
