"""Builds and runs the exercises that `variants = 2` in a course.toml generates."""

from __future__ import annotations

from book.checks.outcome import Context, Outcome, of_errors
from book.exercises import judge, model, solutions, workspace
from book.exercises.model import Exercise
from book.grading import program_variant, variant

# Six years apart, so that both seeds select the same node IDs and only the indexes differ.
SEED, EARLIER_SEED = 2027, 2021


def check(_: Context) -> Outcome:
    complaints = {}
    for exercise in model.load_all():
        if exercise.expects:
            complaints[exercise.id] = composition_complaint(exercise)
        elif exercise.kind == "predict" and not exercise.plays:
            complaints[exercise.id] = program_variant.find_problem(exercise)
    wrong = [f"FAILED {name}: {problem}" for name, problem in complaints.items() if problem]
    return of_errors(len(complaints), wrong, "\n".join(wrong))


def composition_complaint(exercise: Exercise) -> str:
    """Empty if a variant accepts its own solution, but not its starter or an earlier solution."""
    now, earlier = (variant.of(exercise, seed, 2) for seed in (SEED, EARLIER_SEED))
    if not (verdict := judge.judge(now, solutions.solution(now))).passed:
        return f"the solution fails with seed {SEED}:\n{verdict.text()}"
    if judge.judge(now, solutions.solution(earlier)).passed:
        return f"the solution for seed {EARLIER_SEED} passes with seed {SEED}"
    if judge.judge(now, workspace.starter(now)).passed:
        return f"the starter passes with seed {SEED}"
    return ""
