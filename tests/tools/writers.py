#!/usr/bin/python3
# SPDX-License-Identifier: MIT
"""Runs real programs as jobs whose output is captured, and compares each result with that of `job | cat`.

usage: writers.py QUEUE MODE          MODE is collect, reply, forward or forward-lines
       writers.py QUEUE MODE FOLDER   only the jobs that fill this small temporary folder

A result may differ only as ROWS says, and only for a reason that the manual gives.
"""

import concurrent.futures
import io
import os
import pathlib
import shlex
import subprocess
import sys
import zipfile

MANUAL = pathlib.Path(__file__).resolve().parents[2] / "docs/reference/worker.md"
MODES = ("collect", "reply", "forward", "forward-lines")
FAILED = b"(the job has failed)"


def is_corrupt_archive(result):
    try:
        archive = zipfile.ZipFile(io.BytesIO(result))
        return archive.read("page1") != b"page 1\n"
    except (zipfile.BadZipFile, OSError, ValueError):
        return len(result) > 0


# A difference is the manual's words for it, and a test of the result.
ERASED = "erases what the job has written", b"page 3\n"
CORRUPT = "writes a corrupt archive", is_corrupt_archive
SEEKS = "can seek in `/dev/stdout`", b"HEAD body\n"
ONE_SECOND = "for one second at most", b""
CUT_AT_EXIT = "uses only what was written before the command's exit", b"early\n"
FULL = "the attempt fails even after status 0", FAILED

CURL = 'for p in 1 2 3; do curl -s -o /dev/stdout "file://$PWD/page$p"; done'
ZIP = "zip -qX - page1 page2"
ZIPFILE = """/usr/bin/python3 -S -c 'import sys, zipfile
with zipfile.ZipFile(sys.stdout.buffer, "w") as z: z.write("page1"); z.write("page2")'"""
BIG = "cat big; echo done >&2"
AFTER_EXIT = "tail --pid=$$ -s 0.02 -f /dev/null; sleep 0.2"


def through_cat(job):
    return f"bash -o pipefail -c {shlex.quote(f'{{ {job}; }} | cat')}"


def everywhere(difference):
    return dict.fromkeys(MODES, difference)


def unless_forwarded(difference):
    return dict.fromkeys(("collect", "reply"), difference)


# Each row has a job for bash, and the modes in which its result differs from that of a pipe.
ROWS = {
    "tee": ("exec > >(tee -a log); echo result", {}),
    "tee-remedy": ("{ echo result; } | tee -a log", {}),
    "curl": (CURL, everywhere(ERASED)),
    "curl-remedy": (through_cat(CURL), {}),
    "curl-once": ('curl -s -o /dev/stdout "file://$PWD/page1"', {}),
    "zip": (ZIP, everywhere(CORRUPT)),
    "zip-remedy": (through_cat(ZIP), {}),
    "zipfile": (ZIPFILE, everywhere(CORRUPT)),
    "zipfile-remedy": (through_cat(ZIPFILE), {}),
    "gzip": ("gzip -n <big", {}),
    "dd": ("dd if=big bs=1000 status=none", {}),
    "dd-by-name": ("dd if=big of=/dev/stdout status=none", {}),
    "seeks": ("echo '.... body'; printf HEAD | dd of=/dev/stdout conv=notrunc status=none", everywhere(SEEKS)),
    "appends": ("echo a; echo b >>/dev/stdout; echo c", {}),
    "locks": ("flock 1 && echo locked", {}),
    "locks-by-name": ("flock /dev/stdout echo locked", {}),
    "read-only": ("echo result; chmod 400 /dev/stdout", {}),
    "quick-child": (f"echo early; ({AFTER_EXIT}; echo late) &", {}),
    "slow-child": (f"({AFTER_EXIT}; sleep 2; echo late) &", unless_forwarded(ONE_SECOND)),
    "slow-child-after-output": (f"echo early; ({AFTER_EXIT}; sleep 2; echo late) &", everywhere(CUT_AT_EXIT)),
    "slow-child-remedy": ("{ echo early; (sleep 1.5; echo late) & } | tee -a log", {}),
    "silent-child": ("echo result; sleep 2 &", {}),
    "chatty-child": (f"echo early; ({AFTER_EXIT}; for i in {{1..20}}; do echo $i; sleep 0.1; done) &",
                     unless_forwarded(CUT_AT_EXIT)),
    "redirected-child": ("echo result; (sleep 2; echo late) >/dev/null 2>&1 &", {}),
}
FULL_FOLDER_ROWS = {
    "full": (BIG, everywhere(FULL)),
    "full-remedy": (through_cat(BIG), everywhere(FULL)),
}


