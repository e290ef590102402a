# SPDX-License-Identifier: MIT
"""The table of scenarios. Each is a command that must bring four messages to their place, however often it is run.

Commands are shell text, and run in a new folder whose file `in` has the messages as lines. They have these variables:

$Q       a new queue; names such as $Q.out are free for further queues
$STREAM  a stream that holds the messages
$DOWN    a URL at which no broker listens
$LIMITS  options for the time limits, which are short only under a fault that lasts
$RUN     the scenario's command, for `eval`
"""

from dataclasses import dataclass, replace

MESSAGES = ["m1", "m2", "m3", "m4"]
CUT = "cut"  # half a record, as a power failure leaves it; no message may be joined to it
PROGRAMS = {
    "job": "awk 1 >>out",
    "failing-job": 'read -r m; case $m$AMQP_ATTEMPT in m2* | m31) exit 1 ;; esac; echo "$m" >>out',
    "hanging-job": 'read -r m; if [ "$m" = m2 ] && mkdir hung; then sleep 600; fi; echo "$m" >>out',
    "handler": 'while read -r n e; do e=${e##*load?:??}; echo "m${e%%[!0-9]*}" >>out; echo "$n 0" >&3; done',
    "server": 'read -r m; sleep "$1"; [ "$m" != m2 ] && echo "$m"',
}


@dataclass(frozen=True)
class Scenario:
    command: str
    results: str = "out"  # the files, folders and queues that together must hold the messages
    queued: bool = False  # the messages are in $Q at the start
    before: str = ""  # prepares the first run
    between: str = ""  # happens after each run that had a fault
    after: str = ""  # a later use of what the runs left, which must succeed
    beside: str = ""  # a server that consumes $Q.rpc meanwhile
    done: tuple[int, ...] = (0,)  # the statuses of a run that has finished the work
    stopped: int | None = None  # the status after SIGTERM or SIGHUP; None: the signal may end the program
    resumes: bool = False  # `before` finishes the first message, so no run may repeat it
    fails: str = ""  # the message that belongs in $Q.dead
    ordered: bool = True
    kill_repeats: int = len(MESSAGES)  # the duplicates that each SIGKILL or error may cause
    stop_repeats: int = 0  # the same for other signals
    signals: str = "KILL TERM"
    errors: bool = True  # whether its calls also fail
    twice: bool = False  # whether the run after a SIGKILL is killed too
    quick: bool = False  # it keeps files for later runs, and is in the subset of play.py --quick


ALL = "KILL TERM INT HUP"
AGAIN = 'eval "$RUN"'
SEND = "send $LIMITS -q $Q -l -f in --checkpoint state"
FOLLOW = "send $LIMITS -q $Q -l -f log --follow=once --checkpoint state"
ROTATE = f"echo m1 >log; {FOLLOW}; echo m2 >>log; mv log log.2; gzip log.2; echo m3 >log.1; echo m4 >log"
GLOB = FOLLOW.replace("-f log", "-f 'logs/*/*.log'")
OFFLINE = "send -u $DOWN --connect-timeout 1ms -q $Q --spool spool"
FLUSH = "spool flush $LIMITS spool"
APPEND_REST = "printf '%s\\n' m2 m3 m4 >>in"
SEND_REST = "tail -n 3 in | send $LIMITS -q $Q -l"
SEND_BACKUPS = 'for f in rmq-tools/*; do if [ -e "$f" ]; then send $LIMITS -q $Q -l <"$f"; rm "$f"; fi; done'
SPOOL_UNROUTABLE = f"for m in $(cat in); do {OFFLINE.replace('$Q', '$Q.late')} --declare=none $m; done"
RETRY = f"queue declare $LIMITS $Q.late; spool retry spool; {FLUSH}; spool status spool"
RECEIVE = "receive $LIMITS -q $Q"
STREAM = "receive $LIMITS -q $STREAM --offset first --checkpoint state -o out"
WORKER = "worker $LIMITS -q $Q --until-done"
RPC = "rpc-call $LIMITS -q $Q.rpc -l -f in --window 2 --checkpoint state --reject-file rejected >>out"
MOVE = "move $LIMITS --until-done"
EXPECT = "expect $LIMITS -e amq.topic -r $Q"
CONFIGURE = "mkdir rmq-tools; printf '%s\\n' >rmq-tools/config"

