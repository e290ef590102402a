# SPDX-License-Identifier: MIT
"""The entry of Python runners that use a broker."""

import os
import sys
from pathlib import Path


def enter_vhost():
    """Starts the program again under in-vhost, unless that or a bats file has already set up its environment."""
    if "RMQ_ENTRY" not in os.environ and not {"-h", "--help"} & set(sys.argv):
        wrapper = Path(__file__).with_name("in-vhost")
        os.execv(wrapper, [wrapper, sys.executable, *sys.argv])
