# SPDX-License-Identifier: MIT
"""Who needs a second connection beside the one that consumes: for copies that go back, failed messages, replies."""

import itertools
import struct
import threading
import time

import wire
from frames import headers, short
from liar import Liar
from scene import Scene

TASK = wire.message(1, b"x")
REQUEST = wire.message(1, b"x", struct.pack(">H", 1 << 10 | 1 << 9) + short("id") + short("caller"))
WORN_CONTENT = wire.header(1, headers(("x-delivery-count", b"l" + struct.pack(">q", 10)))) + wire.body(b"x")
WORN = wire.deliver(redelivered=1) + WORN_CONTENT


def serves(data, left=0, publish=None):
    """Who subscribes first gets the data; the queue has so many more messages, which do not come."""
    told = threading.Event()

    def play(liar):
        def subscribe(arguments):
            liar.answer(wire.CHANNEL, wire.CONSUME, arguments, False)
            if not told.is_set():
                told.set()
                liar.say(data)

        instead = {wire.CONSUME: subscribe,
                   wire.DECLARE: lambda _: liar.say(wire.declare_ok("q", left, len(liar.tags)))}
        if publish:
            instead[wire.PUBLISH] = lambda _: publish(liar)
        liar.shake_hands()
        liar.serve(instead=instead)
    return play


def returns_then_goes():
    """The copy has no queue at first, and is sent again over the next connection."""
    gone = threading.Event()

    def publish(liar):
        if gone.is_set():
            liar.published += 1
            liar.say(wire.ack(liar.published))
            return
        gone.set()
        time.sleep(0.1)
        liar.say(wire.returned(b"x", key="k"))
        time.sleep(0.1)
        liar.hang_up()
    return serves(TASK, publish=publish)


def denies(data, first):
    """All connections from that one on are refused."""
    honest = serves(data)

    def play(liar):
        if liar.before < first:
            honest(liar)
        liar.ask_login()
        liar.say(wire.close(403, "ACCESS_REFUSED - only one"))
    return play


def blocks(data, first, left=0):
    """None from that one on may publish."""
    honest = serves(data, left)

    def play(liar):
        if liar.before < first:
            honest(liar)
        liar.shake_hands()
        liar.say(wire.blocked("low on memory"))
        liar.serve()
    return play


def take_back(liar):
    liar.refuse(406, "PRECONDITION_FAILED - delivery acknowledgement on channel 1 timed out")


def loses_source(harm):
    """The source is harmed while the target has the message, which is confirmed when the source is back."""
    published, back = threading.Event(), threading.Event()

    def play(liar):
        def subscribe(arguments):
            liar.answer(wire.CHANNEL, wire.CONSUME, arguments, False)
            if published.is_set():
                back.set()
                return
            liar.say(TASK)
            published.wait(10)
            harm(liar)

        def confirm(_):
            published.set()
            back.wait(10)
            liar.say(wire.ack(1))

        liar.shake_hands()
        liar.serve(instead={wire.CONSUME: subscribe, wire.PUBLISH: confirm,
                            wire.DECLARE: lambda _: liar.say(wire.declare_ok("a", 0, len(liar.tags)))})
    return play


def at_cancel(harm):
    """One message; who then wants no more is harmed."""
    def play(liar):
        liar.subscribe()
        liar.say(TASK)
        liar.serve(instead={wire.CANCEL: lambda _: harm(liar)})
    return play


def redelivers_with_counts(liar):
    """Sends a redelivered message together with each count, so that one directly follows the end of the backlog."""
    tags = itertools.count(1)

    def subscribe(arguments):
        if b"x-stream-offset" in arguments:
            liar.refuse(406, "PRECONDITION_FAILED - invalid arg 'x-stream-offset' for queue 'q' in vhost '/' "
                        "of queue type rabbit_quorum_queue", wire.CONSUME)
        else:
            liar.answer(wire.CHANNEL, wire.CONSUME, arguments, False)

    def declare(_):
        message = [wire.deliver(next(tags), liar.tags[-1], redelivered=1), wire.header(0)] if liar.tags else []
        liar.say(b"".join([wire.declare_ok("q", 0, len(liar.tags[:1])), *message]))
    liar.shake_hands()
    liar.serve(instead={wire.CONSUME: subscribe, wire.DECLARE: declare})


DOUBT = "cannot tell whether the last acknowledgements arrived: "
MOVE_ONE = ["move", "-c", "1", "a", "k"]
ONCE = ["--attempts", "1", "-W", "3", "--", "false"]
REPLY = ["worker", "--reply", "-q", "q", "-c", "1", "-W", "4", "--", "cat"]

SCENES = [
    Scene("move: a copy comes back, and the connection is lost", ["move", "a", "k"], returns_then_goes(), 0,
          "the connection to the target was lost, and 1 message may have arrived twice", lines=3),
    Scene("move: the source is lost over what the target has", ["move", "a", "k"], loses_source(Liar.hang_up), 75,
          "the connection was lost, and 1 message did not come back", lines=6),
    Scene("move: the source takes back what the target has", ["move", "a", "k"], loses_source(take_back), 0,
          "the broker requeued the unacknowledged messages, and 1 message may have been moved twice", lines=5),
    Scene("move: the source is lost at the end", MOVE_ONE, at_cancel(Liar.hang_up), 75,
          DOUBT + "the connection was lost", lines=4),
    Scene("move: the consumer timeout at the end", MOVE_ONE, at_cancel(take_back), 75,
          DOUBT + "the broker requeued the unacknowledged messages", lines=4),
    Scene("expect: a redelivery right after the backlog", ["expect", "-q", "q", "-W", "1", "--delivery-limit=-1"],
          redelivers_with_counts, 1, "no new message arrived .*ignored [0-9]+ redelivered"),
    Scene("worker: no connection for failed messages", ["worker", "-q", "q", *ONCE], denies(TASK, 1), 77,
          "cannot move failed messages: .*only one", lines=5),
    Scene("worker: a queue whose name leaves no room for .dead", ["worker", "-q", "q" * 253, *ONCE], serves(TASK), 64,
          "cannot limit the attempts of jobs: the queue's name is too long for retry queues"),
    Scene("worker: no connection for replies", REPLY, denies(REQUEST, 1), 77, "cannot send replies: .*only one",
          lines=5),
    Scene("worker: a reply that costs the connection", REPLY, serves(REQUEST, publish=Liar.hang_up), 0,
          "cannot send the reply to 'caller': the connection was lost twice while sending it; acknowledging the request anyway", lines=5),
]
