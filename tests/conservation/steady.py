#!/usr/bin/python3
# SPDX-License-Identifier: MIT
"""Run a command while numbered messages keep arriving through an exchange, and append their numbers to ./arrived.

usage: steady.py EXCHANGE COMMAND...

Publishes to the broker of DIRECT_URL, and exits with the command's status.
"""

import contextlib
import os
import subprocess
import sys
import time
from pathlib import Path

import pika

from account import Broker, numbers_in

FIRST_NUMBER = 100001
INTERVAL_SECONDS = 0.01


def main(exchange, *command):
    number = FIRST_NUMBER + len(numbers_in(Path("arrived")))
    with contextlib.closing(Broker(os.environ["DIRECT_URL"])) as broker, open("arrived", "a") as arrived:
        child = subprocess.Popen(command)
        while child.poll() is None:
            broker.channel.basic_publish(exchange, "order.c", str(number), pika.BasicProperties(message_id=str(number)))
            print(number, file=arrived)
            number += 1
            time.sleep(INTERVAL_SECONDS)
    return child.returncode if child.returncode >= 0 else 128 - child.returncode


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]))