def run(*command):
    return subprocess.run(command, stdout=subprocess.PIPE, timeout=120, check=True).stdout


def write_files(rows):
    for page in 1, 2, 3:
        pathlib.Path(f"page{page}").write_text(f"page {page}\n")
    pathlib.Path("big").write_text("".join(f"{n:999}\n" for n in range(200)))
    for name, (job, _) in rows.items():
        pathlib.Path(f"{name}.sh").write_text(f"exec 2>>errors\n{job}\n")


def publish(queue, name, *options):
    run("work-publish", "-q", queue, "--message-id", name, *options, f"{name}.sh")


def work(queue, *options):
    """Returns the worker's standard output, or FAILED if it exits with 1."""
    try:
        return run("worker", "-q", queue, "-W", "100", *options, "-I", "{}", "--", "bash", "{}")
    except subprocess.CalledProcessError as error:
        if error.returncode != 1:
            raise
        return FAILED


def collected(queue, name):
    publish(f"{queue}.{name}", name)
    return work(f"{queue}.{name}", "--collect", "-c", "1")


def published(queue, mode, names, parallel):
    """Returns the result of each job.  Those of --forward-lines are its messages, each followed by a newline."""
    results = f"{queue}.results"
    run("queue", "declare", results)
    for name in names:
        publish(queue, name, *(["-t", results] if mode == "reply" else []))
    options = ["--reply"] if mode == "reply" else [f"--{mode}", results]
    failed = work(queue, *options, "-P", str(parallel), "-c", str(len(names))) == FAILED
    bodies = dict.fromkeys(names, b"")
    rest = run("receive", "-q", results, "--until-empty", "-F", r"%{correlation-id} %S\n%s")
    while rest:
        head, rest = rest.split(b"\n", 1)
        name, size = head.decode().split()
        bodies[name] += rest[:int(size)] + (b"\n" if mode == "forward-lines" else b"")
        rest = rest[int(size):]
    return {name: FAILED if failed and (mode == "reply" or not body) else body for name, body in bodies.items()}


def as_lines(text):
    return b"".join(line + b"\n" for line in text.split(b"\n") if line)


def find_fault(result, piped, difference):
    if difference is None:
        return None if result == piped else f"a pipe gives {piped[:60]!r}"
    words, expected = difference
    if words not in " ".join(MANUAL.read_text().split()):
        return f"the manual lacks '{words}'"
    matches = expected(result) if callable(expected) else result == expected
    return None if matches and result != piped else f"the manual says '{words}'"


def main(queue, mode, folder=None):
    rows = FULL_FOLDER_ROWS if folder else ROWS
    parallel = 1 if folder else 6  # room that another job frees can hide a cut
    write_files(rows)
    with concurrent.futures.ThreadPoolExecutor(parallel) as pool:
        piped = dict(zip(rows, pool.map(lambda name: run("bash", "-c", f"bash {name}.sh | cat"), rows)))
        if folder:
            os.environ["TMPDIR"] = folder
        if mode == "collect":
            results = dict(zip(rows, pool.map(lambda name: collected(queue, name), rows)))
        else:
            results = published(queue, mode, list(rows), parallel)
    faults = 0
    for name, (_, differences) in rows.items():
        reference = as_lines(piped[name]) if mode == "forward-lines" else piped[name]
        if fault := find_fault(results[name], reference, differences.get(mode)):
            print(f"{name}, --{mode}: got {results[name][:60]!r}, but {fault}")
            faults += 1
    print(f"{len(rows) - faults} of {len(rows)} jobs are as expected")
    return 1 if faults else 0


sys.exit(main(*sys.argv[1:]))
