"""`variants = 2`, and the credit for an answer to another seed's variant.

The check `variants` runs the variants of every program and every composition.
"""

import re
from pathlib import Path

import pytest

from book.checks import variants
from book.common.paths import ROOT
from book.common.refusal import Refusal
from book.exercises import model, solutions, workspace
from book.exercises.grades import Grade
from book.grading import (
    batch,
    course,
    credit,
    inputs,
    marks,
    plans,
    program_variant,
    sandbox,
    variant,
)
from book.grading.submissions import Submission
from book.teaching import syllabus

EVERY = model.load_all()
PROGRAMS = [each for each in EVERY if each.kind == "predict" and not each.plays]
PROGRAM, SCENARIO = "majorities/bars-and-blanks", "handing-over/the-late-word"
COMPOSE = "what-is-committed/three-have-it"


def answer_of(name: str, seed: int, version: int) -> str:
    return solutions.solution(variant.for_seed(model.find(name, EVERY), seed, version))[
        "answer.txt"
    ]


def graded(folder: Path, name: str, version: int, *answers: str) -> list[Grade]:
    """The grade of each answer in a course with seed 2027 and partial credit."""
    rules = f'seed = 2027\nvariants = {version}\npartial = true\n[[exercise]]\nid = "{name}"\n'
    (folder / "course.toml").write_text(rules, encoding="utf-8")
    loaded, box = course.load(folder / "course.toml"), sandbox.find()
    programs, grades = batch.prepare(loaded, box), []
    for answer in answers:
        workspace.write(folder / "anna" / name, {"answer.txt": answer})
        grades += marks.grade(Submission("anna", folder / "anna"), loaded, programs, box)
    return grades


def test_every_program_has_a_recipe() -> None:
    assert inputs.RECIPES.keys() == {each.id for each in PROGRAMS}


@pytest.mark.parametrize("exercise", PROGRAMS, ids=lambda each: each.id)
def test_a_recipe_is_repeatable_and_gives_each_year_its_own_program(
    exercise: model.Exercise,
) -> None:
    seeds = [*range(2020, 2040), 2027]
    programs = [program_variant.edited_texts(exercise, seed).files["program.cpp"] for seed in seeds]
    assert len({*programs, exercise.text("program.cpp")}) == 21


@pytest.mark.parametrize(
    "name, version", [(SCENARIO, 1), (COMPOSE, 1), (SCENARIO, 2), (COMPOSE, 2), (PROGRAM, 2)]
)
def test_another_years_answer_earns_nothing(tmp_path: Path, name: str, version: int) -> None:
    years = (0, 2025, 2026) if version == 1 else (0, 2024, 2026)
    answers = [answer_of(name, year, version) for year in (2027, *years)]
    right, *old = graded(tmp_path, name, version, *answers)
    assert right.passed
    assert [(grade.score, credit.OTHER_VARIANT in grade.output) for grade in old] == [(0, True)] * 3


def test_one_wrong_line_keeps_partial_credit_and_the_feedback_explains_it(tmp_path: Path) -> None:
    answer = re.sub(r"committed \d+", "committed 1", answer_of(PROGRAM, 2027, 2), count=1)
    (grade,) = graded(tmp_path, PROGRAM, 2, answer)
    found = re.search(r"Partial credit: (\d+) of the (\d+) lines", grade.output)
    assert found and int(found[1]) == int(found[2]) - 1
    assert grade.share == int(found[1]) / int(found[2])


def test_the_padding_after_a_blank_does_not_reveal_the_length_of_a_bar() -> None:
    starter = variant.for_seed(model.find(PROGRAM, EVERY), 2027, 2).text("answer.txt")
    rows = re.findall(r"^__ +\d+ +\(id=", starter, re.MULTILINE)
    assert len(rows) > 10 and len(set(map(len, rows))) == 1


def test_lines_that_no_seed_changes_earn_nothing(tmp_path: Path) -> None:
    starter = variant.for_seed(model.find(SCENARIO, EVERY), 2027, 2).text("answer.txt")
    copied = starter.replace("\n__\n", "\nraft proposal dropped\n", 2)
    (grade,) = graded(tmp_path, SCENARIO, 2, copied)
    assert copied != starter and grade.score == 0


def test_a_composition_that_breaks_only_a_rule_of_the_starter_loses_points(tmp_path: Path) -> None:
    (grade,) = graded(
        tmp_path, COMPOSE, 2, answer_of(COMPOSE, 2027, 2) + "\nlog-level none\n----\n"
    )
    assert not grade.passed and 0 < grade.share < 1


def test_a_composition_needs_the_index_of_its_seed() -> None:
    assert variants.composition_problem(model.find(COMPOSE, EVERY)) == ""


def test_the_page_lists_the_compositions_that_do_not_vary() -> None:
    page = (ROOT / "docs" / "teaching" / "grading.rst").read_text(encoding="utf-8")
    section = page.partition("Exercises that do not vary\n")[2].partition("Partial credit for")[0]
    unvaried = {e.id for e in EVERY if e.kind == "compose" and not e.expects and not e.task}
    assert set(re.findall(r"^\* ``(.+)``", section, re.MULTILINE)) == unvaried
    for name in re.findall(r"``([\w-]+/[\w-]+)``", section):
        exercise = model.find(name, EVERY)
        assert variant.for_seed(exercise, 2027) is exercise
        assert (variant.for_seed(exercise, 2027, 2) is exercise) == (name in unvaried)


def test_a_new_course_opts_in_and_an_old_course_does_not(tmp_path: Path) -> None:
    files = plans.files("three-weeks", syllabus.named()["three-weeks"])
    assert all("\nvariants = 2\n" in text for text in files.values())
    file = tmp_path / "course.toml"
    file.write_text(f'seed = 2027\n[[exercise]]\nid = "{PROGRAM}"\n', encoding="utf-8")
    assert course.load(file).items[0].exercise == model.find(PROGRAM, EVERY)
    file.write_text(f'variants = 3\n[[exercise]]\nid = "{PROGRAM}"\n', encoding="utf-8")
    with pytest.raises(Refusal, match="`variants` is 3 — write 1 or 2"):
        course.load(file)
