# SPDX-License-Identifier: MIT
"""Reads strace's output, and derives from the calls of a healthy run the faults that can strike it."""

import re
import signal
from collections import Counter
from dataclasses import dataclass
from functools import cached_property

NAMES = "rename renameat renameat2 link linkat mkdir mkdirat"
CHANGES = f"openat write writev pwrite64 fsync fdatasync ftruncate flock unlink unlinkat {NAMES}"
WAITS = "connect sendmsg sendto clone clone3 vfork kill wait4 poll ppoll clock_nanosleep exit_group"
ON_DISK = r'^\w+\((\d+</|"(?=[^"]))(?!/?(proc|sys|dev)/|memfd:)'

# What a kernel can answer: the calls, a pattern for strace's line, and the errors.
ERRORS = [
    (f"write writev pwrite64 fsync fdatasync fallocate {NAMES}", ON_DISK, "ENOSPC EIO EDQUOT"),
    ("openat", ON_DISK + ".*O_(CREAT|TMPFILE)", "ENOSPC EDQUOT"),
    ("openat read pread64 getdents64 newfstatat fstat statx access faccessat readlink readlinkat", ON_DISK,
     "EIO ESTALE"),
    ("unlink unlinkat ftruncate fchmod fchown", ON_DISK, "EIO"),
    # A close that fails still releases its descriptor. With strace it does not, so a job's output would stay open.
    ("close", ON_DISK + "(?!WORK/tmp/)", "EIO"),
    ("openat", "O_TMPFILE", "EOPNOTSUPP"),
    ("link linkat", "", "EPERM"),
    ("flock fcntl", "LOCK_(EX|SH)|SETLK", "ENOLCK"),
    ("openat socket socketpair pipe2 memfd_create", "", "EMFILE ENFILE"),
    ("dup fcntl signalfd4", r"^dup|F_DUPFD|^signalfd4\(-1", "EMFILE"),
    ("fork vfork clone clone3", "", "EAGAIN ENOMEM"),
    ("poll ppoll", r"[1-9]\d*\) += ", "EINTR"),
    ("connect", "", "ETIMEDOUT"),
    ("sendmsg sendto", "", "EPIPE ECONNRESET ENOBUFS"),
    ("recvfrom recvmsg", "", "ECONNRESET ETIMEDOUT"),
]
NEVER_LASTING = "EINTR", "EOPNOTSUPP"
# These strike every such call, also of children: a seccomp filter denies it, or the user's program cannot start.
DENIALS = [
    ("pidfd_open close_range memfd_create statx renameat2 prctl getrandom", "", "ENOSYS EPERM"),
    ("execve", r'^execve\("\./', "ENOMEM EIO ENFILE"),
]


@dataclass
class Call:
    """A line of strace -y. The scenario's folder is written as /WORK."""
    line: str

    @cached_property
    def name(self):
        return self.line.partition("(")[0]

    @cached_property
    def path(self):
        """Of the first argument. It is relative if it lies in the scenario's folder."""
        match = re.match(r'\w+\((?:\d+<(.*?)>|"(.*?)")', self.line)
        return re.sub("^/WORK/", "", re.sub("^/WORK$", ".", match[1] or match[2])) if match else ""

    @property
    def file(self):
        """The path without the parts that differ from run to run."""
        return without_numbers(self.path.partition(":")[0])

    @property
    def is_local(self):
        return self.path != "" and not re.match(r"/|\w+:", self.path)

    def errors(self, table):
        return [errors.split() for names, pattern, errors in table
                if self.name in names.split() and re.search(pattern, self.line)]

    def can_fail_with(self, error):
        return any(error in errors for errors in self.errors(ERRORS))


@dataclass(frozen=True)
class Fault:
    what: str  # an error such as EIO, or a signal such as KILL
    call: Call  # in the healthy run
    number: int  # of that call among those of its name and file; 0: all of them
    options: str  # for strace
    lasting: bool = False  # later calls fail too
    spare: bool = False  # a whole sweep tries another error of the same kind at this call

    def __str__(self):
        place = f"{self.call.file}:{self.number}" if self.number else "all"
        return f"{self.what}{'+' * self.lasting}:{self.call.name}:{place}"

    @property
    def is_signal(self):
        return not self.what.startswith("E")

    @property
    def is_quick(self):
        return self.call.is_local and not self.lasting and self.what not in ("INT", "HUP", "EMFILE", "ENFILE")

    def has_ended(self, run):
        return self.is_signal and run.status == -signal.Signals[f"SIG{self.what}"]

    def hits(self, calls):
        """The calls that it has struck in a run. SIGKILL prevents its call, and other signals come just after it."""
        if self.is_signal:
            when = int(self.options.rpartition("=")[2])
            return [call for call in calls if call.name == self.call.name][when - 1:when]
        return [call for call in calls if call.line.endswith("(INJECTED)") and f"= -1 {self.what}" in call.line]

    def is_possible(self, hits):
        """The numbers of calls vary a little between runs, so an error can meet a call that never has it."""
        return self.is_signal or not self.number or all(hit.can_fail_with(self.what) for hit in hits)


def without_numbers(path):
    return re.sub(r"(?<=worker\.)\w{6}|\w*\d\d[\w-]*", "N", path)


def parse(text, folder):
    text = re.sub(r"AT_FDCWD(<.*?>)?, ", "", text).replace(str(folder), "/WORK")
    return [Call(line) for line in re.findall(r"^(?:\d+ +)?(\w+\(.*)", text, re.M)]


def numbered(calls):
    """Yields each call after the dynamic loader's last, with its index and its numbers by name and by name and file."""
    seen, loaded = Counter(), False
    for index, call in enumerate(calls):
        seen.update([call.name, (call.name, call.file)])
        if loaded:
            yield index, call, seen[call.name], seen[call.name, call.file]
        loaded = loaded or "RLIMIT_STACK" in call.line


def signal_faults(calls, signals):
    """A signal at each call that changes something or waits."""
    for _, call, when, number in numbered(calls):
        if call.name in f"{CHANGES} {WAITS}".split() and (call.name != "openat" or "O_CREAT" in call.line):
            for name in signals.split():
                yield Fault(name, call, number, f"-e inject={call.name}:signal={name}:when={when}")


def lasting_options(error, later, when, number):
    """Fails all further calls of this name, or else those on this file. None: neither is possible."""
    call, inject = later[0], f"-e inject={later[0].name}:error={error}:when="
    if error in NEVER_LASTING:
        return None
    if all(other.can_fail_with(error) for other in later if other.name == call.name):
        return f"{inject}{when}+"
    if call.is_local and call.path == call.file and re.match(r"\w+\(\d", call.line):
        return f'-P "$PWD/{call.path}" {inject}{number}+'
    return None


def error_faults(calls):
    """Each error at each call, once and from then on. The errors of a kind take turns in a whole sweep."""
    for index, call, when, number in numbered(calls):
        for errors in call.errors(ERRORS):
            for turn, error in enumerate(errors):
                once = f"-e inject={call.name}:error={error}:when={when}"
                yield Fault(error, call, number, once, spare=turn != when % len(errors))
                if lasting := lasting_options(error, calls[index:], when, number):
                    yield Fault(error, call, number, lasting, lasting=True, spare=turn != (when + 1) % len(errors))


def denial_faults(calls):
    """Takes the calls of all processes of a run."""
    for call in {call.name: call for call in calls if call.errors(DENIALS)}.values():
        only = f"-P {call.path}" if call.name == "execve" else ""
        for error in call.errors(DENIALS)[0]:
            yield Fault(error, call, 0, f"-f {only} -e inject={call.name}:error={error}", lasting=True)
