"""Grades in the formats of other platforms."""

import pytest

from book.exercises import github, grading, model
from book.exercises.grades import Grade
from book.tests import formats

EASY = model.find("majorities/bars-and-blanks")
HARD = model.find("majorities/four-wrong-quorums")


@pytest.fixture
def grades():
    return [
        Grade(EASY, "bars", True, True, "✓ all 9 lines", 0.25),
        Grade(
            HARD, "kill", False, True, "✗ 50 % survive\nmend it", 3.5, course_points=4, share=0.5
        ),
        Grade(
            HARD,
            "kill (hidden tests)",
            False,
            False,
            "not started",
            0.0,
            hidden=True,
            course_points=6,
        ),
    ]


def test_the_results_match_gradescopes_schema(grades):
    data = formats.gradescope(grading.gradescope(grades, extra_data={"judged": "x"}))
    assert data["score"] == 12 == sum(test["score"] for test in data["tests"])
    assert [test["max_score"] for test in data["tests"]] == [10, 4, 6]


TABLE = """### 12 of 20 points

| exercise | points | of |
| --- | --: | --: |
| bars | 10 | 10 |
| kill | 2 | 4 |
| kill (hidden tests) | 0 | 6 |
"""


def test_an_annotation_names_the_file_that_a_student_edits(grades):
    (line,) = github.annotations_for(grades, "sheet/").splitlines()
    assert line == (
        "::error file=sheet/majorities/four-wrong-quorums/answer.cpp,"
        "title=majorities/four-wrong-quorums::✗ 50 %25 survive%0Amend it"
    )


def test_the_summary_of_a_workflow_run_has_the_points(grades, tmp_path, monkeypatch, capsys):
    monkeypatch.setenv("GITHUB_STEP_SUMMARY", str(tmp_path / "page.md"))
    grading.tell_github(grades, None)
    assert (tmp_path / "page.md").read_text() == TABLE
    assert "12 of 20 points" in capsys.readouterr().out
