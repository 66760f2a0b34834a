"""A failing answer that may be right is withheld, and an ordinary wrong answer is not."""

import json
import re
import zipfile
from collections.abc import Sequence
from contextlib import suppress
from pathlib import Path
from typing import Any

import pytest

from book.exercises import model, solutions
from book.grading import batch, gradescope, submissions, variant
from book.grading.invalid_submission import InvalidSubmission
from book.grading.review import Review
from book.own.checkouts import CURRENT
from book.project import batch as project_batch
from book.project import milestone
from book.tests import formats
from book.tests.grading.test_review import ANSWER, EASY, ITEM, RIGHT, STARTER, graded, put, table

pytestmark = pytest.mark.filterwarnings("ignore:Duplicate name")
Members = Sequence[tuple[str, str | bytes]]
WRONG = RIGHT.replace("committed 10", "committed 12")
REQUEST = "Ask your teacher to review this mark"
OTHER = model.find("majorities/the-middle-of-the-row").id


def progress(state: object = "passed", name: str = EASY.id, **more: object) -> tuple[str, str]:
    entry = {"state": state, "hints": 0, "tries": 1, **more}
    return "progress.json", json.dumps({"exercises": {"a/b": None, name: entry}})


def zipped(file: Path, members: Members) -> None:
    file.parent.mkdir(parents=True, exist_ok=True)
    with zipfile.ZipFile(file, "w") as archive:
        for path, text in members:
            archive.writestr(f"practice/{path}", text)


def result(folder: Path, members: Members, rules: str = ITEM) -> tuple[str, str, str]:
    """Grades one zip file. Returns its points, the problems in review.csv, and the feedback."""
    zipped(folder / "in/mia.zip", members)
    put(folder / "course.toml", rules)
    points = graded(folder)["mia"]
    (file,) = (folder / "out").rglob("mia.json")
    problems = "\n".join(row["problem"] for row in table(folder, "review.csv"))
    return points, problems, json.loads(file.read_text("utf-8"))["tests"][0]["output"]


DOUBTFUL = {
    "solved in the page": ([(ANSWER, WRONG), progress()], "but does not pass in the grader"),
    "solved in a terminal": ([(ANSWER, WRONG), progress(touched=1.5)], "but does not pass"),
    "solved and reset": ([(ANSWER, STARTER), progress()], "but does not pass"),
    "solved and left out": ([(f"{OTHER}/a", ""), progress()], "but is not in the submission"),
    "solved with a seed": (
        [(ANSWER, WRONG), progress(name=f"seed-7/{EASY.id}")],
        "it was solved for seed 7, whereas the course has the public version",
    ),
    "solved and started again": ([(f"{OTHER}/a", ""), progress("started", passed=["1"])], "solved"),
    "solved after a look": ([(ANSWER, WRONG), progress("shown", passed=["1"])], "solved"),
    "solved under a former ID": ([(ANSWER, WRONG), progress(name=f"03-{EASY.id}")], "solved"),
    "only the progress file": ([progress()], "but is not in the submission"),
    "beside a damaged zip": ([("a.zip", "?"), progress()], "is solved according to"),
    "renamed progress file": ([(ANSWER, WRONG), ("progress (1).json", progress()[1])], "solved"),
    "byte order mark": ([(ANSWER, WRONG), ("Progress.json", f"\ufeff{progress()[1]}")], "solved"),
    "rich text": ([(ANSWER, "{\\rtf1 " + RIGHT)], "was refused: " + ANSWER + " is rich text"),
    "UTF-16 without a mark": ([(ANSWER, "\0".join(RIGHT))], "is not UTF-8 text"),
    "too large": ([(ANSWER, RIGHT + "\n" * 1_000_000)], "is larger than"),
    "a folder": ([(f"{ANSWER}/a", RIGHT)], "is not a file"),
    "an empty folder": ([(f"{EASY.id}/", "")], "is missing"),
    "starter last": ([(ANSWER, RIGHT), (ANSWER, STARTER)], f"has practice/{ANSWER} twice"),
    "right last": ([(ANSWER, WRONG), (ANSWER, RIGHT)], "twice"),
    "other spelling": ([(ANSWER, RIGHT), ("./" + ANSWER.replace("/", "\\"), WRONG)], "twice"),
    "other case": ([(f"{EASY.id}/Answer.txt", RIGHT), (ANSWER, WRONG)], "may be the answer"),
    "other folder case": ([(ANSWER.title(), RIGHT), (ANSWER, WRONG)], "may be the answer"),
}
MALFORMED = ("", "{", "[]", "null", '{"exercises": 1}', "[" * 100_000, "\0", "9" * 5000, "%PDF-")
CERTAIN = {
    "wrong": ([(ANSWER, WRONG), progress("started")], "0"),
    "never passed": ([(ANSWER, WRONG), progress("started", passed=[])], "0"),
    "wrong for another seed too": ([(ANSWER, f"# Variant 2026\n{WRONG}")], "0"),
    "solution shown": ([(ANSWER, WRONG), progress("shown")], "0"),
    "another is solved": ([(ANSWER, WRONG), progress(name=OTHER)], "0"),
    "state is a list": ([(ANSWER, WRONG), progress(["passed"])], "0"),
    "right": ([(ANSWER, RIGHT), progress()], "10"),
    "right and stale": ([(ANSWER, RIGHT), progress("started")], "10"),
    "same twice": ([(ANSWER, RIGHT), (ANSWER, RIGHT)], "10"),
    "junk twice": ([(ANSWER, RIGHT), (".DS_Store", "a"), (".DS_Store", "b")], "10"),
} | {
    f"malformed {number}": ([(ANSWER, WRONG), ("progress.json", text)], "0")
    for number, text in enumerate(MALFORMED)
}


