"""`./book exam DIR`: writes a question sheet, and an answer sheet with the rubrics.

The seed selects the questions, and renumbers the nodes and entries of their scenarios. The real
Raft core then runs the renumbered scenarios to produce the answers.
"""

import random
from collections.abc import Sequence
from pathlib import Path

from book.common import terminal
from book.common.paths import shown
from book.common.refusal import Refusal
from book.scenes import scenario_files
from book.teaching import exam, notation, variants
from book.teaching.exam import Question, Run
from weave import story
from weave.errors import WeaveError, did_you_mean

SHEETS = ("questions.txt", "answers.txt")
TASK = "Give the reason for each answer, because the reasons earn points as well."
RUNS = (
    "An indented listing is a run of a simulated cluster: its directives are executed in order, and"
    "\nits output is not shown. A line that starts with # is a comment. Nothing happens in a run"
    "\nunless a directive causes it."
)
# A question that contains this phrase asks for a scenario, so its sheet must explain every
# directive.
SCENARIO_TASK = "interaction test"


def write(
    directory: Path, names: list[str], seed: int, count: int, chapters: Sequence[str] = ()
) -> None:
    """Writes both sheets to `directory`, which must be new or empty."""
    if directory.exists() and (not directory.is_dir() or any(directory.iterdir())):
        raise Refusal(f"{shown(directory)} is not empty", "name a new directory")
    questions = chosen(about(exam.questions(), chapters), names, seed, count)
    player = None
    if any(question.run for question in questions):
        with terminal.Step("Building the scenario runner") as step:
            player = scenario_files.build_player(on_progress=step.at)
    question_texts, answer_texts, runs = [], [], []
    for number, question in enumerate(questions, 1):
        renaming: variants.Names = {}
        run = question.run
        if run and player:
            renaming = variants.numbers(run.text, seed)
            run = Run(
                scenario_files.with_actual_output(player, variants.scenario(run.text, renaming))
            )
            runs.append(run.prompt)
        head = f"{number}. ({sum(question.points)} points)"
        question_texts.append(f"{head}\n\n{_question_text(question, run, renaming)}")
        answer_texts.append(f"{head} {question.name}\n\n{_answer_text(question, run, renaming)}")
    directory.mkdir(parents=True, exist_ok=True)
    points = sum(sum(question.points) for question in questions)
    counted = f"{len(questions)} question{'s' * (len(questions) > 1)}"
    title = f"{counted}, {points} points, sheet {seed}"
    headers = (f"{title}\n\n{instructions(questions, runs)}", title)
    for name, header, parts in zip(SHEETS, headers, (question_texts, answer_texts)):
        (directory / name).write_text(f"{header}\n\n\n" + "\n\n".join(parts), encoding="utf-8")
    terminal.line(f"Wrote {counted} worth {points} points to {shown(directory)}.")


def instructions(questions: Sequence[Question], runs: Sequence[str]) -> str:
    """The task, and a key to the directives that the questions show or ask for."""
    used = list(runs)
    if any(SCENARIO_TASK in " ".join(question.prompt) for question in questions):
        used += [
            f"add-nodes {example}" if "=" in example else example for example in notation.DIRECTIVES
        ]
    return "\n\n".join(filter(None, [TASK, RUNS if runs else "", notation.key("\n".join(used))]))


def about(every: list[Question], chapters: Sequence[str]) -> list[Question]:
    """Returns the questions that need only these chapters, or all questions if no chapter is
    named."""
    try:
        slugs = {story.load().chapter(name).slug for name in chapters}
    except WeaveError as error:
        raise Refusal(error.message, error.mend) from None
    return [question for question in every if not slugs or slugs.issuperset(question.chapters)]


def chosen(every: list[Question], names: list[str], seed: int, count: int) -> list[Question]:
    """Returns the named questions, or draws `count` questions of which a third have a scenario.
    Drawn questions keep the question bank's order, and their total points do not depend on the
    seed."""
    known = {question.name: question for question in every}
    for name in names:
        if name not in known:
            raise Refusal(f"there is no question {name}", did_you_mean(name, known))
    if names:
        return [known[name] for name in dict.fromkeys(names)]
    draw = random.Random(seed)
    runs = [question for question in every if question.run]
    others = [question for question in every if not question.run]
    if count > len(every):
        raise Refusal(
            f"only {len(every)} questions are available",
            "use a lower --count, or add more chapters",
        )
    n_runs = min(max(round(count / 3), count - len(others)), len(runs))
    total = _typical_points(runs, n_runs) + _typical_points(others, count - n_runs)
    while True:  # ends soon, because the total is attainable and close to the average
        drawn = draw.sample(runs, n_runs) + draw.sample(others, count - n_runs)
        if sum(sum(question.points) for question in drawn) == total:
            return sorted(drawn, key=every.index)


def _typical_points(pool: list[Question], count: int) -> int:
    """The points of `count` questions that are evenly spaced in the pool, sorted by points."""
    points = sorted(sum(question.points) for question in pool)
    return sum(points[(2 * at + 1) * len(points) // (2 * count)] for at in range(count))


def _question_text(question: Question, run: Run | None, new: variants.Names) -> str:
    text = variants.words(notation.plain("\n".join(question.prompt)), new)
    return text + (f"\n{_indented(run.prompt)}\n" if run else "")


def _answer_text(question: Question, run: Run | None, new: variants.Names) -> str:
    chapters = ", ".join(story.load().chapter(slug).title for slug in question.chapters)
    output = f"{_indented(run.answer)}\n\n" if run else ""
    rubric = "".join(
        f"  {points}  {variants.words(notation.plain(item), new)}"
        for item, points in zip(question.rubric, question.points)
    )
    return f"{chapters}\n\n{output}{rubric}"


def _indented(text: str) -> str:
    return "\n".join(f"    {line}".rstrip() for line in text.splitlines())
