# SPDX-License-Identifier: MIT
"""Draws the outages and the lanes of a plan. lanes.bash has the shell functions that they call."""

from . import verdict
from .plan import NODES, PREFETCH, Lane, Outage

WINDOW = 10
BACKLOG = 150
PATIENT = "--wait=10m --retry-time 10m"
SENDING = f"--window {WINDOW} {PATIENT}"
WORKER_MODES = ["", "-P4", "-P4 --order-by routing-key", "--batch 4,0.2", "--once once", "--resident"]


def rotation(first):
    return NODES[first - 1:] + NODES[:first - 1]


def draw_outages(random, faults):
    for fault in faults:
        node = random.choice(NODES)
        if fault == "rolling":
            yield from (Outage(fault, each, 1) for each in rotation(node))
        else:
            yield Outage(fault, node, 1 if fault == "kill" else random.choice([4, 12]))


class Workloads:
    def __init__(self, random, outages, without):
        self.random, self.outages, self.without = random, outages, without
        self.lanes = []
        self.target = 0  # the outage at which the newest lane aims

    def pick(self, *choices):
        return self.random.choice(choices)

    def node(self):
        """Mostly the node that fails."""
        return self.pick(*NODES, *[self.outages[self.target].node] * 2)

    def lane(self, *queue_types):
        self.target = self.random.randrange(len(self.outages))
        lane = Lane(len(self.lanes) + 1, self.pick(*queue_types), self.node())
        lane.add("prepare", f"via {lane.home}; must queue declare -W 2m --queue-type {lane.queue_type} $q")
        self.lanes.append(lane)
        return lane

    def via(self, lane):
        first = self.node()
        lane.routes.append(self.pick((first,), rotation(first), rotation(first)))
        return f"via {' '.join(map(str, lane.routes[-1]))}"

    def worker(self, *options):
        mode = self.pick(*WORKER_MODES)
        handler = f"handler.sh {'resident' if mode == '--resident' else 'lines'} ok"
        return " ".join(filter(None, [f"worker -q $q -p {PREFETCH} {PATIENT}", mode, *options, "--", handler]))

    def receive(self, *options):
        output = self.pick(">>processed", "> >(cat >>processed)")
        return " ".join([f"receive -q $q -p {PREFETCH} {PATIENT}", *options, output])

    def flow(self, producer):
        """A sender and a consumer that run all the time."""
        lane = self.lane(*{"emit-log": ["quorum"], "stream": ["stream"]}.get(producer, ["quorum", "quorum", "classic"]))
        if producer == "emit-log":
            lane.add("prepare", "must queue bind -W 2m $q amq.topic $q")
        if producer == "stream":
            consumer = self.receive("--offset first --checkpoint offset")
        else:
            consumer = self.pick(self.receive, self.worker)()
        sender = {
            "follow": f"feed >log & start sender send -q $q -l -f log --follow --checkpoint state --window {WINDOW}",
            "delay": f"start sender send -q $q -l --delay 1 {SENDING} < <(feed)",
            "emit-log": f"start sender emit-log-topic -e amq.topic -l --require-route {SENDING} $q < <(feed)",
        }.get(producer, f"start sender {self.pick('send', 'work-publish')} -q $q -l {SENDING} < <(feed)")
        progress = "running='sender consumer' await_new processed"
        lane.add("prepare", f"{self.via(lane)}; start consumer {consumer}", f"{self.via(lane)}; {sender}", progress)
        # The broker passes delayed messages on, at its own pace and with its own duplicates.
        if producer != "delay":
            lane.add("progress", progress)
            lane.duplicates = PREFETCH + WINDOW
        lane.add("finish", "touch stop; nap 1", *([] if producer == "follow" else ["await_end sender 0"]),
                 "running=consumer await 'not all of ./input was processed' has_all processed",
                 *(["terminate sender 0 143"] if producer == "follow" else []), "terminate consumer 0")

    def single_messages(self, kind):
        """One short command after the other, whose status must tell what became of its message."""
        lane = self.lane("quorum", "quorum", "classic")
        lane.short_lived, lane.claims = True, (verdict.statuses_are_true,)
        command = {"send": "send -q $q -W 5", "spool": "send -q $q --spool spool",
                   "rpc": "rpc-call -q $q -W 8 --no-expiration"}[kind]
        if kind == "rpc":
            lane.claims += (verdict.replies_match,)
            lane.add("prepare", f"{self.via(lane)}; start server worker -q $q --reply {PATIENT} -- "
                                "sh -c 'echo $(cat) | tee -a processed'")
        lane.add("prepare", f"{self.via(lane)}; start client attempt {command} >replies")
        lane.add("progress", "running=server await_new attempts" if kind == "rpc" else "await_new attempts")
        lane.add("finish", "touch stop; await_end client 0")
        if kind == "rpc":
            lane.add("finish", "terminate server 0")
        if kind == "spool":
            lane.add("finish", f"via 1 2 3; [ ! -d spool ] || must spool flush {PATIENT} spool")

    def fill(self, lane, count):
        lane.add("prepare", f"seq {count} >input; must send -q $q -l -f input")

    def backlog(self, kind):
        """One command that works through a full queue, and must not claim more than it did."""
        lane = self.lane("quorum", "quorum", "classic")
        lane.begins = (self.target, self.pick("before", "before", "during"))
        lane.duplicates = PREFETCH
        self.fill(lane, BACKLOG)
        command, statuses = getattr(self, kind)(lane)
        lane.add("begin", f"{self.via(lane)}; start command {command}")
        lane.add("progress", f"await_end command {statuses}")

    def drain(self, lane):
        lane.claims = (verdict.source_is_empty,)
        return self.pick(self.receive, self.worker)("--until-empty --rate 30"), "0 75"

    def move(self, lane):
        lane.claims = (verdict.source_is_empty, verdict.duplicates_are_reported)
        lane.add("prepare", f"must queue declare -W 2m --queue-type {lane.queue_type} $q.moved")
        selection = self.pick(f"-p {PREFETCH}", "--filter 'body~*'")
        if "--filter" in selection:
            lane.duplicates = BACKLOG
        return f"move -v --rate 30 {selection} {PATIENT} $q $q.moved", "0 1 75"

    def look(self, lane):
        lane.claims, lane.duplicates = (verdict.all_were_seen,), 0
        command = self.pick("receive -q $q --peek", "move --dry-run -e amq.direct $q")
        return f"{command} --rate 30 {PATIENT} >seen", "0 1 69 75"

    def restore(self, lane):
        lane.add("prepare", "must receive -q $q --until-empty -J >backup")
        # A classic queue can be unroutable while its node is down, and only a sender that names it retries then.
        target = "-q $q" if lane.queue_type == "classic" else "--restore"
        return f"send -J {target} -f backup --rate 30 {SENDING}", "0"

    def counts(self, count):
        """Questions about a queue that nobody touches. Each answer is right or says that it is unknown."""
        lane = self.lane("quorum", "quorum", "classic")
        lane.duplicates = 0
        self.fill(lane, count)
        true, false = ("--empty", "--messages 1") if count == 0 else (f"--messages {count}", "--empty")
        ready, stat = count, f"{count}.0"
        if count and lane.queue_type == "quorum":
            ready, stat = f"$(ready_pattern {count})", f"$(stat_pattern {count})"
        lane.add("ask", f'answers "0 $q.{stat}|69" queue stat -W 3 $q',
                 f"answers '1|69' queue wait {false} -W 1 $q")
        if "check" not in self.without:
            lane.add("ask", f'answers "0 QUEUE OK - $q: ready {ready},.*|3 .*" queue check --max-ready 100 -W 3 $q')
        route = self.via(lane)
        lane.add("prepare", f"{route}; start client repeat ask_{lane.number}")
        lane.add("progress", f"{route}; answers 0 queue wait {true} -W $limit $q")
        lane.add("finish", "touch stop; await_end client 0",
                 f'{route}; answers "0 $q.{count}.0" queue stat -W $limit $q')

    def held(self):
        """A worker holds three jobs to the end, so the queue is never drained, whatever the statistics say."""
        lane = self.lane("quorum", "quorum", "classic")
        self.fill(lane, 3)
        job = "sh -c 'until [ -e release ]; do sleep 1; done; echo $(cat) >>processed'"
        lane.begins = (self.target, self.pick("before", "during"))
        lane.add("prepare", f"{self.via(lane)}; start consumer worker -q $q -P 3 {PATIENT} -- {job}")
        lane.add("begin", f"{self.via(lane)}; start waiter queue wait --drained -W 1h $q")
        lane.add("finish", "[ ! -e waiter.pid ] || kill -TERM $(<waiter.pid); await_end waiter 69 143",
                 "touch release; running=consumer await 'not all of ./input was processed' has_all processed",
                 "terminate consumer 0")

    def draw(self):
        for producer in "lines", "lines", "follow", self.pick("delay", "emit-log", "stream", "follow"):
            self.flow(producer)
        self.single_messages(self.pick("send", "send", "spool"))
        self.single_messages("rpc")
        for kind in "drain", "move", "move", self.pick("look", "look", "restore"):
            self.backlog(kind)
        self.counts(100)
        self.counts(self.pick(100, 0))
        if "drained" not in self.without:
            self.held()
        return self.lanes
