# SPDX-License-Identifier: MIT
"""Draws scenarios in which a worker meets bad messages and outages. progress.py follows their plans.

Each plan ends within about a minute, so the runs of bad messages only just open the breaker.
"""

import random
from collections.abc import Iterator

from generate import handler, words
from scenario import ALL_FAILED, QUEUES, Scenario, Step

FIRST_NUMBER = 1001
MODES = ["", "-P4", "--resident", "--batch 4,0.05", "-P2 --order-by header:k"]
# No outage of a plan is long enough to use up the attempts of a good job.
RETRIES = ["--attempts 20 --delays 2s", "--attempts 20 --delays 2s --hold 0"]
JOBS_PER_UNIT = {"good": 1, "bad": 1, "blocked": 1, "mixed": 2}


def count_jobs(plan: list[str]) -> int:
    items = (item.partition(":") for item in plan)
    return sum(JOBS_PER_UNIT[word] * int(amount) for word, _, amount in items if word in JOBS_PER_UNIT)


class Planner:
    def __init__(self, seed: str) -> None:
        self.choose = random.Random(seed).choice

    def bad_run(self) -> list[str]:
        return [f"bad:{self.choose([11, 12, 13])}", f"good:{self.choose([1, 5])}"]

    def bad_among_good(self) -> list[str]:
        """The last good jobs arrive after the bad ones have failed again."""
        return [f"mixed:{self.choose([12, 14])}", "sleep:4", "good:3"]

    def outage(self) -> list[str]:
        before, during = self.choose([(1, 0), (1, 0), (0, 0), (2, 0), (0, 2), (1, 1)])
        return [f"bad:{before}", "down", f"good:{self.choose([12, 12, 4, 25])}", f"bad:{during}",
                f"sleep:{self.choose([5, 2])}", "up", f"good:{self.choose([0, 0, 2])}"]

    def plan(self) -> list[str]:
        bad = self.choose([self.bad_run, self.bad_among_good])()
        after_outage = ["start", *self.outage(), "settle", *bad]
        return self.choose([after_outage, after_outage, ["start", *bad], [bad[0], "start", *bad[1:]]])

    def scenario(self, plan: list[str], mode: str, retries: str = "", stall: str = "",
                 queues: tuple[str, ...] = ("classic", "quorum")) -> Scenario:
        """stall is the remedy that the worker must name, if it may stall at all."""
        name = self.choose(queues)
        command = words(retries and f"worker --setup -q $q {retries} &&", "progress.py", stall and f"--stall={stall}",
                        f"$q {FIRST_NUMBER}", ",".join(item for item in plan if not item.endswith(":0")),
                        "worker -q $q", mode, retries, handler(mode == "--resident", "planned"))
        step = Step(command, (1,) if mode == "--until-done" else (0, ALL_FAILED), ordered=False,
                    publishes=range(FIRST_NUMBER, FIRST_NUMBER + count_jobs(plan)))
        return Scenario(next(queue for queue in QUEUES if queue.name == name), 0, (step,))

    def scenarios(self) -> Iterator[Scenario]:
        """Each mode with and without retry queues, an outage, a batch, and the stalls in docs/failures.md."""
        for mode in MODES:
            yield self.scenario(self.plan(), mode)
            yield self.scenario(self.plan(), mode, self.choose(RETRIES))
        for retries in "", *RETRIES:  # the oldest failed message is the only one that cannot end the pause
            yield self.scenario(["start", "bad:1", "down", "good:12", "sleep:5", "up"], "", retries)
        attempts = self.choose([1, 3])
        yield self.scenario([*self.bad_run(), "start"], "--until-done", f"--attempts {attempts} --delays 2s")
        yield self.scenario(["start", *self.bad_run()], "-p 1", stall="--attempts")
        yield self.scenario(["start", *self.bad_run()], "-p 1", RETRIES[1], stall="--prefetch")
        yield self.scenario(["start", *self.bad_run()], "", stall="--attempts",
                            queues=("single-active", "single-active-quorum"))
        yield self.scenario(["start", "bad:1", "blocked:20", "good:3"], "--order-by header:k", stall="--prefetch")
