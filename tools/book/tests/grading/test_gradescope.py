"""The zip for Gradescope, unpacked and run as its documentation says: /autograder/source has what
is in it, setup.sh makes the image, and run_autograder turns submission/ into results/results.json.
"""

import json
import os
import shutil
import signal
import subprocess
import zipfile
from pathlib import Path

import pytest

from book.common.refusal import Refusal
from book.exercises import model, solutions, workspace
from book.grading import gradescope
from book.tests import formats

EASY, FILL = "majorities/bars-and-blanks", "channels/the-other-half"
COURSE = f"""late_loss = 50
out_of = 100
[[exercise]]
id = "{EASY}"
points = 2
[[exercise]]
id = "{FILL}"
points = 6
"""
SYSTEM = ("usr", "bin", "sbin", "lib", "lib64", "etc", "var")
# What Docker leaves to root; bubblewrap can't work with it.
RIGHTS = ("CHOWN", "DAC_OVERRIDE", "FOWNER", "FSETID", "KILL", "SETGID", "SETUID", "SETPCAP")


class Image:
    """`place` is /autograder for whatever runs in it."""

    def __init__(self, place):
        self.place = place
        told = ["ccache", "-k", "cache_dir"] if shutil.which("ccache") else ["echo", place / "none"]
        self.compiled = subprocess.check_output(told, text=True).strip()
        Path(self.compiled).mkdir(parents=True, exist_ok=True)

    def run(self, *command):
        box = ["bwrap", "--die-with-parent", "--unshare-pid", "--cap-drop", "ALL"]
        for right in RIGHTS:
            box += ["--cap-add", f"CAP_{right}"]
        for top in SYSTEM:
            box += ["--ro-bind-try", f"/{top}", f"/{top}"]
        box += ["--dev", "/dev", "--proc", "/proc", "--tmpfs", "/tmp"]
        box += ["--bind", str(self.place), "/autograder", "--chdir", "/autograder"]
        # The only thing from here is what was compiled before.
        box += ["--bind", self.compiled, "/compiled", "--setenv", "CCACHE_DIR", "/compiled"]
        done = subprocess.run([*box, *command], capture_output=True, text=True, timeout=900)
        assert done.returncode == 0, done.stdout + done.stderr

    def graded(self, files, came="2026-11-02T22:00:00.365935-07:00"):
        """The results for a submission of these files."""
        for folder in ("submission", "results"):
            shutil.rmtree(self.place / folder, ignore_errors=True)
            (self.place / folder).mkdir()
        workspace.write(self.place / "submission", files)
        due = {"due_date": "2026-11-02T23:00:00.000000-07:00", "late_due_date": None}
        said = {"id": 7, "created_at": came, "assignment": due, "users": []}
        (self.place / "submission_metadata.json").write_text(json.dumps(said))
        self.run("/autograder/run_autograder")
        return formats.gradescope((self.place / "results" / "results.json").read_text())


@pytest.fixture(scope="module")
def image(box, tmp_path_factory):
    if os.geteuid():
        pytest.skip("Gradescope runs it as root")
    folder = tmp_path_factory.mktemp("gradescope")
    (folder / "course.toml").write_text(COURSE)
    gradescope.write(folder / "course.toml", folder / "autograder.zip")
    place = folder / "autograder"
    with zipfile.ZipFile(folder / "autograder.zip") as archive:
        archive.extractall(place / "source")  # which forgets who may run what
    shutil.copy(place / "source" / "run_autograder", place)
    (place / "run_autograder").chmod(0o755)
    made = Image(place)
    made.run("bash", "/autograder/source/setup.sh")
    return made


def solved(*names):
    return {
        f"{name}/{path}": text
        for name in names
        for path, text in solutions.solution(model.find(name)).items()
    }


def test_who_is_right_has_all_points(image):
    data = image.graded(solved(EASY, FILL))
    assert data["score"] == 100 and [test["score"] for test in data["tests"]] == [2, 6]


def test_a_day_late_costs_what_the_course_says_from_gradescopes_own_date(image):
    data = image.graded(solved(EASY), came="2026-11-03T01:00:00.000000-07:00")
    easy, other = data["tests"]
    assert easy["score"] == 1 and "1 day late: 50 % of the points count" in easy["output"]
    assert other["output"] == "not started" and data["score"] == 12.5


def test_an_answer_can_not_read_the_books(image):
    files = solved(FILL)
    header = next(name for name in files if name.endswith("channel_core.hpp"))
    files[header] += '\n#include "/autograder/source/book/code/csp/channel_core.hpp"\n'
    (_, fill) = image.graded(files)["tests"]
    assert fill["score"] == 0 and "not compiled" in fill["output"]


@pytest.mark.parametrize(
    "files, words",
    [
        ({}, "it contains nothing"),
        ({"a.cpp": "", "b/c.txt": "", ".d": ""}, "it contains only a.cpp, b."),
    ],
)
def test_whoever_hands_in_something_else_is_told_what_is_wanted(image, files, words):
    data = image.graded(files)
    assert data["score"] == 0 and words in data["output"]
    assert f"Submit a zip file with the folder {EASY}" in data["output"]


def test_what_is_judged_when_the_time_is_over_counts(tmp_path, monkeypatch):
    other = "channels/what-is-left"
    workspace.write(tmp_path / "submission", solved(EASY, other))
    course = tmp_path / gradescope.COURSE
    course.parent.mkdir(parents=True)
    items = "".join(f'[[exercise]]\nid = "{name}"\n' for name in (EASY, other))
    course.write_text(f"minutes = 40\n{items}")
    grade = gradescope.marks.grade

    def stopped(submission, course, ready, box, only):
        if only.exercise.id == other:
            assert 30 * 60 < signal.alarm(0) < 40 * 60
            signal.raise_signal(signal.SIGALRM)
        return grade(submission, course, ready, box, only=only)

    monkeypatch.setattr(gradescope.marks, "grade", stopped)
    gradescope.judge(tmp_path)
    data = formats.gradescope((tmp_path / "results" / "results.json").read_text())
    assert [test["score"] for test in data["tests"]] == [10, 0]
    assert data["tests"][1]["output"] == gradescope.STOPPED


def test_the_zip_has_hidden_tests_and_nothing_is_overwritten(exercises, tmp_path):
    hunt = exercises[0]
    hidden = tmp_path / "sheet" / "mine" / hunt.id
    workspace.write(hidden, {"test.cpp": "hidden"})
    course = tmp_path / "sheet" / "course.toml"
    course.write_text(f'hidden = "mine"\n[[exercise]]\nid = "{hunt.id}"\n')
    gradescope.write(course, tmp_path / "a.zip")
    with zipfile.ZipFile(tmp_path / "a.zip") as archive:
        assert archive.read(f"course/mine/{hunt.id}/test.cpp") == b"hidden"
    with pytest.raises(Refusal, match="a.zip already exists — name a new file"):
        gradescope.write(course, tmp_path / "a.zip")
    course.write_text(f'hidden = "../sheet/.."\n[[exercise]]\nid = "{hunt.id}"\n')
    with pytest.raises(Refusal, match="is not inside .*sheet — move it there"):
        gradescope.write(course, tmp_path / "b.zip")
    assert not (tmp_path / "b.zip").exists()
