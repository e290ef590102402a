# SPDX-License-Identifier: MIT
"""For each kind of command in expected.md: what it is given, and where each message may be after it has ended."""

import json
import os
import pathlib
import re
import socket
import subprocess
import time
from collections import Counter

import pika
from pika.spec import Basic, Exchange, Queue

PATIENCE = 60  # seconds for anything that must happen
IN_DOUBT = 75
MESSAGES = [f"msg-{number:02}" for number in range(20)]


def methods(*classes):
    return {divmod(method.INDEX, 1 << 16) for method in classes}


def messages_in(text):
    return Counter(re.findall(r"msg-\d\d", text))


def wait_until(condition):
    deadline = time.monotonic() + PATIENCE
    while not (met := condition()) and time.monotonic() < deadline:
        time.sleep(0.05)
    return met


class Kind:
    """The queues and files of one run. A subclass's audit() yields a sentence for each thing that is wrong."""

    confirms = methods(Basic.Ack)  # withheld in the phase Unconfirmed
    progress = methods(Basic.Ack)  # delayed in the phase Working
    steps_before_stop = 0  # how many frames of progress pass without delay
    idles = False  # whether the program merely waits after one such frame
    given = MESSAGES
    stdin = subprocess.DEVNULL

    def __init__(self, command, folder, channel):
        self.command, self.folder, self.channel = command, folder, channel
        self.names = {word: f"{folder.name}.{word}" for word in ("Q", "T", "X", "Y")}
        self.queues = {}
        self.declare("Q")
        if "T" in command:
            self.declare("T")
        if "X" in command:
            channel.exchange_declare(self.names["X"], "topic", durable=True)
            channel.queue_bind(self.names["Q"], self.names["X"], "key")
        self.prepare()

    def prepare(self):
        """Provides the command's input."""

    def declare(self, word):
        self.channel.queue_declare(self.names[word], durable=True, arguments={"x-queue-type": "classic"})
        self.queues[word] = Counter()

    def depth(self):
        return self.channel.queue_declare(self.names["Q"], passive=True).method.message_count

    def fill(self, **properties):
        for body in MESSAGES:
            self.channel.basic_publish("", self.names["Q"], body, pika.BasicProperties(**properties))
        assert wait_until(lambda: self.depth() == len(MESSAGES))

    def queued(self, word):
        """Drains a queue, and returns all that has been taken from it."""
        while body := self.channel.basic_get(self.names[word], auto_ack=True)[2]:
            self.queues[word] += messages_in(body.decode())
        return self.queues[word]

    def text(self, pattern):
        return "".join(path.read_text() for path in self.folder.glob(pattern))

    def stored(self, pattern):
        return messages_in(self.text(pattern))

    def conserved(self, find, may_repeat):
        """The broker requeues some time after a connection has ended, so a missing message is awaited."""
        wait_until(lambda: set(find()) >= set(self.given))
        found = find()
        if lost := Counter(self.given) - found:
            yield f"lost: {' '.join(lost)}"
        if (repeated := found - Counter(self.given)) and not may_repeat:
            yield f"duplicated: {' '.join(repeated)}"

    def close(self):
        for word in self.queues:
            self.channel.queue_delete(self.names[word])
        if "X" in self.command:
            self.channel.exchange_delete(self.names["X"])


class Single(Kind):
    def audit(self, status):
        sent, saved = self.queued("Q").total(), self.stored("D/new/*").total()
        if sent > 1 or saved > 1 or (status == 0 and not sent + saved):
            yield f"{sent} sent and {saved} spooled"
        if status not in (0, IN_DOUBT) and sent + saved:
            yield f"the status invites a second attempt, but {sent} sent and {saved} spooled"
        if "--spool" in self.command and not sent + saved and not self.text("stderr"):
            yield "the message was dropped in silence"
        if "--report" in self.command:
            yield from self.audit_report(status, sent)

    def audit_report(self, status, sent):
        report = json.loads(self.text("R"))
        if report["status"] != (128 - status if status < 0 else status):
            yield f"the report has another status: {report}"
        if not report["confirmed"] <= sent <= report["confirmed"] + report["in_doubt"]:
            yield f"{sent} sent, but the report is {report}"


class Request(Kind):
    """No server replies."""

    steps_before_stop, idles = 1, True

    def audit(self, status):
        if (sent := self.queued("Q").total()) > (status < 0 or status == IN_DOUBT):
            yield f"the request was sent {sent} times"


class Lines(Request):
    def prepare(self):
        (self.folder / "F").write_text("\n".join(MESSAGES) + "\n")

    def audit(self, status):
        yield from super().audit(status)
        if self.text("R") != self.text("F"):
            yield f"the reject file has {self.text('R')!r}"


class Batch(Lines):
    def audit(self, status):
        yield from Request.audit(self, status)
        if self.text("R") or json.loads(self.text("S"))["offset"] != 0:
            yield "a line without a reply was rejected or passed"


class File(Single):
    steps_before_stop = 1

    def prepare(self):
        (self.folder / "F").write_text("\n".join(MESSAGES) + "\n")

    def audit(self, status):
        rest = messages_in(self.text("F")[json.loads(self.text("R"))["next_input_offset"]:])
        yield from self.conserved(lambda: self.queued("Q") + rest, status == IN_DOUBT)
        yield from self.audit_report(status, self.queued("Q").total())


