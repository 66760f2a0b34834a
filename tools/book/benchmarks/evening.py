"""`./book bench evening`: measures the inefficiencies of the tutorial's finished Raft."""

from book.common import process
from book.common.refusal import Refusal
from book.exercises import step_programs, steps


def table() -> list[str]:
    last, folder = steps.all_steps()[-1].step, step_programs.BUILD_DIR / "costs"
    step_programs.write_sources(folder, steps.solution(last), glue=["costs.cpp"])
    done = step_programs.build(folder, last)
    if done.ok:
        done = process.run([folder / step_programs.PROGRAM], timeout=300)
    if not done.ok:
        raise Refusal(f"the measurement of the tutorial's Raft failed:\n{done.tail(12)}")
    return done.output.splitlines()
