#!/usr/bin/python3
# SPDX-License-Identifier: MIT
"""usage: balancer.py HOST:PORT...

A load balancer that connects each client to the first of these addresses that answers. Prints its port.
"""

import sys
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[1] / "helpers"))
from relay import Relay  # noqa: E402

Relay(*(f"amqp://{address}" for address in sys.argv[1:])).print_port_and_serve()
