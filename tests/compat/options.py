# SPDX-License-Identifier: MIT
"""The names and options of a release, found by asking its programs.

In releases/NAME/options, a line such as "queue declare:" or "emit-log, emit_log:" names a command and its aliases.
The indented words below are options that it accepted, each with a valid argument.  "--un[til-empty]" stands for
every abbreviation from --un on, and "-b~5" for an argument that must be a word of its own.
"""

import re
import string
import subprocess
import textwrap

# The first one that an option accepts is recorded.
ARGUMENTS = ["5", "a=1", ".a=1", "host=a", "strict", "17:30", "error", "routing-key", "queue"]
BY_KIND = {"FILE": ".", "URL": "amqp://localhost", "AGE": "7D", "--queue-type": "quorum", "--env": "A=.a"}
RENAMED = {"--tls-ca-file": "--tls-ca"}  # to one of its own abbreviations
EXITING = ("-h", "--help", "-V", "--version")


def run(programs, command, *words):
    name, *subcommand = command.split()
    words = [part for word in words for part in word.split("~")]
    return subprocess.run([programs / name, *subcommand, *words], stdin=subprocess.DEVNULL, capture_output=True,
                          text=True, timeout=60)


def accepts(programs, command, *words):
    """The program exits at --version, before it connects; the second one is for an option that takes the first."""
    return run(programs, command, *words, "--version", "--version").returncode == 0


def join(name, value):
    return name if value is None else name + ("=" if name.startswith("--") else "~" if name == "-b" else "") + value


def documented(programs, command):
    """Yields (name, values) for each spelling in the manual.  A value of None stands for no argument."""
    completions = run(programs, command, "--help=complete").stdout
    for item in re.findall(r"^\.It (.*)", run(programs, command, "--help=mdoc").stdout, re.M):
        names = ["-" + name for name in re.findall(r"Fl (\S+)", item)]
        if names[0] in EXITING:
            continue
        values = re.findall(rf"^{names[-1]}=(\S+)\t", completions, re.M)
        kind = re.search(r"Ar (\S+)", item)
        if kind and not values:
            candidates = [BY_KIND.get(names[0]) or BY_KIND.get(kind[1], "5"), *ARGUMENTS]
            values = [value for value in candidates if accepts(programs, command, join(names[0], value))][:1]
            if not values:
                raise SystemExit(f"{command} {names[0]}: add a valid argument to ARGUMENTS in {__file__}")
        for name in names:
            yield name, values + ([None] if not kind or " Oo " in item else [])


def abbreviated(programs, command, name, value, names):
    """Puts in brackets the end of the name that can be left out."""
    end = len(name)
    while end > 3 and name[:end - 1] not in names and accepts(programs, command, join(name[:end - 1], value)):
        end -= 1
    return f"{name[:end]}[{name[end:]}]" if end < len(name) else name


def words_of(programs, command):
    options = dict(documented(programs, command))
    for name in ("-" + letter for letter in string.ascii_letters):
        if name not in options and name not in EXITING and accepts(programs, command, name + "5"):
            options[name] = ["5"]  # undocumented, like -n for -c
    for name, values in options.items():
        yield join(abbreviated(programs, command, name, values[0], options), values[0])
        yield from (join(name, value) for value in values[1:])


def record(programs):
    text = ""
    for program in sorted(path for path in programs.iterdir() if not path.is_symlink()):
        names = sorted(path.name for path in programs.iterdir() if path.samefile(program))
        usage = run(programs, program.name, "--help").stdout
        subcommands = re.findall(r"^  ([a-z]+) [A-Z\[]", usage, re.M) if "COMMAND" in usage.split("\n")[0] else []
        for commands in [[f"{program.name} {sub}"] for sub in subcommands] or [names]:
            words = textwrap.fill(" ".join(words_of(programs, commands[0])), 116, break_on_hyphens=False)
            text += ", ".join(commands) + ":\n" + textwrap.indent(words, "    ") + "\n"
    return text


def spellings(word):
    """Yields (spelling, full name, argument)."""
    start, rest, value = re.fullmatch(r"([^\[=]*)(?:\[(.*)\])?(.*)", word).groups("")
    for end in range(len(rest) + 1):
        if start + rest[:end] != "--password":  # refused on purpose: it exposed the password
            yield start + rest[:end], start + rest, value


def check(programs, text):
    """Yields what today's programs no longer accept, or read as another option."""
    for heading, body in re.findall(r"^(\S.*):\n((?: .*\n)*)", text, re.M):
        commands = heading.split(", ")
        words = [spelling for word in body.split() for spelling in spellings(word)]
        for command in commands:
            result = run(programs, command, *(name + value for name, _, value in words), "--version")
            if result.returncode != 0 or "(rmq-tools)" not in result.stdout:
                yield f"{command} exits {result.returncode}: {result.stderr}"
        for item in re.findall(r"^\.It (.*)", run(programs, commands[0], "--help=mdoc").stdout, re.M):
            names = ["-" + name for name in re.findall(r"Fl (\S+)", item)]
            yield from (f"{commands[0]}: {name} is short for {full}, and cannot name another option"
                        for name, full, _ in words if name in names and RENAMED.get(full, full) not in names)
