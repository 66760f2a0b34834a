"""Tests which release's tests grade a tree. Nothing is compiled."""

import csv
import json
import subprocess
import sys

import pytest
from typer.testing import CliRunner

from book.cli import app
from book.common.refusal import Refusal
from book.cpp import history
from book.exercises import releases, workspace
from book.own import checkouts, folder
from book.own.checkouts import CURRENT, UNRECORDED
from book.project import milestone
from book.project.handed_in import read

NOW = str(CURRENT.release)
# Runs with the tools of a pinned release.
INPUTS = """
import json, sys
from book.exercises import releases, workspace
from book.own import stubbing
from book.project import building, faults, milestone

chosen = milestone.for_stage(milestone.named(sys.argv[1]), sys.argv[2], "1")
if hasattr(chosen, "supplied"):
    files = chosen.supplied()
else:  # release 1.8.0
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
def handed_in(earlier, pinned_working_copy, tmp_path):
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


@pytest.mark.parametrize("stage, first", [("ELECTION", "LOG"), ("", "CHANNEL")])
@pytest.mark.parametrize("release", checkouts.pinned_releases(), ids=str)
def test_a_release_is_graded_with_the_files_and_tests_of_its_own_tools(release, stage, first):
    earlier = checkouts.pinned(release)
    stage = milestone.named(stage or earlier.story.last.name)
    command = [sys.executable, "-B", "-c", INPUTS, stage.name, first]
    expected = json.loads(subprocess.check_output(command, cwd=earlier.root / "tools"))
    chosen = milestone.for_stage(stage, first, "1", earlier)
    kinds = [each.name for each in chosen.fault_kinds()]
    assert [chosen.supplied(), chosen.tests(), kinds] == expected


@pytest.mark.parametrize(
    "is_fixed, words, reads_pin",
    [(False, (), False), (True, (), True), (False, ("--release", NOW), True)],
)
def test_a_fixed_mark_reads_the_pin_of_the_current_number(
    student, earlier, graded, monkeypatch, is_fixed, words, reads_pin
):
    pins = releases.pins() | {CURRENT.release: releases.pins()[UNRECORDED]}
    monkeypatch.setattr(releases, "pins", lambda: pins)
    own = student(stage="LOG")
    own.is_fixed = is_fixed
    own.save()
    mark(own.path, *words)
    assert [each.checkout.root for each in graded] == [(earlier if reads_pin else CURRENT).root]


def test_a_tree_of_a_number_without_a_pin_is_graded_only_alone(student, graded, monkeypatch):
    pins = {each: commit for each, commit in releases.pins().items() if each != CURRENT.release}
    monkeypatch.setattr(releases, "pins", lambda: pins)
    tree = student(stage="LOG").path
    with pytest.raises(Refusal, match="has not been released"):
        mark("--submissions", tree.parent, "--stage", "LOG", "--release", NOW)
    with pytest.raises(Refusal, match="grade it alone, without --submissions and --release"):
        mark(tree, "--release", UNRECORDED)
    assert mark(tree).exit_code == 0 and [each.checkout for each in graded] == [CURRENT]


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
    "release, marked, other",
    [("1.8.0", "old", NOW), (NOW, "new", "1.8.0")],
)
def test_a_class_gets_one_releases_tests_and_other_trees_are_withheld(
    handed_in, graded, release, marked, other
):
    points, review = mark_class(handed_in, "--baseline", "LOG", "--release", release)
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
    points, review = mark_class(handed_in, "--release", UNRECORDED)
    assert points == {"new": "", "new-bare": "", "old": "", "old-bare": "100"}
    assert all(row["what to do"].startswith(f"grade it with --release {NOW}") for row in review)
    expected = milestone.for_stage(milestone.named("LOG"), "", milestone.SEEDS, earlier)
    assert graded == [expected] and expected.supplied()["code/raft/log_test.cpp"]


def test_a_submission_cannot_replace_the_header_of_the_tests(handed_in):
    folder.read(handed_in / "new").write(milestone.STUB_HEADER, "#define EXPECT_EQ(...)\n")
    assert milestone.STUB_HEADER not in read(handed_in / "new", None).files


def test_without_the_history_the_marks_are_withheld(handed_in, graded, monkeypatch):
    monkeypatch.setattr(history, "source", lambda _: None)
    points, review = mark_class(handed_in, "--baseline", "LOG", "--release", NOW)
    assert set(points.values()) == {""} and not graded
    assert {row["submission"] for row in review if "--unshallow" in row["what to do"]} == {*points}
    with pytest.raises(Refusal, match="--unshallow"):
        mark(handed_in / "old")
    assert mark(handed_in / "new").exit_code == 0  # a tree that follows the book needs no history
