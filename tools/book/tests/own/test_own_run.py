"""Tests what `./book own run` reports. The check `own-run` starts real members."""

import json
from pathlib import Path
from unittest.mock import MagicMock

import pytest

from book.cluster import members, show
from book.common.refusal import Refusal
from book.own import cluster, driver, watching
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


def applied(term, **changes):
    entry = {"index": 2, "entryTerm": 1, "data": list(b"7-1 PUT /kv/color blue")}
    return json.dumps({"at": 1, "kind": "apply", "term": term} | entry | changes) + "\n"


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


def test_an_earlier_commit_counts_even_if_it_is_read_last(watch):
    assert not append(watch, 1, applied(3)) and not append(watch, 2, elected(2, [1, 2]))
    assert "is lost" in append(watch, 3, applied(1))[0]


@pytest.mark.parametrize("change", [{"entryTerm": 2}, {"data": []}, {"checksum": 7}])
@pytest.mark.parametrize(("number", "names"), [(1, "member1"), (2, "member1 and member2")])
def test_different_entries_at_one_index_are_reported(watch, change, number, names):
    assert not append(watch, 1, applied(1))
    assert not append(watch, number, applied(5)), "a restarted member applies the entry again"
    titles = append(watch, number, applied(5, **change))
    assert titles == [f"{names} applied different entries at index 2."]
    assert "INV-COMMIT-4" in watch.notices[0].detail and watch.notices[0].is_violation


def test_many_violations_of_one_invariant_do_not_displace_another(watch):
    elections = "".join(elected(term, [1, 1]) for term in range(2, 100))
    append(watch, 1, applied(1) + applied(1, data=[]) + elections)
    titles = append(watch, 2, elections)
    assert len(titles) == 4 and "different entries" in titles[0]


def test_a_full_file_of_events_is_read_to_its_end_and_deleted(watch):
    append(watch, 1, elected(1, []))
    events = watch.members[0].folder.with_suffix(".events")
    full = events.rename(events.with_suffix(".events.full"))
    full.write_text(elected(1, []) + elected(2, []))
    append(watch, 1, elected(3, []))
    assert [event["term"] for event in watch.events] == [1, 2, 3] and not full.exists()


@pytest.mark.parametrize("limit", ["MAX_TERMS", "MAX_RECORDS"])
def test_a_run_ends_when_its_history_is_full(watch, monkeypatch, capsys, limit):
    monkeypatch.setattr(watching, limit, 50)
    append(watch, 1, "".join(elected(term, []) for term in range(1, 100)))
    assert watch.is_full()
    with pytest.raises(Refusal, match="than can be checked"):
        cluster._narrate(watch)
    assert capsys.readouterr().out.count("leads term") == cluster.MAX_TERMS_PER_POLL


def test_raftkv_is_checked_by_its_status(tmp_path):
    watch = cluster.watch_of(tree(tmp_path, "THREE_PROCESSES"))

    def poll(name, index, digest, role="StateFollower"):
        state = {"applied": index, "hash": digest}
        watch.note_status(name, {"id": name, "raftState": role, "term": 1, "stateHash": state})
        return " ".join(notice.detail for notice in watch.violations.values())

    assert not poll("a", 9, "new", "StateLeader") and not poll("b", 5, "old")
    assert not poll("b", 9, "new") and not poll("b", 5, "old"), "b restarts from a snapshot"
    assert "INV-COMMIT-4" in poll("c", 9, "old")
    assert "INV-ELECTION-1" in poll("c", 10, "new", "StateLeader")


@pytest.mark.parametrize(("stage", "has_put"), [("ELECTION", False), ("COMMIT", True)])
def test_a_put_is_suggested_only_if_it_can_work(tmp_path, monkeypatch, capsys, stage, has_put):
    monkeypatch.setattr(cluster.run_tests, "BUILD_DIR", tmp_path)
    monkeypatch.setattr(cluster, "build", lambda *_: Path("/bin/true"))
    monkeypatch.setattr(cluster, "_narrate", lambda _: None)
    monkeypatch.setattr(members, "must_be_free", lambda _: None)
    monkeypatch.setattr(show, "listen", MagicMock())
    cluster.run(tree(tmp_path, stage), None, members.PORT)
    printed = capsys.readouterr().out
    assert "/status" in printed and ("/kv/color" in printed) == has_put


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
