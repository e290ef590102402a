# SPDX-License-Identifier: MIT
"""The messages of one cell: how the program gets them, and where each is after it has ended."""

import json
import re
import socket
import subprocess
import time
from collections import Counter

import pika

from kinds import wait_until

PERSISTENT = pika.BasicProperties(delivery_mode=2)
ARGUMENTS = {"limit": "x-delivery-limit", "single-active": "x-single-active-consumer"}


def body(number, size):
    return (b"msg-%05d" % number).ljust(size - 1, b".") + b";"


class Messages:
    """`words` is the column Given of expected.md, and `sizes` has the size of each message."""

    def __init__(self, words, sizes, command, folder, connection):
        self.words, self.sizes, self.folder, self.channel = words, sizes, folder, connection.channel()
        self.names = {word: f"{folder.name}.{word}" for word in "QTX"}
        self.is_sent = "file" in words or "spool" in words
        self.taken = {}  # bodies by queue
        self.declare("T", self.is_sent)
        self.declare("Q", not self.is_sent)
        self.channel.exchange_declare(self.names["X"], "topic", durable=True)
        if "Q" in command:
            self.channel.queue_bind(self.names["Q"], self.names["X"], "key")

    def declare(self, word, is_subject):
        words = self.words if is_subject else {}
        if "new" in words:
            return
        arguments = {name: words[word] for word, name in ARGUMENTS.items() if word in words}
        arguments["x-queue-type"] = next((kind for kind in ("quorum", "stream") if kind in words), "classic")
        self.channel.queue_declare(self.names[word], durable=True, arguments=arguments)

    def bodies(self):
        return (body(number, size) for number, size in enumerate(self.sizes))

    def count(self, word):
        return self.channel.queue_declare(self.names[word], passive=True).method

    def prepare(self):
        """Provides the messages that are there before the program starts."""
        (self.folder / "F").write_bytes(b"\n".join(self.bodies()) if "file" in self.words else b"")
        if "spool" in self.words:
            self.fill_spool()
        elif not {"file", "live", "busy", "reply"} & set(self.words):
            for message in self.bodies():
                self.channel.basic_publish("", self.names["Q"], message, PERSISTENT)
            assert wait_until(lambda: self.count("Q").message_count == len(self.sizes)), "Q was not filled"

    def fill_spool(self):
        with socket.socket() as refusing:
            refusing.bind(("127.0.0.1", 0))
            url = "amqp://127.0.0.1:%d" % refusing.getsockname()[1]
            for message in self.bodies():
                subprocess.run(["send", "-u", url, "-W", "0.1", "--spool", "D", "-q", self.names["T"], "-"],
                               input=message, cwd=self.folder, check=True, capture_output=True)

    def publish(self, link, is_running):
        """Provides the messages that come while the program runs."""
        if {"live", "busy"} & set(self.words):
            assert wait_until(lambda: link.subscribed.is_set() or not is_running()), "the program did not subscribe"
        if "live" in self.words:
            for message in self.bodies():
                self.channel.basic_publish(self.names["X"], "key", message)
            self.count("T")  # a round trip
        while "busy" in self.words and is_running():
            self.channel.basic_publish(self.names["X"], "key", b"." * (self.words["busy"] // 5))
            time.sleep(0.2)
        if "reply" in self.words:
            request = wait_until(lambda: self.channel.basic_get(self.names["Q"], auto_ack=True)[1])
            self.channel.basic_publish("", request.reply_to, next(self.bodies()),
                                       pika.BasicProperties(correlation_id=request.correlation_id))

    def whole(self, data):
        """The numbers of the messages that the data has in full."""
        return Counter(int(found[1]) for found in re.finditer(rb"msg-(\d{5})\.*;", data)
                       if len(found[0]) == self.sizes[int(found[1])])

    def stored(self, pattern):
        return sum((self.whole(path.read_bytes()) for path in self.folder.glob(pattern)), Counter())

    def drained(self, word):
        """Stays subscribed to a queue, and returns all that has been taken from it. A stream cannot be drained."""
        if "stream" in self.words:
            return Counter()
        ready, process_events = 0, self.channel.connection.process_data_events
        if word not in self.taken:
            wait_until(lambda: self.count(word).consumer_count == 0)
            ready, self.taken[word] = self.count(word).message_count, []
            self.channel.basic_consume(self.names[word], lambda *delivery: self.taken[word].append(delivery[3]), True)
        wait_until(lambda: process_events(0.1) or len(self.taken[word]) >= ready)
        return self.whole(b"".join(self.taken[word]))

    def unsent(self):
        """What a sender's report says is still to be sent from F."""
        if not (self.folder / "R").exists():
            return Counter()
        offset = json.loads((self.folder / "R").read_text()).get("next_input_offset") or 0
        return self.whole((self.folder / "F").read_bytes()[offset:])

    def facts(self):
        if "new" in self.words:
            self.words = {word: value for word, value in self.words.items() if word != "new"}
            self.declare("T" if self.is_sent else "Q", True)
        done = self.stored("stdout") + self.drained("T")
        left = self.drained("Q") + self.stored("D/new/*") + self.stored("J") + self.unsent()
        return {"done": len(done), "left": len(left), "lost": len(self.sizes) - len(done + left),
                "repeats": done.total() - len(done), "both": len(done & left)}

    def close(self):
        for word in "QT":
            self.channel.queue_delete(self.names[word])
        self.channel.exchange_delete(self.names["X"])
