"""Unread work withholds the mark, and what ordinary submissions contain withholds nothing."""

import random
import shutil
from pathlib import Path

import pytest

from book.exercises import model, solutions, workspace
from book.grading import copies, course, handout, unread
from book.grading.submissions import Submission
from book.tests.grading.test_doubts import WRONG, progress
from book.tests.grading.test_review import (
    ANSWER,
    EASY,
    ITEM,
    RIGHT,
    STARTER,
    graded,
    put,
    quick,  # noqa: F401 (a fixture that applies to every test)
    table,
)

SECOND, THIRD = map(model.find, ("v3-api/may-it-be-sent-again", "is-there-an-order"))
FILL = model.find("majorities/the-middle-of-the-row")
SHEET = "".join(f'[[exercise]]\nid = "{it.id}"\npoints = 10\n' for it in (EASY, SECOND, THIRD))
FILES, ONLINE = "Ida_7_assignsubmission_file", "Ida_7_assignsubmission_onlinetext/onlinetext.html"
DOWNLOAD = "bars-and-blanks.answer.txt"
PAGE = '<!DOCTYPE html><html><head><meta charset="UTF-8"><title>Text</title></head><body>{}</body>'
UNREAD = {
    f"{EASY.id}/Brook_Ida_sheet1.txt": RIGHT,
    f"{EASY.id}/answer.txt.bak": RIGHT,
    f"{EASY.id}/#answer.txt#": RIGHT,
    f"{EASY.id}/program.cpp": "// committed 10",
    f"{EASY.id}/BRIEF.txt": workspace.brief(EASY) + RIGHT,
    "a/b/c/d/solution.cpp": "int x;",
    "Lösung": RIGHT,
    "README.md": RIGHT,
    "check": RIGHT,
    "sheet 1.pdf": "%PDF-1.7",
    "sheet.docx": "PK\x03\x04",
    "IMG_0042.HEIC": "\0\0\0\x18ftypheic",
    "scan.png": "\0" * 1_000_001,
    "text.html": PAGE.format("<p>committed 10</p>"),
    "picture.html": PAGE.format('<p><img src="data:image/png;base64,AAAA"></p>'),
}
LITTER = {
    ".DS_Store": "\0\0\0\1Bud1",
    f"__MACOSX/{EASY.id}/._answer.txt": "\0\5",
    "Thumbs.db": "\0",
    "desktop.ini": "[.ShellClassInfo]",
    "Icon\r": "",
    "~$sheet.docx": "Ida",
    f"{ANSWER}:Zone.Identifier": "[ZoneTransfer]",
    f"{ANSWER}~": "old",
    f"{ANSWER}.bak": STARTER,
    f"{EASY.id}/.answer.txt.swp": "b0VIM",
    f"{EASY.id}/a.out": "\x7fELF",
    f"{EASY.id}/program": "\x7fELF",
    f"{EASY.id}/program.exe": "MZ",
    f"{EASY.id}/program.o": "\0",
    f"{EASY.id}/a.out.dSYM/Contents/Info.plist": "<plist/>",
    f"{EASY.id}/compile_commands.json": "[]",
    "cmake-build-debug/CMakeCache.txt": "x",
    "cmake-build-debug/log.txt": "x",
    "raft-work.zip.bak": "PK\x03\x04",
    "build/0a1b": "x",
    "pages/index.html": PAGE.format("The chapters"),
    ".git/HEAD": "ref: main",
    ".vscode/settings.json": "{}",
    ".browser/edits/majorities-0a1b2c3d.json": "{}",
    "New Text Document.txt": " \r\n",
}
EARLIER = {
    "majorities/four-wrong-quorums/answer.cpp": "TEST(Mine, Works) {}",
    "elections/four-voters-no-leader/answer.txt": "mine",
    "elections/four-voters-no-leader/BRIEF.txt": "An older brief",
    "four-voters-no-leader.answer.txt": "mine",
}


def answer(exercise: model.Exercise) -> str:
    return solutions.solution(exercise)["answer.txt"]


def reviewed(folder: Path, files: dict[str, str], rules: str = ITEM) -> tuple[str, list[str]]:
    """Grades Ida's files. Returns her points, and the problem and the remedy of each row."""
    for path, text in files.items():
        put(folder / "in" / (path if path.startswith("Ida_7") else f"{FILES}/{path}"), text)
    put(folder / "course.toml", rules)
    (points,) = graded(folder).values()
    return points, [
        f"{row['problem']} — {row['what to do']}" for row in table(folder, "review.csv")
    ]


