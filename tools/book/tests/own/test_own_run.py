"""Tests what `./book own run` reports. The check `own-run` starts real members."""

import json
from pathlib import Path

import pytest

from book.common.refusal import Refusal
from book.lab.cluster import members
from book.own import cluster, driver
from book.own.folder import Folder
from weave import story


def tree(path, stage):
    return Folder(path, story.load().stage(stage))


@pytest.fixture
def watch(tmp_path):
    found = cluster.watch_of(tree(tmp_path, "COMMIT"))
    found.members = members.of(Path("unused"), members.free_addresses(3), tmp_path)
    return found


def append(watch, number, text):
    """Appends to a member's events, and returns the titles of the page's notices."""
    with watch.members[number - 1].folder.with_suffix(".events").open("a") as file:
        file.write(text)
    return [notice["title"] for notice in watch.current_state()["notices"]]


def elected(term, log):
    return (
        json.dumps({"at": 1, "kind": "state", "state": "StateLeader", "term": term, "log": log})
        + "\n"
    )


def applied(term):
    entry = {"index": 2, "entryTerm": 1, "data": list(b"7-1 PUT /kv/color blue")}
    return json.dumps({"at": 1, "kind": "apply", "term": term} | entry) + "\n"


@pytest.mark.parametrize("order", [list, reversed])
@pytest.mark.parametrize(
    ("commit_term", "log", "is_lost"),
    [
        (1, [1, 2], True),
        (1, [2], True),
        (1, [1, 1, 2], False),
        (3, [1, 2], False),  # as in Figure 8, a later leader commits the old entry
    ],
)
def test_a_leader_must_have_the_puts_of_earlier_terms(watch, order, commit_term, log, is_lost):
    for number, text in order([(1, applied(commit_term)), (2, elected(2, log))]):
        titles = append(watch, number, text)
    assert [title.partition(":")[0] for title in titles] == ["The put of “color” is lost"] * is_lost


def test_a_half_written_event_is_read_when_it_is_complete(watch):
    line = elected(1, [])
    assert not append(watch, 1, line) and not append(watch, 2, line[:20])
    assert append(watch, 2, line[20:]) == ["member1 and member2 each became the leader of term 1."]


def test_a_tree_before_election_is_told_how_to_get_there(tmp_path):
    with pytest.raises(Refusal, match=r"is at QUORUM.*--stage ELECTION"):
        cluster.run(tree(tmp_path, "QUORUM"), None, members.PORT)


def test_the_driver_is_used_until_the_tree_has_raftkv(tmp_path):
    for stage, has_driver in (("SERVER", True), ("THREE_PROCESSES", False)):
        own = tree(tmp_path, stage)
        assert bool(driver.files(own.stage)) == has_driver
        assert ("campaign" in cluster.watch_of(own).actions) == has_driver


def test_the_unused_chapters_end_at_the_trees_stage():
    slugs = {chapter.slug for chapter in driver.unused_chapters(story.load().stage("WAL"))}
    assert {"channels", "reading-without-writing", "write-ahead-log"} <= slugs
    assert not {"log", "elections", "ready", "transport"} & slugs


def test_a_put_before_commit_names_the_chapter():
    outline = story.load()
    title = outline.chapter("what-is-committed").title
    assert title in driver.no_commit_text(outline.stage("REPLICATION"))
    assert not driver.no_commit_text(outline.stage("COMMIT"))
