"""Grades a class's uploads from Moodle and macOS, including some with packaging mistakes."""

import csv
import zipfile

import pytest

from book.exercises import model, solutions, workspace
from book.grading import batch

EASY, OTHER = "majorities/bars-and-blanks", "majorities/the-middle-of-the-row"
WITHHELD = "withheld for review: "
MIA = "Mia Berg_124_assignsubmission_file_"


@pytest.fixture(scope="module")
def class_dir(tmp_path_factory):
    class_dir, right = tmp_path_factory.mktemp("class"), solutions.solution(model.find(EASY))
    junk = {".DS_Store": "", "Thumbs.db": "", "letter.pdf": ""}
    workspace.write(class_dir / "in" / MIA, junk)
    with zipfile.ZipFile(class_dir / "in" / MIA / "work.zip", "w") as archive:
        archive.writestr(f"practice/{EASY}/answer.txt", right["answer.txt"])
    workspace.write(class_dir / "in" / "__MACOSX", {"._Mia Berg": ""})
    workspace.write(class_dir / "in" / "mac" / "__MACOSX" / EASY, {"._answer.txt": ""})
    workspace.write(class_dir / "in" / "mac" / "sheet" / EASY, right)
    workspace.write(class_dir / "in" / "loose", right)
    workspace.write(class_dir / "in" / "last-week" / OTHER, {"code/raft/x.cpp": ""})
    workspace.write(class_dir / "in" / "idle" / EASY, workspace.starter(model.find(EASY)))
    assert batch.run(
        class_dir / "in", [EASY], None, class_dir / "out", 1, compared=class_dir / "alike"
    )
    return class_dir


def test_each_submission_is_graded_or_withheld_with_a_reason(class_dir):
    with (class_dir / "out" / "grades.csv").open(encoding="utf-8-sig", newline="") as file:
        rows = {row["submission"]: (row["points"], row["remark"]) for row in csv.DictReader(file)}
    assert rows == {
        MIA: ("10", ""),
        "mac": ("10", ""),
        "idle": ("0", ""),
        "loose": ("", f"{WITHHELD}answer.txt may be the answer to {EASY}, but was not graded"),
        "last-week": (
            "",
            f"{WITHHELD}none of the exercises is in it: the submission contains {OTHER} instead",
        ),
    }


def test_answers_are_exported_for_similarity_checks(class_dir):
    folder = class_dir / "alike" / EASY
    assert {str(path.relative_to(folder)) for path in folder.rglob("*.txt")} == {
        "base/answer.txt",
        *(f"answers/{name}/answer.txt" for name in (MIA, "mac", "solution-of-the-book")),
    }
