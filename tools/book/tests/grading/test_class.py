"""Grades whole classes: one with packaging mistakes, and one with only ordinary submissions."""

import csv
import itertools
import json
import zipfile
from pathlib import Path

import pytest

from book.exercises import model, solutions, workspace
from book.grading import batch, variant
from book.tests.grading.test_review import RULES, graded, put, table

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


COMPOSE = "one-thread-owns-everything/both-hands-full"  # no seed changes it
# The book's solution passes these hidden tests, but a student's copy with this comment fails.
OWN = "# my own answer\n"
HIDDEN_JUDGE = """#include <fstream>
#include <string>
int main(int, char** arguments) {
  std::ifstream answer(arguments[1]);
  for (std::string line; std::getline(answer, line);)
    if (line == "# my own answer") return 1;
}
"""
ORDINARY = f"""seed = 2026
variants = 2
hidden = "hidden"
times = "times.csv"
{RULES}
[[exercise]]
id = "{EASY}"
points = 10
[[exercise]]
id = "{COMPOSE}"
points = 20
hidden_points = 40
"""


@pytest.mark.usefixtures("box")
def test_no_mark_is_withheld_in_an_ordinary_class_of_30(tmp_path: Path) -> None:
    public, compose = model.find(EASY), model.find(COMPOSE)
    seeded = variant.for_seed(public, 2026, 2)
    right, practised, composed = (
        solutions.solution(each)["answer.txt"] for each in (seeded, public, compose)
    )
    wrong = right.replace("committed ", "committed 9", 1)
    # The answer in the handout, the answer in the public page, and the points.
    predictions = [
        (right, "", 10),
        (wrong, "", 0),
        (right, practised, 10),
        (wrong, practised, 0),
        (seeded.text("answer.txt"), practised, 0),
    ]
    compositions = [(composed, 60), (OWN + composed, 20), (OWN, 0)]
    students = itertools.product(predictions, compositions, (0, 1))
    expected, times, only_practised = {}, "submission,time\n", []
    for number, ((answer, practice, points), (script, more), days_late) in enumerate(students):
        states = {COMPOSE: {"state": "passed" if more else "started"}}
        files = {f"sheet/{EASY}/answer.txt": answer, f"practice/{COMPOSE}/answer.txt": script}
        if practice:
            states[EASY] = {"state": "shown" if days_late else "passed"}
            files[f"practice/{EASY}/answer.txt"] = practice
        files["practice/progress.json"] = json.dumps({"exercises": states})
        name = f"student{number:02}"
        workspace.write(tmp_path / "in" / name, files)
        if answer == seeded.text("answer.txt"):
            only_practised.append((name, ""))
        times += f"{name},2026-11-0{2 + days_late} 12:00\n"
        expected[name] = f"{(points + more) * (1 - 0.2 * days_late):g}"
    put(tmp_path / "course.toml", ORDINARY)
    put(tmp_path / "times.csv", times)
    put(tmp_path / "hidden" / COMPOSE / "judge.cpp", HIDDEN_JUDGE)
    assert len(expected) == 30 and graded(tmp_path) == expected
    listed = [(row["submission"], row["mark"]) for row in table(tmp_path, "review.csv")]
    assert listed == only_practised
