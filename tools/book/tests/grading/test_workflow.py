"""Tests a handout's GitHub workflow and its autograder for Classroom 50."""

import os
import re
import shutil
import subprocess
import sys
import tomllib

import pytest

from book.common.paths import ROOT
from book.common.refusal import Refusal
from book.exercises import model, solutions, workspace
from book.grading import batch, course, handout, workflow
from book.tests import formats

EASY = "majorities/bars-and-blanks"  # nothing has to be compiled for it
COMMIT = "0123456789abcdef0123456789abcdef01234567"
RULES = f"""title = "A \\"quoted\\" sheet"
out_of = 5
seed = 7
hidden = "secret"
due = 2026-11-02T23:59:00+01:00
[[exercise]]
id = "{EASY}"
"""


@pytest.fixture
def sheet(tmp_path, monkeypatch):
    """Returns a handout that was written by a clone whose origin is on GitHub."""
    outputs = {"remote": "git@github.com:some-school/raft.git", "rev-parse": COMMIT}
    monkeypatch.setattr(workflow.origin, "_git", lambda *words: outputs[words[0]])
    (tmp_path / "secret").mkdir()
    (tmp_path / "course.toml").write_text(RULES)
    handout.write(tmp_path / "course.toml", tmp_path / "handed-in" / "sheet", lambda *_: None)
    return tmp_path / "handed-in" / "sheet"


def test_a_course_is_graded_by_its_own_rules_and_nothing_secret_is_in_them(sheet):
    text = (sheet / "course.toml").read_text()
    assert tomllib.loads(text) == {
        "title": 'A "quoted" sheet',
        "seed": 7,
        "exercise": [{"id": EASY, "points": 5, "partial": False}],
    }
    assert course.load(sheet / "course.toml").items[0].points == 5


@pytest.mark.parametrize("is_solved", [True, False])
def test_the_workflow_shows_the_points_and_needs_only_githubs_own_actions(
    sheet, tmp_path, is_solved
):
    """Runs the workflow's command, with this checkout instead of the one that it would fetch."""
    text = (sheet / workflow.WORKFLOW_FILE).read_text()
    assert f'repository: "some-school/raft", ref: "{COMMIT}"' in text
    assert not re.search("@[A-Z]+@", text)
    assert all(name.startswith("actions/") for name in re.findall(r"uses: (\S+)", text))
    if is_solved:
        workspace.write(sheet / EASY, solutions.solution(model.find(EASY)))
    (command,) = re.findall(r"run: >-\n((?: {10}.*\n)+)", text)
    (tmp_path / "book").symlink_to(ROOT)
    done = subprocess.run(
        command.split(),
        env=dict(os.environ, GITHUB_STEP_SUMMARY=str(tmp_path / "page.md")),
        cwd=tmp_path,
        capture_output=True,
        text=True,
    )
    assert done.returncode == 0, done.stdout + done.stderr
    assert (f"::error file={EASY}/answer.txt" in done.stdout) != is_solved
    assert f"{5 * is_solved} of 5 points" in (tmp_path / "page.md").read_text()


def test_classroom_50_gets_the_points_by_the_teachers_own_rules(sheet, tmp_path):
    workspace.write(sheet / EASY, solutions.solution(model.find(EASY)))
    (sheet / "course.toml").write_text("changed by a student")
    (tmp_path / "book").symlink_to(ROOT)  # replaces the clone that the script would fetch
    variables = {
        "RUNNER_TEMP": str(tmp_path),
        "CLASSROOM": "raft",
        "ASSIGNMENT": "sheet-1",
        "SUBMISSION_TAG": "submit/2026-11-02T22-00-00Z-a1b2c3d",
        "COMMIT_URL": "https://github.com/some-school/raft-sheet-1-anna/commit/a1b2c3d",
        "RELEASE_URL": "https://github.com/some-school/raft-sheet-1-anna/releases/tag/1",
    }
    shutil.move(sheet, tmp_path / "checkout")
    shutil.rmtree(tmp_path / "handed-in")
    done = subprocess.run(
        [sys.executable, tmp_path / "checkout" / workflow.CLASSROOM],
        env=os.environ | variables,
        cwd=tmp_path / "checkout",
        capture_output=True,
        text=True,
    )
    assert done.returncode == 0, done.stdout + done.stderr
    data = formats.classroom_50((tmp_path / "checkout" / "result.json").read_text())
    assert (data["score"], data["max-score"], data["review"]) == (5, 5, variables["COMMIT_URL"])


def test_a_book_that_github_does_not_have_writes_no_workflow(tmp_path, monkeypatch, capsys):
    monkeypatch.setattr(workflow.origin, "_git", lambda *words: "/srv/raft.git")
    (tmp_path / "course.toml").write_text(f'[[exercise]]\nid = "{EASY}"\n')
    handout.write(tmp_path / "course.toml", tmp_path / "students", lambda *_: None)
    assert not (tmp_path / "students" / ".github").exists()
    assert "No GitHub workflow was included" in capsys.readouterr().out


def test_the_github_format_rejects_several_submissions(tmp_path):
    for name in ("anna", "bob"):
        (tmp_path / name).mkdir()
    with pytest.raises(Refusal, match="has 2 submissions — --format github supports only one"):
        batch.run(tmp_path, [], None, None, None, github=True)
