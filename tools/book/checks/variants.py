"""Builds and runs the exercises that `variants = 2` in a course.toml generates."""

from book.checks.outcome import Context, Outcome, of_errors
from book.exercises import judge, model, solutions, workspace
from book.exercises.model import Exercise
from book.grading import program_variant, variant

# Six years apart, so that both seeds select the same node IDs and only the indexes differ.
SEED, EARLIER_SEED = 2027, 2021


def check(_: Context) -> Outcome:
    problem_by_id = {}
    for exercise in model.load_all():
        if exercise.expects:
            problem_by_id[exercise.id] = composition_problem(exercise)
        elif exercise.kind == "predict" and not exercise.plays:
            problem_by_id[exercise.id] = program_variant.find_problem(exercise)
    problems = [f"FAILED {name}: {problem}" for name, problem in problem_by_id.items() if problem]
    return of_errors(len(problem_by_id), problems, "\n".join(problems))


def composition_problem(exercise: Exercise) -> str:
    """Empty if a variant accepts its own solution, but not its starter or an earlier solution."""
    now, earlier = (variant.for_seed(exercise, seed, 2) for seed in (SEED, EARLIER_SEED))
    if not (result := judge.judge(now, solutions.solution(now))).passed:
        return f"the solution fails with seed {SEED}:\n{result.text()}"
    if judge.judge(now, solutions.solution(earlier)).passed:
        return f"the solution for seed {EARLIER_SEED} passes with seed {SEED}"
    if judge.judge(now, workspace.starter(now)).passed:
        return f"the starter passes with seed {SEED}"
    return ""
