"""Tests which release's tests grade a tree. Nothing is compiled."""

import csv
import json
import subprocess
import sys
from contextlib import contextmanager
from types import SimpleNamespace

import pytest
from typer.testing import CliRunner

from book.cli import app
from book.common.refusal import Refusal
from book.cpp import history
from book.exercises import workspace
from book.own import checkouts, folder
from book.own.checkouts import CURRENT, UNRECORDED
from book.project import marking, milestone
from book.project.handed_in import read
from book.project.marking import Mark

NOW = str(CURRENT.release)
# Runs with the tools of release 1.8.0.
INPUTS = """
import json, sys
from book.exercises import workspace
from book.own import stubbing
from book.project import building, faults, milestone

chosen = milestone.for_stage(milestone.named(sys.argv[1]), sys.argv[2], "1")
files = workspace.tree(sys.argv[1])
files |= {building.STUB_HEADER: stubbing.STUB_HEADER_TEXT, building.SOURCE: faults.DRIVER}
print(json.dumps([files, chosen.tests(), [each.name for each in faults.for_stage(chosen.stage)]]))
"""


@pytest.fixture
def earlier():
    try:
        return checkouts.of(UNRECORDED)
    except checkouts.MissingHistory:
        pytest.skip("this clone lacks the release")


@pytest.fixture
def graded(monkeypatch):
    """Gives every tree full marks, and returns the list of the milestones that were used."""
    milestones = []

    @contextmanager
    def grader(assignment, tree, *more):
        assert tree.checkout == assignment.checkout
        milestones.append(assignment)
        yield SimpleNamespace(grade=lambda: Mark({"test": ""}))

    monkeypatch.setattr(marking, "grader", grader)
    return milestones


@pytest.fixture
def handed_in(earlier, tmp_path):
    """A class with a tree of each release, and a reformatted copy of each that lacks .own/."""
    for name, checkout in (("new", CURRENT), ("old", earlier)):
        own = folder.Folder(
            tmp_path / "in" / name, milestone.named("LOG"), release=checkout.release
        )
        workspace.write(own.path, checkout.tree(own.stage))
        reformatted = {path: text + "\n" for path, text in checkout.tree(own.stage).items()}
        workspace.write(own.path.with_name(f"{name}-bare"), reformatted)
        own.save()
    return tmp_path / "in"


def mark(*words):
    return CliRunner().invoke(app, ["own", "mark", *map(str, words)], catch_exceptions=False)


def mark_class(handed_in, *words):
    """Returns each submission's points, and its rows of the review file."""
    assert mark("--submissions", handed_in, "--stage", "LOG", *words).exit_code == 0
    marks, review = (
        list(csv.DictReader((handed_in.with_name("in-grades") / name).open(encoding="utf-8-sig")))
        for name in ("LOG.csv", "LOG-review.csv")
    )
    return {row["submission"]: row["points"] for row in marks}, review


@pytest.mark.parametrize("stage, first", [("ELECTION", "LOG"), ("", "")])
def test_an_earlier_release_is_graded_with_the_files_and_tests_of_its_own_tools(
    earlier, stage, first
):
    stage = milestone.named(stage or earlier.story.last.name)
    command = [sys.executable, "-B", "-c", INPUTS, stage.name, first]
    expected = json.loads(subprocess.check_output(command, cwd=earlier.root / "tools"))
    chosen = milestone.for_stage(stage, first, "1", earlier)
    kinds = [each.name for each in chosen.fault_kinds()]
    assert [chosen.supplied(), chosen.tests(), kinds] == expected


def test_a_later_book_will_find_the_ungraded_tests_of_this_release():
    assert milestone.ungraded(CURRENT) == set(milestone.UNGRADED)


@pytest.mark.parametrize("name, release", [("new", NOW), ("old", "1.8.0")])
@pytest.mark.parametrize("suffix", ["", "-bare"])
def test_a_single_tree_gets_the_tests_of_its_release(handed_in, graded, name, release, suffix):
    tree = handed_in / (name + suffix)
    assert mark(tree, "--stage", "LOG").exit_code == 0
    assert [str(each.checkout.release) for each in graded] == [release]
    other = ({NOW, "1.8.0"} - {release}).pop()
    with pytest.raises(
        Refusal, match=f"{other} is being graded — grade it with --release {release}"
    ):
        mark(tree, "--stage", "LOG", "--release", other)


@pytest.mark.parametrize(
    "words, release, marked, other",
    [((), "1.8.0", "old", NOW), (("--release", NOW), NOW, "new", "1.8.0")],
)
def test_a_class_gets_one_releases_tests_and_other_trees_are_withheld(
    handed_in, graded, words, release, marked, other
):
    points, review = mark_class(handed_in, "--baseline", "LOG", *words)
    assert points == {name: "100" if name.startswith(marked) else "" for name in points}
    assert {str(each.checkout.release) for each in graded} == {release} and len(review) == 2
    for row in review:
        assert row["mark"] == "withheld" and not row["provisional points"]
        assert row["what to do"].startswith(f"grade it with --release {other}")


def test_edited_tests_and_an_edited_record_do_not_choose_the_tests(handed_in, earlier, graded):
    for name in ("new", "old"):
        own = folder.read(handed_in / name)
        own.write("code/raft/log_test.cpp", "")
        own.release = UNRECORDED if name == "new" else CURRENT.release
        own.save({"code/raft/log_test.cpp": ""})
    points, review = mark_class(handed_in)
    assert points == {"new": "", "new-bare": "", "old": "", "old-bare": "100"}
    assert all(row["what to do"].startswith(f"grade it with --release {NOW}") for row in review)
    expected = milestone.for_stage(milestone.named("LOG"), "", milestone.SEEDS, earlier)
    assert graded == [expected] and expected.supplied()["code/raft/log_test.cpp"]


def test_a_submission_cannot_replace_the_header_of_the_tests(handed_in):
    folder.read(handed_in / "new").write(milestone.STUB_HEADER, "#define EXPECT_EQ(...)\n")
    assert milestone.STUB_HEADER not in read(handed_in / "new", None).files


def test_without_the_history_the_marks_are_withheld(handed_in, graded, monkeypatch):
    monkeypatch.setattr(history, "source", lambda _: None)
    points, review = mark_class(handed_in, "--baseline", "LOG")
    assert set(points.values()) == {""} and not graded
    assert {row["submission"] for row in review if "--unshallow" in row["what to do"]} == {*points}
    with pytest.raises(Refusal, match="--unshallow"):
        mark(handed_in / "old")
    points, _ = mark_class(handed_in, "--release", NOW)
    assert points == {"new": "100", "new-bare": "", "old": "", "old-bare": ""}
