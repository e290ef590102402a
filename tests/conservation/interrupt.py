#!/usr/bin/python3
# SPDX-License-Identifier: MIT
"""Run a command through a relay to the broker of AMQP_URL, and interrupt it.

usage: interrupt.py term|pause|cut WHEN COMMAND...    send SIGTERM, send SIGUSR1 twice, or cut its connections
       interrupt.py alarm WHEN COMMAND...             lower the memory watermark of SMALL_DIR's broker for a while
       interrupt.py offline 0 COMMAND...              refuse every connection

WHEN is N for the Nth delivery or confirm, which then races with the signal. With consume-ok:N, deliver:N, or method:N
for the broker's Nth method of any kind, that method is held back until the command has read the signal.

Exits with the command's status.
"""

import itertools
import os
import signal
import socket
import subprocess
import sys
import threading
import time
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[1] / "helpers"))
from relay import Relay, frames, in_background  # noqa: E402

COUNTED_METHODS = {
    "": lambda method: method in {(60, 60), (60, 71), (60, 80)},  # basic.deliver, basic.get-ok, basic.ack
    "consume-ok": lambda method: method == (60, 21),
    "deliver": lambda method: method == (60, 60),
    "method": lambda method: True,
}
PAUSE_SECONDS = 0.4
ALARM_SECONDS = 2
BROKER = Path(__file__).resolve().parents[2] / "scripts/broker"


def set_watermark(fraction):
    subprocess.run([BROKER, "ctl", "eval", f"vm_memory_monitor:set_vm_memory_high_watermark({fraction})."], check=True,
                   stdout=subprocess.DEVNULL,
                   env={**os.environ, "BROKER_BACKEND": "private", "BROKER_DIR": os.environ["SMALL_DIR"]})


class Interrupter(Relay):
    def __init__(self, action, when):
        super().__init__(os.environ["AMQP_URL"])
        self.kind, _, number = when.rpartition(":")
        self.action, self.at, self.child = action, int(number), None
        self.counts = COUNTED_METHODS[self.kind]
        self.counter = itertools.count(1)
        self.alarmed = threading.Event()

    def replies(self, stream):
        for method, frame in frames(stream):
            if method and self.counts(method) and next(self.counter) == self.at:
                getattr(self, self.action)()
                while self.kind and self.signal_is_pending():
                    time.sleep(0.001)
            yield frame

    def signal_is_pending(self):
        status = Path(f"/proc/{self.child.pid}/status").read_text()
        return int(status.split("ShdPnd:")[1].split()[0], 16) != 0

    def term(self):
        self.child.terminate()

    def pause(self):
        self.child.send_signal(signal.SIGUSR1)
        threading.Timer(PAUSE_SECONDS, self.child.send_signal, [signal.SIGUSR1]).start()

    def alarm(self):
        def hold_alarm():
            set_watermark(0.0001)
            self.alarmed.set()
            time.sleep(ALARM_SECONDS)
            set_watermark(0.4)

        threading.Thread(target=hold_alarm, daemon=False).start()  # so the alarm ends before this process does
        self.alarmed.wait()


def main(action, when, *command):
    relay, listener = Interrupter(action, when), socket.socket()
    listener.bind(("127.0.0.1", 0))
    os.environ["AMQP_URL"] = relay.url_through(listener)
    if action == "offline":
        return subprocess.call(command)
    listener.listen()
    relay.child = subprocess.Popen(command)
    in_background(relay.serve, listener)
    status = relay.child.wait()
    return status if status >= 0 else 128 - status


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]))
