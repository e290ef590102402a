# SPDX-License-Identifier: MIT
"""What a consumer waits for longest: 30 s for the answer to basic.cancel, which stands behind all that comes first."""

import time

import wire
from beside import DOUBT, WORN, WORN_CONTENT, at_cancel, blocks, take_back
from floods import tagged
from scene import RECEIVE, RECEIVE_2, SEND, Scene

LONG = 45
PAUSE = 0.05  # or the other tests would get no processor


def held(*data):
    """And then alive, but no more."""
    def play(liar):
        liar.subscribe()
        liar.say(*data)
        liar.for_ever(wire.BEAT, 0.3)
    return play


def drips(data, pause):
    def play(liar):
        liar.subscribe()
        liar.say_each((data[i:i + 1] for i in range(len(data))), pause)
    return play


def floods(data, first=b""):
    def play(liar):
        liar.subscribe()
        liar.say(first)
        liar.for_ever(data, PAUSE)
    return play


def delivers_for_ever(liar):
    liar.subscribe()
    liar.say_each(tagged(1), PAUSE)


def dead(heartbeat):
    """Nothing comes any more, nor does what would say so."""
    def play(liar):
        liar.subscribe(heartbeat=heartbeat)
    return play


def dead_publisher(liar):
    liar.reach(wire.PUBLISH, heartbeat=1)


def cancels_slowly(liar):
    """Each answer comes in time, and all of them do not."""
    def cancel(arguments):
        time.sleep(2.7)
        liar.answer(wire.CHANNEL, wire.CANCEL, arguments, False)
    liar.subscribe()
    liar.say(wire.message(1, b"x"))
    liar.serve(instead={wire.CANCEL: cancel})


def keeps_all(liar):
    liar.shake_hands()
    liar.serve(instead={wire.DECLARE: lambda _: liar.say(wire.declare_ok("a", 5))})


def worn_quorum_queue(liar, instead=None):
    """Has one message near its delivery limit, and confirms no copy."""
    def subscribe(arguments):
        if b"x-stream-offset" in arguments:
            liar.refuse(406, "PRECONDITION_FAILED - invalid arg 'x-stream-offset' for queue 'q' in vhost '/' "
                        "of queue type rabbit_quorum_queue", wire.CONSUME)
        else:
            liar.answer(wire.CHANNEL, wire.CONSUME, arguments, False)
            if len(liar.tags) == 1:
                liar.say(wire.deliver(1, liar.tags[-1], redelivered=1), WORN_CONTENT)
    liar.shake_hands()
    liar.serve(confirm=False, instead={wire.CONSUME: subscribe,
                                       wire.DECLARE: lambda _: liar.say(wire.declare_ok("q", 0, len(liar.tags[:1]))),
                                       **(instead or {})})


def worn_and_never_cancelled(liar):
    """Has such a message, and does not answer the cancel."""
    worn_quorum_queue(liar, {wire.CANCEL: lambda _: None})


SCENES = [
    Scene("receive: the consumer timeout at the end", ["receive", "-q", "q", "-c", "1"], at_cancel(take_back), 75,
          DOUBT + "the broker requeued the unacknowledged messages", out=b"x\n"),
    Scene("silence, send without an option", SEND, lambda liar: None, 69, "no answer from .*: timed out"),
    Scene("silence, receive without an option", RECEIVE, lambda liar: None, 69, "no answer from .*: timed out"),
    *(Scene(f"a dead broker, heartbeat {secs}", RECEIVE + ["--heartbeat", "1"], dead(secs), 69,
            "no data or heartbeat for 2 s", secs=LONG, lines=20) for secs in (0, 1)),
    Scene("a dead broker, send", ["send", "-q", "q", "-l", "--retry-time", "1"], dead_publisher, 75,
          "no data or heartbeat for 2 s", secs=LONG, lines=20, input=b"1\n2\n"),
    Scene("a dead broker, move", ["move", "--heartbeat", "1", "--retry-time", "1", "a", "k"], dead(1), 69,
          "no data or heartbeat for 2 s", secs=LONG, lines=20),
    Scene("a dead broker, worker", ["worker", "-q", "q", "--heartbeat", "1", "--retry-time", "1", "--", "cat"],
          dead(1), 69, "no data or heartbeat for 2 s", secs=LONG, lines=20),
    Scene("no confirm after SIGTERM", ["send", "-q", "q", "-l"], lambda liar: liar.reach(wire.PUBLISH), 75,
          "interrupted, and not confirmed within 10 s", secs=LONG, lines=2, input=b"1\n2\n", end_after=(5,)),
    Scene("four answers to basic.cancel, SIGTERM", ["receive", *"-q a -q b -q c -q d".split()], cancels_slowly, 75,
          "whether the last acknowledgements arrived: the broker did not answer in time", secs=LONG, end_after=(5,)),
    Scene("copies go back to a broker that takes none", ["receive", "-q", "q", "--peek"], blocks(WORN, 1), 75,
          ("low on memory; requeued messages are held",
           "the broker did not confirm the copy within 5 s; requeuing it"), secs=LONG, lines=6),
    Scene("copies go back to a broker that takes none, SIGTERM twice", ["move", "--filter", "n=1", "a", "k"],
          blocks(WORN, 2, left=5), 75, "interrupted again; requeuing it",
          secs=LONG, lines=7, end_after=(5, 6)),
    Scene("unconfirmed copies, expect", ["expect", "-q", "q", "--none", "-W", "3"], worn_quorum_queue, 75,
          "queue 'q' may have dropped a message that expect requeued", secs=LONG, lines=6),
    Scene("unconfirmed copies, expect, SIGTERM twice", ["expect", "-q", "q", "-W", "40"], worn_quorum_queue, 75,
          "interrupted again; requeuing it", secs=LONG, lines=6, end_after=(5, 7)),
    Scene("no cancel-ok before the copy, expect", ["expect", "-q", "q", "-W", "3"], worn_and_never_cancelled, 75,
          "the run ended before the broker confirmed the copy; requeuing it", secs=LONG, lines=6),
    Scene("a queue that has messages and sends none, move", ["move", "a", "k"], keeps_all, 1,
          "queue 'a' still has 5 messages, but delivers none", secs=LONG, lines=2),
    Scene("128 MiB announced, one byte comes", RECEIVE_2,
          held(wire.deliver(), wire.header(128 << 20), wire.body(b"x")), 1, "no message arrived", secs=LONG),
    Scene("a body byte by byte", RECEIVE_2, drips(wire.message(1, b"x" * 500), 0.1), 1, "no message arrived", secs=LONG),
    Scene("bodies of no bytes for ever", RECEIVE_2,
          floods(wire.body(b"") * 5000, wire.deliver() + wire.header(5)), 1, "no message arrived", secs=LONG),
    Scene("heartbeats for ever", RECEIVE_2, floods(wire.BEAT * 1000), 1, "no message arrived", secs=LONG),
    Scene("cancels for ever", RECEIVE_2, floods(wire.cancel("nobody") * 1000), 1, "no message arrived", secs=LONG),
    Scene("deliveries for ever to --no-ack", RECEIVE_2 + ["-A"], delivers_for_ever, 0, "are lost", secs=LONG,
          lines=2),
]
