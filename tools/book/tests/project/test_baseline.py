"""Tests `./book own mark --baseline`. Nothing is compiled: test_project.py does that."""

import csv
from contextlib import contextmanager
from types import SimpleNamespace

import pytest
from typer.testing import CliRunner

from book.cli import app
from book.common.refusal import Refusal
from book.own import folder, steps
from book.own.checkouts import CURRENT
from book.project import baseline, marking, milestone
from book.project.marking import Mark


def mark(*words):
    return CliRunner().invoke(app, ["own", "mark", *map(str, words)], catch_exceptions=False)


@pytest.mark.parametrize(
    "points, untouched, share",
    [(60.5, 60.5, "0"), (0, 60.5, "0"), (98.2, 60.5, "95.4"), (100, 60.5, "100"), (7.3, 0, "7.3"),
     (99.9, 0.1, "99.8"), (100, 100, ""), (40, 100, "")],
)  # fmt: skip
def test_the_share_is_a_percentage_of_the_points_above_the_baseline(points, untouched, share):
    assert baseline.share(points, untouched) == share


def test_the_untouched_tree_has_the_stubs_of_every_stage_of_the_milestone():
    def stubs(first, essentials):
        start = baseline.Start(milestone.named(first), essentials)
        return steps.count(start.untouched_tree(milestone.named("COMMIT")).files.values())

    assert 0 < stubs("COMMIT", True) < stubs("REPLICATION", True) < stubs("REPLICATION", False)


@pytest.mark.parametrize(
    "words, message",
    [
        ("--essentials", "--essentials requires --baseline"),
        ("--baseline LOG --seed 3", "cannot be combined"),
        ("--baseline quorom", "did you mean QUORUM"),
        ("--baseline=", "there is no stage"),
        ("--baseline READY", "READY comes after QUORUM"),
    ],
)
def test_a_wrong_option_gives_a_remedy(student, words, message):
    with pytest.raises(Refusal) as refused:
        mark(student(stage="QUORUM").path, *words.split())
    assert message in str(refused.value) and refused.value.remedy


@pytest.mark.usefixtures("pinned_working_copy")
def test_a_class_gets_two_more_columns_from_one_baseline(student, tmp_path, monkeypatch):
    graded = []

    @contextmanager
    def grader(_, tree, *more):
        """Passes one test of four if the tree has stubs, and otherwise three."""
        graded.append(tree)
        passed = 1 if steps.count(tree.files.values()) else 3
        got = Mark({str(n): "wrong" * (n >= passed) for n in range(4)})
        yield SimpleNamespace(grade=lambda: got)

    def table(*words):
        words = ("--stage", "QUORUM", "--release", CURRENT.release, *words)
        assert mark("--submissions", handed_in, *words).exit_code == 0
        return list(csv.reader((out / "QUORUM.csv").read_text("utf-8-sig").splitlines()))

    monkeypatch.setattr(marking, "grader", grader)
    anna, out = student("anna", "QUORUM"), tmp_path / "handed in-grades"
    handed_in = anna.path.parent
    steps.begin(handed_in / "ben", anna.stage, only_essentials=True)
    student("cleo", "LOG")
    (student("dan", "QUORUM").path / folder.STATE).unlink()
    (handed_in / "eve").mkdir()
    before = table()
    for _ in range(2):
        after = table("--baseline", "quorum", "--essentials")
    assert [row[:-2] for row in after] == before and len(graded) == 4
    assert [row[-2:] for row in after] == [
        ["baseline", "share"],
        *(["25", share] for share in ("66.6", "0", "", "66.6", "")),
    ]
    assert (out / "QUORUM/anna.txt").read_text("utf-8").endswith("earned 66.6 % of the rest.\n")
    review = (out / "QUORUM-review.csv").read_text("utf-8-sig")
    assert review.count("--essentials, unlike") == 1 and "anna,,," in review
    assert "earned 66.6 %" in mark(anna.path, "--baseline", "QUORUM", "--essentials").stdout
