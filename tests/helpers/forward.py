#!/usr/bin/python3
# SPDX-License-Identifier: MIT
"""A port forward to the host and port of a URL. Prints its own port.

usage: forward.py ADDRESS PORT URL
"""

import sys

from relay import Relay

address, port, url = sys.argv[1:]
Relay(url).print_port_and_serve(address, int(port))
