#!/usr/bin/python3
# SPDX-License-Identifier: MIT
"""Runs real programs as jobs whose output is captured, and compares each result with that of `job | cat`.

usage: writers.py QUEUE MODE          MODE is collect, reply, forward or forward-lines
       writers.py QUEUE MODE FOLDER   only the jobs whose output does not fit into this temporary folder; each must fail
"""

import concurrent.futures
import os
import pathlib
import subprocess
import sys

FAILED = b"(the job has failed)"
AFTER_EXIT = "tail --pid=$$ -s 0.02 -f /dev/null; sleep 0.2"

# Each job is a script for bash.
JOBS = {
    "tee": "exec > >(tee -a log); echo result",
    "tee-by-name": "echo head; tee /dev/stdout <page1 >/dev/null; echo tail",
    "curl": 'echo head; for p in 1 2 3; do curl -s -o /dev/stdout "file://$PWD/page$p"; done',
    "cp": "echo head; cp page1 /dev/stdout; cp big /dev/stdout",
    "zip": "zip -qX - page1 page2",
    "tar": "echo head; tar -cf /dev/stdout page1 big",
    "gzip": "gzip -n <big",
    "dd": "dd if=big bs=1000 status=none",
    "dd-by-name": "echo head; dd if=big of=/dev/stdout status=none",
    "sort": "echo head; sort -r -o /dev/stdout page1 page2",
    "sqlite3": "echo head; sqlite3 :memory: '.output /dev/stdout' 'select 6 * 7'",
    "python": """echo head; /usr/bin/python3 -S -c 'open("/dev/stdout", "w").write(open("big").read())'""",
    "zipfile": """/usr/bin/python3 -S -c 'import sys, zipfile
with zipfile.ZipFile(sys.stdout.buffer, "w") as z: z.write("page1"); z.write("page2")'""",
    "node": """echo head; node -e 'fs.writeFileSync("/dev/stdout", "one\\n")
console.log(fs.readFileSync("big", "utf8"))'""",
    "overwrites": "echo '.... body'; printf HEAD | dd of=/dev/stdout conv=notrunc status=none",
    "appends": "echo a; echo b >>/dev/stdout; echo c",
    "locks": "flock 1 && echo locked",
    "read-only": "echo result; chmod 400 /dev/stdout",
    "closes-early": "echo result; exec >&-; sleep 0.2",
    "quick-child": f"echo early; ({AFTER_EXIT}; echo late) &",
    "slow-filter": f"exec > >({AFTER_EXIT}; sleep 2; cat); echo late",
    "slow-child": f"echo early; ({AFTER_EXIT}; sleep 2; echo late) &",
    "silent-child": "echo result; sleep 2 &",
    "chatty-child": f"echo early; ({AFTER_EXIT}; for i in {{1..20}}; do echo $i; sleep 0.1; done) &",
    "redirected-child": "echo result; (sleep 2; echo late) >/dev/null 2>&1 &",
}
OVERSIZED_JOBS = {
    "ignores-errors": "cat big; echo done >&2",
    "through-cat": "set -o pipefail; cat big | cat",
}


def run(*command):
    return subprocess.run(command, stdout=subprocess.PIPE, timeout=120, check=True).stdout


def write_files(jobs):
    for page in 1, 2, 3:
        pathlib.Path(f"page{page}").write_text(f"page {page}\n")
    pathlib.Path("big").write_text("".join(f"{n:999}\n" for n in range(200)))
    for name, job in jobs.items():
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


def through_cat(name, mode):
    output = run("bash", "-o", "pipefail", "-c", f"bash {name}.sh | cat")
    assert output, f"{name} prints nothing"
    return as_lines(output) if mode == "forward-lines" else output


def main(queue, mode, folder=None):
    jobs = OVERSIZED_JOBS if folder else JOBS
    parallel = 6
    write_files(jobs)
    with concurrent.futures.ThreadPoolExecutor(parallel) as pool:
        if folder:
            os.environ["TMPDIR"] = folder
            expected = dict.fromkeys(jobs, FAILED)
        else:
            expected = dict(zip(jobs, pool.map(lambda name: through_cat(name, mode), jobs)))
        if mode == "collect":
            results = dict(zip(jobs, pool.map(lambda name: collected(queue, name), jobs)))
        else:
            results = published(queue, mode, list(jobs), parallel)
    wrong = [name for name in jobs if results[name] != expected[name]]
    for name in wrong:
        print(f"{name}, --{mode}: got {results[name][:60]!r} instead of {expected[name][:60]!r}")
    print(f"{len(jobs) - len(wrong)} of {len(jobs)} jobs are as expected")
    return 1 if wrong else 0


sys.exit(main(*sys.argv[1:]))
