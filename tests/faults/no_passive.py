# SPDX-License-Identifier: MIT
"""A proxy to the broker of AMQP_URL that clears the passive flag of declarations.  Prints its port.

For a user without the configure permission, any broker then behaves like RabbitMQ 4.2.6 and 4.3.0.
"""

import os
import sys
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[1] / "helpers"))
from relay import Relay, frames  # noqa: E402

STRINGS_BEFORE_FLAGS = {(40, 10): 2, (50, 10): 1}  # exchange.declare, queue.declare
FIRST_STRING = 13  # after the frame's header, the method's numbers and a reserved field


def without_passive(frame, strings):
    frame, position = bytearray(frame), FIRST_STRING
    for _ in range(strings):
        position += 1 + frame[position]
    frame[position] &= ~1
    return frame


class NoPassive(Relay):
    def requests(self, stream):
        yield stream.read(8)  # the protocol header
        for method, frame in frames(stream):
            strings = STRINGS_BEFORE_FLAGS.get(method)
            yield without_passive(frame, strings) if strings else frame


NoPassive(os.environ["AMQP_URL"]).print_port_and_serve()