class Pipe(Single):
    """The pipe stays open until the program has ended."""

    steps_before_stop = 1

    def prepare(self):
        self.stdin, writer = os.pipe()
        self.reader, self.writer = open(self.stdin), open(writer, "w")
        print(*MESSAGES, sep="\n", file=self.writer, flush=True)

    def audit(self, status):
        self.writer.close()
        unread, report = messages_in(self.reader.read()), json.loads(self.text("R"))
        yield from self.audit_report(status, self.queued("Q").total())
        if report["confirmed"] + report["in_doubt"] + report["unsent"] + unread.total() != len(MESSAGES):
            yield f"{unread.total()} of {len(MESSAGES)} are unread, but the report is {report}"
        if "--reject-file" in self.command:
            yield from self.conserved(lambda: self.queued("Q") + unread + self.stored("F"), status == IN_DOUBT)
            return
        said = [sum(map(int, re.findall(rf"(\d+) {words}", self.text("stderr"))))
                for words in (r"records? \w+ read from standard input but not sent", "unconfirmed may have arrived")]
        if said != [report["unsent"] + report["in_doubt"], report["in_doubt"]]:
            yield f"standard error disagrees with the report {report}"
        backups = re.findall(r"saved the undelivered input in '(.*?)'", self.text("stderr"))
        saved = messages_in("".join(pathlib.Path(name).read_text() for name in backups))
        yield from self.conserved(lambda: self.queued("Q") + unread + saved, status == IN_DOUBT)

    def close(self):
        self.reader.close()
        self.writer.close()
        super().close()


class Spool(Kind):
    given = MESSAGES[:3]

    def prepare(self):
        with socket.socket() as refusing:
            refusing.bind(("127.0.0.1", 0))
            url = "amqp://127.0.0.1:%d" % refusing.getsockname()[1]
            for body in self.given:
                subprocess.run(["send", "-u", url, "-W", "0.1", "--spool", "D", "-q", self.names["Q"], body],
                               cwd=self.folder, check=True, capture_output=True)

    def audit(self, status):
        yield from self.conserved(lambda: self.queued("Q") + self.stored("D/new/*"), status == IN_DOUBT)
        if status == 0 and self.stored("D/new/*"):
            yield "messages are left in the spool"


class Consume(Kind):
    """A message is done when it is in T, on standard output or in the file of --discard."""

    progress, steps_before_stop = methods(Basic.Deliver, Basic.GetOk), 2

    def prepare(self):
        self.fill()

    def audit(self, status):
        written = self.stored("stdout") + self.stored("F")
        yield from self.conserved(lambda: sum(map(self.queued, self.queues), written), status == IN_DOUBT)


class Move(Consume):
    def audit(self, status):
        yield from super().audit(status)
        counts = Counter({name: int(count) for name, count in re.findall(r"(\S+)=(\d+)", self.text("stderr"))})
        if not counts["moved"] <= self.queued("T").total() <= counts["moved"] + counts["in-doubt"]:
            yield f"the summary disagrees with the {self.queued('T').total()} messages in the target"


class Reply(Consume):
    def prepare(self):
        self.declare("T")
        self.fill(reply_to=self.names["T"])


class Stage(Consume):
    """The previous stage runs until the program has ended."""

    def prepare(self):
        self.fill()
        self.stdin, self.writer = os.pipe()

    def audit(self, status):
        yield from super().audit(status)
        if status == IN_DOUBT:  # no confirm has come, so the copies in T do not count
            yield from self.conserved(lambda: self.queued("Q"), False)

    def close(self):
        os.close(self.stdin)
        os.close(self.writer)
        super().close()


class Peek(Consume):
    def audit(self, status):
        yield from self.conserved(lambda: self.queued("Q"), False)


class Listen(Peek):
    progress, idles = methods(Basic.ConsumeOk), True


class Fleet(Listen):
    """Q stands in for a worker that does not answer."""

    def prepare(self):
        self.fill()
        self.channel.exchange_declare(f"fleet.{self.names['Q']}", "fanout", auto_delete=True)
        self.channel.queue_bind(self.names["Q"], f"fleet.{self.names['Q']}")


class Query(Peek):
    progress, idles = methods(Queue.DeclareOk), True


class Remove(Kind):
    confirms = progress = methods(Queue.PurgeOk, Queue.DeleteOk, Queue.UnbindOk, Exchange.DeleteOk, Exchange.UnbindOk)

    def prepare(self):
        self.fill()
        self.channel.exchange_declare(self.names["Y"], "topic", durable=True)
        if "X" in self.command:
            self.channel.exchange_bind(self.names["X"], self.names["Y"], "key")
        else:
            self.channel.queue_bind(self.names["Q"], self.names["Y"], "key")

    def is_intact(self):
        """Whether Q has its messages, and still gets one that is published to Y."""
        self.channel.confirm_delivery()
        try:
            self.channel.basic_publish(self.names["Y"], "key", "probe", mandatory=True)
        except pika.exceptions.UnroutableError:
            return False
        return self.depth() > len(MESSAGES)

    def audit(self, status):
        if status != IN_DOUBT and self.is_intact() == (status == 0):
            yield "nothing was removed" if status == 0 else "the request took effect, and the status does not say so"

    def close(self):
        self.channel.exchange_delete(self.names["Y"])
        super().close()


KINDS = {kind.__name__.lower(): kind for kind in (
    Single, Request, Lines, Batch, File, Pipe, Spool, Consume, Move, Reply, Stage, Peek, Listen, Fleet, Query, Remove)}
