"""Runs the Gradescope autograder as Gradescope documents it: the zip is unpacked into
/autograder/source, setup.sh builds the image, and run_autograder grades submission/ into
results/results.json."""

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
SYSTEM = ("usr", "bin", "sbin", "lib", "lib64", "etc", "opt", "var")
# The capabilities that root has in Docker. They are not enough for bubblewrap.
CAPABILITIES = ("CHOWN", "DAC_OVERRIDE", "FOWNER", "FSETID", "KILL", "SETGID", "SETUID", "SETPCAP")


class Image:
    """Imitates Gradescope's container, with the directory `root` mounted at /autograder."""

    def __init__(self, path):
        self.root = path
        command = (
            ["ccache", "-k", "cache_dir"] if shutil.which("ccache") else ["echo", path / "none"]
        )
        self.ccache_dir = subprocess.check_output(command, text=True).strip()
        Path(self.ccache_dir).mkdir(parents=True, exist_ok=True)

    def run(self, *command):
        box = ["bwrap", "--die-with-parent", "--unshare-pid", "--cap-drop", "ALL"]
        for capability in CAPABILITIES:
            box += ["--cap-add", f"CAP_{capability}"]
        for top in SYSTEM:
            box += ["--ro-bind-try", f"/{top}", f"/{top}"]
        box += ["--dev", "/dev", "--proc", "/proc", "--tmpfs", "/tmp"]
        box += ["--bind", str(self.root), "/autograder", "--chdir", "/autograder"]
        # Share this machine's compiler cache, to save time.
        box += ["--bind", self.ccache_dir, "/compiled", "--setenv", "CCACHE_DIR", "/compiled"]
        done = subprocess.run([*box, *command], capture_output=True, text=True, timeout=900)
        assert done.returncode == 0, done.stdout + done.stderr

    def graded(self, files, submitted_at="2026-11-02T22:00:00.365935-07:00"):
        """The results for a submission of these files."""
        for folder in ("submission", "results"):
            shutil.rmtree(self.root / folder, ignore_errors=True)
            (self.root / folder).mkdir()
        workspace.write(self.root / "submission", files)
        due = {"due_date": "2026-11-02T23:00:00.000000-07:00", "late_due_date": None}
        metadata = {"id": 7, "created_at": submitted_at, "assignment": due, "users": []}
        (self.root / "submission_metadata.json").write_text(json.dumps(metadata))
        self.run("/autograder/run_autograder")
        return formats.gradescope((self.root / "results" / "results.json").read_text())


@pytest.fixture(scope="module")
def image(box, tmp_path_factory):
    if os.geteuid():
        pytest.skip("Gradescope runs it as root")
    folder = tmp_path_factory.mktemp("gradescope")
    (folder / "course.toml").write_text(COURSE)
    gradescope.write(folder / "course.toml", folder / "autograder.zip")
    path = folder / "autograder"
    with zipfile.ZipFile(folder / "autograder.zip") as archive:
        archive.extractall(path / "source")  # loses the execute permissions
    shutil.copy(path / "source" / "run_autograder", path)
    (path / "run_autograder").chmod(0o755)
    built = Image(path)
    built.run("bash", "/autograder/source/setup.sh")
    return built


def solved(*names):
    return {
        f"{name}/{path}": text
        for name in names
        for path, text in solutions.solution(model.find(name)).items()
    }


def test_the_solutions_get_full_marks(image):
    data = image.graded(solved(EASY, FILL))
    assert data["score"] == 100 and [test["score"] for test in data["tests"]] == [2, 6]


def test_the_late_penalty_uses_gradescopes_due_date(image):
    data = image.graded(solved(EASY), submitted_at="2026-11-03T01:00:00.000000-07:00")
    easy, other = data["tests"]
    assert easy["score"] == 1 and "1 day late: 50 % of the points count" in easy["output"]
    assert other["output"] == "not started" and data["score"] == 12.5


def test_an_answer_cannot_include_the_books_solution(image):
    files = solved(FILL)
    header = next(name for name in files if name.endswith("channel_core.hpp"))
    files[header] += '\n#include "/autograder/source/book/code/csp/channel_core.hpp"\n'
    (_, fill) = image.graded(files)["tests"]
    assert fill["score"] == 0 and "not compiled" in fill["output"]


@pytest.mark.parametrize(
    "files, message",
    [
        ({}, "it contains nothing"),
        ({"a.cpp": "", "b/c.txt": "", ".d": ""}, "it contains only a.cpp, b."),
    ],
)
def test_a_submission_without_exercises_gets_instructions(image, files, message):
    data = image.graded(files)
    assert data["score"] == 0 and message in data["output"]
    assert f"Submit a zip file with the folder {EASY}" in data["output"]


def test_results_from_before_the_time_limit_are_kept(tmp_path, monkeypatch):
    other = "channels/what-is-left"
    workspace.write(tmp_path / "submission", solved(EASY, other))
    course = tmp_path / gradescope.COURSE
    course.parent.mkdir(parents=True)
    items = "".join(f'[[exercise]]\nid = "{name}"\n' for name in (EASY, other))
    course.write_text(f"minutes = 40\n{items}")
    grade = gradescope.marks.grade

    def stopped(submission, course, setup, box, only):
        if only.exercise.id == other:
            assert 30 * 60 < signal.alarm(0) < 40 * 60
            signal.raise_signal(signal.SIGALRM)
        return grade(submission, course, setup, box, only=only)

    monkeypatch.setattr(gradescope.marks, "grade", stopped)
    gradescope.grade_submission(tmp_path)
    data = formats.gradescope((tmp_path / "results" / "results.json").read_text())
    assert [test["score"] for test in data["tests"]] == [10, 0]
    assert data["tests"][1]["output"] == gradescope.STOPPED
    assert data["output"] == f"{gradescope.WITHHELD}\n{other} was {gradescope.STOPPED}"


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
