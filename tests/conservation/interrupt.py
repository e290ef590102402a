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

import contextlib
import itertools
import os
import signal
import socket
import struct
import subprocess
import sys
import threading
import time
import urllib.parse
from pathlib import Path

METHOD_FRAME = 1
COUNTED_METHODS = {
    "": lambda method: method in {(60, 60), (60, 71), (60, 80)},  # basic.deliver, basic.get-ok, basic.ack
    "consume-ok": lambda method: method == (60, 21),
    "deliver": lambda method: method == (60, 60),
    "method": lambda method: True,
}
PAUSE_SECONDS = 0.4
ALARM_SECONDS = 2
BROKER = Path(__file__).resolve().parents[2] / "scripts/broker"


def in_background(function, *arguments):
    threading.Thread(target=function, args=arguments, daemon=True).start()


def shut_down(connection, how):
    with contextlib.suppress(OSError):
        connection.shutdown(how)


def set_watermark(fraction):
    subprocess.run([BROKER, "ctl", "eval", f"vm_memory_monitor:set_vm_memory_high_watermark({fraction})."], check=True,
                   stdout=subprocess.DEVNULL,
                   env={**os.environ, "BROKER_BACKEND": "private", "BROKER_DIR": os.environ["SMALL_DIR"]})


class Relay:
    def __init__(self, action, when, child):
        self.kind, _, number = when.rpartition(":")
        self.action, self.at, self.child = action, int(number), child
        self.counts = COUNTED_METHODS[self.kind]
        self.counter = itertools.count(1)
        self.sockets = []
        self.alarmed = threading.Event()

    def serve(self, listener, address):
        while True:
            client, broker = listener.accept()[0], socket.create_connection(address)
            for end in client, broker:
                end.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
                self.sockets.append(end)
            in_background(self.forward_requests, client, broker)
            in_background(self.forward_frames, broker, client)

    def forward_requests(self, client, broker):
        with contextlib.suppress(OSError):
            while data := client.recv(65536):
                broker.sendall(data)
        shut_down(broker, socket.SHUT_WR)

    def forward_frames(self, broker, client):
        with contextlib.suppress(OSError, struct.error), broker.makefile("rb") as frames:
            while header := frames.read(7):
                kind, _, size = struct.unpack(">BHI", header)
                payload = frames.read(size + 1)
                counted = kind == METHOD_FRAME and self.counts(struct.unpack_from(">HH", payload))
                if counted and next(self.counter) == self.at:
                    getattr(self, self.action)()
                    while self.kind and self.signal_is_pending():
                        time.sleep(0.001)
                client.sendall(header + payload)
        shut_down(client, socket.SHUT_WR)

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

    def cut(self):
        for end in list(self.sockets):
            shut_down(end, socket.SHUT_RDWR)


def main(action, when, *command):
    url = urllib.parse.urlsplit(os.environ["AMQP_URL"])
    listener = socket.socket()
    listener.bind(("127.0.0.1", 0))
    credentials = "".join(url.netloc.rpartition("@")[:2])
    os.environ["AMQP_URL"] = url._replace(netloc=f"{credentials}127.0.0.1:{listener.getsockname()[1]}").geturl()
    if action == "offline":
        return subprocess.call(command)
    listener.listen()
    child = subprocess.Popen(command)
    in_background(Relay(action, when, child).serve, listener, (url.hostname, url.port or 5672))
    status = child.wait()
    return status if status >= 0 else 128 - status


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]))