@pytest.mark.parametrize("case", DOUBTFUL)
def test_a_doubtful_answer_is_withheld_and_listed(tmp_path: Path, case: str) -> None:
    members, problem = DOUBTFUL[case]
    points, problems, _ = result(tmp_path, members)
    assert points == "" and problem in problems


@pytest.mark.parametrize("case", CERTAIN)
def test_a_certain_answer_gets_its_points_and_no_row(tmp_path: Path, case: str) -> None:
    members, points = CERTAIN[case]
    assert result(tmp_path, members)[:2] == (points, "")


def test_a_progress_file_earns_nothing_and_its_doubt_outlasts_a_second_run(tmp_path: Path) -> None:
    for _ in range(2):
        assert REQUEST in result(tmp_path, [(ANSWER, WRONG), progress()])[2]
        assert [row["provisional points"] for row in table(tmp_path, "review.csv")] == ["0"]
    rules, out = tmp_path / "course.toml", tmp_path / "out"
    assert batch.run(tmp_path / "in", [], rules, out, 1, by_hand=["mia=7"])
    assert table(tmp_path, "grades.csv")[0]["points"] == "7"


SEEDED = f"seed = 2026\nvariants = 2\n{ITEM}"
ONLY_PRACTICE = {
    "solved in the page": [(ANSWER, RIGHT), progress()],
    "begun in the page": [(ANSWER, WRONG), progress("started")],
    "downloaded from the page": [("bars-and-blanks.answer.txt", RIGHT)],
}


@pytest.mark.parametrize("case", ONLY_PRACTICE)
def test_practice_that_is_the_only_answer_is_listed_but_not_withheld(
    tmp_path: Path, case: str
) -> None:
    problem = "is for the public version, whereas the course has seed 2026"
    points, problems, _ = result(tmp_path, ONLY_PRACTICE[case], SEEDED)
    assert (points, problems) == ("0", f"the only answer to {EASY.id} {problem}")


def test_the_public_starter_is_no_practice(tmp_path: Path) -> None:
    assert result(tmp_path, [(ANSWER, STARTER), progress("started")], SEEDED)[:2] == ("0", "")


@pytest.mark.parametrize(
    "members, points, remark",
    [
        ([(ANSWER, RIGHT), progress("shown")], "10", f"the solution was shown: {EASY.id}"),
        ([(ANSWER, WRONG), progress("shown")], "0", f"the solution was shown: {EASY.id}"),
        ([(ANSWER, RIGHT), progress("shown", OTHER)], "10", ""),
        ([(ANSWER, RIGHT), progress()], "10", ""),
    ],
)
def test_a_shown_solution_gets_a_remark_and_keeps_its_mark(
    tmp_path: Path, members: Members, points: str, remark: str
) -> None:
    for _ in range(2):  # the second run reuses the saved result
        assert result(tmp_path, members)[:2] == (points, "")
        assert table(tmp_path, "grades.csv")[0]["remark"] == remark


