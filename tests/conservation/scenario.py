# SPDX-License-Identifier: MIT
"""A scenario is a queue and a sequence of commands. It runs as the same shell script that a failure prints.

$q names both the queue under test and its fanout exchange; $q.bystander is bound to that exchange too.
Commands append what they process to ./processed, or move it to one of the queues in PLACES of account.py.
Finally consumer.py may take the messages of one of these queues, as the next program in a chain would.
"""

import os
from dataclasses import dataclass
from pathlib import Path

HERE = Path(__file__).resolve().parent
QUORUM = "--queue-type quorum"
DEAD_LETTERS = "--dead-letter-exchange '' --dead-letter-routing-key"
KEYED = "--dead-letter-exchange $q.dlx"
AS_CONSUMER = "AMQP_URL=$CONSUMER_URL"  # see vhosts.bash
AS_READER = "AMQP_URL=$READER_URL"
ORDER_JOURNAL = "order.journal"  # see handler.sh
WARNINGS = "warnings"  # the standard error of the step that is excused_by_warning
DIRECT_CLIENTS = "steady.py", "mixed.py", "disturb.py", "progress.py", "heard"  # they use DIRECT_URL
SECOND_QUEUE = range(501, 511)
THIN_LINK_RATE, THIN_LINK_PADDING = 100000, 8000  # bytes a second, and in each initial message
LARGE_COUNT, LARGE_PADDING = 900, 100000  # more than a scan holds without watching for an alarm
ALL_FAILED = "all-failed"  # stands for status 1, if jobs have run and none has succeeded
STATUS_IN = f"""status_in() {{
    local status=$? allowed=" $* "
    [[ ! -s jobs.failed || -s jobs.succeeded ]] || allowed=${{allowed/{ALL_FAILED}/1}}
    [[ $allowed == *" $status "* ]] || {{ echo "line $BASH_LINENO: $status"; exit 1; }}
    : >jobs.failed >jobs.succeeded
}}"""


@dataclass(frozen=True)
class Queue:
    name: str
    options: str = ""
    quorum: bool = False
    delivery_limit: int = 0  # which the user knows and states; 0: the default, -1: none
    dead_letters: bool = False
    ordered: bool = True
    bounded: bool = False  # and filled by the initial messages
    keyed: bool = False  # dead letters reach $q.parked only under their original routing key
    times_out: bool = False  # its consumer timeout is a second
    exhausted: bool = False  # its messages have died of another queue's delivery limit, and keep that count
    low_memory: bool = False  # on a broker whose memory watermark the steps may lower
    url_variable: str = "AMQP_URL"  # names a prepared virtual host; without it, the queue is left out

    @property
    def url(self):
        return os.environ.get(self.url_variable)

    @property
    def dead(self):
        """Where its dead letters are."""
        return "$q.parked" if self.keyed else "$q.dead"


QUEUES = [
    Queue("classic"),
    Queue("quorum", QUORUM, quorum=True),
    Queue("stream", "--queue-type stream"),
    Queue("auto-delete", "--auto-delete"),
    Queue("single-active", "--single-active-consumer"),
    Queue("single-active-quorum", f"{QUORUM} --single-active-consumer", quorum=True),
    Queue("priority", "--max-priority 5"),
    Queue("unlimited", f"{QUORUM} --delivery-limit -1", quorum=True, delivery_limit=-1),
    Queue("low-limit", f"{QUORUM} --delivery-limit 2", quorum=True, delivery_limit=2),
    Queue("low-limit-dead-letters", f"{QUORUM} --delivery-limit 2 {DEAD_LETTERS} $q.dead",
          quorum=True, delivery_limit=2, dead_letters=True),
    Queue("dead-letters", f"{DEAD_LETTERS} $q.dead", dead_letters=True),
    Queue("chain-end", QUORUM, quorum=True, ordered=False),
    Queue("policy", QUORUM, quorum=True, delivery_limit=3, url_variable="POLICY_URL"),
    Queue("default-type", quorum=True, url_variable="DEFAULT_TYPE_URL"),
    Queue("bounded", "--max-length $count --overflow reject-publish", bounded=True),
    # A quorum queue takes one message more than its limit, and then refuses.
    Queue("bounded-quorum", f"{QUORUM} --max-length $((count - 1)) --overflow reject-publish",
          quorum=True, bounded=True),
    Queue("keyed", KEYED, keyed=True),
    Queue("keyed-quorum", f"{QUORUM} {KEYED}", quorum=True, keyed=True),
    Queue("timeout", times_out=True, url_variable="TIMEOUT_URL"),
    Queue("timeout-quorum", QUORUM, quorum=True, times_out=True, url_variable="TIMEOUT_URL"),
    Queue("exhausted", f"{QUORUM} --arg x-consumer-timeout:int=1000", quorum=True, times_out=True, exhausted=True,
          url_variable="EXHAUSTED_URL"),
    Queue("low-memory", low_memory=True, url_variable="SMALL_URL"),
    Queue("low-memory-quorum", QUORUM, quorum=True, low_memory=True, url_variable="SMALL_URL"),
]


