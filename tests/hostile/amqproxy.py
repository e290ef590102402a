# SPDX-License-Identifier: MIT
"""The ways in which AMQProxy reports that its broker is gone: https://github.com/cloudamqp/amqproxy"""

import wire
from scene import SEND, SEND_2, Scene

WORKER = ["worker", "-q", "q", "-c", "1", "--", "cat"]
NO_BROKER = wire.close(503, "UPSTREAM_ERROR - Error connecting to 'rabbit:5672': Connection refused")
OUTAGES = {
    "500": wire.close(500, "UPSTREAM_ERROR"),
    "503": wire.close(503, "UPSTREAM_ERROR - Error writing to upstream"),
    "403 of version 1": wire.close(403, "UPSTREAM_ERROR"),
    "its shutdown": wire.close(0, "AMQProxy shutdown"),
    "500 on the channel": wire.channel_close(500, "UPSTREAM_ERROR"),
    "the broker's 320 on the channel": wire.channel_close(320, "CONNECTION_FORCED - shutdown"),
}


def interrupts_worker(close):
    """The second connection finds no broker yet, and the third gets a job."""
    def play(liar):
        if liar.before == 1:
            return says_at(wire.CHANNEL_OPEN, NO_BROKER)(liar)
        liar.subscribe()
        if liar.before == 0:
            return liar.say(close)
        liar.say(wire.message(1, b"job", consumer=liar.tags[0]))
        liar.serve()
    return play


def says_at(method, close):
    def play(liar):
        liar.reach(method)
        liar.say(close)
    return play


SCENES = [
    *(Scene(f"a worker outlasts {name}", WORKER, interrupts_worker(close), 0, ("connecting again", "reconnected"),
            lines=3, out=b"job") for name, close in OUTAGES.items()),
    *(Scene(f"a message is in doubt after {name}", SEND_2, says_at(wire.DECLARE, close), 75,
            "the message may have been delivered") for name, close in OUTAGES.items()),
    Scene("no broker from the start: nothing is in doubt", SEND_2, says_at(wire.CHANNEL_OPEN, NO_BROKER), 69,
          "UPSTREAM_ERROR - Error connecting"),
    Scene("a purge is not repeated", ["queue", "purge", "q"], says_at(wire.PURGE, OUTAGES["503"]), 75,
          "cannot tell whether"),
    Scene("the broker's own 503 is fatal", SEND,
          says_at(wire.DECLARE, wire.close(503, "COMMAND_INVALID - queue 'UPSTREAM_ERROR'")), 76, "COMMAND_INVALID"),
]
