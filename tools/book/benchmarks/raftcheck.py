"""The time of raftcheck's default test, for a correct node in C++ and for one in Python."""

import json
import platform
import resource
import sys
import tempfile
from collections.abc import Sequence
from pathlib import Path

from book.benchmarks import measuring
from book.common import process, terminal
from book.common.refusal import Refusal
from book.common.tables import aligned
from book.cpp import cmake
from book.exercises import step_programs, steps
from book.raftcheck import program


def table() -> list[str]:
    rows = [["node", "runs", "steps", "wall s", "CPU s"]]
    with tempfile.TemporaryDirectory() as folder:
        with terminal.Step("Building raftcheck and the tutorial's node") as step:
            raftcheck = program.build(on_progress=step.at)
            finished = _finished_tutorial(Path(folder))
        nodes: dict[str, list[str | Path]] = {
            "C++ (the finished tutorial)": finished,
            f"Python {platform.python_version()}": [
                sys.executable,
                program.SOURCE / "tests/raft.py",
            ],
        }
        for name, command in nodes.items():
            with terminal.Step(f"Testing the node in {name}"):
                rows.append(
                    [name, *_measure([raftcheck, "--json", "--out", folder, "--", *command])]
                )
    note = "both nodes declare reset; the CPU time includes raftcheck and all nodes"
    return [*measuring.conditions(with_go=False), note, "", *aligned(rows, left=(0,))]


def _finished_tutorial(folder: Path) -> list[str | Path]:
    last = steps.all_steps()[-1]
    step_programs.write_sources(folder, steps.solution(last.step))
    if not (done := step_programs.build(folder, last.step)).ok:
        raise Refusal(
            f"the tutorial's node does not compile:\n{cmake.error_excerpt(done.output)}",
            "fix the errors above",
        )
    return [folder / step_programs.PROGRAM, *steps.features(last)]


def _cpu_seconds_of_children() -> float:
    usage = resource.getrusage(resource.RUSAGE_CHILDREN)
    return usage.ru_utime + usage.ru_stime


def _measure(command: Sequence[str | Path]) -> list[str]:
    before = _cpu_seconds_of_children()
    done = process.run(command, env={"PYTHONPATH": str(program.SOURCE / "starters" / "python")})
    cpu = _cpu_seconds_of_children() - before
    if not done.ok:
        raise Refusal(f"a correct node failed:\n{done.tail()}", "please report this as a bug")
    result = json.loads(done.output)
    return [f"{result['runs']:,}", f"{result['steps']:,}", f"{done.seconds:.1f}", f"{cpu:.1f}"]
