# SPDX-License-Identifier: MIT
"""Draws scenarios. The first choice of each list is the simplest, which is where shrinking ends.

Only the exceptions in docs/guarantees.md, delivery-limits.md, failures.md and scheduling.md are avoided; each has a
comment here.
A repeatable scenario has no fault, and no result that depends on a clock or a race.
"""

import os
from dataclasses import replace

from scenario import ALL_FAILED, AS_CONSUMER, AS_READER, LARGE_COUNT, ORDER_JOURNAL, Scenario, Step

# With the keys that they select; c stands for the messages that steps publish.
FILTERS = {"--filter k=b": "b", "--filter k=a": "a", "--filter k=neither": "", "--filter routing-key=order.b": "b",
           "--filter 'routing-key~*.a'": "a", "--filter routing-key!=order.b": "ac"}
SIGTERM_STATUS = 143


def words(*parts):
    return " ".join(part for part in parts if part)


def journal_setting(command):
    return f"JOURNAL={ORDER_JOURNAL}" if "--order-by" in command else ""


def handler(resident, behaviour):
    return f"-- handler.sh {'resident' if resident else 'lines'} {behaviour}"


class Generator:
    def __init__(self, choose, queue, without, repeatable=False):
        """choose(choices) returns one of them."""
        self.choose, self.queue, self.without, self.repeatable = choose, queue, without, repeatable
        self.distinct_keys = self.pick(False, False, True)
        self.limit = self.newer(f"--delivery-limit {queue.delivery_limit}") if queue.delivery_limit else ""
        # Dead-lettering into these queues has replaced the routing keys.
        keeps_keys = queue.name != "chain-end" and not queue.exhausted
        self.filters = [f for f in FILTERS if keeps_keys or "routing-key" not in f]
        if self.distinct_keys:
            self.filters = [f for f in self.filters if not f.endswith("=order.b")]
        self.next_number = 1001
        self.may_add_queue = not queue.bounded and queue.name != "auto-delete"
        ordinary = not (queue.times_out or queue.low_memory)
        self.thin_link = ordinary and self.condition(8)
        self.steady_publisher = ordinary and not queue.bounded and self.condition(4)
        self.narrow_consumer = "CONSUMER_URL" in os.environ and queue.url_variable == "AMQP_URL" and self.condition(4)

    def condition(self, one_in):
        return not self.repeatable and self.pick(*[False] * (one_in - 1), True)

    def user(self, command):
        return AS_CONSUMER if self.narrow_consumer and command.startswith(("receive", "worker")) else ""

    def publisher(self, command, ending):
        """Only a scan, or a command with a limit, ends while messages keep arriving."""
        ends = ending in ("count", "jobs", "time") or any(o in command for o in ("--peek", "--dry-run", "--filter"))
        return "steady.py $q" if self.steady_publisher and ends else ""

    def pick(self, *choices):
        return self.choose(choices)

    def racy(self, *choices):
        return () if self.repeatable else choices

    def newer(self, option):
        """The option, unless the programs under test predate it."""
        return "" if option.split()[0].lstrip("-") in self.without else option

    def prefetch(self):
        return self.pick("", "", "-p 1", "-p 7")

    def queues(self):
        return self.pick("-q $q", "-q $q", "-q $q", *self.racy("-q $q -q $q.second")) if self.may_add_queue else "-q $q"

    def moment(self, n):
        """For interrupt.py: the nth delivery or confirm, or any answer from the handshake to the first deliveries."""
        return self.pick(n, f"method:{self.pick(*range(1, 21))}")

    def ending(self, *extra):
        if self.repeatable:
            # What a quorum queue has sent ahead of an early stop changes its order and its delivery counts.
            return "empty" if self.queue.quorum else self.pick("empty", "count", *(e for e in extra if e != "pause"))
        if self.queue.low_memory:
            return "alarm"
        endings = ["empty", "count", "time", "term", *extra]
        # A lost connection counts as a delivery, and past the limit only a dead-letter exchange keeps the message.
        if self.queue.delivery_limit <= 0 or self.queue.dead_letters:
            endings.append("cut")
        return self.pick(*endings)

    def step(self, command, ending, tail="", **traits):
        """Makes a command that would run until its queue is empty end in the given way."""
        journal = "" if ending == "cut" else journal_setting(command)  # a lost connection repeats earlier jobs
        prefix = words(journal, self.user(command), self.publisher(command, ending))
        if ending == "empty":
            return Step(words(prefix, command, tail), **traits)
        traits.pop("drains", None)
        traits.pop("serial", None)
        n = self.pick(1, 2, 5, 11)
        when = self.moment(n) if ending in ("term", "pause", "cut") else None
        line, statuses = {
            "count": (f"{command} -c {n}", (0, 1)),
            "jobs": (f"{command} --max-jobs {n}", (0, 1)),
            # On a busy machine the limit can pass before the connection is open.
            "time": (f"{command} --rate 30 -W 0.3", (0, 1, 69, 75)),
            "term": (f"interrupt.py term {when} {command}", (0, 1, 75, SIGTERM_STATUS)),
            "pause": (f"interrupt.py pause {when} {command}", (0,)),
            "cut": (f"interrupt.py cut {when} {command}", (0, 69, 75)),
            "alarm": (f"interrupt.py alarm {n * n} {command}", (0, 1)),
            "reader": (f"{command} | reader.sh {n}", (1,)),
        }[ending]
        return Step(words(prefix, line, tail), statuses, fault=ending == "cut", **traits)

    def receive(self):
        ending = self.ending("reader")
        command = words("receive", self.queues(), "--until-empty", self.limit, self.prefetch())
        return self.step(command, ending, self.pick(">>processed", "| cat >>processed"), drains=True)

    def peek(self):
        whole = "--until-empty" if self.steady_publisher or self.queue.low_memory else ""
        command = words("receive -q $q --peek", whole, self.limit, self.pick("", *self.filters),
                        self.pick("", "-J", r"-F '%e %r %s\n'"))
        return self.step(command, self.ending("reader"), ">seen", read_only=True, copies_in="$q")

    def peek_first(self):
        """Often enough to pass the delivery limit with whatever it asks for and does not read."""
        return Step(words("receive -q $q --peek --filter k -c 1", self.limit, ">seen"), (0, 75) if self.queue.bounded
                    else (0,), repeats=25, read_only=True)

    def disturbed_peek(self, *conditions):
        numbers = self.numbers(300)
        return Step(words(f"disturb.py $q {numbers[0]} {numbers[-1]} {','.join(conditions)}",
                          "receive -q $q --peek --until-empty --rate 200", self.limit), publishes=numbers,
                    ordered=False, read_only=True)

    def dry_run(self):
        command = words("move --dry-run", self.limit, self.pick("", *self.filters))
        return self.step(command, self.ending(), "$q $q.moved >seen", read_only=True, copies_in="$q")

    def move(self):
        selection = self.pick("", *self.filters)
        command = words("move", self.limit, selection or self.prefetch(), self.pick("", self.newer("--transform cat")))
        return self.step(command, self.ending(), "$q $q.moved", drains=not selection,
                         selects=FILTERS.get(selection, "abc"), copies_in="$q.moved")

    def move_to_full(self):
        """The target has room for three. Under reject-publish-dlx it dead-letters the others back into $q.

        Three attempts fit into 0.3 s, and a busy broker may not show the first dead letter before the last of them.
        """
        retry, attempts = self.pick(("0", 1), *self.racy(("0.3", 3)))
        bounces = self.pick(0, *self.racy(attempts))
        target = "$q.bouncing" if bounces else "$q.full"
        command = words("move", self.limit, self.prefetch(), f"--retry-time {retry} $q {target}")
        return Step(command, (0, 75), ordered=False, selects="abc", bounces=bounces)

    def deaths(self, queue, options, dead):
        """A worker refuses messages and they are returned, up to three times. They end up dead or returned."""
        worker = words(self.user("worker"), "worker -q", queue, "--until-empty", options)
        die = Step(f"{worker} -- handler.sh lines poison", (0, ALL_FAILED))
        *earlier, last = ([die, Step(f"move --to-origin {dead}")] * 3)[:self.pick(3, 2, 4, 5)]
        command = "; ".join([*(step.line() for step in earlier), last.command])
        return replace(last, command=command, ordered=False, copies_in="" if last is die else queue)

    def fail_again(self):
        rejects = self.queue.keyed or (self.queue.dead_letters and self.pick(False, True))
        failure = "--exit-map 65=reject" if rejects else "--delays 50ms --hold 0"
        return self.deaths("$q", words(self.limit, failure), self.queue.dead)

    def fail_elsewhere(self):
        """The dead-letter exchange of $q.named routes by that name; $q.work is from worker --setup."""
        queue, failure = self.pick(("$q.named", "--exit-map 65=reject"), ("$q.work", "--attempts 1"))
        step = self.deaths(queue, failure, f"{queue}.dead")
        move = Step(words("move", self.limit, "$q", queue))
        return replace(step, command=f"{move.line()}; {step.command}", selects="abc")

    def outlast_timeout(self):
        """Commands that hold messages for longer than the consumer timeout, and must still finish."""
        prefetch, mode, selection = self.prefetch(), self.pick("", "-P4", "-p 10"), self.pick("", *self.filters)
        return self.pick(
            Step(words("receive -q $q --until-empty", prefetch, "| reader.sh 1000 0.07 >>processed"), (1,),
                 drains=True),
            Step(words("worker -q $q --until-empty", mode, "-- handler.sh lines slow")),
            Step(words("move --rate 15", selection, "$q $q.moved"), (0, 1), selects=FILTERS.get(selection, "abc")),
            Step("receive -q $q --peek --rate 15 >/dev/null", (0, 1), read_only=True))

    def move_back(self):
        return self.step("move", self.ending(), "$q.moved $q", ordered=False, copies_in="$q")

    def restore(self):
        backup = words("receive -q $q --until-empty -J", self.limit, self.pick("", "-c 5"), ">backup; status_in 0 1;")
        cut = self.pick("", *self.racy("interrupt.py cut 1"))
        return Step(words(backup, cut, "send -J -f backup", self.newer("--restore")), fault=bool(cut), ordered=False,
                    copies_in="$q")

    def numbers(self, count):
        self.next_number += count
        return range(self.next_number - count, self.next_number)

    def publish(self):
        numbers, cut = self.numbers(10), self.pick("", *self.racy("interrupt.py cut 1"))
        command = words(f"seq {numbers[0]} {numbers[-1]} |", cut, "send -l -e $q -r order.c --message-id auto")
        return Step(command, fault=bool(cut), publishes=numbers)

    def expect(self):
        """Sees what its command publishes, and leaves everything in the queue."""
        numbers = self.numbers(3)
        publish = f"sh -c 'seq {numbers[0]} {numbers[-1]} | send -l -e $0 -r order.c' $q"
        return Step(words("expect -q $q", self.limit, "-W 60 -c 3 --", publish), publishes=numbers, read_only=True)

    def expect_none(self):
        """A retried or dead-lettered message of an earlier step can still arrive, hence status 1."""
        command = words("expect -q $q", self.limit, "--none -W 0.1")
        when = self.pick("", f"interrupt.py term {self.moment(self.pick(1, 2, 5))}")
        return Step(words(when, command), (0, 1, 69, 75, SIGTERM_STATUS), read_only=True)

    def spool(self):
        numbers, how = self.numbers(2), self.pick("", *self.racy("term", "cut"))
        saves = [f"interrupt.py offline 0 send -e $q -r order.c -W 0.1 --spool spool {n}; status_in 0;"
                 for n in numbers]
        attempt = f"interrupt.py {how} 1 spool flush spool;" if how else ""
        return Step(words(*saves, attempt, "spool flush spool"), fault=how == "cut", publishes=numbers)

    def worker(self, *endings):
        mode = self.pick("", "-P4 --order-by header:k", "-P4", "--batch 4,0.05", "--once once", "-p 10")
        resident = "" if "--batch" in mode else self.pick("", self.newer("--resident"))
        behaviour = "ok" if endings else self.pick("ok", "ok", "flaky", "later", "poison", "crash")
        # A retry queue waits for minutes before it tries a full queue again.
        in_broker = () if self.queue.bounded else self.racy("--delays 50ms --hold 0")
        retries = "" if behaviour == "ok" else self.pick(*in_broker, "--delays 50ms")
        queues = self.queues() if behaviour == "ok" else "-q $q"
        ending = self.pick(*endings) if endings else self.ending("jobs", "pause")
        if self.repeatable and (mode.startswith(("-P4", "--batch")) or behaviour != "ok"):
            ending = "empty"
        if ending == "count" and ("--order-by" in mode or "--batch" in mode):
            ending = "jobs"
        # A chain-end queue is bound through another queue.
        if queues == "-q $q" and self.queue.name != "chain-end" and self.newer("--exchange") and self.condition(3):
            queues += " -e $q --type fanout --durable"
        command = words("worker", queues, "--until-empty", self.limit, mode, resident, retries)
        serial = behaviour == "ok" and "-P4" not in mode
        pace = "uneven" if serial and self.condition(2) else behaviour
        ordered = "--order-by" in mode or (mode != "-P4" and behaviour == "ok" and ending != "pause")
        step = self.step(command, ending, handler(resident, pace), ordered=ordered, serial=serial,
                         drains=behaviour == "ok")
        # Earlier steps may have left only messages that fail.
        return step if behaviour == "ok" else replace(step, statuses=(*step.statuses, ALL_FAILED))

    def batch(self):
        """Workers share the jobs and their retries. xargs exits with 123 if one of them gave up on a job."""
        workers, behaviour = self.pick(1, 2, 3), self.pick("flaky", "later", "poison")
        resident = self.pick("", self.newer("--resident"))
        command = words(f"seq {workers} |", self.user("worker"), f"xargs -I@ -P{workers} worker -q $q --until-done",
                        "--delays 50ms --hold 0", self.limit, self.pick("", "-P4"), resident,
                        handler(resident, behaviour))
        return Step(f"{command}; [ $? -eq $([ -s refused ] && echo 123 || echo 0) ]", ordered=False, drains=True)

    def exchange_listener(self):
        """A worker with a temporary queue hears all that is published after its readiness, and takes it from nobody."""
        numbers = self.numbers(30)
        publish, worker = f"seq {numbers[0]} {numbers[-1]}", words("worker -e $q -c 30", self.pick("", "-P4", "-p 1"))
        command = words(f": >heard; AMQP_URL=$DIRECT_URL {worker} --notify-fd 3 -- sh -c 'awk 1 >>heard' 3>&1 |",
                        f"{{ read -r _; {publish} | send -l -e $q -r order.c; }} && sort -n heard | cmp - <({publish})")
        return Step(command, publishes=numbers)

    def mixed_lengths(self):
        """Long jobs leave a slot free. With --prefetch, --order-by, --batch or two queues, jobs could still wait."""
        workers, slots, resident = self.pick(2, 3), self.pick(1, 1, 2), self.pick("", self.newer("--resident"))
        plan = [self.pick("40", "100")]
        for _ in range(self.pick(workers * slots - 1, slots)):
            plan += [*self.pick(["pause"], []), "long", *self.pick(["pause"], []), self.pick("4", "1", "20")]
        plan += ["pause", "4"]
        numbers = self.numbers(plan.count("long") + sum(int(item) for item in plan if item.isdigit()))
        command = words(self.user("worker"), f"mixed.py $q {numbers[0]} {','.join(plan)} {workers} worker",
                        f"-q $q -P{slots}", self.limit, resident, handler(resident, "gated"))
        return Step(command, ordered=False, publishes=numbers)

    def resident_crash(self):
        """The handler dies among the last jobs, with a request of another key unread."""
        jobs = self.pick(16, 12, 30, 50)
        command = words(f"worker -q $q --until-empty --max-jobs {jobs} --resident --order-by header:k", self.limit,
                        self.pick("", "-p 50", "-P2"), self.pick("", "--delays 50ms"))
        # Between runs, a quorum queue keeps the order only with equal prefetches and a delivery limit of twice that.
        return self.step(command, "empty", handler(True, f"ok {jobs - self.pick(1, 1, 2, 0)}"),
                         ordered=not self.queue.quorum)

    def denied_copy(self):
        """The worker stops with 77 when the copy of a failed job is denied."""
        mode = self.pick("--order-by header:k", "-P4 --order-by header:k", "", "-P4")
        resident = self.pick("", self.newer("--resident"))
        command = words(AS_READER, journal_setting(mode), "worker -q $q -W 1.5 --delays 50ms", self.limit, mode,
                        resident, handler(resident, "poison"))
        return Step(command, (0, 69, 75, 77), ordered="--order-by" in mode and not self.queue.quorum)

    def scheduling_kinds(self):
        kinds = [] if "--single-active-consumer" in self.queue.options else ["mixed_lengths"]
        # Without a protective copy, a low delivery limit drops messages.
        if "READER_URL" in os.environ and self.queue.url_variable == "AMQP_URL" and self.queue.delivery_limit <= 0:
            kinds.append("denied_copy")
        return self.racy(*kinds, "resident_crash")

    def read_stream(self):
        command = words("receive -q $q --offset next --checkpoint offset --until-empty", self.prefetch())
        return self.step(command, self.ending("reader"), ">>processed")

    def repeated(self, step):
        """Often enough to pass the default delivery limit of 20, for steps that are quick and requeue messages."""
        slow = "--rate" in step.command or "pause" in step.command or self.queue.name == "stream"
        slow = slow or self.thin_link or self.queue.low_memory or "steady.py" in step.command
        slow = slow or AS_READER in step.command
        if step.fault or step.publishes or step.drains or step.bounces or slow or "--to-origin" in step.command:
            return step
        often = 25 if self.queue.quorum or not self.repeatable else 2  # a comparison runs everything twice or more
        return replace(step, repeats=self.pick(1, 1, often))

    def sequence(self, *kinds):
        kinds = [kind for kind in kinds if kind.partition("_")[0] not in self.without
                 and not (self.repeatable and kind == "expect_none")]
        return [self.repeated(getattr(self, self.pick(*kinds))()) for _ in range(self.pick(1, 2, 3, 4))]

    def steps(self):
        if self.queue.name == "stream":
            return [*self.sequence("read_stream", "read_stream", "publish", "spool"),
                    Step("receive -q $q --offset next --checkpoint offset --until-empty >>processed")]
        if self.queue.name == "auto-delete":
            # Such a queue is deleted when a consumer exits, so only the last step consumes, and takes everything.
            return [*self.sequence("peek", "dry_run", "publish", "expect", "expect_none"),
                    self.worker("empty", "pause")]
        if self.queue.exhausted:
            # Only one step, so that each loss has one cause. A scan has no timeout, and so no fault.
            step = self.outlast_timeout()
            if step.command.startswith("move") or "--peek" in step.command:
                return [replace(step, statuses=(0,), ordered=False)]
            return [replace(step, statuses=(*step.statuses, 75), fault=True, excused_by_warning=True)]
        if self.queue.times_out:
            steps = [self.outlast_timeout() for _ in range(self.pick(1, 2))]
            return [replace(step, statuses=(*step.statuses, 75), fault=True) for step in steps]
        if self.queue.low_memory:
            return self.sequence("peek", "dry_run", "move")[:2]
        if self.queue.bounded:
            # Where a full quorum queue refuses a protective copy, the command saves a backup and exits with 75.
            steps = self.sequence("peek", "peek", "dry_run", "move", "receive", "worker", "expect_none")
            return [replace(step, statuses=(*step.statuses, 75)) if self.queue.quorum else step for step in steps]
        if self.queue.keyed:
            return [*self.sequence("peek", "dry_run", "move", "restore", "publish", "worker", "expect_none"),
                    self.fail_again()]
        if self.newer("--until-done") and self.condition(8):
            return [self.batch()]
        # The holder and the earlier peek of disturb.py make no protective copies.
        if self.queue.delivery_limit <= 0 and self.queue.name != "chain-end" and not self.thin_link:
            if self.queue.name == "priority" and self.condition(2):
                return [self.disturbed_peek("expiry", *self.pick([], ["holder"]))]
            if "--single-active-consumer" not in self.queue.options and self.condition(6):
                return [self.disturbed_peek(*self.pick(["holder"], ["expiry"], ["holder", "expiry"]))]
        if self.condition(4):
            return self.sequence(*self.scheduling_kinds(), "worker")[:2]
        if self.condition(8):
            worker = words("worker -q $q --until-empty", self.limit)
            return [self.step(worker, "empty", "-- handler.sh lines uneven", serial=True, drains=True)]
        return self.sequence("receive", "peek", "dry_run", "move", "move_back", "restore", "publish",
                             "spool", "worker", "worker", "worker", "move_to_full", "fail_again", "fail_elsewhere",
                             "expect", "expect_none", *self.scheduling_kinds(), *self.racy("exchange_listener"))

    def scenario(self):
        queue = self.queue
        count = 30 if queue.times_out else self.pick(6, 30, 100)
        if queue.low_memory and not queue.quorum:
            count = self.pick(count, LARGE_COUNT)
        has_user = "RESTRICTED_URL" in os.environ and queue.url_variable == "AMQP_URL"
        restricted = has_user and self.pick(False, queue.dead_letters, False, True)  # more often where it can expire
        expired = (queue.dead_letters or queue.keyed) and self.pick(False, True)
        steps = [Step(f"move --to-origin --unset expiration {queue.dead}", ordered=False)] if expired else []
        if self.thin_link and queue.quorum and self.pick(False, True):
            steps.append(self.peek_first())
        steps += self.steps()
        # The consumer comes last: a copy by name that it republishes has no key left for a dead-letter exchange.
        consumer = self.pick("", "forward", "dispatch", "retry", "forward") if steps[-1].copies_in else ""
        return Scenario(queue, count, tuple(steps), self.distinct_keys, expired, restricted, consumer,
                        self.narrow_consumer, self.thin_link)
