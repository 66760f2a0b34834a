"""Checks every solution in the small tree that `./book check` builds for a reader."""

from __future__ import annotations

import shutil

from book.checks.outcome import Context, Outcome, of_errors
from book.exercises import judge, model, solutions
from book.exercises.build_tree import ReadersTree
from book.exercises.model import Exercise


def check(_: Context) -> Outcome:
    compiled = [e for e in model.load_all() if e.kind not in ("predict", "step")]
    wrong = [f"FAILED {e.id}: {problem}" for e in compiled if (problem := complaint(e))]
    return of_errors(len(compiled), wrong, "\n".join(wrong))


def complaint(exercise: Exercise) -> str:
    tree = ReadersTree(exercise)
    verdict = judge.judge(exercise, solutions.solution(exercise), tree=tree)
    with tree.locked():
        shutil.rmtree(tree.tree)
    if not verdict.passed:
        return f"the solution fails:\n{verdict.text()}"
    if tree.is_whole:
        return "it needs a source that tools/book/exercises/needed.py does not find"
    return ""