@pytest.mark.parametrize(
    "rules, course",
    [("seed = 2027\nvariants = 2\n", "seed 2027"), ("", "the public version")],
)
def test_a_prediction_that_is_right_for_the_seed_that_it_names_is_withheld(
    tmp_path: Path, rules: str, course: str
) -> None:
    answer = solutions.solution(variant.for_seed(EASY, 2026, 2))["answer.txt"]
    points, problems, _ = result(tmp_path, [(ANSWER, answer)], rules + ITEM)
    assert points == "" and f"is right for seed 2026, whereas the course has {course}" in problems


def test_a_right_answer_that_looks_like_public_practice_is_withheld(tmp_path: Path) -> None:
    line, right = solutions.solution(variant.for_seed(EASY, 2026, 2))["answer.txt"].split("\n", 1)
    members = [(ANSWER, right), progress("started"), (f"sheet/{ANSWER}", f"{line}\nno idea\n")]
    points, problems, _ = result(tmp_path, members, f"seed = 2026\nvariants = 2\n{ITEM}")
    assert points == "" and f"is right, but practice/sheet/{EASY.id} was graded" in problems


def test_a_path_twice_in_a_nested_zip_is_withheld_and_in_the_feedback(tmp_path: Path) -> None:
    zipped(tmp_path / "inner.zip", [(ANSWER, RIGHT), (ANSWER, WRONG)])
    points, problems, feedback = result(
        tmp_path, [("a.zip", (tmp_path / "inner.zip").read_bytes())]
    )
    assert points == "" and problems.startswith("practice/a.zip has") and problems in feedback


def on_gradescope(folder: Path, members: Members) -> dict[str, Any]:
    zipped(folder / "submission/work.zip", members)
    put(folder / gradescope.COURSE, ITEM)
    gradescope.grade_submission(folder)
    return formats.gradescope((folder / "results/results.json").read_text("utf-8"))


SHOWN_AT_ONCE = ["solved in the page", "solved with a seed", "only the progress file", "rich text"]


@pytest.mark.parametrize("case", [*SHOWN_AT_ONCE, "beside a damaged zip"])
def test_gradescope_calls_the_score_provisional(tmp_path: Path, case: str) -> None:
    members, problem = DOUBTFUL[case]
    data = on_gradescope(tmp_path, members)
    assert data["output"].startswith(gradescope.WITHHELD) and problem in data["output"]
    assert data["score"] == 0 and REQUEST in data["tests"][0]["output"]


def test_gradescope_has_no_notice_for_an_ordinary_wrong_answer(tmp_path: Path) -> None:
    assert "output" not in on_gradescope(tmp_path, CERTAIN["wrong"][0])


@pytest.mark.parametrize("case", SHOWN_AT_ONCE)
def test_github_shows_no_points_for_a_withheld_exercise(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str], case: str
) -> None:
    zipped(tmp_path / "in/sheet.zip", DOUBTFUL[case][0])
    monkeypatch.setenv("GITHUB_STEP_SUMMARY", str(tmp_path / "page.md"))
    assert batch.run(tmp_path / "in", [EASY.id], None, tmp_path / "out", 1, github=True)
    page = (tmp_path / "page.md").read_text("utf-8")
    assert page.startswith("### Withheld for review") and "| withheld | 10 |" in page
    assert re.search(f"^::error .*{REQUEST}", capsys.readouterr().out, re.MULTILINE)


AT_LOG = {"format": 3, "stage": "LOG", "release": str(CURRENT.release)}


@pytest.mark.parametrize(
    "member, problem",
    [
        (("code/base/text.cpp", "int b;"), "twice"),
        (("code/base/text 2.cpp", ""), "is not a valid name"),
        ((".own/state.json", json.dumps(AT_LOG)), "is at stage LOG"),
        ((".own/state.json", '{"format": 1, "stage": "QUORUM"}'), "belongs to release 1.8"),
    ],
)
def test_a_doubtful_tree_is_withheld(tmp_path: Path, member: tuple[str, str], problem: str) -> None:
    zipped(tmp_path / "mia.zip", [("code/base/text.cpp", "int a;"), member])
    (mia,), review = submissions.find(tmp_path), Review()
    with suppress(InvalidSubmission):
        project_batch._tree(mia, milestone.named("QUORUM"), CURRENT.release, review)
    (concern,) = review.concerns
    assert problem in concern.problem and concern.withholds
