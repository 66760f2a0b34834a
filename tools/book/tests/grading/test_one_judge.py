"""Tests that a handout's `./check` and the teacher's grader give the same result and feedback."""

import codecs
import csv
import json
import shutil
import subprocess
import unicodedata

import pytest

from book.common.paths import EXERCISES
from book.exercises import judge, model, solutions, workspace
from book.grading import batch, handout, submissions
from book.tests.grading import conftest

CODE, TXT, CPP = conftest.CODE, "answer.txt", "answer.cpp"
HUNT, KILL = "life-of-a-put/say-why", "life-of-a-put/two-wrong-checks"
PREDICT, COMPOSE = "majorities/bars-and-blanks", "talking-to-a-cluster/the-shorter-log-leads"
ENDLESS = "int down(int n) { return n < 0 ? 0 : down(n + 1) + 1; }\nconst int bottom = down(0);\n"


def appended(path, text):
    return lambda files: files | {path: files[path] + text}


def encoded(path, encoding, bom=b"", newline="\n"):
    comment = "// Größe\n" if path.endswith("pp") else "# Größe\n"
    return lambda files: (
        files | {path: bom + (comment + files[path]).replace("\n", newline).encode(encoding)}
    )


def replaced(path, old, new):
    return lambda files: files | {path: files[path].replace(old, new)}


def own_header(path):
    return lambda files: appended(path, '#include "mine.hpp"\n')(files) | {"mine.hpp": "// mine\n"}


def renamed(files):
    return {"answer.txt.txt": files[TXT], TXT: None}


# By student: the exercise, a change to its solution, whether that passes, and expected feedback.
CLASS = {
    "right-hunt": (HUNT, dict, True, "the invariant is named"),
    "right-kill": (KILL, dict, True, "kills: it says nothing"),
    "right-predict": (PREDICT, dict, True, "lines"),
    "right-compose": (COMPOSE, dict, True, "✓"),
    "windows-1252": (HUNT, encoded(CODE, "cp1252", newline="\r\n"), True, "✓"),
    "notepad-unicode": (HUNT, encoded(CODE, "utf-16-le", codecs.BOM_UTF16_LE), True, "✓"),
    "marked-predict": (PREDICT, encoded(TXT, "utf-8", codecs.BOM_UTF8, "\r\n"), True, "✓"),
    "old-mac-compose": (COMPOSE, encoded(TXT, "mac-roman", newline="\r"), True, "✓"),
    "throws": (HUNT, appended(CODE, "void no() { throw 1; }\n"), False, "exceptions disabled"),
    "test-throws": (KILL, appended(CPP, "void no() { throw 1; }\n"), False, "exceptions disabled"),
    "own-header": (HUNT, own_header(CODE), False, "you cannot include your own files"),
    "tests-header": (KILL, own_header(CPP), False, "ignored because they are not part"),
    "standard-header": (HUNT, appended(CODE, "#include <deque>\n"), True, "✓"),
    "exits": (HUNT, appended(CODE, "void no() { std::exit(0); }\n"), False, "has `exit`"),
    "looks-around": (
        HUNT,
        appended(CODE, "#include <unistd.h>\nint who() { return getpid(); }\n"),
        False,
        "it uses `getpid`",
    ),
    "endless-recursion": (HUNT, appended(CODE, ENDLESS), False, "stack overflow, in down"),
    "empty-code": (HUNT, lambda files: files | {CODE: ""}, False, "check.cpp is empty"),
    "empty-compose": (COMPOSE, lambda _: {TXT: ""}, False, "is empty"),
    "unnamed": (
        HUNT,
        lambda files: files | {TXT: ""},
        False,
        "name the invariant that the bug violated",
    ),
    "still-wrong": (
        HUNT,
        replaced(CODE, "why, condition", "condition, why"),
        False,
        "should say why",
    ),
    "kills-nothing": (KILL, lambda _: {CPP: conftest.NOTHING}, False, "2 of 2 wrong ones survive"),
    "one-line-more": (PREDICT, appended(TXT, "and more\n"), False, "ends before this line"),
    "one-line-less": (PREDICT, lambda files: {TXT: files[TXT].partition("\n")[2]}, False, "line 1"),
    "other-story": (COMPOSE, replaced(TXT, "campaign 2", "campaign 3"), False, "✗"),
    "blank-after-bar": (COMPOSE, replaced(TXT, "----\n", "---- \n"), True, "✓"),
    "rich-text": (PREDICT, lambda _: {TXT: "{\\rtf1\\ansi}"}, False, "save it as plain text"),
    "workbook": (PREDICT, lambda _: {TXT: b"PK\3\4"}, False, "is a spreadsheet"),
    "hidden-ending": (PREDICT, renamed, False, "not part of the exercise: answer.txt.txt"),
    "finder-was-here": (
        PREDICT,
        lambda files: files | {".DS_Store": "", "._answer.txt": ""},
        True,
        "✓",
    ),
    unicodedata.normalize("NFD", "jörg"): (PREDICT, dict, True, "✓"),
}


