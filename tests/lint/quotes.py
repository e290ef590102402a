#!/usr/bin/python3
# SPDX-License-Identifier: MIT
"""Each message that docs/troubleshooting.md quotes is in the source, and stands on one line so that a search finds it.

A quote is a line of a code block, or code of several words that is no command line. "..." stands for a part that
varies, and the broker's own text begins at its reply code.
"""

import re
import sys
from pathlib import Path

PAGE = Path("docs/troubleshooting.md")
COMMAND = re.compile(r"-|rmq |\w+ -|queue (stat|check|wait|info|list)\b")
BROKER_TEXT = re.compile(r"\(?\b[A-Z]+_[A-Z_]+\b.*")
FROM_OPENSSL = {"hostname mismatch", "certificate has expired"}
TOKEN = re.compile(r"""/\*.*?\*/|'(?:\\.|[^'])'|((?:"(?:\\.|[^"\\])*"\s*)+)""", re.S)


def source_strings():
    for path in *Path("cmd").rglob("*.[ch]"), *Path("lib").rglob("*.[ch]"):
        for literals in TOKEN.findall(path.read_text()):
            yield re.sub(r'"\s+"', "", literals)


def quotes():
    parts = PAGE.read_text().split("```")
    yield from (line for block in parts[1::2] for line in block.splitlines()[1:])
    for code in re.findall(r"`([^`]*)`", "".join(parts[::2])):
        if len(code.split()) > 1 and not COMMAND.match(code) and code not in FROM_OPENSSL:
            yield code


def main():
    strings = "\0".join(source_strings())
    pieces = (piece.strip(" :;") for quote in quotes() for piece in BROKER_TEXT.sub("", quote).split("..."))
    return "\n".join(f"{PAGE}: no program prints {piece!r}" for piece in pieces if piece not in strings) or 0


if __name__ == "__main__":
    sys.exit(main())
