# SPDX-License-Identifier: MIT
"""Finds the bats cases that depend on the broker's version, but that `scripts/test --oldbroker` would leave out.

Such a case calls `peer version`, directly or through functions. It needs no tag if it skips before RabbitMQ 4.3.
"""
import re
import sys
from pathlib import Path

sys.dont_write_bytecode = True
sys.path.append(str(Path(__file__).resolve().parents[1] / "harness"))
import bats_source  # noqa: E402

SKIPS_ON_OLD = re.compile(r"^\tcan_delay \|\| skip ", re.M)
COMMENT = re.compile(r"(?<!\S)#.*")


def with_callees(code, functions):
    """Appends the body of each function that the code calls, directly or not, and removes the comments."""
    remaining = dict(functions)
    while called := set(re.findall(r"\w+", code := COMMENT.sub("", code))) & remaining.keys():
        code += "".join("\n" + remaining.pop(name) for name in called)
    return code


def is_left_out(tags):
    """A soak case does not count, because CI runs it on no broker."""
    is_core = "core" in tags and not tags & {"slow", "harm"}
    return not is_core and not tags & {"oldbroker", "soak"}


def untagged_lines(path):
    functions = bats_source.functions(path)
    for case in bats_source.cases(path):
        if is_left_out(case.tags):
            code = with_callees(f"setup_file; setup; {case.body}", functions)
            if "peer version" in code and not SKIPS_ON_OLD.search(code):
                yield case.line


places = [f"{name}:{number}" for name in sys.argv[1:] for number in untagged_lines(Path(name))]
for place in places:
    print(f"{place}: this case depends on the broker's version; give it the tag oldbroker")
sys.exit(bool(places))