@pytest.fixture(scope="module")
def sheet(exercises, box, tmp_path_factory):
    path = tmp_path_factory.mktemp("a sheet")
    for name in (PREDICT, COMPOSE):
        shutil.copytree(EXERCISES / name, exercises[0].path.parents[1] / name)
    tables = "".join(f'[[exercise]]\nid = "{name}"\n' for name in (HUNT, KILL, PREDICT, COMPOSE))
    (path / "course.toml").write_text(f"partial = true\n{tables}")
    handout.write(path / "course.toml", path / "students", lambda *_: None)
    return path


@pytest.fixture(scope="module")
def local_results(sheet):
    """Returns each student's run of `./check`. Every second student submits a zip file."""
    outputs = {}
    for number, (student, (name, change, _, _)) in enumerate(CLASS.items()):
        folder = sheet / "students" / name
        exercise = model.find(name)
        files = change(solutions.solution(exercise))
        for path, text in files.items():
            (folder / path).unlink(missing_ok=True)
            if text is not None:
                (folder / path).write_bytes(text if isinstance(text, bytes) else text.encode())
        outputs[student] = subprocess.run(
            [sheet / "students" / "check", name], capture_output=True, text=True, cwd="/"
        )
        submission = sheet / "in" / student
        shutil.copytree(folder, submission / name, ignore=shutil.ignore_patterns("given"))
        if number % 2:
            shutil.make_archive(submission, "zip", submission)
            shutil.rmtree(submission)
        for path in files:
            (folder / path).unlink(missing_ok=True)
    return outputs


@pytest.fixture(scope="module")
def marks(sheet, local_results):
    assert batch.run(sheet / "in", [], sheet / "course.toml", sheet / "out", 2)
    return sheet / "out"


@pytest.mark.parametrize("student", CLASS)
def test_the_handout_and_the_grader_agree(local_results, marks, student):
    name, _, passes, message = CLASS[student]
    (file,) = marks.rglob(f"{unicodedata.normalize('NFC', student)}.json")  # it may be withheld
    result = json.loads(file.read_text())
    (marked,) = (test for test in result["tests"] if test["name"].startswith(name))
    done = local_results[student]
    # Only the grader has points, and withholds marks.
    output, request, _ = marked["output"].partition("\nAsk your teacher to review this mark: ")
    feedback, _, credit = output.partition("\nPartial credit: ")
    assert not request or file.parent.name == "withheld"
    assert done.stdout == feedback + "\n", done.stderr
    assert bool(credit) == (name == PREDICT and 0 < marked["score"] < marked["max_score"])
    assert message in done.stdout
    assert done.returncode == (not passes)
    assert (marked["score"] == marked["max_score"]) == passes


@pytest.mark.parametrize("student", ["windows-1252", "own-header", "exits", "empty-code"])
def test_book_check_agrees_with_the_handout(sheet, local_results, marks, student, tmp_path):
    exercise = model.find(CLASS[student][0])
    (submission,) = (each for each in submissions.find(sheet / "in") if each.name == student)
    with submission.opened(tmp_path, [exercise]) as practice:
        assert practice
        files = workspace.readers_files(exercise, practice / exercise.id)
    assert local_results[student].stdout.startswith(judge.judge(exercise, files).text())


def test_a_prediction_with_one_wrong_line_gets_partial_credit(marks):
    with (marks / "grades.csv").open(encoding="utf-8-sig", newline="") as file:
        rows = [row for row in csv.DictReader(file) if row[PREDICT]]
    points = {row["submission"]: float(row[PREDICT]) for row in rows}
    assert 7 < points["one-line-less"] < 10 and 7 < points["one-line-more"] < 10
    assert points["jörg"] == 10


def test_the_handout_hides_the_answer_to_a_prediction(sheet):
    supplied = (sheet / "students" / PREDICT / "given" / "exercise.json").read_text()
    starter = workspace.starter(model.find(PREDICT))[TXT]
    lines = solutions.predicted(model.find(PREDICT)).splitlines()
    assert not [line for line in lines if line in supplied and line not in starter]


def test_the_handout_hides_the_invariant_of_a_hunt(sheet):
    supplied = (sheet / "students" / HUNT / "given" / "exercise.json").read_text()
    assert model.find(HUNT).invariant not in supplied
