"""Returns the solution of an exercise, in the same files as the reader's answer."""

from book.common.paths import in_repository
from book.common.refusal import Refusal
from book.exercises import steps, workspace
from book.exercises.model import SCENARIO, Exercise

PREDICTED = "solution.txt"  # the output of a Predict exercise's program
REWRITE = "run ./book test --only exercises --rewrite"


def solution(exercise: Exercise) -> dict[str, str]:
    """Returns the correct version of each starter file."""
    if exercise.step:
        return {steps.SOURCE: steps.solution(exercise.step)}
    if exercise.kind in ("fill", "hunt"):
        code = workspace.tree(exercise.stage)
        files = {path: code[path] for path in workspace.starter(exercise) if path in code}
        if exercise.kind == "hunt":
            files["answer.txt"] = workspace.NAMING.rstrip() + f" {exercise.invariant}\n"
        return files
    if exercise.kind == "kill":
        return {"answer.cpp": exercise.written_test("solution.cpp")}
    if exercise.kind == "compose":
        return {"answer.txt": exercise.text("solution.txt")}
    return {"answer.txt": predicted(exercise)}


def predicted(exercise: Exercise) -> str:
    """Returns the committed output of a Predict exercise's program or scenario. acceptance.py
    checks that this output is current."""
    name = SCENARIO if exercise.plays else PREDICTED
    try:
        return exercise.text(name)
    except FileNotFoundError:
        raise Refusal(
            f"{in_repository(exercise.path / name)}, the program's expected output, is missing",
            REWRITE,
        ) from None
