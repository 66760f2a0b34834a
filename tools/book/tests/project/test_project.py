"""End-to-end tests of `./book own mark`, which compile students' trees and inject faults."""

import csv
import re
import shlex
import shutil

import pytest
from typer.testing import CliRunner

from book.cli import app
from book.grading import sandbox
from book.own import steps
from book.own.checkouts import CURRENT
from book.project import building, marking, milestone, running

ELECTION = "code/raft/raft_election.cpp"
UP_TO_DATE = "raftLog_.isUpToDate({.term = m.logTerm, .index = m.index})"
LONGER = "m.index >= raftLog_.lastIndex()"  # a voter compares the lengths of the logs only

pytestmark = [
    pytest.mark.slow,
    pytest.mark.skipif(
        not (shutil.which("g++") and sandbox.find().uses_bubblewrap),
        reason="it needs g++ and bubblewrap",
    ),
]


def edit(own, path, old, new):
    assert old in own.text(path)
    own.write(path, own.text(path).replace(old, new))


def mark(*words):
    done = CliRunner().invoke(app, ["own", "mark", *map(str, words)], catch_exceptions=False)
    return done.exit_code, done.stdout


def test_a_seed_finds_a_bug_that_the_unit_tests_miss_and_passes_after_the_fix(student):
    anna = student()
    edit(anna, ELECTION, UP_TO_DATE, LONGER)
    anna.write("code/raft/log_matching_test.cpp", "")  # the grader uses the book's test anyway

    code, output = mark(anna.path, "--seeds", "9..12")
    assert code == 1 and re.search(r"^tests +60 +of 60 ", output, re.MULTILINE)
    assert "✓ Elections: 4 seeds" in output and re.search(
        r"^COMMIT +80 +of 100", output, re.MULTILINE
    )
    (failure,) = re.findall(r"^✗ Logs, seed \d+ .*", output, re.MULTILINE)

    (again,) = re.findall(r"again: \S+ own mark (.*)", output)
    code, output = mark(*shlex.split(again))
    assert code == 1 and failure in output

    edit(anna, ELECTION, LONGER, f"({UP_TO_DATE})")
    assert mark(*shlex.split(again))[0] == 0


@pytest.mark.usefixtures("pinned_working_copy")
def test_a_teacher_marks_a_class(student, tmp_path, monkeypatch):
    anna, ben, cleo = student("anna"), student("ben"), student("cleo")
    anna.write("code/raft/raft_commit_test.cpp", "no test of the book's")
    anna.given = ["raft::Raft::maybeCommit"]
    anna.save()
    edit(ben, ELECTION, UP_TO_DATE, LONGER)
    shutil.make_archive(str(ben.path), "zip", ben.path.parent, "ben")
    shutil.rmtree(ben.path)
    edit(cleo, ELECTION, UP_TO_DATE, "undeclaredName")
    student("dan", "QUORUM")
    (anna.path.parent / "eve").mkdir()
    arguments = ("--submissions", anna.path.parent, "--stage", "commit", "--seeds", "10..11")
    arguments += ("--release", CURRENT.release)

    assert mark(*arguments)[0] == 0
    out = tmp_path / "handed in-grades"
    table = (out / "COMMIT.csv").read_text(encoding="utf-8-sig")
    rows = {row["submission"]: row for row in csv.DictReader(table.splitlines())}
    assert [row["points"] for row in rows.values()] == ["100", "80", "0", "", ""]
    assert rows["anna"]["given"] == "raft::Raft::maybeCommit"
    again = f"again: ./book own mark --stage COMMIT --seed {rows['ben']['failing seed']}\n"
    assert again in (out / "COMMIT" / "ben.txt").read_text(encoding="utf-8")
    assert re.fullmatch(
        rf"it does not compile: {ELECTION}:\d+:.*undeclaredName.* — .*", rows["cleo"]["remark"]
    )
    assert rows["dan"]["remark"].startswith("withheld for review: the tree is at stage QUORUM, but")
    assert rows["eve"]["remark"] == "withheld for review: contains no source tree"
    assert not [path for path in building.BUILD_DIR.iterdir() if path.is_dir()]

    shutil.rmtree(cleo.path)
    # No submission has changed, so none is graded again.
    monkeypatch.setattr(marking, "grader", None)
    assert mark(*arguments)[0] == 0
    assert "\nben,60,20,80," in (out / "COMMIT.csv").read_text(encoding="utf-8-sig")


def test_an_untouched_tree_has_the_baselines_points_and_no_share(tmp_path):
    own, _ = steps.begin(tmp_path / "ina", milestone.named("ELECTION"), only_essentials=True)
    _, output = mark(own.path, "--seeds", 1, "--baseline", "ELECTION", "--essentials")
    (points,) = re.findall(r"(?m)^ELECTION +([\d.]+) +of 100", output)
    assert float(points) > 0 and f"gets {points} points; this tree has earned 0 %" in output


@pytest.mark.parametrize(
    "bug, why",
    [
        (
            "for (volatile bool ever = true; ever;) {}",
            "it did not finish in 1 s — look for an endless",
        ),
        ("std::exit(0);", "it exited early with exit code 0"),
        ('yoursToWrite("Elections", "f");', "yours to write: Elections, f"),
    ],
)
def test_a_hang_an_early_exit_and_a_stub_are_each_explained(student, monkeypatch, bug, why):
    anna = student(stage="ELECTION")
    edit(anna, ELECTION, UP_TO_DATE, f"[] {{ {bug} return true; }}()")
    anna.write(ELECTION, "#include <cstdlib>\n" + anna.text(ELECTION))
    monkeypatch.setattr(running, "SECONDS", 1)
    code, output = mark(anna.path, "--seed", 1)
    assert code == 1 and f"✗ Elections, seed 1   {why}" in output
