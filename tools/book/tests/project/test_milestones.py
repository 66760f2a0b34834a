"""Tests what is graded, which files of a tree are read, and what is rejected. Nothing is
compiled."""

import shutil
from types import SimpleNamespace

import pytest

from book.common import terminal
from book.common.paths import ROOT
from book.common.refusal import Refusal
from book.exercises import workspace
from book.own.checkouts import UNRECORDED
from book.project import batch, commands, faults, handed_in, marking, milestone, report
from book.project.marking import FaultResult, Mark
from book.project.running import Runner, RunResult

LOG = "code/raft/log.cpp"


def milestone_of(stage, first="", seeds="100"):
    return milestone.for_stage(milestone.named(stage), first, seeds)


@pytest.mark.parametrize(
    "stage, kinds",
    [
        ("QUORUM", ""),
        ("ELECTION", "Elections"),
        ("READY", "Elections Logs PowerCuts"),
        ("JOINT", "Elections Logs PowerCuts Reads Members"),
        ("ASYNC_STORAGE", "Simulator"),
    ],
)
def test_each_stage_adds_fault_tests_until_the_simulator_replaces_them(stage, kinds):
    assert [fault.name for fault in faults.for_stage(milestone.named(stage))] == kinds.split()


def test_only_the_tests_of_the_chosen_stages_count():
    vote, commit = "code/raft/raft_vote_test.cpp", "code/raft/raft_commit_test.cpp"
    assert commit in milestone_of("COMMIT").tests() and vote not in milestone_of("COMMIT").tests()
    assert {vote, commit} <= set(milestone_of("COMMIT", "ELECTION").tests())
    assert not [path for path in milestone_of("MESSAGES").tests() if "/oracle/" in path]
    assert "code/base/printers_test.cpp" not in milestone_of("LOG").tests()


def test_tests_earn_partial_credit_and_each_fault_kind_all_or_nothing():
    tests = {str(number): "" for number in range(1999)} | {"last": "wrong"}
    assert Mark(tests).points == 99.9
    got = Mark({"a": "", "b": "wrong"}, [FaultResult("A", 100), FaultResult("B", 99, 100, "lost")])
    assert (got.for_tests, got.for_faults, got.points) == (30, 20, 50)
    again = "    again: ./book own mark mine --stage READY --from COMMIT --seed 100"
    assert again in report.lines(milestone_of("READY", "COMMIT"), got, "mine")


def graded(monkeypatch, student, reference):
    """Grades fake tests. The dictionaries give each test's seconds on the student's and on the
    book's node; None means that the test fails."""

    def test(runner, _, name):
        seconds = (student if runner.programs == "student" else reference)[name]
        timed_out = seconds is not None and seconds > runner.seconds
        return RunResult(
            f"{runner.seconds} s" if timed_out else "" if seconds else "wrong",
            "",
            seconds or 0,
            timed_out,
        )

    monkeypatch.setattr(Runner, "test", test)
    monkeypatch.setattr(marking, "_names", lambda *_: list(student))
    build = SimpleNamespace(
        box=None, tree=None, build_dir="student", reference="reference", test_programs=["t"]
    )
    build.milestone = milestone_of("QUORUM")
    return marking.Grader(build, terminal.Quiet("")).grade()


def test_a_test_that_the_books_node_also_fails_is_excluded(monkeypatch):
    got = graded(monkeypatch, {"a": 1, "b": None, "c": None}, {"a": 1, "b": 1, "c": None})
    assert got.points == 50 and got.excluded == ["c"]
    with pytest.raises(Refusal, match="the book's own node fails on this machine, in a: wrong"):
        graded(monkeypatch, {"a": None}, {"a": None})


def test_after_a_timeout_only_quick_tests_get_a_shorter_limit(monkeypatch):
    got = graded(monkeypatch, {"a": 99, "b": 99, "c": 9}, {"a": 0.1, "b": 0.1, "c": 3})
    assert got.tests == {"a": "20 s", "b": "2 s", "c": ""}


