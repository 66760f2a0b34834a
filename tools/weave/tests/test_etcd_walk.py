"""The syntax of the directive `etcd-walk`."""

import random

import pytest

from weave.errors import WeaveError
from weave.etcd import links, walk

WALK = """goroutine: caller
node.Propose node.go#L3: Starts,
  and goes on.
  node.stepWait node.go#L9: Waits.
    deep node.go#L20: Is called by stepWait.
  sibling node.go#L30 via step: Is called by Propose.
hand-off: the channel
   ``propc``
goroutine: loop
run server/etcdserver/raft.go#L7-L9: Receives.
hand-off: result
goroutine: caller
node.Propose node.go#L4: Returns."""


def parse(text):
    return walk.parse(text.split("\n"), "a.rst", 11)


def test_a_walk_has_lanes_hand_offs_and_callers():
    legs = parse(WALK)
    assert walk.goroutines(legs) == ["caller", "loop"]
    assert [leg.hand_off for leg in legs] == ["", "the channel ``propc``", "result"]
    first = legs[0].steps
    assert first[0].text == "Starts, and goes on."
    assert [step.caller for step in first] == [None, first[0], first[1], first[0]]
    assert (first[3].via, first[3].line) == ("step", 16)
    assert legs[1].steps[0].caller is None
    tag = links.PINNED["etcd"].tag
    assert legs[1].steps[0].link.url.endswith(f"/etcd/blob/{tag}/server/etcdserver/raft.go#L7-L9")


@pytest.mark.parametrize(
    "old, new, line, problem",
    [
        ("goroutine: caller\nnode", "node", 11, "has no goroutine"),
        ("hand-off: result\n", "", 21, "without a hand-off"),
        ("    deep", "      deep", 15, "has no caller"),
        ("    deep", "   deep", 15, "has no caller"),
        ("node.go#L20:", "node.go:", 15, "not a step"),
        ("node.go#L20:", "node.go#L20", 15, "not a step"),
        ("#L7-L9", "#L9-L7", 20, "not a path"),
        ("\nnode.Propose node.go#L4: Returns.", "", 22, "incomplete"),
    ],
)
def test_mistakes_are_reported_with_their_line(old, new, line, problem):
    with pytest.raises(WeaveError, match=f"a.rst:{line}: .*{problem}"):
        parse(WALK.replace(old, new, 1))


def test_mutated_walks_parse_or_raise_a_weave_error():
    generator, rejected = random.Random(1), 0
    for _ in range(2000):
        start = generator.randrange(len(WALK))
        filler = generator.choice(["", " ", "\n", ":", "#L0", "goroutine:", "\nhand-off: x\n"])
        try:
            legs = parse(WALK[:start] + filler + WALK[start + generator.randrange(30) :])
        except WeaveError:
            rejected += 1
        else:
            assert all(leg.steps and all(s.link.first for s in leg.steps) for leg in legs)
    assert 0 < rejected < 2000


@pytest.mark.parametrize(
    "title, names",
    [
        ("raft.Step", ["Step"]),
        ("Propose, step()", ["Propose", "step"]),
        ("the check of leadTransferee", ["leadTransferee"]),
        ("the second branch", []),
    ],
)
def test_names_that_a_link_must_lead_to(title, names):
    assert links.names(title) == names
