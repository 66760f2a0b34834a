"""Validates an exercise: the starter builds and fails for the stated reason, the solution passes,
and the tests kill every mutant. Results are cached by a hash of their inputs."""

from __future__ import annotations

import json
import re
from dataclasses import dataclass
from functools import cache
from itertools import zip_longest
from pathlib import Path
from typing import Any

from book.common import modules, sources
from book.common.paths import BUILD, in_repository
from book.common.refusal import Refusal
from book.exercises import judge, solutions, step_check, undetected_bugs, workspace
from book.exercises.model import Exercise
from book.setup import versions
from weave.digests import digest, digest_of_files
from weave.files import write_if_changed

KEPT = BUILD / "acceptance"
MAX_CACHED = 8  # versions of one exercise whose results stay in the cache
SCRIPTS = ("tools/judge", "tools/drawing")  # the checker's JavaScript
TEST_SOURCES = re.compile(r"_(?:test|bench|fuzz)\.cpp$")  # not compiled into an exercise
Result = dict[str, Any]  # has the keys "passed", "broken" (it did not build) and "lines"


@dataclass(frozen=True)
class Acceptance:
    id: str
    passed: bool
    message: str
    cached: bool = False


def digest_of(exercise: Exercise) -> str:
    """Returns a hash of the stage's tree, the exercise's files and the checker."""
    if exercise.step:
        return digest(exercise.id, step_check.inputs_digest(), modules.digest_of(__name__))
    tree = workspace.tree(exercise.stage).items()
    needs_tests = undetected_bugs.has(exercise)  # such an exercise also runs the stage's tests
    code = repr(sorted(file for file in tree if needs_tests or not TEST_SOURCES.search(file[0])))
    files = sorted(path for path in exercise.path.rglob("*") if path.is_file())
    judges = (modules.digest_of(__name__), _scripts(), versions.digest_of("exercise"))
    return digest(code, digest_of_files(files, exercise.path), *judges)


@cache
def _scripts() -> str:
    return sources.digest(SCRIPTS)


def _cache_file(exercise: Exercise, key: str) -> Path:
    return KEPT / exercise.id.replace("/", ".") / f"{key}.json"


def _cached(exercise: Exercise, key: str) -> dict[str, Result]:
    """Returns the cached results if this version of the exercise has passed, or else {}."""
    try:
        return json.loads(_cache_file(exercise, key).read_text())
    except (OSError, ValueError):
        return {}


def _store(exercise: Exercise, key: str, result: dict[str, Result]) -> None:
    """Caches the results. Those of a few earlier versions are kept, because edits are often
    undone."""
    place = _cache_file(exercise, key)
    write_if_changed(place, json.dumps(result))
    earlier = sorted(place.parent.glob("*.json"), key=lambda path: path.stat().st_mtime)
    for path in earlier[:-MAX_CACHED]:
        path.unlink(missing_ok=True)


def verdicts(exercise: Exercise) -> dict[str, Result]:
    """Returns the terminal's results for the starter and the solution, from the cache if
    possible."""
    return _cached(exercise, digest_of(exercise)) or _check_starter_and_solution(exercise)


def _check_starter_and_solution(exercise: Exercise) -> dict[str, Result]:
    result: dict[str, Result] = {}
    for name, files in (
        ("starter", workspace.starter(exercise)),
        ("solution", solutions.solution(exercise)),
    ):
        verdict = judge.judge(exercise, files)
        lines = verdict.for_author() if name == "solution" else verdict.said
        result[name] = {"passed": verdict.passed, "broken": verdict.broken, "lines": lines}
    return result


def accept(exercise: Exercise, use_kept: bool = True, rewrite: bool = False) -> Acceptance:
    """Validates the exercise. With `rewrite`, first records the output of a Predict exercise's
    program, or the conversation of a Hunt exercise's buggy nodes."""
    key = digest_of(exercise)
    if use_kept and not rewrite and _cached(exercise, key):
        return Acceptance(exercise.id, True, "", cached=True)
    result: dict[str, Result] = {}
    try:
        if rewrite:
            _record_outputs(exercise)
            key = digest_of(exercise)
        problem = _output_problem(exercise)
        if not problem:
            result = _check_starter_and_solution(exercise)
            problem = (
                _starter_problem(exercise, result["starter"])
                or _solution_problem(result["solution"])
                or _mutant_problem(exercise)
                or _extra_step_problem(exercise)
                or (undetected_bugs.problem(exercise) if undetected_bugs.has(exercise) else "")
            )
    except Refusal as refusal:
        problem = str(refusal)
    if problem:
        _cache_file(exercise, key).unlink(missing_ok=True)
        return Acceptance(exercise.id, False, problem)
    _store(exercise, key, result)
    return Acceptance(exercise.id, True, "")


def _starter_problem(exercise: Exercise, result: Result) -> str:
    text = "\n".join(result["lines"])
    if result["broken"]:
        return f"the starter does not build:\n{text}"
    if result["passed"]:
        return "the starter already passes: the missing code, the bug or the tests are too small"
    if not re.search(exercise.fails_with, text, re.MULTILINE):
        return (
            "the starter fails, but its output does not match `fails_with` = "
            f"{exercise.fails_with!r}:\n{text}"
        )
    return ""


def _solution_problem(result: Result) -> str:
    return "" if result["passed"] else "the solution does not pass:\n" + "\n".join(result["lines"])


def _output_problem(exercise: Exercise) -> str:
    """Returns a problem if a Predict exercise's program does not print the committed solution."""
    if exercise.kind != "predict":
        return ""
    outputs = {judge.run_program(exercise) for _ in range(3)}
    if len(outputs) > 1:
        return "the program's output differs between runs"
    pairs = enumerate(
        zip_longest(solutions.predicted(exercise).splitlines(), outputs.pop().splitlines()), 1
    )
    for number, (committed, now) in pairs:
        if committed != now:
            return (
                f"{in_repository(exercise.path / solutions.PREDICTED)}:{number}: committed "
                f"`{committed or ''}`, the program prints `{now or ''}`; if the new output is "
                f"correct, {solutions.REWRITE}"
            )
    return ""


def _record_outputs(exercise: Exercise) -> None:
    if exercise.kind == "predict" and not exercise.plays:
        printed = judge.run_program(exercise)
        (exercise.path / solutions.PREDICTED).write_text(printed, encoding="utf-8")
    if undetected_bugs.has(exercise):
        undetected_bugs.record(exercise)


def _mutant_problem(exercise: Exercise) -> str:
    if exercise.kind not in ("fill", "hunt"):
        return ""  # a kill's mutants are judged with its solution
    alive = judge.survivors(exercise)
    return "the tests do not kill every mutant:\n" + "\n".join(alive) if alive else ""


def _extra_step_problem(exercise: Exercise) -> str:
    """Returns a problem if a Compose exercise's own program ignores a second step on a line. The
    scenario player has its own test for that."""
    if exercise.kind != "compose" or exercise.plays:
        return ""
    steps = [text for text in exercise.text("solution.txt").splitlines() if text and text[0] != "#"]
    firsts = {text.split()[0]: at for at, text in reversed(list(enumerate(steps[:-1])))}
    for at in firsts.values():  # one of each kind of step
        joined = [*steps[:at], f"{steps[at]} {steps[at + 1]}", *steps[at + 2 :]]
        verdict = judge.judge(exercise, {"answer.txt": "\n".join(joined)})
        if f"`{steps[at + 1]}` is left over" not in verdict.text():
            return (
                f"`{joined[at]}` on a single line is accepted without an error:\n{verdict.text()}"
            )
    return ""
