"""Decides which pages a handout has, and which code those pages withhold."""

from collections.abc import Sequence
from dataclasses import replace
from functools import cache

from book.common.paths import ROOT
from book.exercises import steps, workspace
from book.exercises.model import Exercise
from book.grading import handout
from book.grading.course import Course
from book.teaching import milestones
from weave.pages import attempts, breaks, coverage, excerpts, rst, withheld
from weave.pages.withheld import Task
from weave.trees.diff import ADDED, REMOVED
from weave.trees.history import History

EXTRA_PAGES = ("docs/glossary", "docs/go-for-cpp", "docs/errata", "docs/laptops")
INTRODUCTION = "docs/what-raft-is-for"
LABELS = {  # for withheld code, by the kind of exercise
    "hunt": "Your copy contains a bug for you to find",
    "kill": "Left out while you write your own test",
}


def main_pages(course: Course) -> list[str]:
    """Returns the pages in reading order. A step of the tutorial needs the steps before it."""
    last_step = max(item.exercise.step for item in course.items)
    found = [INTRODUCTION, *map(steps.page_of, steps.all_steps()[:last_step])] if last_step else []
    found += [f"chapters/{slug}" for slug in course.chapters]
    return [*found, *(milestones.PAGES if any(item.milestone for item in course.items) else ())]


@cache
def task(exercise: Exercise) -> Task:
    """Returns the code to withhold: a Fill's functions, a Hunt's files or a Kill's tests."""
    index = workspace.symbols(exercise.stage)
    tests = [file for file in workspace.tree(exercise.stage) if file.endswith("_test.cpp")]
    return Task(
        exercise.title,
        LABELS.get(exercise.kind, "Yours to write"),
        f"chapters/{exercise.chapter}",
        f"exercise-{exercise.path.name}",
        functions=tuple(index.find(hole.symbol).qualified for hole in exercise.holes),
        files=tuple(tests if exercise.kind == "kill" else (bug.file for bug in exercise.bugs)),
    )


def tasks(course: Course, history: History) -> list[Task]:
    """Returns what the pages withhold. A later exercise counts only if its chapter is included or
    its answer would be shown, because a Hunt or a Kill withholds whole files."""
    found = [task(item.exercise) for item in course.items if item.is_of_chapter]
    later = [exercise for exercise in course.later if not exercise.step]
    code = "".join(shown_code(history, slug, ()) for slug in course.chapters) if later else ""
    return found + [
        replace(task(exercise), label="Left out for another sheet", page="index", anchor="")
        for exercise in later
        if exercise.chapter in course.chapters or any(a in code for a in handout.answers(exercise))
    ]


def shown_code(history: History, slug: str, hidden: Sequence[Task]) -> str:
    """Returns the code on a chapter's page without whitespace, with both sides of each diff."""
    left = [withheld.redact(one, history, hidden)[0] for one in excerpts_of(history, slug)]
    shown = [
        "".join(row.text for row in one.rows if row.kind != side)
        for one in left
        for side in (ADDED, REMOVED)
    ]
    shown += [
        "".join(one.before)
        for one in breaks_of(history, slug)
        if not withheld.task_at(hidden, history, one.stage, one.file, one.line)
    ]
    tried = attempts.of_chapter(history, slug)
    shown += ["".join(one.lines) for one in tried if not one.withheld_by(list(hidden), history)]
    return "\n".join(map(handout.plain, shown))


@cache
def breaks_of(history: History, slug: str) -> list[breaks.Break]:
    chapter = history.story.chapter(slug)
    return [
        breaks.build(
            history,
            directive.argument,
            directive.options["find"],
            directive.options.get("replace", ""),
            directive.options["dies"],
            coverage.stage_of(history, directive.options.get("stage", ""), chapter),
        )
        for directive in rst.read(ROOT / chapter.page, ROOT).directives
        if directive.name == "break-it"
    ]


@cache
def excerpts_of(history: History, slug: str) -> list[excerpts.Excerpt]:
    chapter = history.story.chapter(slug)
    return [
        excerpts.build(
            history,
            directive.name,
            directive.argument,
            coverage.stage_of(history, directive.options.get("stage", ""), chapter),
            fold="",
        )
        for directive in rst.read(ROOT / chapter.page, ROOT).directives
        if directive.name in excerpts.VERBS
    ]
