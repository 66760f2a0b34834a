"""A submission's answer to a step of the tutorial.

The compiler and every node run in the sandbox. The probes and raftcheck run outside it, so a node
cannot influence their verdict except through the protocol.
"""

import os
import shutil
from pathlib import Path

from book.exercises import step_check, step_programs, steps
from book.exercises.checker import Verdict
from book.exercises.model import Exercise
from book.grading.attempt import BUILD_LIMITS, SANDBOX_DIR
from book.grading.sandbox import Limits, Mount, Sandbox
from book.grading.watching import NO_ASSEMBLY

JOBS = 2  # schedules at a time, each with up to five nodes
NODE = Limits(memory=200_000_000, file=0)


def check_answer(
    exercise: Exercise, files: dict[str, str], sandbox: Sandbox, scratch: Path
) -> Verdict:
    """Builds and tests a step in the sandbox. `scratch` must not be shared with other attempts."""
    folder = scratch / "build"
    step_programs.write_sources(folder, files[steps.SOURCE])
    if sandbox.user is not None:
        os.chown(folder, sandbox.user, sandbox.user)
    inside = SANDBOX_DIR if sandbox.uses_bubblewrap else folder
    compiling = sandbox.command([Mount(folder, inside, writable=True)], inside, BUILD_LIMITS)
    settings = [f"{name}={value}" for name, value in NO_ASSEMBLY.items()]
    built = step_programs.build(folder, exercise.step, [*compiling, *settings])
    if not built.ok:
        return step_check.compile_failure(built)
    program = shutil.copyfile(folder / step_programs.PROGRAM, scratch / step_programs.PROGRAM)
    program.chmod(0o755)
    inside = SANDBOX_DIR / program.name if sandbox.uses_bubblewrap else program
    node = [*sandbox.command([Mount(program, inside)], "/tmp", NODE), str(inside)]
    return step_check.judge_node(exercise, node, scratch / "out", jobs=JOBS)
