# SPDX-License-Identifier: MIT
"""Finds the lines of bats files whose failure `set -e` ignores: `A && B` and `! A` before the end of a function.

It reads lines, not the shell's grammar, so it does not see into brackets that open and close on one line.
"""
import re
import sys
from pathlib import Path

TEXT = re.compile(r"""\\.|(?<!\S)#[^\n]*|(?<!<)<<-? ?['"\\]?([A-Z]+)\b.*?\n\t*\1$|'[^']*'"""
                  r"""|"(?:\\.|\$\((?:[^()]|\([^()]*\))*\)|[^"\\])*\"""", re.S | re.M)
BRACKETS = re.compile(r"\[\[ .*? \]\]|\([^()\n]*\)|\{[^{}\n]*\}")
HANDLED = re.compile(r"^(if|elif|while|until) |\|\||&& (return|continue|break|exit|skip)\b")


def ignored_lines(source: str) -> list[int]:
    # A carriage return stands for a line break within a command.
    code = TEXT.sub(lambda match: "\r" * match[0].count("\n"), source)
    code = re.sub(r"(&&|\|) *\n", "\\1\r", code)
    while BRACKETS.search(code):
        code = BRACKETS.sub(lambda match: "_" + "\r" * match[0].count("\r"), code)
    lines, found, number = code.split("\n"), [], 1
    for line, following in zip(lines, lines[1:]):
        commands = [" ".join(command.split()) for command in line.split(";")]
        if following.strip() == "}":
            commands.pop()
        if any(re.search(r"&&|^(do |then |else )?! ", c) and not HANDLED.search(c) for c in commands):
            found.append(number)
        number += 1 + line.count("\r")
    return found


places = [f"{name}:{number}" for name in sys.argv[1:] for number in ignored_lines(Path(name).read_text())]
for place in places:
    print(f"{place}: a failure here is ignored; split the line at &&, or add '|| false'")
sys.exit(bool(places))
