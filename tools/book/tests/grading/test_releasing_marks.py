"""Each kind of withheld mark names a step in review.csv, and taking that step releases the mark.

test_worksheet_regrading.py has more resubmissions, and test_milestones_in_courses.py has projects.
"""

import json
import os
import shlex
import shutil
import time
from dataclasses import dataclass
from datetime import UTC, datetime
from pathlib import Path

import pytest

from book.common.refusal import Refusal
from book.grading import batch, course, lateness
from book.tests.grading.mock_moodle import as_text
from book.tests.grading.test_review import (
    ANSWER,
    EASY,
    ITEM,
    RIGHT,
    RULES,
    STARTER,
    put,
    quick,  # noqa: F401 (a fixture that applies to every test)
    table,
)

Files = dict[str, str | None]  # None removes a file or a folder
MIA, TWIN, TOM = (f"in/{name}_assignsubmission_file" for name in ("Mia_1", "Mia_2", "Tom_1"))
WORK, BY_EMAIL = f"{MIA}/{ANSWER}", f"in/m@x.org/{ANSWER}"
EARLY, LATE, EXTENDED = "2026-11-01 12:00", "2026-11-04 12:00", "2026-11-06 12:00"
HEAD = "Identifier,Full name,Email address,Maximum Grade,Grade,Status,Group"
HEAD += ",Last modified (submission),Last modified (grade),Feedback comments"
ROW = "Participant 1,Mia,m@x.org,10"
GRANTED = f"{ROW},,Submitted - Extension granted until: {EXTENDED}"
BUDGET = f'{RULES}late_budget = 2\nearlier = ["old.toml"]\n'
STRICT = RULES.replace("late_loss = 20", "late_loss = 100")
SUMMER = RULES.replace("23:59:00", "23:59:00+02:00")
SAVED = 'extensions = "saved.csv"\n'


def sheet(*rows: str, file: str = "sheet.csv") -> Files:
    return {file: "\n".join([HEAD, *rows])}


def times(*rows: str, rules: str = RULES, name: str = "course") -> Files:
    return {
        f"{name}.toml": f'{rules}times = "{name}.csv"\n{ITEM}',
        f"{name}.csv": "\n".join(["submission,time,due", *rows]),
    }


def earlier(*rows: str, more: str = "", rules: str = BUDGET) -> Files:
    return times(f"Mia,{LATE}", rules=rules) | times(*rows, rules=RULES + more, name="old")


@dataclass
class Case:
    """`cause` changes a class in which Mia has the right answer. `step` follows `advice`."""

    cause: Files
    advice: str
    step: Files
    points: str = "10"