@dataclass(frozen=True)
class Step:
    command: str
    statuses: tuple = (0,)
    repeats: int = 1
    fault: bool = False  # a cut connection or a consumer timeout, after which duplicates are allowed
    ordered: bool = True  # keeps the order of the messages of each key
    serial: bool = False  # runs one job at a time until the queue is empty, and none fails
    read_only: bool = False
    drains: bool = False
    publishes: range = range(0)
    selects: str = ""  # the keys of the messages that it may move, of "abc"
    bounces: int = 0  # copies of each message that a full target may dead-letter back
    copies_in: str = ""  # the queue in which it may leave copies
    excused_by_warning: bool = False  # it may lose what its queue drops at a timeout, if it warns of that

    def line(self):
        command = f"{{ {self.command}; }} 2>>{WARNINGS}" if self.excused_by_warning else self.command
        line = f"{command}; status_in {' '.join(map(str, self.statuses))}"
        return line if self.repeats == 1 else f"for _ in $(seq {self.repeats}); do {line}; done"


@dataclass(frozen=True)
class Scenario:
    queue: Queue
    count: int
    steps: tuple
    distinct_keys: bool = False  # each initial message has its own routing key
    expired: bool = False  # the initial messages have expired, and the first step returns them
    restricted: bool = False  # the steps run as the user of RESTRICTED_URL, who may declare nothing
    consumer: str = ""  # the mode of consumer.py
    narrow_consumer: bool = False  # only the consumers lack permissions; they use CONSUMER_URL
    thin_link: bool = False

    def uses(self, text):
        return any(text in step.command for step in self.steps)

    def lacks_permissions(self):
        return self.restricted or self.uses(AS_CONSUMER)

    def consumed_queue(self):
        return self.steps[-1].copies_in

    def broadcast(self):
        return [*range(1, self.count + 1), *(number for step in self.steps for number in step.publishes)]

    def published(self):
        return [*self.broadcast(), *(SECOND_QUEUE if self.uses("$q.second") else ())]

    def blocks(self):
        """The initial messages as (key, first, last). The key is in the header k, and ends the routing key."""
        third = self.count // 3
        return [("a", 1, third), ("b", third + 1, 2 * third), ("a", 2 * third + 1, self.count)]

    def key(self, number):
        return next((key for key, first, last in self.blocks() if first <= number <= last), None)

    def routing_key(self, number):
        key = self.key(number)
        return f"order.{number}.{key}" if key and self.distinct_keys else f"order.{key or 'c'}"

    def declarations(self):
        yield "exchange declare $q fanout"
        yield f"queue declare {self.queue.options} $q"
        yield "for name in bystander moved; do queue declare --queue-type classic $q.$name; done"
        yield "queue bind $q.bystander $q"
        if self.queue.dead_letters or self.uses("--delays"):
            yield "worker --setup -q $q --delays 50ms --hold 0"
        if self.queue.keyed or self.uses("$q.named"):
            yield "exchange declare $q.dlx topic"
        if self.queue.keyed:
            yield "queue declare $q.parked; queue bind $q.parked $q.dlx 'order.#'"
            yield "queue declare $q.by-name; queue bind $q.by-name $q.dlx $q"
        if self.uses("$q.named"):
            yield f"queue declare {KEYED} $q.named"
            yield "queue declare $q.named.dead; queue bind $q.named.dead $q.dlx $q.named"
        if self.uses("$q.work"):
            yield "worker --setup -q $q.work --attempts 1"
        if self.consumer == "forward":
            yield "exchange declare $q.stages topic; queue declare $q.next; queue bind $q.next $q.stages next"
            yield "queue declare $q.stray; for key in order $q; do queue bind $q.stray $q.stages $key.#; done"
        if self.uses("$q.second"):
            yield f"queue declare {self.queue.options} $q.second"
            yield f"seq {SECOND_QUEUE[0]} {SECOND_QUEUE[-1]} | send -l -q $q.second"
        for name, overflow in ("$q.full", ""), ("$q.bouncing", f"-dlx {DEAD_LETTERS} $q"):
            if self.uses(name):
                yield f"queue declare --queue-type classic --max-length 3 --overflow reject-publish{overflow} {name}"
        if self.queue.name == "chain-end":
            yield f"queue declare --message-ttl 0 {DEAD_LETTERS} $q $q.first; queue bind $q.first $q"
        elif self.queue.exhausted:
            yield f"queue declare {QUORUM} {DEAD_LETTERS} $q $q.first; queue bind $q.first $q"
        else:
            yield "queue bind $q $q"
        if self.queue.name == "stream":
            yield "receive -q $q --offset next --checkpoint offset --idle-timeout 0.2"

    def publication(self, key, first, last):
        options = f"-e $q -H k={key} --message-id auto"
        options += " --priority 3" if self.queue.name == "priority" and key == "b" else ""
        options += " --expiration 0" if self.expired else ""
        if padding := LARGE_PADDING if self.count == LARGE_COUNT else THIN_LINK_PADDING * self.thin_link:
            options += f" -H padding=$(printf %0{padding}d 0)"
        if not self.distinct_keys:
            return f"seq {first} {last} | send -l -r order.{key} {options}"
        envelope = f'{{"routing_key": "order.&.{key}", "payload": "&"}}'
        return f"seq {first} {last} | sed 's/.*/{envelope}/' | send -J --persistent {options}"

    def preparation(self, name):
        yield f"set -e -o pipefail; q={name} count={self.count}; PATH={HERE}:$PATH; export XDG_STATE_HOME=$PWD"
        yield STATUS_IN
        if self.queue.url_variable != "AMQP_URL":
            yield f"export AMQP_URL=${self.queue.url_variable}  # see the bats files and vhosts.bash"
        yield from self.declarations()
        yield from (self.publication(*block) for block in self.blocks())
        if self.queue.exhausted:
            yield f"/usr/bin/python3 {HERE.parent}/helpers/peer.py exhaust $q.first $q $count"
        if self.queue.name == "chain-end" or self.expired:
            yield f"queue wait --messages $count {self.queue.dead if self.expired else '$q'}"
        if any(map(self.uses, DIRECT_CLIENTS)) or self.consumer == "forward":
            yield "export DIRECT_URL=$AMQP_URL"
        if self.restricted:
            yield "export AMQP_URL=$RESTRICTED_URL  # see vhosts.bash"
        if self.thin_link:
            yield f"read -r port < <(exec /usr/bin/python3 {HERE.parent}/faults/proxy.py --rate {THIN_LINK_RATE})"
            yield 'trap "kill $!" EXIT'
            for url in "AMQP_URL", *["CONSUMER_URL"] * self.narrow_consumer:
                yield rf'{url}=$(sed -E "s|//(.*@)?[^/]*|//\1127.0.0.1:$port|" <<<"${url}")'
        yield "set +e"

    def commands(self):
        yield from (step.line() for step in self.steps)
        if self.consumer:
            user = "AMQP_URL=$DIRECT_URL " if self.consumer == "forward" else f"{AS_CONSUMER} " * self.narrow_consumer
            yield Step(f"{user}consumer.py {self.consumer} {self.consumed_queue()} >consumed").line()

    def script(self, name):
        return "\n".join([*self.preparation(name), *self.commands()]) + "\n"
