"""Checks a step of the tutorial. Probes look for each rule that the pages state. raftcheck then
runs random schedules against the reader's node, and saved schedules that cover rare situations."""

import re
import shutil
import tempfile
from collections.abc import Iterator, Sequence
from functools import cache
from pathlib import Path

from book.common import process, sources, terminal
from book.common.paths import shown
from book.exercises import backtrace, step_failures, step_programs, steps
from book.exercises.checker import Verdict
from book.exercises.model import Exercise
from book.raftcheck import program
from book.setup import versions
from weave.digests import digest

# The folder in the reader's workspace for the compiled node and the files of a failed run.
OUT = "last-check"
TIMEOUT = 300  # seconds for one call of raftcheck
INPUTS = (
    *("exercises/evening", "tools/raftcheck", "tools/judge", "tools/drawing"),
    *(f"tools/site/play/{folder}" for folder in ("evening", "js/evening", "js/animation")),
)


def prepare() -> None:
    """Builds raftcheck with a progress bar, the first time that a reader needs it."""
    if not (program.BUILD_DIR / "raftcheck").exists():
        with terminal.Step("Building raftcheck, which is needed only once") as step:
            program.build(on_progress=step.at)


def judge(exercise: Exercise, text: str, out_dir: Path | None = None) -> Verdict:
    """Checks a raft.cpp. If `out_dir` is given, the program and a failure's page are kept there."""
    step_programs.BUILD_DIR.mkdir(parents=True, exist_ok=True)
    with tempfile.TemporaryDirectory(dir=step_programs.BUILD_DIR) as scratch:
        folder = out_dir / OUT if out_dir else Path(scratch)
        shutil.rmtree(folder, ignore_errors=True)  # an earlier failure's page would mislead
        step_programs.write_sources(folder, text)
        built = step_programs.build(folder, exercise.step)
        if not built.ok:
            return compile_failure(built, out_dir)
        node = [str(folder / step_programs.PROGRAM)]
        found = _first_failure(exercise, node, folder, preload=backtrace.library())
        if not isinstance(found, step_failures.Failure):
            return _verdict(exercise, found)
        lines = [*found.report(_name(out_dir), text), ""]
        if out_dir:
            found.save(folder)
            lines.append(f"Watch:   {shown(folder / step_failures.PAGE)}")
            lines.append(f"Debug:   ./book check {exercise.id} --gdb")
        return _verdict(exercise, lines)


def _name(out_dir: Path | None) -> str:
    return shown(out_dir / steps.SOURCE) if out_dir else steps.SOURCE


def failed_inputs(exercise: Exercise) -> str:
    """The file with the inputs of the node that failed the last check; empty if there is none."""
    file = exercise.workspace / OUT / step_failures.INPUTS
    return shown(file) if file.exists() else ""


def compile_failure(built: process.Done, out_dir: Path | None = None) -> Verdict:
    """Returns the result for a file that does not compile, with the compiler's first errors."""
    if built.timed_out:
        return Verdict(False, ["✗ the compiler did not finish in time"], broken=True)
    name = _name(out_dir)
    report = re.sub(rf"(?m)^(?:\./)?{re.escape(steps.SOURCE)}(?=:)", lambda _: name, built.output)
    errors = step_failures.compile_errors(report)
    return Verdict(False, ["✗ it does not compile", *(f"    {e}" for e in errors)], broken=True)


def judge_node(exercise: Exercise, node: Sequence[str], out: Path, jobs: int = 0) -> Verdict:
    """Checks a compiled node, which is only ever run through the command `node`."""
    found = _first_failure(exercise, node, out, jobs)
    return _verdict(exercise, found.report() if isinstance(found, step_failures.Failure) else found)


def _first_failure(
    exercise: Exercise, node: Sequence[str], out: Path, jobs: int = 0, preload: str = ""
) -> step_failures.Failure | list[str]:
    [failure] = step_failures.probe(exercise.step, [[*node, *steps.features(exercise)]], preload)
    return failure or run_schedules(exercise, node, out, jobs, preload)


def run_schedules(
    exercise: Exercise, node: Sequence[str], out: Path, jobs: int = 0, preload: str = ""
) -> step_failures.Failure | list[str]:
    """Runs raftcheck on the command `node`. Returns the first failed run, or the lines that say why
    raftcheck could not finish, or no lines if the node passes."""
    options = ["--jobs", str(jobs)] if jobs else []
    command = [*node, *steps.features(exercise)]
    for test in _tests(exercise):
        done = raftcheck([*test, *options], command, out)
        if done.timed_out:
            return [f"✗ raftcheck did not finish in {TIMEOUT} s; the node is too slow"]
        if done.ok:
            continue
        if (out / "trace.json").exists():
            return step_failures.retell(out, command, preload)
        return ["✗ raftcheck could not test the node", *done.output.splitlines()]
    return []


def _verdict(exercise: Exercise, failure: list[str]) -> Verdict:
    milestone = steps.milestone(exercise)
    if failure:
        lines = [*failure, f"Rules:   {steps.page_of(exercise)} in the book"]
        return Verdict(False, lines, parts={milestone: False})
    count = exercise.runs + len(steps.schedules(exercise))
    passed = f"✓ milestone {milestone}: your node passed all {count} runs"
    return Verdict(True, [passed], parts={milestone: True})


def _tests(exercise: Exercise) -> Iterator[list[str]]:
    yield ["--until", steps.milestone(exercise), "--runs", str(exercise.runs)]
    for schedule in steps.schedules(exercise):
        yield ["--replay", shown(schedule)]


def raftcheck(
    options: Sequence[str], node: Sequence[str], out: Path, timeout: float = TIMEOUT
) -> process.Done:
    """Runs raftcheck once. It writes a failure's files to `out`."""
    command = [str(_program()), *options, "--out", shown(out), "--", *node]
    return process.run(command, env=program.environment(), timeout=timeout)


@cache
def _program() -> Path:
    return program.build()


def inputs_digest() -> str:
    """Returns a digest of everything that a result depends on, except the reader's file."""
    return digest(sources.digest(INPUTS), versions.digest_of("exercise"))
