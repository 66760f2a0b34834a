"""`./book course NAME DIR`: turns a syllabus into course files for handing out and grading."""

from __future__ import annotations

import json
from itertools import count
from pathlib import Path

from book.common import terminal
from book.common.paths import shown, typed
from book.common.refusal import Refusal
from book.cpp.stage_trees import require_empty
from book.exercises import model, workspace
from book.exercises.model import Exercise
from book.grading import handout
from book.teaching import milestones, syllabus
from book.teaching.syllabus import Syllabus
from weave.errors import did_you_mean

RULES = """partial = true
variants = 2
# seed = 2027
# due = 2027-01-31T23:59:00+01:00
# times = "times.csv"
# zone = "Europe/Berlin"
# late_loss = 20
"""
PROJECT_RULES = "minutes = 40  # the autograder timeout to set in Gradescope\n"
SECRET_SEEDS = '# seeds = "5001..5100"  # choose your own range, and keep it secret\n'


def write(name: str, directory: Path) -> None:
    known = syllabus.named()
    if name not in known:
        raise Refusal(f"there is no course {name}", did_you_mean(name, known, " or ".join(known)))
    require_empty(directory)
    generated = files(name, known[name])
    workspace.write(directory, generated)
    terminal.line(
        f"Wrote {len(generated) - 1} assignment sheets to {shown(directory)}, and a course.toml "
        "that combines them."
    )
    terminal.line(f"Next: ./book handout {typed(directory / next(iter(generated)))} students")


def files(name: str, plan: Syllabus) -> dict[str, str]:
    """Returns the course files: one or more for each week, and one for each milestone.

    course.toml combines everything that can be graded automatically. It cannot be handed out,
    because some of its exercises reveal the answers to others.
    """
    title = name.replace("-", " ").capitalize()
    everything = [each for each in model.load_all() if each.id not in plan.without]
    generated, numbers, graded = {}, count(1), []
    for week, (row, due) in enumerate(zip(plan.rows, syllabus.due(plan.rows)), 1):
        if steps := [each for each in everything if each.id in row.steps]:
            number = next(numbers)
            heading = f"{title}: sheet {number}, week {week}"
            generated[f"sheet-{number}.toml"] = _text(heading, (), steps)
        for sheet in sheets([each for each in everything if each.chapter in row.chapters]):
            number = next(numbers)
            heading = f"{title}: sheet {number}, week {week}"
            generated[f"sheet-{number}.toml"] = _text(heading, row.chapters, sheet)
        for milestone in map(milestones.find, due):
            heading = f"{title}: milestone {milestone.name}, due after week {week}"
            generated[f"project-{milestone.name}.toml"] = _text(heading, (), [milestone.exercise])
            graded += [] if milestone.criteria else [milestone.exercise]
    chapters = tuple(chapter for row in plan.rows for chapter in row.chapters)
    taught = {name for row in plan.rows for name in row.taught}
    exercises = [each for each in everything if {each.id, each.chapter} & taught]
    return generated | {"course.toml": _text(title, chapters, exercises + graded)}


def sheets(exercises: list[Exercise]) -> list[list[Exercise]]:
    """Divides exercises into sheets so that no exercise reveals the answer to another on its sheet.
    Where possible, an exercise comes before those that reveal its answer."""
    revealed = {
        one.id: {
            other.id
            for other in exercises
            if other is not one and handout.reveals_answer(one, other)
        }
        for one in exercises
    }
    found: list[list[Exercise]] = []
    for one in sorted(exercises, key=lambda each: len(revealed[each.id])):
        clashes = [
            any(other.id in revealed[one.id] or one.id in revealed[other.id] for other in sheet)
            for sheet in found
        ]
        index = max((at + 1 for at, clash in enumerate(clashes) if clash), default=0)
        found += [[]] * (index == len(found))
        found[index].append(one)
    return [sorted(sheet, key=exercises.index) for sheet in found]


def _text(title: str, chapters: tuple[str, ...], exercises: list[Exercise]) -> str:
    has_project = any(each.kind == milestones.KIND for each in exercises)
    head = f'title = "{title}"\nchapters = {json.dumps(chapters)}\n{RULES}'
    return head + PROJECT_RULES * has_project + "".join(map(_table, exercises))


def _table(exercise: Exercise) -> str:
    text = f'\n[[exercise]]  # {exercise.kind}, {exercise.minutes} minutes\nid = "{exercise.id}"\n'
    return text + SECRET_SEEDS * (exercise.kind == milestones.KIND)
