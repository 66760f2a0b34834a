"""`./book exam DIR`: a sheet of questions, and another one with what earns points.

The seed draws the questions, and gives the nodes and entries of their conversations new numbers.
What these nodes say, the real core is asked anew.
"""

from __future__ import annotations

import random
from collections.abc import Sequence
from pathlib import Path

from book.common import terminal
from book.common.paths import shown
from book.common.refusal import Refusal
from book.scenes import scenario_files
from book.teaching import exam, variants
from book.teaching.exam import Question, Run
from weave import story
from weave.errors import WeaveError, did_you_mean
from weave.pages import rst

SHEETS = ("questions.txt", "answers.txt")


def write(
    directory: Path, names: list[str], seed: int, count: int, chapters: Sequence[str] = ()
) -> None:
    """Both sheets, in a new directory or an empty one."""
    if directory.exists() and (not directory.is_dir() or any(directory.iterdir())):
        raise Refusal(f"{shown(directory)} is not empty", "name a new directory")
    questions = chosen(about(exam.questions(), chapters), names, seed, count)
    player = None
    if any(question.run for question in questions):
        with terminal.Step("Building the scenario runner") as step:
            player = scenario_files.build_player(tell=step.at)
    asked, answered = [], []
    for number, question in enumerate(questions, 1):
        new: variants.Names = {}
        run = question.run
        if run and player:
            new = variants.numbers(run.text, seed)
            run = Run(scenario_files.answered(player, variants.conversation(run.text, new)))
        head = f"{number}. ({sum(question.points)} points)"
        asked.append(f"{head}\n\n{_asked(question, run, new)}")
        answered.append(f"{head} {question.name}\n\n{_answered(question, run, new)}")
    directory.mkdir(parents=True, exist_ok=True)
    points = sum(sum(question.points) for question in questions)
    for name, parts in zip(SHEETS, (asked, answered)):
        text = f"{len(questions)} questions, {points} points, sheet {seed}\n\n\n"
        (directory / name).write_text(text + "\n\n".join(parts), encoding="utf-8")
    terminal.line(f"Wrote {len(questions)} questions worth {points} points to {shown(directory)}.")


def about(every: list[Question], chapters: Sequence[str]) -> list[Question]:
    """Those that need no other chapters than these; all, if none is named."""
    try:
        slugs = {story.load().chapter(name).slug for name in chapters}
    except WeaveError as error:
        raise Refusal(error.message, error.mend) from None
    return [question for question in every if not slugs or slugs.issuperset(question.chapters)]


def chosen(every: list[Question], names: list[str], seed: int, count: int) -> list[Question]:
    """Those that are named; or so many, of which a third are about runs. In the bank's order."""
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
    played = min(max(round(count / 3), count - len(others)), len(runs))
    drawn = draw.sample(runs, played) + draw.sample(others, count - played)
    return sorted(drawn, key=every.index)


def _asked(question: Question, run: Run | None, new: variants.Names) -> str:
    text = variants.words(rst.plain("\n".join(question.asked)), new)
    return text + (f"\n{_indented(run.asked)}\n" if run else "")


def _answered(question: Question, run: Run | None, new: variants.Names) -> str:
    chapters = ", ".join(story.load().chapter(slug).title for slug in question.chapters)
    said = f"{_indented(run.answer)}\n\n" if run else ""
    rubric = "".join(
        f"  {points}  {variants.words(rst.plain(item), new)}"
        for item, points in zip(question.rubric, question.points)
    )
    return f"{chapters}\n\n{said}{rubric}"


def _indented(text: str) -> str:
    return "\n".join(f"    {line}".rstrip() for line in text.splitlines())
