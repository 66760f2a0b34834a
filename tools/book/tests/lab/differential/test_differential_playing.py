"""Tests which findings count as failures. A model of a cluster replaces the processes."""

from contextlib import contextmanager
from dataclasses import replace
from pathlib import Path

import pytest

from book.cluster.members import Member
from book.common.refusal import Refusal
from book.lab.cluster.mixed import Program
from book.lab.differential import cluster, episodes, generator, playing, runs, states
from book.lab.differential.client import Reply
from book.lab.differential.episodes import Episode, Step

PROGRAMS = cluster.Programs(Program(Path("ours")), Program(Path("etcd"), "3.4"), compares=True)
NAMES = ("raftetcd", "etcd1", "etcd2")


class Model:
    """A step's request says what goes wrong: `key` names the members that miss the write."""

    def __init__(self, folder):
        self.programs = PROGRAMS
        self.members = {n: Member(name, folder / name, "", "", []) for n, name in enumerate(NAMES)}
        self.log, self.rejection = "upgrade to at least 3.4.44", ""
        self.reports, self.false_alarm, self.stalls, self.exits_in_control = True, False, 0, False

    def start(self):
        self.revisions, self.comparisons = dict.fromkeys(NAMES, 1), 0
        for member in self.members.values():
            member.log.write_text(self.log)

    def perform(self, step):
        fault = step.request.get("key", "")
        if fault == "stall" and self.stalls:
            self.stalls -= 1
            raise cluster.Stalled("no response")
        if fault == "exit" and (self.exits_in_control or not self.programs.ours.etcd):
            raise cluster.Exited(self.members[1])
        for name in NAMES:
            self.revisions[name] += name not in fault
        return Reply(error=self.rejection if step.member == 0 else "")

    def observe(self):
        return {name: {"revision": revision} for name, revision in self.revisions.items()}

    def metric(self, _, pattern):
        self.comparisons += 1
        differs = len(set(self.revisions.values())) > 1
        is_reported = self.false_alarm or (self.reports and differs)
        return [is_reported if pattern == playing.MISMATCH else self.comparisons]

    def until(self, _, attempt):
        while not attempt():
            pass

    def require_running(self):
        pass


@pytest.fixture
def model(tmp_path, monkeypatch):
    model = Model(tmp_path)

    @contextmanager
    def temporary(programs, episode, logs):
        model.programs = programs
        yield model

    monkeypatch.setattr(cluster, "temporary", temporary)
    monkeypatch.setattr(runs, "FAILURES", tmp_path)
    return model


def with_fault(member, fault):
    steps = [Step(number % 3, "", "Put") for number in range(100)]
    steps[50] = Step(member, "", "Put", {"key": fault})
    return Episode(steps)


@pytest.mark.parametrize(
    ("step", "item", "changed", "log", "is_failure"),
    [
        (Step(0, "", "Put", fault="outage"), "member 4", "etcd1", playing.REJECTED_CHANGE, False),
        (Step(0, "", "Put", fault="outage"), "member 4", "etcd1", "", True),
        (Step(0, "", "Put", fault="outage"), "member 4", "raftetcd", playing.REJECTED_CHANGE, True),
        (Step(0, "", "Put", fault="outage"), "lease 4", "etcd1", playing.REJECTED_CHANGE, True),
        (Step(0, "", "Put"), "member 4", "etcd1", playing.REJECTED_CHANGE, True),
        (
            Step(0, "", "MemberAdd", fault="stop"),
            "member 4",
            "etcd1",
            playing.REJECTED_CHANGE,
            True,
        ),
    ],
)
def test_only_an_etcds_replay_of_a_rejection_is_exempt(model, step, item, changed, log, is_failure):
    equal = {name: {item: "old"} for name in NAMES}
    observations = iter([equal, equal | {changed: {item: "new"}}])
    model.log, model.observe = log, lambda: next(observations)
    result = playing.run_episode(PROGRAMS, Episode([Step(0, "", "Put"), step]), 0)
    assert result.finding and result.is_failure == is_failure


def test_the_step_that_causes_a_difference_is_located(model):
    result = playing.examine(PROGRAMS, with_fault(0, "etcd2"))
    assert result.is_failure and result.is_located and len(result.replies) == 51
    assert result.finding.details == "revision: raftetcd has 52; etcd1 has 52; etcd2 has 51"


@pytest.mark.parametrize(
    ("member", "missing", "rejection", "log", "is_failure"),
    [
        (1, "etcd2", "", "", False),
        (1, "raftetcd", "PERMISSION_DENIED: no", "upgrade to", False),
        (1, "raftetcd", "PERMISSION_DENIED: no", "", True),
        (1, "raftetcd", "INVALID_ARGUMENT: no", "upgrade to", True),
        (1, "raftetcd", "", "upgrade to", True),
        (0, "raftetcd", "PERMISSION_DENIED: no", "upgrade to", True),
    ],
)
def test_only_an_etcds_own_bug_is_exempt(model, member, missing, rejection, log, is_failure):
    model.rejection, model.log = rejection, log
    result = playing.examine(PROGRAMS, with_fault(member, missing))
    assert result.finding and result.is_failure == is_failure


def test_an_etcds_own_bug_is_a_failure_unless_raftetcd_reports_it(model):
    model.reports = False
    result = playing.examine(PROGRAMS, with_fault(1, "etcd2"))
    assert result.is_failure and "does not report" in result.finding.kind


def test_a_report_about_equal_members_is_a_failure(model):
    assert not playing.examine(PROGRAMS, with_fault(1, "")).finding
    model.false_alarm = True
    assert playing.examine(PROGRAMS, with_fault(1, "")).is_failure


@pytest.mark.parametrize(
    ("member", "exits_in_control", "is_failure"),
    [(1, True, False), (1, False, True), (0, True, True)],
)
def test_an_exit_is_exempt_only_after_a_control_run(model, member, exits_in_control, is_failure):
    model.exits_in_control = exits_in_control
    result = playing.examine(PROGRAMS, with_fault(member, "exit"))
    assert result.finding.kind == "an etcd exits" and result.is_failure == is_failure


def test_a_timeout_is_no_difference_but_a_repeated_one_does_not_pass(model):
    model.stalls = 1
    result = runs.examine(PROGRAMS, with_fault(0, "stall"))
    assert not result.finding and len(result.replies) == 100
    model.stalls = 2
    with pytest.raises(Refusal, match="no result"):
        runs.examine(PROGRAMS, with_fault(0, "stall"))


def test_a_failed_run_prints_the_shrunk_steps_and_saves_them(model, monkeypatch, tmp_path):
    episode = with_fault(0, "etcd2")
    monkeypatch.setattr(generator, "episode", lambda *_: episode)
    with pytest.raises(Refusal, match=r"1\. raftetcd.*etcd2.*\nThe response") as refusal:
        runs.run(PROGRAMS, 1, 100, lambda *_: None)
    [file] = tmp_path.glob("*/episode.json")
    assert f"./book conformance --mixed 3.4 --replay {file} --program ours" in str(refusal.value)
    assert episodes.load(file) == replace(episode, steps=[episode.steps[50]])


def test_members_that_are_still_changing_are_not_different():
    def settled(*rounds):
        observations = ({"a": {"revision": a}, "b": {"revision": b}} for a, b in rounds)
        found = states.settled(observations.__next__, len(rounds))
        return found and bool(states.differences(found))

    assert settled((1, 2), (2, 3), (3, 3)) is False
    assert settled((1, 2), (2, 3), (2, 3)) is True
    assert settled((1, 2), (2, 3), (3, 4)) is None
