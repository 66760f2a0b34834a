"""Checks solutions in the small tree that `./book check` builds for a reader."""

import shutil

from book.checks.outcome import Context, Outcome, of_errors
from book.exercises import judge, model, solutions
from book.exercises.build_tree import ReadersTree
from book.exercises.model import Exercise

# Every kind of exercise, from modules with and without threads, files and third-party libraries.
SAMPLE = (
    *("channels/the-other-half", "front-door/kill-the-wrong-doors", "log/entries-nobody-applied"),
    *("elections/four-voters-no-leader", "write-ahead-log/torn-or-damaged"),
    *("transport/in-any-pieces", "a-server/one-call-is-missing", "tokens/three-wrong-tokens"),
    *("database-file/the-same-store-on-lmdb", "grpc/wait-for-the-reader"),
    *("every-order/it-passes-on-replay", "simulation/check-liveness"),
)


def compiled_exercises() -> list[Exercise]:
    return [e for e in model.load_all() if e.kind not in ("predict", "step") and not e.task]


def check(context: Context) -> Outcome:
    """Takes the exercises of SAMPLE, or all with --only."""
    compiled = compiled_exercises() if context.named else [*map(model.find, SAMPLE)]
    problems = [f"FAILED {e.id}: {problem}" for e in compiled if (problem := solution_problem(e))]
    return of_errors(len(compiled), problems, "\n".join(problems))


def solution_problem(exercise: Exercise) -> str:
    tree = ReadersTree(exercise)
    result = judge.judge(exercise, solutions.solution(exercise), tree=tree)
    with tree.locked():
        shutil.rmtree(tree.tree)
    if not result.passed:
        return f"the solution fails:\n{result.text()}"
    if tree.is_whole:
        return "it needs a source that tools/book/exercises/needed.py does not find"
    return ""
