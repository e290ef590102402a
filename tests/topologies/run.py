# SPDX-License-Identifier: MIT
"""Checks `queue info` against generated topologies. Needs a broker with the management plugin."""

import argparse
import collections
import json
import sys
from pathlib import Path

from broker import Broker
from experiment import Experiment
from generate import Topology

sys.path.append(str(Path(__file__).resolve().parents[1] / "harness"))
from entry import enter_vhost  # noqa: E402

BATCH = 100  # topologies that share each wait


def is_sampled(queue, samples):
    """A quorum queue that rejects takes one message more than its limit."""
    rejects = {**queue.arguments, **queue.policy}.get("overflow") == "reject-publish"
    length = queue.prefilled * (2 if queue.type == "quorum" and rejects else 1)
    return queue.name in samples and samples[queue.name]["messages"] >= length


def run_batch(broker, topologies):
    def await_samples(condition, items):
        def holds():
            samples = broker.samples()
            return all(condition(item, samples) for item in items)
        return broker.wait(holds)

    def run_step(step):
        for experiment in experiments:
            step(experiment)
        broker.wait(lambda: not any(any(each.outstanding()) for each in experiments if not each.errors))
        for experiment in experiments:
            experiment.errors += experiment.outstanding()

    broker.create(topologies)
    if not await_samples(is_sampled, [queue for topology in topologies for queue in topology.queues]):
        sys.exit("the broker has no statistics for the queues")
    experiments = [Experiment(broker, topology) for topology in topologies]
    run_step(Experiment.reject_with_consumers)
    run_step(Experiment.reject_and_let_expire)
    run_step(Experiment.expire)
    for experiment in experiments:
        experiment.fill()
    await_samples(Experiment.is_sampled_full, experiments)
    run_step(Experiment.overflow_and_drain)
    await_samples(Experiment.holds_as_claimed, experiments)
    samples = broker.samples()
    for experiment in experiments:
        experiment.judge(samples)
    return experiments


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--seed", type=int, default=1, help="of the first topology; the others count up")
    parser.add_argument("--count", type=int, default=1)
    options = parser.parse_args()
    seeds = range(options.seed, options.seed + options.count)
    outcomes, failures = collections.Counter(), 0
    for start in range(0, len(seeds), BATCH):
        broker, topologies = Broker(), [Topology(seed) for seed in seeds[start:start + BATCH]]
        for experiment in run_batch(broker, topologies):
            outcomes.update(experiment.outcomes())
            if experiment.errors:
                failures += 1
                print(f"--seed {experiment.topology.seed}", *dict.fromkeys(experiment.errors), experiment.topology,
                      json.dumps(experiment.report), sep="\n", flush=True)
        broker.remove(topologies)
    definite = 1 - (outcomes["depends"] + outcomes["unchecked"]) / sum(outcomes.values())
    print(f"{len(seeds)} topologies, {failures} failed; {definite:.1%} of the answers were definite: {dict(outcomes)}")
    return failures > 0


if __name__ == "__main__":
    enter_vhost()
    sys.exit(main())
