"""What the chapters offer to edit and run, and how stale entries of executed.json are noticed."""

import copy
import json
from functools import cache

import pytest

from book.checks import executed, listings
from book.checks.outcome import Context
from book.listings import offer
from book.wasm import packs
from book.wasm.listings import fill_tests, pack, playable
from weave.trees.history import History

COMMIT = "code/raft/raft_commit.cpp"


@pytest.fixture(scope="module")
def history():
    return History()


def test_an_editable_file_is_in_no_unity_object():
    built = pack.for_page("what-is-committed")
    users = [order.source for order in built.first if COMMIT in order.files]
    assert users == [COMMIT]
    assert built.then[built.manifest["editable"][COMMIT]].source == COMMIT


def test_a_test_with_its_own_copy_of_an_editable_file_is_omitted():
    file = "code/rafttest/linearizable.cpp"
    orders = pack.for_page("linearizability").first
    assert [order.source for order in orders if file in order.files] == [file]


def test_all_objects_and_the_readers_file_share_one_result_that_reports_its_error():
    built = pack.for_page("mvcc")
    [text] = {order.files[pack.RESULT] for order in built.first if pack.RESULT in order.files}
    assert text == packs.COMMENT.sub("", built.manifest["patched"][pack.RESULT])
    for patch in pack.NAMES_THE_ERROR.values():
        assert patch in text and patch not in built.texts[pack.RESULT]


def test_a_pack_has_the_tests_of_the_fill_of_its_own_stage(history):
    built, name = pack.for_page("what-is-committed"), "CommitExercise.IsToldToEverybodyAtOnce"
    [file] = [order.source for order in built.first if order.source.startswith("exercises/")]
    assert name in built.manifest["fillTests"]
    assert built.manifest["tests"][name]["file"] == file and file in built.texts
    assert not fill_tests.of(history.story.chapter("handing-over"))  # lists handleVote again


def test_a_fills_suites_cannot_collide_with_the_chapters():
    assert fill_tests.with_own_suites("TEST(A, B) {}\nEXPLORE_F(C, D) {}") == (
        "TEST(AExercise, B) {}\nusing CExercise = C; EXPLORE_F(CExercise, D) {}"
    )


def test_what_needs_real_threads_is_not_offered(history):
    data = offer.data(history, history.story.chapter("storage-on-its-own-thread"))
    assert not data["commands"]
    assert {bug["file"] for bug in data["bugs"]} == {"code/raft/rawnode.cpp"}
    assert not [file for file in data["functions"] if file.startswith("code/node/")]


def test_a_command_runs_only_the_tests_of_its_module(history):
    data = offer.data(history, history.story.chapter("one-thread-owns-everything"))
    assert (
        "RaftOfOne.*" in data["commands"]["b/node_test --gtest_brief=1"]["filter"].partition("-")[2]
    )


@pytest.mark.parametrize(
    "change, problem",
    [
        (lambda entry: entry["tests"].pop(), "raft_paper_commit_test.cpp is not recorded"),
        (lambda entry: entry["functions"][COMMIT].popitem(), f"in {COMMIT} is not recorded"),
        (lambda entry: entry["functions"][COMMIT].update(gone=""), "gone in code/raft"),
        (
            lambda entry: entry["functions"][COMMIT].update({"raft::Raft::maybeCommit": "A.Gone"}),
            "the test A.Gone is recorded, but",
        ),
    ],
)
def test_a_stale_entry_is_noticed(history, change, problem):
    chapter = history.story.chapter("what-is-committed")
    entry = copy.deepcopy(offer.record()[chapter.slug])
    before = executed.stale(history, chapter, entry)
    change(entry)
    [found] = set(executed.stale(history, chapter, entry)).difference(before)
    assert problem in found


def test_rewrite_measures_only_the_stale_and_missing_chapters(tmp_path, monkeypatch):
    current = offer.record()
    edited = copy.deepcopy(current) | {"a-deleted-chapter": {}}
    edited["what-is-committed"]["functions"][COMMIT].popitem()
    del edited["log"]
    measured = []

    def measure(_, chapter):
        measured.append(chapter.slug)
        return current[chapter.slug]

    monkeypatch.setattr(offer, "RECORD", tmp_path / "executed.json")
    monkeypatch.setattr(offer, "record", cache(offer.record.__wrapped__))
    monkeypatch.setattr(executed, "measured", measure)
    monkeypatch.setattr(executed.listing_runs, "absent", lambda: "")
    # The result must not depend on whether the committed file is up to date.
    monkeypatch.setattr(executed, "stale", lambda _, one, entry: entry != current[one.slug])
    offer.RECORD.write_text(json.dumps(edited))
    assert executed.check(Context(rewrite=True)).ok
    assert measured == ["log", "what-is-committed"]
    assert list(offer.record().items()) == list(current.items())

    monkeypatch.setattr(executed.listing_runs, "absent", lambda: "no compiler")
    assert not executed.check(Context(rewrite=True)).skipped and len(measured) == 2


@pytest.mark.parametrize(
    "change, problem",
    [
        ({"isCaught": False}, "does not fail A.B"),
        ({"tests": [{"name": "A.Other", "how": "hung"}]}, "A.Other runs into the time limit"),
        ({"leading": {"sentence": ""}}, "does not say what"),
    ],
)
def test_a_bug_must_be_caught_in_time_and_explained(change, problem):
    run = {"bug": {"test": "A.B"}}
    caught = {"isCaught": True, "tests": [], "leading": {"sentence": "the vote was lost"}}
    assert not listings.problem_of(run, caught)
    assert problem in listings.problem_of(run, caught | change)


@pytest.mark.parametrize(
    "run, result, problem",
    [
        ({"bug": {}}, {"passed": True}, "the attempt fails no run"),
        ({"bug": {}}, {"passed": False}, "the attempt fails no run"),  # it does not compile
        ({"bug": {}, "isRepair": True}, {"passed": False}, "the repair does not pass"),
        ({}, {"runs": [{"run": "a", "lines": ["1"], "expected": ["2"]}]}, "the run a differs"),
    ],
)
def test_the_page_must_agree_with_the_native_checks_of_an_attempt(run, result, problem):
    assert problem in listings.problem_of({"repair": {}} | run, {"tests": []} | result)


def test_two_bugs_of_one_test_are_distinct_and_run_all_tests(history):
    runs = listings.runs_of(history, history.story.chapter("write-ahead-log"))
    bugs = [run for run in runs if "bug" in run and "attempt" not in run["bug"]]
    one, other = [run for run in bugs if "PowerCut" in run["bug"]["test"]]
    assert one["bug"]["variant"] == other["bug"]["test"]  # the key of readers' stored edits
    assert one["bug"]["variant"] != other["bug"]["variant"]
    assert "filter" not in one


HELPERS = """
void tell(Cluster& cluster) {
  cluster[1].step(m);
}
inline void tellTwice(Cluster& cluster, Config config = {}) {
  tell(cluster);
}
class Fixture : public testing::Test {
  Cluster cluster;
};
"""


@pytest.mark.parametrize(
    "test, expected",
    [
        ("TEST_F(Fixture, A) { cluster.campaign(1); }  // tell", True),
        ("TEST_F(Fixture, A) { tellTwice(cluster); }", False),
        ("TEST(A, B) { Cluster cluster; cluster.machine(1).write(); }", False),
        ("TEST(A, B) { Progress progress; }", False),
    ],
)
def test_a_test_that_bypasses_the_cluster_is_not_played(test, expected):
    assert playable.is_playable(test, [HELPERS]) == expected