@pytest.mark.parametrize("name", [*UNREAD, ONLINE])
def test_any_unread_file_beside_the_starter_withholds_the_mark(tmp_path: Path, name: str) -> None:
    text = UNREAD.get(name, PAGE.format(f"<pre>{RIGHT}</pre>"))
    points, (row,) = reviewed(tmp_path, {ANSWER: STARTER, name: text})
    assert points == "" and f"{name} may be the answer to {EASY.id}" in row
    assert f"move it to {ANSWER}" in row


@pytest.mark.parametrize(
    "text", ["", f"# Ida Brook\r\n{STARTER}\n\n", STARTER.replace("__", "__  # see my PDF", 1)]
)
def test_an_answer_without_more_than_remarks_is_untouched(tmp_path: Path, text: str) -> None:
    assert reviewed(tmp_path, {ANSWER: text, "Ida.pdf": "%PDF-"})[0] == ""


@pytest.mark.parametrize("name", ["task2.txt", f"{EASY.id}/task2.txt", f"{EASY.id}/answer2.txt"])
def test_an_unread_file_may_answer_a_missing_exercise(tmp_path: Path, name: str) -> None:
    points, (row,) = reviewed(tmp_path, {ANSWER: RIGHT, name: answer(SECOND)}, SHEET)
    assert points == "" and f"{name} may be the answer to {SECOND.id} or {THIRD.id}," in row


@pytest.mark.parametrize("text, points", [(RIGHT, "10"), (WRONG, "0")])
def test_a_letter_withholds_nothing_if_every_exercise_has_an_answer(
    tmp_path: Path, text: str, points: str
) -> None:
    files = {ANSWER: text, "letter.pdf": "%PDF-", ONLINE: PAGE.format("Hello")}
    assert reviewed(tmp_path, files) == (points, [])


def test_text_below_the_handouts_readme_is_unread(tmp_path: Path) -> None:
    put(tmp_path / "course.toml", ITEM)
    handout.write_texts(course.load(tmp_path / "course.toml"), tmp_path / "in" / FILES)
    assert reviewed(tmp_path, {}) == ("0", [])
    readme = (tmp_path / "in" / FILES / "README.md").read_text("utf-8")
    assert reviewed(tmp_path, {"README.md": readme + RIGHT})[0] == ""


def test_a_brief_of_another_release_is_not_work(tmp_path: Path) -> None:
    brief = workspace.brief(EASY).replace("predict its output", "guess its output")
    assert brief != workspace.brief(EASY)
    files = {ANSWER: STARTER, f"{EASY.id}/BRIEF.txt": brief.replace("\n", "\r\n")}
    assert reviewed(tmp_path, files) == ("0", [])


def test_code_under_another_name_is_a_suspect_but_the_supplied_files_are_not(
    tmp_path: Path,
) -> None:
    ((path, solved),) = solutions.solution(FILL).items()
    workspace.write(tmp_path / FILL.id, workspace.starter(FILL) | workspace.companions(FILL))
    put(tmp_path / FILL.id / "solution.cpp", solved)
    with copies.opened(Submission("Ida", tmp_path)) as work:
        found = unread.suspects(work, [FILL], [FILL])
    assert found == {f"{FILL.id}/solution.cpp": [(FILL.id, path)]}


def test_a_handouts_brief_for_a_skipped_step_is_no_answer_and_no_suspect(tmp_path: Path) -> None:
    step = model.find("evening/store")
    put(tmp_path / "course.toml", f'[[exercise]]\nid = "{step.id}"\n')
    handout.write_texts(course.load(tmp_path / "course.toml"), tmp_path / "Ida")
    with copies.opened(Submission("Ida", tmp_path / "Ida")) as work:
        assert not work.copies(step) and not unread.suspects(work, [step], [step])


def test_one_cause_has_one_row(tmp_path: Path) -> None:
    files = dict([progress(name=SECOND.id)]) | {"a.pdf": "%PDF-", "answers.txt": "x"}
    points, (row,) = reviewed(tmp_path, {ANSWER: WRONG} | files, SHEET)
    assert points == "" and "a.pdf, answers.txt may be" in row and "is solved according" in row
    shutil.rmtree(tmp_path / "in")
    twice = {f"{at}/{it.id}/answer.txt": at for at in "ab" for it in (EASY, SECOND, THIRD)}
    points, (row,) = reviewed(tmp_path, twice, SHEET)
    assert points == "" and row.count("different answers") == 3