ONLY_LATE, NO_ZONE = f"{RULES}times_only_late = true\n", "due = 2026-11-02T23:59:00+01:00\n"
TWINS: Files = {f"{TWIN}/{ANSWER}": RIGHT}
NAMED: Files = {MIA: None, f"in/mia/{ANSWER}": RIGHT}
UNSEEN = earlier(f"Mia,{LATE}") | sheet(ROW)
# The keys are parts of the problems' texts.
CASES = {
    "different answers": Case({f"{MIA}/b/{ANSWER}": "x"}, "remove the copies", {f"{MIA}/b": None}),
    "not a zip or tar": Case({WORK: STARTER, f"{MIA}/a.rar": ""}, "unpack", {WORK: RIGHT}),
    "a.zip": Case({WORK: STARTER, f"{MIA}/a.zip": "x"}, "remove it", {f"{MIA}/a.zip": None}, "0"),
    "may be the answer": Case(
        {WORK: STARTER, f"{MIA}/answer.txt": RIGHT},
        f"move it to {ANSWER}",
        {WORK: RIGHT, f"{MIA}/answer.txt": None},
    ),
    "is missing": Case(
        {WORK: None, f"{MIA}/{EASY.id}/a.txt": RIGHT},
        f"move it to {ANSWER}",
        {WORK: RIGHT, f"{MIA}/{EASY.id}/a.txt": None},
    ),
    "Mia.pdf may be": Case(
        {WORK: STARTER, f"{MIA}/Mia.pdf": "%PDF-"}, "remove it", {f"{MIA}/Mia.pdf": None}, "0"
    ),
    "is rich text": Case({WORK: "{\\rtf1"}, "repair", {WORK: RIGHT}),
    "the same student": Case({f"in/mia (1)/{ANSWER}": "x"}, "keep one", {"in/mia (1)": None}),
    "same participant ID": Case(
        {f"{TOM}/a.txt": ""}, "into an empty folder", {"in": None, WORK: RIGHT}
    ),
    "no hidden tests": Case(
        {"course.toml": f"{ITEM}hidden_points = 1"}, "remove `hidden_points`", {"course.toml": ITEM}
    ),
    "no submission time": Case(times(), "add a row", times(f"Mia,{LATE}"), "6"),
    "no submission time in": Case(
        times(f"Mya,{LATE}", rules=ONLY_LATE),
        "correct the rows",
        times(f"Mia,{LATE}", rules=ONLY_LATE),
        "6",
    ),
    "also matches": Case(
        TWINS | times(f"Mia,{LATE}", f"Mia,{EARLY}"),
        "folder's full name",
        times(f"{MIA[3:]},{LATE}", f"{TWIN[3:]},{EARLY}"),
        "6",
    ),
    "another name": Case(
        times(f"{TOM[3:]},{LATE}"), "table of this assignment", times(f"{MIA[3:]},{EARLY}")
    ),
    "several participants": Case(
        NAMED | times(f"{MIA[3:]},{EARLY}", f"{TWIN[3:]},{LATE}"),
        "remove the rows",
        times(f"{MIA[3:]},{EARLY}"),
    ),
    "no time of day": Case(
        times("Mia,2026-11-02"), "write the time", times("Mia,2026-11-02 12:00+01:00")
    ),
    "names no time zone": Case(
        times("Mia,2026-11-02 23:30", rules=NO_ZONE), "set your zone", times("Mia,2026-11-02 23:30")
    ),
    "without an exact time": Case(
        times(f"Mia,{LATE},Friday"), "time of day", times(f"Mia,{LATE},{EXTENDED}")
    ),
    "matches several students": Case(
        TWINS | times(f"{MIA[3:]},{LATE}", f"Mia,-,{EXTENDED}", rules=ONLY_LATE),
        "folder's full name",
        times(f"{MIA[3:]},{LATE}", f"{MIA[3:]},-,{EXTENDED}", rules=ONLY_LATE),
    ),
    "the late row Mya": Case(earlier(f"Mya,{LATE}"), "the time -", earlier(f"Mya,{LATE}", "Mia,-")),
    "lacks the extensions": Case(
        UNSEEN,
        'extensions = "FILE.csv"',
        earlier(f"Mia,{LATE}", more=SAVED)
        | sheet(GRANTED.replace("Participant 1", "Participant 9"), file="saved.csv"),
    ),
    "was late in": Case(
        UNSEEN, "its `times` file", earlier(f"Mia,{LATE}", more='extensions = "old.csv"\n'), "6"
    ),
    "a group's": Case(
        sheet("Participant 5,Eva,m@x.org,10,,,Mia"), "each member", {MIA: None, BY_EMAIL: RIGHT}
    ),
    "matches no student": Case(
        sheet("Participant 5,Mia,m@x.org,10"), "email address", {MIA: None, BY_EMAIL: RIGHT}
    ),
    "matches 2 rows": Case(
        NAMED | sheet(ROW, "Participant 2,Mia,n@x.org,10"), "email", {"in": None, BY_EMAIL: RIGHT}
    ),
    "2 rows of the worksheet": Case(sheet(ROW, ROW), "delete any repeated row", sheet(ROW)),
    "the same row": Case(sheet(ROW) | {BY_EMAIL: RIGHT}, "keep one", {MIA: None}),
    "participant ID of": Case(
        sheet("Participant 1,Tom,t@x.org,10"), "worksheet of this assignment", sheet(ROW)
    ),
    "has resubmitted": Case(
        sheet(f"{ROW},5,Submitted - Released,,{LATE},{EARLY}"),
        "empty the mark",
        sheet(f"{ROW},,Submitted - Released,,{LATE},{EARLY}"),
    ),
    "which is 2026-11-02T22:59:00 in Europe/Berlin": Case(
        times("Mia,2026-11-02 23:30", rules=SUMMER),
        "without an offset",
        times("Mia,2026-11-02 23:30"),
    ),
    "`due` is 2026-11-02T23:59:00+02:00": Case(
        earlier() | times("Mia,2026-11-02 23:30", rules=SUMMER, name="old"),
        "without an offset",
        earlier("Mia,2026-11-02 23:30"),
    ),
    "the late days differ": Case(
        times() | sheet(f"{ROW},,,,{EARLY}", file="course.csv") | sheet(f"{ROW},,,,{LATE}"),
        "update `times`",
        sheet(f"{ROW},,,,{LATE}", file="course.csv"),
        "6",
    ),
    "differ: 0 according to": Case(
        times() | sheet(f"{GRANTED},,{LATE}", file="course.csv") | sheet(f"{ROW},,,,{LATE}"),
        "update `times`",
        sheet(f"{ROW},,,,{LATE}", file="course.csv"),
        "6",
    ),
    "the status `Reopened`": Case(
        sheet(f"{ROW},,Reopened"), "download all submissions", sheet(f"{ROW},,Submitted")
    ),
    "attempt was reopened": Case(
        earlier() | sheet(f"{ROW},,Reopened,,{LATE}", file="old.csv"),
        "empty the status",
        sheet(f"{ROW},,,,{EARLY}", file="old.csv"),
    ),
    "an exact time: `2026-10-25": Case(
        times(f"Mia,{LATE},2026-10-25 02:30"), "time of day", times(f"Mia,{LATE},{EXTENDED}")
    ),
    "not a hidden test": Case(
        {"course.toml": f'hidden = "h"\n{ITEM}', f"h/a/{EASY.id}/test.cpp": ""},
        "remove it",
        {"h/a": None},
    ),
}


