# SPDX-License-Identifier: MIT
"""The tables of bench/run: each function measures one and returns it in Markdown."""

import platform
import re
import subprocess
from typing import Any

import cases as make
from broker import QUEUE
from checking import check
from filters import filters
from following import follow
from forwarding import forward
from judges import judges
from measure import Case, calls, have, instructions, least, median, number, order, path, ratio, rounds, run, \
    say, table
from moves import keys, move
from narrow import narrow
from parameters import parameters
from peeking import peek, scan
from results import results
from routes import route
from sandboxes import sandbox
from short_runs import short, steps
from sizing import sizing


def catch_all(bench):
    """A queue for the messages, and the exchange that amqp-publish does not declare."""
    bench.broker.empty_queue()
    subprocess.run([bench.peer("oneshot"), make.EXCHANGE, "topic", make.KEY, "hello"], check=True)
    bench.broker.queue("bind", QUEUE, make.EXCHANGE, "#")


# One message for each process.

def oneshot(bench):
    catch_all(bench)
    cases = make.oneshots(bench) + [Case("/bin/true: a process", "/bin/true")]
    count = bench.rounds(41)
    rows = rounds(cases, count, bench.timed)
    base = rows[cases[0].name]
    return table(["one message", "ms", "least", "x", "CPU ms", "x", "resident MB", "system calls"],
                 [[c.name, 1e3 * median(r, "wall"), 1e3 * least(r, "wall"), ratio(r, base, "wall"),
                   1e3 * median(r, "cpu"), ratio(r, base, "cpu"), median(r, "rss"), calls(c)]
                  for c, r in ((c, rows[c.name]) for c in cases)]) + bench.note(count)


def far(bench):
    """One message, further and further away; in round trips the process itself is left out."""
    catch_all(bench)
    count, columns, head = bench.rounds(11), {}, ["one message"]
    near = {}
    for trip in (0, 5, 20, 50):
        bench.broker.delay(trip)
        cases = make.oneshots(bench)
        rows = rounds(cases, count, bench.timed)
        head += ["%d ms" % trip, "x"] + (["trips"] if trip else [])
        for case in cases:
            row = rows[case.name]
            near.setdefault(case.name, median(row, "wall"))
            cells = columns.setdefault(case.name, [case.name])
            cells += [1e3 * median(row, "wall"), ratio(row, rows[cases[0].name], "wall")]
            if trip:
                cells.append("%.1f" % (1e3 * (median(row, "wall") - near[case.name]) / trip))
    bench.broker.delay(0)
    return table(head, list(columns.values())) + bench.note(count)


# Many messages for each process.

def slope(make, before):
    """System calls for each further message, by the name of the case."""
    counts = []
    for messages in (2000, 12000):
        found = {}
        for case in make(messages):
            before(case)
            found[case.name] = calls(case), case.messages
        counts.append(found)
    return {name: "%.3f" % ((b - counts[0][name][0]) / (n - counts[0][name][1])) if b else None
            for name, (b, n) in counts[1].items()}


def throughput(bench, title, make, count, before, after, turns):
    cases = make(count)
    rows = rounds(cases, turns, bench.timed, before, after, warm=False)
    per_message = slope(make, before)
    base = rows[cases[0].name]
    return table([title, "messages", "a second", "most", "x", "CPU us each", "x", "system calls each", "resident MB"],
                 [[c.name, c.messages, median(r, "rate"), max(x["rate"] for x in r), ratio(r, base, "rate"),
                   median(r, "us"), ratio(r, base, "us"), per_message[c.name], median(r, "rss")]
                  for c, r in ((c, rows[c.name]) for c in cases)])


def stream(bench):
    broker, turns = bench.broker, bench.rounds(15)
    text = throughput(bench, "lines of 100 bytes", lambda n: make.senders(bench, n, 100), bench.scaled(200000),
                      lambda case: broker.empty_queue(),
                      lambda case, row: broker.expect_depth(case.name, case.messages), turns)
    return text + bench.note(turns)