@pytest.mark.parametrize(
    "name",
    [
        "{}.answer.txt",
        "Downloads/{}.answer (1).txt",
        "{}.answer(2).txt",
        "{}.answer-2.txt",
        "{}.answer.txt.txt",
        "Ida_7_assignsubmission_file_{}.answer.txt",
    ],
)
def test_the_pages_downloads_are_graded(tmp_path: Path, name: str) -> None:
    files = {name.format(it.id.split("/")[1]): answer(it) for it in (SECOND, THIRD)}
    starter = {f"{SECOND.id}/answer.txt": workspace.starter(SECOND)["answer.txt"]}
    assert reviewed(tmp_path, files | starter, SHEET) == ("20", [])


@pytest.mark.parametrize("other", [ANSWER, "bars-and-blanks.answer (1).txt"])
def test_a_download_that_differs_from_another_answer_is_withheld(
    tmp_path: Path, other: str
) -> None:
    points, (row,) = reviewed(tmp_path, {DOWNLOAD: RIGHT, other: WRONG})
    assert points == "" and "2 different answers" in row and DOWNLOAD in row


def test_the_name_of_a_download_identifies_its_exercise_and_its_file() -> None:
    names = [exercise.id.split("/")[1] for exercise in model.load_all()]
    assert len({*names}) == len(names)
    for exercise in model.load_all():
        files = {bug.file for bug in exercise.bugs}
        assert len({Path(file).name for file in files}) == len(files), exercise.id


@pytest.mark.parametrize("seed", [1, 2, 3])
def test_no_mark_is_withheld_in_a_class_of_30_ordinary_submissions(
    tmp_path: Path, seed: int
) -> None:
    rng, expected = random.Random(seed), {}
    put(tmp_path / "course.toml", SHEET)
    handout.write_texts(course.load(tmp_path / "course.toml"), handed := tmp_path / "handout")
    paths = (path for path in handed.rglob("*") if path.is_file())
    given = {str(path.relative_to(handed)): path.read_text("utf-8") for path in paths}
    for number in range(30):
        name = f"Student {number}_{100 + number}_assignsubmission_"
        files, points = _ordinary_work(rng, given)
        outer = rng.choice(["", "practice/", "Raft/sheet 1/"])
        files = {outer + path: text for path, text in files.items()}
        if rng.random() < 0.5:
            put(tmp_path / "in" / f"{name}file" / "raft-work.zip", files)
        else:
            workspace.write(tmp_path / "in" / f"{name}file", files)
        if rng.random() < 0.5:
            empty = PAGE.format(rng.choice(["", "<p><br></p>", '<p dir="ltr">&nbsp;</p>']))
            put(tmp_path / "in" / f"{name}onlinetext" / "onlinetext.html", empty)
        expected[f"{name}file"] = str(points)
    assert graded(tmp_path) == expected and not table(tmp_path, "review.csv")
    assert {*expected.values()} >= {"0", "10", "20"}


def _ordinary_work(rng: random.Random, given: dict[str, str]) -> tuple[dict[str, str], int]:
    """Returns a student's files, and their points. `given` are the files of the handout."""
    way = rng.choice(["handout", "handout", "zip of the page", "downloads"])
    files, points = dict(given) if way == "handout" else dict([progress("started")]), 0
    for exercise in (EASY, SECOND, THIRD):
        result = rng.choice(["right", "wrong", "skipped"][: 2 if exercise == EASY else 3])
        if result == "skipped":
            continue
        path = f"{exercise.id}/answer.txt"
        if way == "downloads":
            path = f"{exercise.id.split('/')[1]}.answer.txt"
        elif rng.random() < 0.5:
            files[rng.choice([f"{path}.bak", f"{path}.orig"])] = "an earlier attempt"
        text = answer(exercise).replace("\n", rng.choice(["\n", "\r\n", "  # sure\n"]))
        files[path] = text if result == "right" else f"wrong\n{text}"
        points += 10 * (result == "right")
    more = [*LITTER.items(), *EARLIER.items()]
    return dict(rng.sample(more, rng.randint(0, len(more)))) | files, points