@pytest.fixture
def folder(tmp_path: Path) -> Path:
    put(tmp_path / WORK, RIGHT)
    put(tmp_path / "course.toml", ITEM)
    return tmp_path


def withheld(folder: Path, changes: Files, *by_hand: str) -> list[dict[str, str]]:
    """Changes the files, grades, and returns the withheld rows of review.csv."""
    for name, text in changes.items():
        if text is not None:
            put(folder / name, text)
        elif (folder / name).is_dir():
            shutil.rmtree(folder / name)
        else:
            (folder / name).unlink()
    moodle, rules = next(folder.glob("sheet.csv"), None), folder / "course.toml"
    assert batch.run(folder / "in", [], rules, folder / "out", 1, moodle=moodle, by_hand=by_hand)
    return [row for row in table(folder, "review.csv") if row["mark"]]


@pytest.mark.parametrize("problem", CASES)
def test_the_named_step_releases_the_mark(folder: Path, problem: str) -> None:
    case = CASES[problem]
    rows = withheld(folder, case.cause)
    assert any(problem in row["problem"] and case.advice in row["what to do"] for row in rows), rows
    assert not withheld(folder, case.step)
    assert table(folder, "grades.csv")[0]["points"] == case.points
    if (folder / "sheet.csv").exists():
        assert table(folder, "moodle.csv")[0]["Grade"] == case.points


def test_files_that_arrived_before_the_upload_are_withheld_until_the_next_download(
    folder: Path,
) -> None:
    time.sleep(0.05)  # the times of files lag behind the clock by some milliseconds
    (row,) = withheld(folder, sheet(f"{ROW},,Submitted,,{datetime.now(UTC)}"))
    assert "downloaded before the upload" in row["problem"]
    time.sleep(0.05)
    put(folder / WORK, RIGHT)
    os.utime(folder / WORK, (0, 0))  # as unpacking may do
    assert not withheld(folder, {})


def test_an_unsaved_extension_is_listed_if_either_reading_of_due_needs_it(folder: Path) -> None:
    rules = RULES.replace("23:59:00", "23:59:00+00:00") + "late_budget = 2\n"
    assert not withheld(folder, times("Mia,2026-11-03 00:30", rules=rules) | sheet(GRANTED))
    assert "later sheets cannot see" in table(folder, "review.csv")[0]["problem"]


def test_a_teachers_own_time_counts_and_is_listed(folder: Path) -> None:
    assert not withheld(folder, times(f"Mia,{EARLY}") | sheet(f"{ROW},,Submitted,,{LATE}"))
    assert "late days differ" in table(folder, "review.csv")[0]["problem"]
    assert table(folder, "moodle.csv")[0]["Grade"] == "10"


@pytest.mark.parametrize("rules, count", [(SUMMER, 1), (SUMMER.replace("+02", "+01"), 0)])
def test_handouts_and_autograders_get_a_warning_about_an_offset(
    folder: Path, rules: str, count: int
) -> None:
    put(folder / "course.toml", rules + ITEM)
    assert len(lateness.offset_concerns(course.load(folder / "course.toml", {}))) == count


