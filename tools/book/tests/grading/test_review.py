"""In a generated class, every mark is either right, or withheld and listed for review."""

import csv
import json
import random
import zipfile
from dataclasses import dataclass

import pytest

from book.common import spreadsheets
from book.common.refusal import Refusal
from book.exercises import model, solutions, workspace
from book.grading import batch, gradescope, marks, submissions
from book.grading.review import Review
from book.own.checkouts import CURRENT
from book.project import batch as project_batch
from book.project import milestone

EASY = model.find("majorities/bars-and-blanks")  # nothing has to be compiled for it
ANSWER = f"{EASY.id}/answer.txt"
RIGHT, STARTER = solutions.solution(EASY)["answer.txt"], workspace.starter(EASY)["answer.txt"]
RULES = 'due = 2026-11-02T23:59:00\nzone = "Europe/Berlin"\nlate_loss = 20\n'
ITEM = f'[[exercise]]\nid = "{EASY.id}"\npoints = 10\n'
HEAD = ["Identifier", "Full name", "Email address", "Status", "Grade", "Maximum Grade"]

# Each layout maps the student's answer to uploads. A dictionary is the contents of a zip file.
CLEAR = {
    "folder": lambda text: {f"file_/{ANSWER}": text},
    "zip": lambda text: {"file_/WORK.ZIP": {f"practice/{ANSWER}": text}},
    "online text": lambda text: {f"file_/{ANSWER}": text, "onlinetext_/onlinetext.html": "hi"},
    "screenshots": lambda text: {"file_/w.zip": {ANSWER: text}, "file_/shots/a.png": "x"},
    "starter beside it": lambda text: {f"file_/a/{ANSWER}": STARTER, f"file_/b/{ANSWER}": text},
    "same twice": lambda text: {"file_/w.zip": {ANSWER: text}, f"file_/w/{ANSWER}": text},
    "no folders": lambda text: {"file_w.zip": {ANSWER: text}, "file_letter.pdf": "%PDF-"},
    "capitals": lambda text: {f"file_/{EASY.id}/Answer.TXT": text},
}
DOUBTFUL = {
    "two versions": lambda text: {f"file_/a/{ANSWER}": "old", f"file_/b/c/{ANSWER}": text},
    "two zips": lambda text: {"file_/a.zip": {ANSWER: "old"}, "file_/b.zip": {ANSWER: text}},
    "loose": lambda text: {f"file_/{ANSWER}": STARTER, "file_/answer.txt": text},
    "renamed": lambda text: {f"file_/{ANSWER}": STARTER, f"file_/{EASY.id}/answer (1).txt": text},
    "misspelt": lambda text: {"file_/majority/bars/answer.txt": text},
    "rar": lambda text: {f"file_/{ANSWER}": STARTER, "file_/final.rar": text},
    "damaged": lambda text: {"file_/w.zip": text},
    "only text": lambda text: {"onlinetext_/onlinetext.html": text},
}
ROWS = ("name", "id", "folder", "two rows", "no row", "misspelt", "date only")


@dataclass
class Student:
    id: int
    name: str
    right: bool
    late: int
    layout: str
    row: str
    enrolments: int  # rows of the worksheet

    @property
    def points(self):
        return self.right * (10 - 2 * self.late)

    def times(self):
        time = f"{2 + self.late} Nov 2026 18:00"
        return {
            "name": [(self.name.upper(), time)],
            "id": [(f"Participant {self.id}", time)],
            "folder": [(f"{self.name}_{self.id}_assignsubmission_file_", time)],
            "two rows": [(self.name.lower(), time), (self.name, "2026/10/30 10:00")],
            "no row": [],
            "misspelt": [(f"{self.name}x", time)],
            "date only": [(self.name, f"{2 + self.late} Nov 2026")],
        }[self.row]


def put(directory, contents):
    directory.parent.mkdir(parents=True, exist_ok=True)
    if isinstance(contents, str):
        directory.write_text(contents, encoding="utf-8")
        return
    with zipfile.ZipFile(directory, "w") as archive:
        for path, text in contents.items():
            archive.writestr(path, text)


