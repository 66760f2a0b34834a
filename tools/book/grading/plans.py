"""`./book course NAME DIR`: turns a syllabus into course files for handing out and grading."""

import json
from collections.abc import Sequence
from itertools import count
from pathlib import Path

from book.common import terminal
from book.common.paths import shown, typed
from book.common.refusal import Refusal
from book.cpp.stage_trees import require_empty
from book.exercises import model, releases, steps, workspace
from book.exercises.model import Exercise
from book.grading import handout
from book.teaching import milestones, syllabus
from book.teaching.syllabus import Syllabus
from weave.errors import did_you_mean

RULES = """partial = true
variants = 2
# seed = 2027
# due = 2027-01-31T23:59:00
# times = "times.csv"
# zone = "Europe/Berlin"
# late_loss = 20
"""
COMBINED = "course.toml"
# Most lines of these predictions can be filled in by drawing bars or by repeating one value.
WITHOUT_PARTIAL_CREDIT = ("majorities/bars-and-blanks", "changing-the-members/who-counts-whom")
POINTS_PER_HOUR = 60  # of a milestone; about what an hour of the chapters' exercises earns
POINTS_PER_ANSWERED_HOUR = 20  # of a milestone that the tutorial's public solution passes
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
    terminal.line(
        f'The files set `release = "{releases.newest()}"`, which affects marks. For a class that '
        "has begun, copy that key from its files, or delete it if they have none."
    )
    terminal.line(f"Next: ./book handout {typed(directory / next(iter(generated)))} students")


def files(name: str, plan: Syllabus) -> dict[str, str]:
    """Returns the course files: one or more for each week, and one for each milestone.

    course.toml combines everything that can be graded automatically. It cannot be handed out,
    because some of its exercises reveal the answers to others.
    """
    title = name.replace("-", " ").capitalize()
    # The syllabi are about building the server, so they leave out the exercises at the prompt.
    everything = [e for e in model.load_all() if e.id not in plan.without and not e.task]
    generated, numbers, graded = {}, count(1), []
    weekly = [_sheets_of_week(row, everything) for row in plan.rows]
    for week, (row, due) in enumerate(zip(plan.rows, syllabus.due(plan.rows)), 1):
        later = _exercises_of(weekly[week - 1 :])
        for sheet in weekly[week - 1]:
            number, later = next(numbers), later[len(sheet) :]
            heading = f"{title}: sheet {number}, week {week}"
            # The tutorial's sheet has the week's chapters only if no other sheet has them.
            has_chapters = not sheet[0].step or len(weekly[week - 1]) == 1
            pages = (*row.chapters, *row.read) if has_chapters else ()
            generated[f"sheet-{number}.toml"] = _text(heading, pages, sheet, later)
        for milestone in map(milestones.find, due):
            heading = f"{title}: milestone {milestone.name}, due after week {week}"
            start = next(at for at, each in enumerate(plan.rows) if milestone.name in each.project)
            generated[f"project-{milestone.name}.toml"] = _text(
                heading, milestone.read, [milestone.exercise], _exercises_of(weekly[start:])
            )
            graded += [] if milestone.criteria else [milestone.exercise]
    chapters = tuple(chapter for row in plan.rows for chapter in row.chapters)
    taught = {name for row in plan.rows for name in row.taught}
    exercises = [each for each in everything if {each.id, each.chapter} & taught]
    return generated | {COMBINED: _text(title, chapters, exercises + graded)}


def _sheets_of_week(row: syllabus.Row, everything: list[Exercise]) -> list[list[Exercise]]:
    tutorial = [each for each in everything if each.id in row.steps]
    others = sheets([each for each in everything if each.chapter in row.chapters])
    return [tutorial, *others] if tutorial else others


def _exercises_of(weeks: list[list[list[Exercise]]]) -> list[Exercise]:
    return [exercise for week in weeks for sheet in week for exercise in sheet]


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


def _text(
    title: str, chapters: tuple[str, ...], exercises: list[Exercise], later: Sequence[Exercise] = ()
) -> str:
    has_project = any(each.kind == milestones.KIND for each in exercises)
    head = f'title = "{title}"\nchapters = {json.dumps(chapters)}\n'
    head += f'release = "{releases.newest()}"  # selects the tests; keep it all term\n{RULES}'
    if later:
        head += "# The handout also withholds the answers to these exercises of other sheets.\n"
        head += f"later = {json.dumps([each.id for each in later], indent=2)}\n"
    return head + PROJECT_RULES * has_project + "".join(map(_table, exercises))


def _table(exercise: Exercise) -> str:
    text = f'\n[[exercise]]  # {exercise.kind}, {exercise.minutes} minutes\nid = "{exercise.id}"\n'
    if exercise.kind != milestones.KIND:
        return text + "partial = false\n" * (exercise.id in WITHOUT_PARTIAL_CREDIT)
    milestone = milestones.find(exercise.id)
    is_answered = milestone.name in map(steps.milestone, steps.all_steps())
    points = milestone.hours * (POINTS_PER_ANSWERED_HOUR if is_answered else POINTS_PER_HOUR)
    return f"{text}points = {points}\n{SECRET_SEEDS}"
