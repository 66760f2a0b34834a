"""Checks of the exercises: their acceptance, one chapter at a time, and their edits to the code."""

from book.checks.outcome import Context, Outcome, broken, combined, of_errors
from book.common.refusal import Refusal
from book.exercises import acceptance, judge, model, solutions, steps, workspace
from book.wasm import prompt
from weave import story
from weave.errors import WeaveError


def check_chapter(slug: str, context: Context) -> Outcome:
    """Builds and grades a chapter's exercises. Only `--quick` reuses an exercise's earlier result.
    With `--rewrite`, the output of each prediction's program is written to its solution."""
    results = [
        acceptance.accept(exercise, context.quick, context.rewrite)
        for exercise in model.load_all()
        if exercise.chapter == slug and not exercise.task
    ]
    if not results:
        return broken(f"the chapter {slug} has no exercises")
    return _outcome(results)


def check_scripts(context: Context) -> Outcome:
    """The exercises at the prompt have their own check, because they need the server's module."""
    if why := prompt.absent():
        return Outcome(skipped=why)
    exercises = [exercise for exercise in model.load_all() if exercise.task]
    return _outcome([acceptance.accept(exercise, context.quick) for exercise in exercises])


def _outcome(results: list[acceptance.Acceptance]) -> Outcome:
    outcomes = []
    for result in results:
        reused = " (unchanged)" if result.cached else ""
        log = f"{'ok' if result.passed else 'FAILED'} {result.id}{reused}\n{result.message}"
        outcomes.append(Outcome(int(result.passed), int(not result.passed), log.rstrip()))
    return combined(outcomes)


def check_edits(_: Context) -> Outcome:
    """Generates every starter and applies every bug and mutant, without compiling anything."""
    everything, problems = model.load_all(), []
    for exercise in everything:
        try:
            workspace.starter(exercise)
            solutions.solution(exercise)
            if exercise.step:
                steps.mutants(exercise)
                continue
            story.load().chapter(exercise.chapter)  # or no chapter's check would grade it
            for mutant in exercise.mutants:
                judge.changed(exercise, mutant)
        except (Refusal, WeaveError) as error:
            problems.append(f"FAILED {exercise.id}: {error}")
    return of_errors(len(everything), problems, "\n".join(problems))
