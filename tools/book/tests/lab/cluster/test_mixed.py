"""The options and command lines of clusters that mix etcd and raftetcd."""

from pathlib import Path

import pytest
from typer.testing import CliRunner

from book.cli import app
from book.cluster import members
from book.common.refusal import Refusal
from book.lab.cluster import comparisons, endurance, mixed
from book.lab.cluster.gateway import Failed
from book.lab.cluster.migration_page import status_shown
from book.lab.cluster.mixed_faults import Mix
from book.setup import install


@pytest.mark.parametrize(
    ("words", "message"),
    [
        ("cluster --migrate 3.3", "choose from 3.4, 3.5, 3.6, 3.7"),
        ("cluster --migrate 3.6 --nodes 5", "omit --nodes"),
        ("endure --mixed 4", "etcd 4 is not supported"),
        ("endure --mixed 3.6 --etcd", "omit --etcd"),
        ("endure --mixed 3.6 --faults wipe", "omit these faults"),
        ("endure --etcd-members 2", "needs --mixed"),
    ],
)
def test_wrong_options_are_rejected_before_anything_is_built(monkeypatch, words, message):
    monkeypatch.setattr(install, "ensure", lambda _: None)
    with pytest.raises(Refusal, match=message):
        CliRunner().invoke(app, words.split(), catch_exceptions=False)


@pytest.mark.parametrize(
    ("version", "progress"),
    [
        ("3.4", []),
        ("3.5", ["--experimental-watch-progress-notify-interval"]),
        ("3.7", ["--watch-progress-notify-interval"]),
    ],
)
def test_each_program_gets_the_flags_that_it_knows(tmp_path, version, progress):
    mix = Mix(mixed.Program(Path("etcd"), version), "etcdctl", 2)
    addresses = [members.Address(port) for port in members.default_ports(3)]
    cluster = mix.members(Path("raftetcd"), addresses, tmp_path, *endurance.PROGRESS)
    assert [str(member.command[0]) for member in cluster] == ["etcd", "etcd", "raftetcd"]
    assert [word for word in cluster[0].command if "-notify-" in str(word)] == progress
    assert endurance.PROGRESS[0] in cluster[2].command
    assert comparisons.Tally(cluster).members == cluster[2:]


def test_a_step_that_keeps_failing_ends_with_its_last_error():
    def attempt():
        raise Failed("no leader")

    with pytest.raises(Refusal, match="could not put in 0 seconds: no leader"):
        mixed.retry("put", attempt, 0)


def test_the_page_shows_a_member_as_the_leader_only_if_it_names_itself():
    status = {"header": {"member_id": "7"}, "leader": "7", "raftTerm": "3"}
    assert status_shown(status)["raftState"] == "StateLeader"
    assert status_shown(status | {"leader": "8"})["raftState"] == "StateFollower"
