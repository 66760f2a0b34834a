"""Checks a step of the tutorial. raftcheck runs random schedules against the reader's node, and
then saved schedules that cover rare situations."""

from __future__ import annotations

import re
import shlex
import shutil
import tempfile
from collections.abc import Iterator, Sequence
from functools import cache
from pathlib import Path

from book.common import process, sources, terminal
from book.common.paths import shown
from book.exercises import backtrace, step_programs, steps
from book.exercises.checker import Verdict, send_request
from book.exercises.model import Exercise
from book.raftcheck import program
from book.setup import versions
from weave.digests import digest

# The folder in the reader's workspace for the compiled node and the files of a failed run.
OUT = "last-check"
TIMEOUT = 300  # seconds for one call of raftcheck
# Prefixes of the lines in which raftcheck names the files that it wrote.
FILES = ("Watch:", "Replay:", "Debug:")
CRASHED = "was ended by signal"  # the text with which raftcheck reports a crashed node
INPUTS = ("exercises/evening", "tools/raftcheck", "tools/judge")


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
        result = run_schedules(
            exercise, [shown(folder / step_programs.PROGRAM)], folder, bool(out_dir)
        )
        if CRASHED in result.text() and (number := _crashing_line(folder)):
            code = text.split("\n")[number - 1].strip()
            result.lines[:0] = [
                f"✗ the node crashed at {_name(out_dir)}:{number}",
                f"    {code}",
                "",
            ]
        return result


def _name(out_dir: Path | None) -> str:
    return shown(out_dir / steps.SOURCE) if out_dir else steps.SOURCE


def failed_inputs(result: Verdict) -> str:
    """The file with the inputs of the node that broke a rule; empty if raftcheck saved none."""
    found = re.search(
        r"^Debug: +run your node with (.+) as its standard", result.text(), re.MULTILINE
    )
    return shlex.split(found[1])[0] if found else ""


def _crashing_line(folder: Path) -> int:
    """Feeds the node the inputs that raftcheck saved. Returns the line of raft.cpp, or 0."""
    node = folder / step_programs.PROGRAM
    for inputs in sorted(folder.glob("*.jsonl")):
        command = ["sh", "-c", 'LD_PRELOAD="$0" exec "$1" <"$2" >/dev/null']
        done = process.run([*command, backtrace.library(), node, inputs], timeout=20)
        if frames := re.search(r"^crashed at (.+)$", done.output, re.MULTILINE):
            locations = process.run(["addr2line", "-s", "-e", node, *frames[1].split()]).output
            found = re.search(rf"^{re.escape(steps.SOURCE)}:(\d+)", locations, re.MULTILINE)
            return int(found[1]) if found else 0
    return 0


def compile_failure(built: process.Done, out_dir: Path | None = None) -> Verdict:
    """Returns the result for a file that does not compile, with the compiler's first errors."""
    if built.timed_out:
        return Verdict(False, ["✗ the compiler did not finish in time"], broken=True)
    name = _name(out_dir)
    report = re.sub(rf"(?m)^(?:\./)?{re.escape(steps.SOURCE)}(?=:)", lambda _: name, built.output)
    errors = send_request({"way": "errors", "said": report}).lines
    return Verdict(False, ["✗ it does not compile", *(f"    {e}" for e in errors)], broken=True)


def run_schedules(
    exercise: Exercise, node: Sequence[str], out: Path, keep_files: bool = False, jobs: int = 0
) -> Verdict:
    """Runs raftcheck on the command `node` until something fails. The verdict refers to the files
    in `out` only if `keep_files` is true."""
    options = ["--jobs", str(jobs)] if jobs else []
    milestone = steps.milestone(exercise)
    for test in _tests(exercise):
        done = raftcheck([*test, *options], [*node, *steps.features(exercise)], out)
        if not done.ok:
            lines = done.output.rstrip().splitlines()
            # raftcheck recommends a chapter, but the step's page is the place to look.
            omitted = ("Read:", *(() if keep_files else FILES))
            report = [line for line in lines if not line.startswith(omitted)]
            report.append(f"Rules:   {steps.page_of(exercise)} in the book")
            if done.timed_out:
                report = [f"✗ raftcheck did not finish in {TIMEOUT} s; the node is too slow"]
            return Verdict(False, report, parts={milestone: False})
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