def consume(bench):
    turns, text = bench.rounds(7), []
    for kind in ("classic", "quorum"):
        text.append(throughput(bench, "bodies of 100 bytes, %s queue" % kind, lambda n: make.receivers(bench, n, 100),
                               bench.scaled(200000), lambda case: bench.broker.fill_queue(case.messages, 100, kind),
                               None, turns))
    return "\n\n".join(text) + bench.note(turns)


def pipe(bench):
    turns = bench.rounds(7)
    return throughput(bench, "bodies of 100 bytes", lambda n: make.piped_receivers(bench, n), bench.scaled(200000),
                      lambda case: bench.broker.fill_queue(case.messages, 100), None, turns) + bench.note(turns)


def append(bench) -> str:
    turns = bench.rounds(11)
    return throughput(bench, "bodies of 100 bytes", lambda n: make.appending_receivers(bench, n), bench.scaled(200000),
                      lambda case: bench.broker.fill_queue(case.messages, 100), None, turns) + bench.note(turns)


# One thing changes from row to row.

SWEEP = ["messages", "blast/s", "feed/s", "send/s", "x", "CPU us", "drain/s", "receive/s", "x", "CPU us", "send ms", "receive ms"]


def sweep(bench, label, count, size, jobs, turns):
    """A row. What a floor and its program send, the floor and the program of the other side take away."""
    put, take = make.floor_and_send(bench, count, size, jobs), make.floor_and_receive(bench, count, size, jobs)
    rows = {case.name: [] for case in put + take}
    for turn in range(turns):
        sign = 1 if turn % 2 == 0 else -1
        for sender, receiver in zip(put[::sign], (take + [None])[::sign if turn % 4 < 2 else -sign]):
            bench.broker.empty_queue()
            rows[sender.name].append(run(sender, bench.timed))
            bench.broker.expect_depth(sender.name, count)
            if receiver:
                rows[receiver.name].append(run(receiver, bench.timed))
    blast, feed, send, drain, receive = rows.values()
    return [label, count, median(blast, "rate"), median(feed, "rate"), median(send, "rate"),
            ratio(send, feed, "rate"), median(send, "us"),
            median(drain, "rate"), median(receive, "rate"), ratio(receive, drain, "rate"), median(receive, "us"),
            1e3 * median(send, "wall"), 1e3 * median(receive, "wall")]


def messages(bench):
    turns = bench.rounds(3)
    counts = [bench.scaled(n) for n in (1000, 10000, 100000, 1000000)]
    rows = [sweep(bench, number(n), n, 100, 1, turns) for n in counts]
    return table(SWEEP, [row[:1] + row[2:] for row in rows]) + bench.note(turns, ", 100 bytes")