def test_a_mark_by_hand_reaches_the_table_the_feedback_and_moodle(folder: Path) -> None:
    (row,) = withheld(folder, {MIA: None, f"{MIA}/photo.png": ""} | sheet(ROW))
    assert not withheld(folder, {}, *shlex.split(row["what to do"].split("--mark")[1][:-1]))
    assert not withheld(folder, {}, "mia = 7,5")
    assert table(folder, "grades.csv")[0]["points"] == "7.5"
    assert json.loads(next(folder.glob("out/*.json")).read_text())["score"] == 7.5
    (upload,) = table(folder, "moodle.csv")
    assert upload["Grade"] == "7.5" and "teacher's mark 7.5" in upload["Feedback comments"]


@pytest.mark.parametrize(
    "rules, penalty",
    [
        (RULES, "40 %"),
        (f"{RULES}free_days = 1\n", "20 %"),
        (f"{RULES}late_budget = 2\n", ""),
    ],
)
def test_a_row_shows_the_late_days_and_their_penalty(
    folder: Path, rules: str, penalty: str
) -> None:
    (row,) = withheld(folder, CASES["may be the answer"].cause | times(f"Mia,{LATE}", rules=rules))
    assert (row["days late"], row["late penalty"]) == ("2", penalty)
    assert (f"after the late penalty of {penalty}" in row["what to do"]) == bool(penalty)
    assert table(folder, "grades.csv")[0]["days late"] == "2"


def test_a_penalty_for_only_some_exercises_names_them(folder: Path) -> None:
    changes = CASES["may be the answer"].cause | times(f"Mia,{LATE}")
    later = '[[exercise]]\nid = "v3-api/may-it-be-sent-again"\ndue = 2026-11-09T12:00:00\n'
    (row,) = withheld(folder, changes | {"course.toml": f"{changes['course.toml']}{later}"})
    assert row["late penalty"] == f"40 % in {EASY.id}"


def problems(folder: Path, changes: Files, *by_hand: str) -> list[str]:
    assert not withheld(folder, changes, *by_hand)
    return [row["problem"] for row in table(folder, "review.csv")]


@pytest.mark.parametrize("newer, earned", [(RIGHT, 10), ("another wrong answer", 0)])
def test_a_mark_by_hand_is_listed_from_the_run_in_which_it_hides_newer_work(
    folder: Path, newer: str, earned: int
) -> None:
    for _ in range(2):
        assert not problems(folder, {WORK: "wrong"}, "Mia=5")
    row = f"has newer work: the work in the folder earns {earned} points, but --mark sets 5"
    for _ in range(2):
        assert problems(folder, {WORK: newer}, "Mia=5") == [row]
    assert table(folder, "grades.csv")[0]["points"] == "5"
    assert not problems(folder, {}, "Mia=10")


def test_without_an_earlier_run_the_points_or_moodle_reveal_hidden_work(folder: Path) -> None:
    assert problems(folder, {}, "Mia=5") == [
        "the work in the folder earns 10 points, but --mark sets 5"
    ]
    resubmitted = sheet(f"{ROW},5,Submitted - Graded - resubmitted")
    (problem, *_) = problems(folder, {"out": None, WORK: "wrong"} | resubmitted, "Mia=5")
    assert problem.startswith("has newer work: the work in the folder earns 0 points")


def test_the_mark_that_moodle_keeps_is_in_the_row_of_its_cause(folder: Path) -> None:
    withheld(folder, CASES["may be the answer"].cause | sheet(f"{ROW},5,Submitted - Graded"))
    (row,) = table(folder, "review.csv")
    assert row["problem"].endswith("the worksheet's mark 5 for Participant 1 Mia is kept")


def test_a_mark_by_hand_never_goes_into_another_students_row(folder: Path) -> None:
    (row,) = withheld(folder, CASES["participant ID of"].cause, "Mia=5")
    assert "--mark" not in row["what to do"] and not table(folder, "moodle.csv")


@pytest.mark.parametrize("options", ["Mia", "Mia=-1", "Mia=11", "Mya=1", "Mia=1 mia=2"])
def test_an_invalid_mark_by_hand_is_rejected(folder: Path, options: str) -> None:
    with pytest.raises(Refusal, match="--mark"):
        withheld(folder, {}, *options.split())