SCENARIOS = {
    "send": Scenario(f"{SEND} --window 2", "$Q", after=AGAIN, signals=ALL, twice=True),
    "resume": Scenario(SEND, "$Q", before=f"echo m1 >in; {SEND}; printf 'm2\\nm3\\n' >>in",
                       after=f"echo m4 >>in; {AGAIN}", resumes=True, quick=True),
    "usage-error": Scenario(SEND.replace(" -l", ""), "$Q", before=f"echo m1 >in; {SEND}; {APPEND_REST}", after=SEND,
                            done=(64,), resumes=True, signals=""),
    "send-one": Scenario("send $LIMITS -q $Q m1", "$Q", after=SEND_REST, kill_repeats=1),
    "reject": Scenario(f"{SEND} --max-message 2 --on-error=skip --reject-file rejected", "$Q rejected",
                       before=f"sed -i s/m2/m2-long/ in; printf {CUT} >rejected", after="sed -i s/-long// rejected",
                       done=(0, 65), ordered=False, twice=True, quick=True),
    "reject-pipe": Scenario("send $LIMITS -q $Q -l --window 1 --reject-file rejected", "$Q rejected", ordered=False,
                            stop_repeats=1, signals="TERM INT", errors=False),
    "backup-pipe": Scenario("env XDG_STATE_HOME=$PWD send $LIMITS -q $Q -l --window 1", "$Q", ordered=False,
                            after=SEND_BACKUPS, stop_repeats=1, signals="TERM INT", errors=False),
    "follow": Scenario(FOLLOW, "$Q", before=ROTATE, after=AGAIN, resumes=True, twice=True, quick=True),
    "follow-grown": Scenario(FOLLOW, "$Q", before=f"echo m1 >log; {FOLLOW}; tail -n 3 in >>log", after=AGAIN,
                             resumes=True, quick=True),
    "follow-rotating": Scenario(FOLLOW, "$Q", before=ROTATE, after=AGAIN, resumes=True, errors=False,
                                between="mv log.2.gz log.3.gz; mv log.1 log.2; gzip log.2; mv log log.1; : >log"),
    "follow-glob": Scenario(GLOB, "$Q", after=AGAIN, resumes=True, signals="", before=f"""mkdir -p logs/a
                            echo m1 >log; ln -s ../../log logs/a/1.log; {GLOB}; tail -n 3 in >>log"""),
    "spool-first": Scenario(f"{OFFLINE} m1", "$Q", after=f"{FLUSH}; {SEND_REST}", stopped=0, kill_repeats=1,
                            signals=ALL, twice=True, quick=True),
    "spool-append": Scenario(f"{OFFLINE} m4", "$Q", before=f"for m in m1 m2 m3; do {OFFLINE} $m; done", after=FLUSH,
                             stopped=0, kill_repeats=1),
    "spool-online": Scenario("send $LIMITS -q $Q --spool spool m1", "$Q", stopped=0, kill_repeats=1,
                             after=f"mkdir -p spool; {FLUSH}; {SEND_REST}", signals=ALL),
    "flush": Scenario(FLUSH, "$Q", before=f"for m in $(cat in); do {OFFLINE} $m; done", after="spool status spool",
                      twice=True, quick=True),
    "flush-unroutable": Scenario(FLUSH, "$Q.late", before=SPOOL_UNROUTABLE, after=RETRY, done=(0, 1), errors=False),
    "spool-retry": Scenario("spool retry spool", "$Q.late", before=f"{SPOOL_UNROUTABLE}; {FLUSH} || [ $? = 1 ]",
                            after=RETRY, twice=True),
    "receive": Scenario(f"{RECEIVE} -p 2 --until-done -o out", queued=True, stopped=1, resumes=True, signals=ALL,
                        before=f"{RECEIVE} -c 1 -o out; printf {CUT} >>out", twice=True, quick=True),
    "receive-dir": Scenario(f"{RECEIVE} --until-done --output-dir out", queued=True, stopped=1, twice=True, quick=True),
    "stream": Scenario(f"{STREAM} --until-done", before=f"{STREAM} -c 1", after=AGAIN, stopped=1, resumes=True,
                       twice=True, quick=True),
    "worker": Scenario(f"{WORKER} --attempts 1 --joblog joblog ./job", queued=True, stopped=1, signals=ALL),
    "attempts": Scenario(f"{WORKER} --attempts 2 --delays 1s --hold 0 ./failing-job", queued=True, done=(0, 1),
                         stopped=1, fails="m2", ordered=False),
    "dead-letter": Scenario(f"{WORKER} --dead-letter=broker --attempts 2 --delays 10ms ./failing-job", done=(0, 1),
                            stopped=1, fails="m2", ordered=False, before="""
                            queue delete $LIMITS --management-url none $Q
                            worker $LIMITS --setup -q $Q --queue-type classic --attempts 1
                            send $LIMITS -q $Q -l -f in"""),
    "job-timeout": Scenario(f"{WORKER} --attempts 9 --delays 1s --job-timeout 1 ./hanging-job", queued=True, stopped=1,
                            ordered=False, errors=False),
    "forward": Scenario(f"{WORKER} --attempts 1 --forward $Q.out cat", "$Q.out", queued=True, stopped=1),
    "once": Scenario(f"{WORKER} --attempts 1 --once state ./job", queued=True, stopped=1, resumes=True, kill_repeats=1,
                     before="worker $LIMITS -q $Q -c 1 --once state ./job; send $LIMITS -q $Q --message-id m1 m1",
                     twice=True, quick=True),
    "resident": Scenario(f"{WORKER} --attempts 1 --resident ./handler", queued=True, stopped=1),
    "batch": Scenario(f"{WORKER} --attempts 1 --batch 2,1 ./job", queued=True, stopped=1),
    "collect": Scenario(f"{WORKER} --attempts 1 --collect awk 1 >>out", queued=True, signals=""),
    "rpc": Scenario(RPC, "out rejected", beside="rpc-server $LIMITS -q $Q.rpc ./server 0", done=(1,), ordered=False,
                    signals="KILL TERM INT", twice=True),
    "rpc-resume": Scenario(RPC, "out rejected", beside="rpc-server $LIMITS -q $Q.rpc ./server 0", done=(1,),
                           before=f"echo m1 >in; {RPC}; {APPEND_REST}", resumes=True, ordered=False,
                           signals="", quick=True),
    "move": Scenario(f"{MOVE} -p 2 $Q $Q.out", "$Q.out", queued=True, stopped=1, kill_repeats=2, signals=ALL),
    "transform": Scenario(f"{MOVE} --transform cat $Q $Q.out", "$Q.out", queued=True, signals=""),
    "to-origin": Scenario(f"{MOVE} --to-origin $Q", "$Q.late", stopped=1, errors=False, before="""
                          queue declare $LIMITS $Q.late --dead-letter-exchange= --dead-letter-routing-key=$Q
                          send $LIMITS -q $Q.late --ttl 0s -l -f in"""),
    "discard": Scenario(f"{MOVE} --discard=saved $Q", "$Q.out", queued=True, stopped=1, twice=True, quick=True,
                        before=f"printf {CUT} >saved",
                        after=f"grep -vx {CUT} saved | send $LIMITS -J --restore -q $Q.out"),
    "discard-backup": Scenario(f"{MOVE} --discard $Q", "$Q.out", queued=True, stopped=1, ordered=False,
                               after="""find . -name '*.jsonl' -exec cat {} + | send $LIMITS -J --restore -q $Q.out
                               rm -rf rmq-tools .local tmp/*"""),
    "expect": Scenario(f"{EXPECT} --judge 'grep -q m' --junit junit -- sh -c 'cp in out; send -e amq.topic -r $Q m'"),
    "expect-none": Scenario(f"{EXPECT} -W 2 --none --judge 'grep -q m' -- sh -c 'cp in out; send -e amq.topic -r $Q m'",
                            done=(1,), signals=""),
    "expect-queue": Scenario("expect $LIMITS -q $Q --body m -- send -q $Q m", "$Q.out", queued=True, errors=False,
                             after="move $LIMITS --filter 'body~m?' $Q $Q.out; queue purge $LIMITS $Q"),
    "context": Scenario("send $LIMITS --context test -q $Q -l -f in", "$Q", signals="",
                        before=f'{CONFIGURE} [test] "url = $AMQP_URL"'),
}

# These take long enough to save their checkpoint halfway.
for name in "send", "follow-rotating", "stream", "reject":
    SCENARIOS[f"{name}-slow"] = replace(SCENARIOS[name], command=f"{SCENARIOS[name].command} --rate 1.5",
                                        signals="KILL TERM", errors=False, twice=False, quick=False)
SCENARIOS["rpc-slow"] = replace(SCENARIOS["rpc"], beside="rpc-server $LIMITS -q $Q.rpc ./server 0.6",
                                signals="KILL TERM", errors=False, twice=False)
