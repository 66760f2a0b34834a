"""The shrinker, with predicates in place of a cluster."""

import json
import random
from dataclasses import replace

import pytest

from book.lab.differential import generator
from book.lab.differential.episodes import Episode, Step
from book.lab.differential.shrinking import Shrinker


@pytest.mark.parametrize("seed", range(5))
def test_only_the_steps_and_flags_that_the_failure_needs_remain(seed):
    noise = generator.episode(seed, 0, 200).steps
    needed = [Step(0, "marked", method) for method in ("Put", "Txn", "LeaseGrant")]
    first, second = sorted(random.Random(seed).sample(range(200), 2))
    steps = [*noise[:first], needed[0], *noise[first:second], needed[1], *noise[second:], needed[2]]

    def fails(episode):
        marked = [step for step in episode.steps if step.user == "marked"]
        return marked == needed and "max-txn-ops" in episode.flags

    episode = Episode(steps, {"max-txn-ops": 4, "snapshot-count": 20}, leader=2)
    assert Shrinker(episode, fails).shrink() == Episode(needed, {"max-txn-ops": 4})


def test_a_request_loses_the_fields_items_and_characters_that_do_not_matter():
    put = {"request_put": {"key": "a", "value": "v" * 4096, "prev_kv": True}}
    request = {"compare": [{"key": "b"}], "success": [{"request_range": {"key": "c"}}, put]}

    def fails(episode):
        return "v" * 100 in json.dumps(episode.steps[0].request)

    [step] = Shrinker(Episode([Step(0, "", "Txn", request)]), fails).shrink().steps
    assert step.request == {"success": [{"request_put": {"key": "a", "value": "v" * 128}}]}


def test_a_deep_transaction_loses_levels():
    request: dict = {}
    for _ in range(150):
        request = {"success": [{"request_txn": request}]}

    def depth(episode):
        return json.dumps(episode.steps[0].request).count("request_txn")

    shrunk = Shrinker(Episode([Step(0, "", "Txn", request)]), lambda e: depth(e) >= 20).shrink()
    assert 20 <= depth(shrunk) <= 23


def test_trials_are_limited_never_repeated_and_keep_the_last_step():
    episode = generator.episode(1, 0, 100)
    trials: list[Episode] = []
    assert Shrinker(episode, trials.append, max_trials=30).shrink() == episode
    assert len(trials) == len(set(map(repr, trials))) == 30
    assert all(trial.steps[-1] == episode.steps[-1] for trial in trials)


def test_the_rejected_steps_are_dropped_in_the_first_trial():
    episode = generator.episode(1, 0, 10)
    shrunk = Shrinker(episode, lambda _: True, max_trials=1).shrink(rejected=range(2, 10))
    assert shrunk == replace(episode, steps=[*episode.steps[:2], episode.steps[-1]])
