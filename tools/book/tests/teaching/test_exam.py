"""Tests the exam question bank, the validation of questions, renumbering, and the sheets."""

import re
from pathlib import Path

import pytest

from book.common.refusal import Refusal
from book.teaching import exam, notation, paper, variants

QUESTIONS = exam.questions()


def test_there_are_sixty_questions_and_a_third_are_about_runs():
    assert len(QUESTIONS) >= 60
    assert 3 * sum(question.run is not None for question in QUESTIONS) >= len(QUESTIONS)


def test_no_question_is_a_self_check():
    prompts = {" ".join(" ".join(question.prompt).split()).lower() for question in QUESTIONS}
    for page in sorted((exam.ROOT / "chapters").glob("*.rst")):
        checks = re.findall(r"^\.\. question:: (.+\n(?:   .+\n)*)", page.read_text("utf-8"), re.M)
        for check in checks:
            assert not any(" ".join(check.split()).lower() in text for text in prompts), check


@pytest.mark.parametrize(
    "chapters, content, message",
    [
        ("", ["Why?", "", "* because (1)"], "belongs to no chapter"),
        ("lgo", ["Why?", "", "* because (1)"], "names the unknown chapter lgo — did you mean log"),
        ("log", ["Why?"], "lacks a question or a grading rubric"),
        ("log", ["* because (1)"], "lacks a question or a grading rubric"),
        ("log", ["Why?", "", "* because"], "`because` has no points"),
        ("log", ["Why?", "", "* because (0)"], "has no points"),
    ],
)
def test_a_question_that_lacks_something_is_refused(chapters, content, message):
    with pytest.raises(Refusal, match=f"^page.rst:1: .*{message}"):
        exam.question("why", chapters, content, "page.rst:1")


def test_a_run_is_shown_without_its_output():
    for question in filter(lambda question: question.run, QUESTIONS):
        assert "State" not in question.run.prompt and "log-level" not in question.run.prompt
        assert question.run.answer


def test_only_numbers_of_nodes_are_renamed():
    new = {"1": "3", "2": "1", "3": "2"}
    old = "\n".join(
        [
            "add-nodes 3 voters=(1,2) learners=(3) index=10",
            "propose 1 2",
            "deliver-msgs 1 drop=(2,3) type=MsgApp",
            "compact 2 12",
            "v3 r1",
            "# Node 1 has 2 entries, nodes 2 and 3 have none.",
        ]
    )
    assert variants.scenario(old, new).splitlines() == [
        "add-nodes 3 voters=(1,3) learners=(2) index=10",
        "propose 3 2",
        "deliver-msgs 3 drop=(1,2) type=MsgApp",
        "compact 1 12",
        "v2 r3",
        "# Node 3 has 2 entries, nodes 1 and 2 have none.",
    ]


def test_a_seed_draws_the_same_questions_again():
    drawn = [question.name for question in paper.chosen(QUESTIONS, [], 7, 9)]
    assert drawn == [question.name for question in paper.chosen(QUESTIONS, [], 7, 9)]
    assert drawn != [question.name for question in paper.chosen(QUESTIONS, [], 8, 9)]
    assert len(drawn) == 9


def test_an_unknown_question_a_large_count_and_a_used_directory_are_rejected(tmp_path):
    with pytest.raises(Refusal, match="there is no question one-mor — did you mean one-more"):
        paper.chosen(QUESTIONS, ["one-mor"], 1, 1)
    with pytest.raises(Refusal, match="use a lower --count"):
        paper.chosen(QUESTIONS, [], 1, 1000)
    (tmp_path / "mine").write_text("")
    with pytest.raises(Refusal, match="is not empty"):
        paper.write(tmp_path, [], 1, 1)
    assert [path.name for path in tmp_path.iterdir()] == ["mine"]


def test_an_exam_asks_about_the_chapters_that_were_taught():
    taught = paper.about(QUESTIONS, ["elections", "log"])
    assert {slug for q in paper.chosen(taught, [], 3, len(taught)) for slug in q.chapters} == {
        "elections",
        "log",
    }
    with pytest.raises(Refusal, match="there is no chapter lgo — did you mean log"):
        paper.about(QUESTIONS, ["lgo"])


def test_800_seeds_give_800_different_variants():
    text = next(question.run.text for question in QUESTIONS if question.run)
    sheets = {variants.scenario(text, variants.numbers(text, seed)) for seed in range(1, 801)}
    assert len(sheets) == 800


@pytest.mark.parametrize("chapters", [[], ["elections", "log", "replication", "majorities"]])
def test_every_seed_gives_the_same_total(chapters: list[str]) -> None:
    pool = paper.about(QUESTIONS, chapters)
    for count in (1, 2, 4, 6, len(pool) - 1):
        sheets = [paper.chosen(pool, [], seed, count) for seed in range(60)]
        assert len({sum(sum(each.points) for each in sheet) for sheet in sheets}) == 1
        assert len({tuple(sheet) for sheet in sheets}) > 1


def test_the_key_explains_every_directive_and_option_of_a_run() -> None:
    for question in QUESTIONS:
        if run := question.run:
            words = re.findall(r"^[a-z-]+|[\w-]+=", run.prompt, re.MULTILINE)
            key = paper.instructions([question], [run.prompt])
            assert {word for word in words if f"\n  {word}" not in key} == set()


def test_a_question_that_asks_for_a_run_comes_with_the_directives() -> None:
    key = paper.instructions(paper.chosen(QUESTIONS, ["eight-lines"], 1, 1), [])
    assert all(f"\n  {example}  " in key for example in notation.DIRECTIVES)


def test_a_sheet_of_one_question_has_no_markup(tmp_path: Path) -> None:
    paper.write(tmp_path, ["subtract-ten"], 1, 1)
    sheet = (tmp_path / "questions.txt").read_text(encoding="utf-8")
    assert sheet.startswith("1 question, 4 points")
    assert "the request subtract ten from my account." in sheet and "Notation" not in sheet
