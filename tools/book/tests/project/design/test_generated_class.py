"""The check `project-class`: every mark of a generated class is right or listed for review."""

import csv
import json
import re
import shutil
import subprocess

import pytest

from book.common.paths import ROOT
from book.grading import sandbox
from book.tests.project.design import generated_class
from book.tests.project.design.generated_class import REVIEW

SEEDS = "1..8"
pytestmark = pytest.mark.skipif(
    not (shutil.which("go") and shutil.which("javac") and sandbox.find().uses_bubblewrap),
    reason="it needs Go, a JDK and a bubblewrap that works",
)


def book(folder, *words):
    return subprocess.run([ROOT / "book", *words], cwd=folder, capture_output=True, text=True)


def rows(file):
    return list(csv.DictReader(file.read_text("utf-8-sig").splitlines()))


@pytest.fixture(scope="module")
def graded(tmp_path_factory):
    """The folder in which the class was graded, and the expected points."""
    folder = tmp_path_factory.mktemp("class")
    expected = generated_class.write(folder / "in", folder / "scratch")
    course = f'[[exercise]]\nid = "project/persistence"\nseeds = "{SEEDS}"\n'
    (folder / "course.toml").write_text(course)
    done = book(folder, "grade", "--submissions", "in", "--course", "course.toml")
    assert done.returncode == 0, done.stdout + done.stderr
    return folder, {name.removesuffix(".zip"): points for name, points in expected.items()}


def test_every_mark_is_right_or_listed_for_review(graded):
    folder, expected = graded
    marks = {row["submission"]: row["points"] for row in rows(folder / "in-grades/grades.csv")}
    assert marks == {name: "" if p is REVIEW else str(p) for name, p in expected.items()}
    listed = {row["submission"]: row["problem"] for row in rows(folder / "in-grades/review.csv")}
    assert set(listed) == {name for name, points in expected.items() if points is REVIEW}
    assert all("for one step" in listed[name] for name in listed if name.endswith("hangs"))


def test_a_failing_run_comes_with_its_page(graded):
    folder, expected = graded
    failing = [name for name in expected if re.search("no sync|lies|local reads|hoards", name)]
    for name in failing:
        page = folder / "in-grades" / f"{name}.project-persistence.html"
        (test,) = json.loads((folder / "in-grades" / f"{name}.json").read_text())["tests"]
        assert page.name in test["output"]
        assert "./book project mark persistence my-raft --seeds" in page.read_text()
        assert str(ROOT) not in page.read_text() + test["output"]


@pytest.mark.parametrize("upload", ["李雷.zip", "py no sync", "go lies"])
def test_the_students_command_gives_the_same_mark(graded, upload):
    folder, expected = graded
    name = upload.removesuffix(".zip")
    done = book(folder, "project", "mark", "persistence", f"in/{upload}", "--seeds", SEEDS)
    assert f"persistence: {expected[name]} of 100 points" in done.stdout
    assert done.returncode == (expected[name] < 100)
    (test,) = json.loads((folder / "in-grades" / f"{name}.json").read_text())["tests"]
    same = [line for line in test["output"].splitlines() if not re.search("my-raft|html", line)]
    assert set(same) <= set(done.stdout.splitlines())


def test_the_tutorials_solution_earns_nothing_for_snapshots_even_if_it_declares_them(graded):
    folder, _ = graded
    upload = "in/Åsa_7_assignsubmission_file_"
    done = book(folder, "project", "mark", "snapshots", upload, "--seeds", "531..532")
    assert "snapshots: 0 of 100 points" in done.stdout and "the bound is" in done.stdout


@pytest.mark.parametrize("milestone", ["store", "commit", "snapshots"])
def test_a_complete_raft_passes_the_other_milestones(tmp_path, milestone):
    raft = generated_class.correct("python")
    raft = generated_class.edited(raft, "node.py", "sys.argv[1:]", '["snapshots"]')
    generated_class.hand_in(tmp_path / "raft", raft)
    done = book(tmp_path, "project", "mark", milestone, "raft", "--seeds", "2")
    assert done.returncode == 0 and f"{milestone}: 100 of 100 points" in done.stdout