def sizes(bench):
    turns, most = bench.rounds(9), bench.scaled(50000)
    rows = [sweep(bench, number(size), max(20, min(most, most * 4000 // size)), size, 1, turns)
            for size in (10, 100, 1000, 10000, 100000, 1000000)]
    return table(["bytes"] + SWEEP, rows) + bench.note(turns)


def distances(bench):
    turns, rows = bench.rounds(7), []
    for trip in (0, 5, 20, 50):
        bench.broker.delay(trip)
        rows.append(sweep(bench, number(trip), bench.scaled(50000), 100, 1, turns))
    bench.broker.delay(0)
    return table(["round trip, ms"] + SWEEP, rows) + bench.note(turns, ", 100 bytes")


def programs(bench):
    turns, count = bench.rounds(9), bench.scaled(100000) // 8 * 8
    rows = [sweep(bench, number(jobs), count, 100, jobs, turns) for jobs in (1, 2, 4, 8)]
    return table(["programs at once"] + SWEEP, rows) + bench.note(turns, ", 100 bytes")


# A line from the input of one program to the output of another.

def under_way(bench, case, count):
    """The 50th and the 99th of hundred parts of the times, in microseconds."""
    bench.broker.empty_queue()
    subprocess.run([bench.peer("latency"), path("latency"), "1000", str(count), *case.command], check=True,
                   stderr=subprocess.DEVNULL)
    with open(path("latency")) as file:
        p50, p99 = (float(word) for word in file.read().split())
    return {"p50": p50, "p99": p99}


def percentiles(title, cases, turns, measure):
    rows = {case.name: [] for case in cases}
    for turn in range(turns):
        for case in order(cases, turn):
            rows[case.name].append(measure(case))
    base = rows[cases[0].name]
    return table([title, "p50 us", "x", "p99 us", "x"],
                 [[name, median(r, "p50"), ratio(r, base, "p50"), median(r, "p99"), ratio(r, base, "p99")]
                  for name, r in rows.items()])


def latency(bench):
    turns, count = bench.rounds(15), bench.scaled(5000)
    return percentiles("1,000 lines a second", make.pairs(bench, count), turns,
                       lambda case: under_way(bench, case, count)) + bench.note(turns, ", %s lines" % number(count))


# A process for each message.

def worker(bench):
    turns, count = bench.rounds(9), bench.scaled(4000)
    cases = make.workers(bench, count)
    rows = rounds(cases, turns, bench.timed, lambda case: bench.broker.fill_queue(count, 10), None, warm=False)
    base = rows[cases[0].name]
    return table(["jobs that do nothing", "a second", "most", "x", "CPU us each", "x", "resident MB"],
                 [[c.name, median(r, "rate"), max(x["rate"] for x in r), ratio(r, base, "rate"), median(r, "us"),
                   ratio(r, base, "us"), median(r, "rss")]
                  for c, r in ((c, rows[c.name]) for c in cases)]) + bench.note(turns, ", %s jobs" % number(count))


def arguments(bench: Any) -> str:
    turns, count = bench.rounds(15), bench.scaled(2000)
    cases = make.arguments(bench, count)
    rows = rounds(cases, turns, bench.timed, lambda case: bench.broker.empty_queue(),
                  lambda case, row: bench.broker.expect_depth(case.name, 0), warm=False)
    base = rows[cases[0].name]
    return table(["a line as the argument", "a second", "x", "CPU us each", "x"],
                 [[name, median(r, "rate"), ratio(r, base, "rate"), median(r, "us"), ratio(r, base, "us")]
                  for name, r in rows.items()]) + bench.note(turns, ", %s jobs" % number(count))


def relayed(bench):
    """The relay answers TCP's handshake at once, as an SSH tunnel or a sidecar does."""
    turns, count = bench.rounds(5), bench.scaled(2000)
    bench.broker.delay(20)
    cases = [case for case in make.workers(bench, count) if case.name in ("worker -P 1", "amqp-consume")][::-1]
    rows = drained(bench, cases, turns)
    bench.broker.delay(0)
    return table(["jobs through a relay, 20 ms", "a second", "x"],
                 [[c.name, median(rows[c.name], "rate"), ratio(rows[c.name], rows[cases[0].name], "rate")]
                  for c in cases]) + bench.note(turns, ", %s jobs" % number(count))


# Resident handlers.

def drained(bench, cases, turns):
    """Rounds in which each case has to empty a full queue."""
    return rounds(cases, turns, bench.timed, lambda case: bench.broker.fill_queue(case.messages, 100),
                  lambda case, row: bench.broker.expect_depth(case.name, 0), warm=False)


def resident(bench):
    """Each ratio is to the first row of the same language."""
    turns, lines = bench.rounds(3), {}
    counts = {0: bench.scaled(100000), 20: bench.scaled(50000)}
    for trip, count in counts.items():
        bench.broker.delay(trip)
        bases = {}
        for name, rows in drained(bench, make.handlers(bench, count), turns).items():
            base = bases.setdefault(name.split(",")[0], rows)
            lines.setdefault(name, [name]).extend([median(rows, "rate"), ratio(rows, base, "rate"), median(rows, "us")])
    bench.broker.delay(0)
    return table(["jobs a second", "loopback", "x", "CPU us each", "20 ms", "x", "CPU us each"],
                 list(lines.values())) + bench.note(turns, ", %s and %s jobs" % tuple(map(number, counts.values())))


def call_times(bench, case, count):
    bench.broker.empty_queue()
    server = case.start(0)
    try:
        p50, p99 = subprocess.check_output(Case("", "%s call %s %d" % (make.PYTHON, QUEUE, count)).command).split()
    finally:
        server.terminate()
        server.wait()
    return {"p50": float(p50), "p99": float(p99)}


def rpc(bench):
    if not have("pika"):
        return "The caller needs pika."
    turns, count = bench.rounds(7), bench.scaled(2000)
    cases = [Case("pika: no confirm", "%s pika-rpc %s" % (make.PYTHON, QUEUE)),
             make.resident(bench, "worker --resident --reply", "--reply", make.PYTHON + " resident-rpc", count)]
    return percentiles("one call at a time", cases, turns, lambda case: call_times(bench, case, count)) + bench.note(
        turns, ", %s calls" % number(count))


def ordered(bench):
    """All messages have one key and are in hand at once."""
    turns = bench.rounds(3)
    cases = [make.resident(bench, number(n), "--order-by routing-key --prefetch %d --max-jobs %d" % (n, n),
                           bench.peer("answer"), n) for n in (3000, 30000)]
    rows = drained(bench, cases, turns)
    return table(["--order-by: prefetch and jobs", "CPU ms", "x", "resident MB"],
                 [[name, 1e3 * median(r, "cpu"), ratio(r, rows[cases[0].name], "cpu"), median(r, "rss")]
                  for name, r in rows.items()]) + bench.note(turns)


# What is not a time.

def memory(bench):
    many, size = bench.scaled(1000000), 100
    pair = make.floor_and_send(bench, many, size)[-1], make.floor_and_receive(bench, many, size)[1]
    rows = [["send --help", 0, 0, run(Case("", bench.tool("send --help")), bench.timed)["rss"]]]
    bench.broker.empty_queue()
    rows += [[case.name, many, size, run(case, bench.timed)["rss"]] for case in pair]
    for count in (many // 10, many):
        bench.broker.fill_queue(count, size)
        case = make.resident(bench, "worker --resident", "-c %d" % count, bench.peer("answer"), count)
        rows.append([case.name, count, size, run(case, bench.timed)["rss"]])
    large = 100000000
    bench.broker.empty_queue()
    send = Case("send -", bench.tool("send -q %s -" % QUEUE), stdin=make.lines(1, large - 1))
    row = run(send, bench.timed)
    if row["failed"]:
        say("this broker does not take a body of 100 MB: left out")
    else:
        receive = Case("receive --raw", bench.tool("receive -q %s --raw -c 1" % QUEUE), stdout=path("out"))
        rows += [[send.name, 1, large, row["rss"]], [receive.name, 1, large, run(receive, bench.timed)["rss"]]]
    return table(["memory", "messages", "bytes each", "resident MB"], rows) + bench.note(1)


def libraries(case):
    """Those that are mapped, without their versions; None where strace cannot tell."""
    if not have("strace"):
        return None
    case.start(0, "strace", "-f", "-qq", "-e", "trace=open,openat", "-o", path("opened")).wait()
    with open(path("opened"), errors="replace") as file:
        found = re.findall(r'"[^"]*/([^/"]+?)\.so[^"]*", [^)]*\) = \d', file.read())
    return ", ".join(sorted(set(found) - {"ld"}))


def startup(bench):
    catch_all(bench)
    cases = [Case("emit_log --help", bench.tool("emit_log --help"))]
    cases += [case for case in make.oneshots(bench) if "again" not in case.name and case.name != "pika"]
    return table(["start-up", "instructions", "system calls", "libraries"],
                 [[c.name, instructions(c), calls(c), libraries(c)] for c in cases]) + bench.note(
                     1, ", " + platform.machine())


TABLES = [oneshot, far, short, steps, stream, follow, consume, pipe, append, messages, sizes, distances, programs,
          latency, worker, arguments, relayed, resident, rpc, ordered, move, keys, peek, scan, memory, startup, sandbox,
          check, route, narrow, sizing, parameters, results, forward, filters, judges]