def generated(folder, seed):
    rng = random.Random(seed)
    students = [
        Student(
            100 + number,
            f"Jörg Meier{rng.randrange(500)}",
            rng.random() < 0.7,
            rng.choice([0, 0, 1, 3]),
            rng.choice([*CLEAR, *CLEAR, *CLEAR, *DOUBTFUL]),
            rng.choices(ROWS, [5, 5, 5, 3, 1, 1, 1])[0],
            rng.choices([0, 1, 2], [1, 30, 1])[0],
        )
        for number in range(200)
    ]
    for each in students:
        uploads = (CLEAR | DOUBTFUL)[each.layout](RIGHT if each.right else "wrong")
        for path, contents in uploads.items():
            put(folder / "in" / f"{each.name}_{each.id}_assignsubmission_{path}", contents)
    put(folder / "in" / "stray.rar", "x")
    rows = [row for each in students for row in each.times()]
    rng.shuffle(rows)
    put(folder / "times.csv", spreadsheets.to_csv([["Sheet 1"], ["submission", "time"], *rows]))
    sheet = [
        [f"Participant {each.id}", each.name, f"{each.id}@example.org", "Submitted", "", "10"]
        for each in students
        for _ in range(each.enrolments)
    ]
    put(folder / "sheet.csv", spreadsheets.to_csv([HEAD, *sheet]))
    put(folder / "course.toml", f'{RULES}times = "times.csv"\n{ITEM}')
    return students


def graded(folder, moodle=None):
    assert batch.run(folder / "in", [], folder / "course.toml", folder / "out", 1, moodle=moodle)
    return {row["submission"]: row["points"] for row in table(folder, "grades.csv")}


def table(folder, name):
    with (folder / "out" / name).open(encoding="utf-8-sig", newline="") as file:
        return list(csv.DictReader(file))


@pytest.fixture(autouse=True, scope="module")
def quick():
    """Runs the real checker once for each distinct answer, and loads the exercises once."""
    check_answer, results, everything = marks.check_answer, {}, model.load_all()

    def once(paper, prepared, files, sandbox):
        key = json.dumps(files)
        if key not in results:
            results[key] = check_answer(paper, prepared, files, sandbox)
        return results[key]

    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(marks, "check_answer", once)
        patch.setattr(model, "load_all", lambda: everything)
        yield


@pytest.mark.parametrize("seed", [1, 2, 3])
def test_every_mark_in_a_class_of_200_is_right_or_listed(tmp_path, seed):
    students = generated(tmp_path, seed)
    points = graded(tmp_path, tmp_path / "sheet.csv")
    uploaded, review = table(tmp_path, "moodle.csv"), table(tmp_path, "review.csv")
    listed = {row["submission"] for row in review if row["mark"] == "withheld"}
    assert points.pop("stray") == ""
    assert len(points) == 200 and 50 < len(listed) < 150
    assert any("stray.rar" in row["problem"] for row in review)
    for each in students:
        (name,) = (name for name in points if f"_{each.id}_" in name)
        rows = [row for row in uploaded if row["Identifier"] == f"Participant {each.id}"]
        expected = "" if name in listed else str(each.points)
        assert points[name] == expected, each
        assert [row["Grade"] for row in rows] == ([expected] if expected else []), each
        assert (tmp_path / "out" / f"{name}.json").exists() == (name not in listed), each
        certain = each.layout in CLEAR and each.row in ROWS[:4] and each.enrolments == 1
        if certain and sum(other.name == each.name for other in students) == 1:
            assert name not in listed, each
        if each.layout in DOUBTFUL:
            assert name in listed, each


def worksheet(folder, name, *students):
    rows = [
        [f"Participant {n}", "Anna Meier", mail, "Submitted", "", "10", f"{day} Nov 2026, 6:00 PM"]
        for n, mail, day in students
    ]
    put(folder / name, spreadsheets.to_csv([[*HEAD, "Last modified (submission)"], *rows]))


def test_worksheets_tell_namesakes_apart_across_sheets(tmp_path):
    worksheet(tmp_path, "old.csv", (1, "a@example.org", 1), (2, "b@example.org", 4))
    worksheet(tmp_path, "new.csv", (11, "a@example.org", 4), (12, "b@example.org", 3))
    put(tmp_path / "old.toml", f'{RULES}times = "old.csv"\n{ITEM}')
    put(tmp_path / "course.toml", f'{RULES}late_budget = 2\nearlier = ["old.toml"]\n{ITEM}')
    for number in (11, 12):
        put(tmp_path / "in" / f"Anna Meier_{number}_assignsubmission_file_" / ANSWER, RIGHT)
    assert list(graded(tmp_path, tmp_path / "new.csv").values()) == ["10", "8"]
    put(tmp_path / "old.csv", "submission,time\nAnna Meier,4 Nov 2026 18:00\n")
    assert list(graded(tmp_path, tmp_path / "new.csv").values()) == ["", ""]