@pytest.mark.parametrize(
    "changes",
    [
        UNSEEN | times(f"Mia,{EARLY}", rules=BUDGET),
        UNSEEN | earlier(f"Mia,{EARLY}"),
        UNSEEN | earlier(f"Mia,{LATE}", rules=BUDGET.replace("budget = 2", "budget = 4")),
        UNSEEN | {WORK: STARTER},
        times(f"Mia,{LATE},Friday", rules=f"{RULES}free_days = 2\n"),
        times("Mia,2026-11-02", rules=f"{RULES}free_days = 1\n"),
        times() | {WORK: STARTER},
        times(f"Mia,{LATE},Friday", rules=STRICT) | {WORK: STARTER},
    ],
)
def test_a_doubt_that_cannot_change_the_mark_withholds_nothing(
    folder: Path, changes: Files
) -> None:
    assert not withheld(folder, changes)


def test_an_extension_that_later_sheets_cannot_see_is_listed(folder: Path) -> None:
    for key, count in (("", 1), ('extensions = "sheet.csv"\n', 0)):
        rules = f"{RULES}late_budget = 2\n{key}"
        assert not withheld(folder, times(f"Mia,{LATE}", rules=rules) | sheet(GRANTED))
        assert len(table(folder, "review.csv")) == count


@pytest.mark.parametrize(
    "changes, message",
    [
        ({"old.toml": RULES + ITEM}, "an `earlier` sheet needs `times` — save"),
        (earlier(more='extensions = "sheet.csv"\n'), "the sheet that is being graded"),
        (earlier(more='extensions = "old.toml"\n'), "not a table of extensions"),
        (earlier(more=SAVED) | {"saved.csv": f"submission,time\nMia,{EXTENDED}"}, "and due"),
    ],
)
def test_an_earlier_sheet_needs_its_own_tables(folder: Path, changes: Files, message: str) -> None:
    with pytest.raises(Refusal, match=message):
        withheld(folder, UNSEEN | changes)


def test_a_resubmission_between_download_and_upload_is_listed(folder: Path) -> None:
    withheld(folder, {"course.toml": RULES + ITEM} | sheet(f"{ROW},,Submitted,,{EARLY}"))
    comment = as_text(table(folder, "moodle.csv")[0]["Feedback comments"])
    withheld(folder, sheet(f'{ROW},10,Submitted - Graded,,{LATE},{EXTENDED},"{comment}"'))
    assert "no sign of new work" in table(folder, "review.csv")[0]["problem"]


@pytest.mark.parametrize(
    "changes",
    [
        UNSEEN | {"old.csv": f"Identifier,Last modified (submission)\nMia,{LATE}"},
        earlier(f"Mia,{LATE}") | sheet(f"{ROW},,Submitted,,{LATE}", file="course.csv"),
    ],
    ids=["a worksheet without Status", "a worksheet as times, without --moodle"],
)
def test_other_tables_can_lack_an_earlier_extension(folder: Path, changes: Files) -> None:
    (row,) = withheld(folder, changes)
    assert "lacks the extensions" in row["problem"]


@pytest.mark.parametrize(
    "changes", [times(f"Mia,{LATE}", rules=RULES + SAVED), earlier(f"Mia,{LATE}", more=SAVED)]
)
def test_an_extension_with_a_misspelt_name_is_listed(folder: Path, changes: Files) -> None:
    withheld(folder, changes | {"saved.csv": f"submission,due\nMya,{EXTENDED}"})
    (row,) = table(folder, "review.csv")
    assert "extension of Mya" in row["problem"]
    withheld(folder, {"saved.csv": f"submission,due\nMia,{EXTENDED}"})
    assert not table(folder, "review.csv") and table(folder, "grades.csv")[0]["points"] == "10"


@pytest.mark.parametrize("day, matters", [("2026-11-02", False), ("2026-11-03", True)])
def test_an_ambiguous_time_is_judged_with_the_remaining_budget(
    folder: Path, day: str, matters: bool
) -> None:
    one_day_left = earlier(f"Mia,{EARLY}", "Mia,2026-11-03 12:00")
    changes = one_day_left | times(f"Mia,{day}", rules=BUDGET.replace(RULES, STRICT))
    assert bool(withheld(folder, changes)) == matters


@pytest.mark.parametrize(
    "changes",
    [
        {},
        {WORK: STARTER} | sheet(f"{ROW},0,Submitted - Graded - resubmitted"),
        {WORK: RIGHT.replace("committed 10", "committed 12")}
        | times(f"Mia,{LATE},Friday", rules=f"{STRICT}partial = true\n"),
    ],
)
def test_a_zero_that_an_extension_could_raise_is_withheld(folder: Path, changes: Files) -> None:
    assert withheld(folder, times(f"Mia,{LATE},Friday", rules=STRICT) | changes)