def test_only_node_sources_are_read_and_a_deleted_source_is_not_replaced(student):
    anna = student()
    for path in ("code/raft/mine.hpp", "code/raft/mine_test.cpp", "code/raft/._log.cpp"):
        anna.write(path, "")
    (anna.path / LOG).unlink()
    tree = handed_in.read(anna.path.parent, None)
    assert tree.missing() == [LOG]
    assert set(tree.files) - set(workspace.tree("COMMIT")) == {"code/raft/mine.hpp"}
    ignored = ("_test.cpp", "_test.hpp", "_main.cpp", "CMakeLists.txt", "/random.hpp")
    assert not [path for path in tree.files if path.endswith(ignored)]


def test_a_tree_without_its_state_is_marked_at_the_stage_that_is_named(student):
    anna = student()
    shutil.rmtree(anna.path / ".own")
    assert LOG in handed_in.read(anna.path, anna.stage).files
    with pytest.raises(Refusal, match="its stage is unknown — give the stage with --stage"):
        handed_in.read(anna.path, None)


@pytest.mark.parametrize(
    "damage, words",
    [
        (lambda at: (at / LOG).write_text("a\n<<<<<<< yours\n"), f"{LOG}:2 has a merge conflict"),
        (lambda at: (at / LOG).write_bytes(b"a\0"), f"{LOG} is not UTF-8 text"),
        (lambda at: (at / LOG).write_text("a" * 1_000_001), f"{LOG} is larger than 1000 kB"),
        (
            lambda at: (at / "code/raft/a.cpp").symlink_to(at / LOG),
            "code/raft/a.cpp is a symbolic link",
        ),
        (
            lambda at: (at / "code/raft/log 2.cpp").touch(),
            "'code/raft/log 2.cpp' is not a valid name",
        ),
        (lambda at: (at / ".own/state.json").write_text("{"), ".own/state.json can't be read"),
        (
            lambda at: shutil.copytree(at, at.with_name("old")),
            "more than one source tree: anna and old",
        ),
    ],
)
def test_a_defect_in_the_tree_is_reported_with_a_remedy(student, damage, words):
    anna = student()
    damage(anna.path)
    with pytest.raises(Refusal) as refused:
        handed_in.read(anna.path.parent, anna.stage)
    assert words in refused.value.message and refused.value.remedy


@pytest.mark.parametrize(
    "action, words",
    [
        (lambda at: commands.mark(at / "no", "", "", "1"), "there is no tree of your own in "),
        (lambda at: commands.mark(at, "quorom", "", "1"), "did you mean QUORUM"),
        (lambda at: commands.mark(at, "LOG", "", "1"), "submit it as it was at LOG"),
        (lambda at: commands.mark(at, "READY", "", "1"), "advance it with ./book own next"),
        (lambda at: commands.mark(at, "", "READY", "1"), "READY comes after QUORUM"),
        (lambda at: commands.mark(at, "", "", "0"), "'0' is not a number of seeds"),
        (lambda at: commands.mark(at, "", "", "9..3"), "9..3 is not a valid range"),
        (lambda at: commands.replay(at, "", "", 7), "QUORUM has no fault injection tests"),
        (lambda at: batch.mark(at.parent, "", "", "1", None), "requires --stage"),
        (lambda at: batch.mark(at.parent, "LOG", "", "1", None), "requires --release"),
        (lambda at: batch.mark(at.parent, "LOG", "", "1", at, None, UNRECORDED), "is inside the"),
    ],
)
def test_a_mistake_in_the_command_gives_a_one_line_error(student, action, words):
    with pytest.raises(Refusal) as refused:
        action(student(stage="QUORUM").path)
    assert words in str(refused.value) and "\n" not in str(refused.value)


def test_the_page_names_every_kind_of_faults():
    page = (ROOT / "docs/teaching/project.rst").read_text(encoding="utf-8")
    assert all(f"- {name}\n" in page for _, name in faults.FAULT_TEST.findall(faults.driver()))