def test_a_mark_is_released_when_its_doubt_is_resolved(tmp_path):
    put(tmp_path / "course.toml", ITEM)
    put(tmp_path / "in" / "tom" / ANSWER, RIGHT)
    put(tmp_path / "in" / "Tom (1).zip", {ANSWER: "old"})
    assert graded(tmp_path) == {"Tom (1)": "", "tom": ""}
    assert [row["provisional points"] for row in table(tmp_path, "review.csv")] == ["0", "10"]
    (tmp_path / "in" / "Tom (1).zip").unlink()
    assert graded(tmp_path) == {"tom": "10"} and not table(tmp_path, "review.csv")
    assert [path.parent.name for path in (tmp_path / "out").rglob("tom.json")] == ["out"]


def test_a_class_without_doubts_gets_the_marks_that_commit_a0ba98ca_gave(tmp_path):
    rules = RULES.replace(":00\n", ":00+01:00\n")
    put(tmp_path / "course.toml", f'{rules}partial = true\ntimes = "t.csv"\n{ITEM}')
    put(tmp_path / "in" / "ann.zip", {f"practice/{ANSWER}": RIGHT})
    put(tmp_path / "in" / "bob" / ANSWER, RIGHT.replace("committed 29", "committed 3"))
    rows = 'ann,02.11.2026 21:30\nbob,"Wednesday, 4 November 2026, 6:00 PM"\n'
    put(tmp_path / "t.csv", f"submission,time\n{rows}")
    assert graded(tmp_path) == {"ann": "10", "bob": "5.65"}


def test_a_misspelt_late_row_withholds_the_marks_of_unlisted_students(tmp_path):
    put(tmp_path / "course.toml", f'{RULES}times = "t.csv"\ntimes_only_late = true\n{ITEM}')
    put(tmp_path / "in" / "jörg" / ANSWER, RIGHT)
    put(tmp_path / "t.csv", "submission,time\njoerg,4 Nov 2026 18:00\n")
    assert graded(tmp_path) == {"jörg": ""}
    assert "lists joerg, but no submission" in table(tmp_path, "review.csv")[0]["problem"]


def test_points_for_missing_hidden_tests_withhold_every_mark(tmp_path):
    put(tmp_path / "course.toml", f'hidden = "h"\n{ITEM}hidden_points = 6\n')
    put(tmp_path / "h" / "majorities" / "the-middle-of-row" / "test.cpp", "")
    put(tmp_path / "h" / "majorities" / "the-middle-of-the-row" / "test.cpp", "")
    put(tmp_path / "in" / "mia" / ANSWER, RIGHT)
    assert graded(tmp_path) == {"mia": ""}
    stray, missing = (row["problem"] for row in table(tmp_path, "review.csv"))
    assert "the-middle-of-row/test.cpp" in stray and "`hidden_points` but no" in missing
    with pytest.raises(Refusal, match="`hidden_points` but no hidden tests"):
        gradescope.write(tmp_path / "course.toml", tmp_path / "autograder.zip")


@pytest.mark.parametrize("second, withheld", [("int a;", False), ("int b;", True)])
def test_a_project_with_two_different_trees_is_withheld(tmp_path, second, withheld):
    put(tmp_path / "Mia_7_assignsubmission_file_" / "own/code/base/text.cpp", "int a;")
    put(tmp_path / "Mia_7_assignsubmission_file_" / "w.zip", {"code/base/text.cpp": second})
    put(tmp_path / "Mia_7_assignsubmission_onlinetext_" / "onlinetext.html", "hi")
    (mia,), review = submissions.find(tmp_path), Review()
    tree = project_batch._tree(mia, milestone.named("QUORUM"), CURRENT.release, review)
    assert tree.files == {"code/base/text.cpp": "int a;"}
    assert bool(review.withholding(mia.name)) == withheld


def test_adding_a_missing_tree_releases_the_mark(tmp_path):
    put(tmp_path / "mia" / "notes.txt", "")
    (mia,), before, after = submissions.find(tmp_path), Review(), Review()
    assignment = milestone.named("QUORUM"), CURRENT.release
    with pytest.raises(Refusal):
        project_batch._tree(mia, *assignment, before)
    assert "add the student's tree" in before.withholding("mia")[0].remedy
    put(tmp_path / "mia" / "code/base/text.cpp", "int a;")
    project_batch._tree(mia, *assignment, after)
    assert not after.concerns
