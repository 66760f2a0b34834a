"""What every exercise must hold before a reader sees it: the starter builds and fails for the
stated reason, the solution passes, every mutant dies. Kept by content: an unchanged exercise at an
unchanged stage costs nothing."""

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
from book.exercises import judge, scripts, solutions, step_check, undetected_bugs, workspace
from book.exercises.model import Exercise
from book.setup import versions
from weave.digests import digest, digest_of_files
from weave.files import write_if_changed

KEPT = BUILD / "acceptance"
MOST = 8  # texts of an exercise and its stage whose verdicts are kept
SCRIPTS = ("tools/judge", "tools/drawing")  # they give the verdicts
PROOFS = re.compile(r"_(?:test|bench|fuzz)\.cpp$")  # an exercise is compiled without the stage's
Said = dict[str, Any]  # a verdict: passed, broken (did it not build?), lines


@dataclass(frozen=True)
class Acceptance:
    id: str
    passed: bool
    message: str
    cached: bool = False


def digest_of(exercise: Exercise) -> str:
    """Of everything the verdict depends on: the stage's tree, the exercise, what judges it."""
    if exercise.step:
        return digest(exercise.id, step_check.inputs_digest(), modules.digest_of(__name__))
    files = sorted(path for path in exercise.path.rglob("*") if path.is_file())
    judges = (modules.digest_of(__name__), _scripts(), versions.digest_of("exercise"))
    if exercise.task:
        return digest(scripts.checker_digest(), digest_of_files(files, exercise.path), *judges)
    tree = workspace.tree(exercise.stage).items()
    counts = undetected_bugs.has(exercise)  # then the stage's tests have a say, too
    code = repr(sorted(file for file in tree if counts or not PROOFS.search(file[0])))
    return digest(code, digest_of_files(files, exercise.path), *judges)


@cache
def _scripts() -> str:
    return sources.digest(SCRIPTS)


def _kept(exercise: Exercise, digest_now: str) -> Path:
    return KEPT / exercise.id.replace("/", ".") / f"{digest_now}.json"


def _known(exercise: Exercise, digest_now: str) -> dict[str, Said]:
    """What was said when the exercise passed as it is now; nothing if it did not."""
    try:
        return json.loads(_kept(exercise, digest_now).read_text())
    except OSError, ValueError:
        return {}


def _keep(exercise: Exercise, digest_now: str, said: dict[str, Said]) -> None:
    """Beside what was said of earlier texts, to which people go back; the oldest is forgotten."""
    place = _kept(exercise, digest_now)
    write_if_changed(place, json.dumps(said))
    earlier = sorted(place.parent.glob("*.json"), key=lambda path: path.stat().st_mtime)
    for path in earlier[:-MOST]:
        path.unlink(missing_ok=True)


def verdicts(exercise: Exercise) -> dict[str, Said]:
    """The terminal's verdicts on the starter and on the solution; judged only if they are not
    known.
    """
    return _known(exercise, digest_of(exercise)) or _judged(exercise)


def _judged(exercise: Exercise) -> dict[str, Said]:
    said: dict[str, Said] = {}
    for name, files in (
        ("starter", workspace.starter(exercise)),
        ("solution", solutions.solution(exercise)),
    ):
        verdict = judge.judge(exercise, files)
        lines = verdict.for_author() if name == "solution" else verdict.lines
        said[name] = {"passed": verdict.passed, "broken": verdict.broken, "lines": lines}
    return said


def accept(exercise: Exercise, use_kept: bool = True, rewrite: bool = False) -> Acceptance:
    """Whether the exercise holds all of it. With `rewrite`, what a prediction's program prints, and
    what nodes with a bug say, is written down first.
    """
    known = digest_of(exercise)
    if use_kept and not rewrite and _known(exercise, known):
        return Acceptance(exercise.id, True, "", cached=True)
    said: dict[str, Said] = {}
    try:
        if rewrite:
            _write_down(exercise)
            known = digest_of(exercise)
        complaint = _printed(exercise)
        if not complaint:
            said = _judged(exercise)
            complaint = (
                _starter(exercise, said["starter"])
                or _solution(said["solution"])
                or _mutants(exercise)
                or _wrong_answer(exercise)
                or _other_right_answer(exercise)
                or _two_on_a_line(exercise)
                or (undetected_bugs.problem(exercise) if undetected_bugs.has(exercise) else "")
            )
    except Refusal as refusal:
        complaint = str(refusal)
    if complaint:
        _kept(exercise, known).unlink(missing_ok=True)
        return Acceptance(exercise.id, False, complaint)
    _keep(exercise, known, said)
    return Acceptance(exercise.id, True, "")


def _starter(exercise: Exercise, said: Said) -> str:
    text = "\n".join(said["lines"])
    if said["broken"]:
        return f"the starter does not build:\n{text}"
    if said["passed"]:
        return "the starter already passes: the missing code, the bug or the tests are too small"
    if not re.search(exercise.fails_with, text, re.MULTILINE):
        return (
            "the starter fails, but its output does not match `fails_with` = "
            f"{exercise.fails_with!r}:\n{text}"
        )
    return ""


def _solution(said: Said) -> str:
    return "" if said["passed"] else "the solution does not pass:\n" + "\n".join(said["lines"])


def _printed(exercise: Exercise) -> str:
    """Does the program of a prediction say what the committed solution has?"""
    if exercise.kind != "predict":
        return ""
    said = {judge.run_program(exercise) for _ in range(3)}
    if len(said) > 1:
        return "the program's output differs between runs"
    pairs = enumerate(
        zip_longest(solutions.predicted(exercise).splitlines(), said.pop().splitlines()), 1
    )
    for number, (kept, now) in pairs:
        if kept != now:
            return (
                f"{in_repository(exercise.path / solutions.PREDICTED)}:{number}: committed "
                f"`{kept or ''}`, the program prints `{now or ''}`; if the new output is correct, "
                f"{solutions.REWRITE}"
            )
    return ""


def _write_down(exercise: Exercise) -> None:
    if exercise.kind == "predict" and not exercise.plays:
        printed = judge.run_program(exercise)
        (exercise.path / solutions.PREDICTED).write_text(printed, encoding="utf-8")
    if undetected_bugs.has(exercise):
        undetected_bugs.record(exercise)


def _mutants(exercise: Exercise) -> str:
    if exercise.kind not in ("fill", "hunt"):
        return ""  # a kill's mutants are judged with its solution
    alive = judge.survivors(exercise)
    return "the tests do not kill every mutant:\n" + "\n".join(alive) if alive else ""


def _wrong_answer(exercise: Exercise) -> str:
    """Checks that a Compose exercise rejects its likely wrong answers, for the stated reasons."""
    for file in sorted(exercise.path.glob("wrong*.txt")):
        answer = exercise.text(file.name)
        if not (reason := re.search(r"^# Fails with: (.+)", answer, re.MULTILINE)):
            return f"{file.name} lacks the comment `# Fails with: TEXT`"
        verdict = judge.judge(exercise, {"answer.txt": answer.replace(reason[0], "#")})
        if verdict.passed or reason[1] not in verdict.text():
            return f"{file.name} does not fail with `{reason[1]}`:\n{verdict.text()}"
    return ""


def _other_right_answer(exercise: Exercise) -> str:
    """Checks that a Compose exercise accepts the right answers that differ from its solution."""
    for file in sorted(exercise.path.glob("right*.txt")):
        verdict = judge.judge(exercise, {"answer.txt": exercise.text(file.name)})
        if not verdict.passed:
            return f"{file.name} does not pass:\n{verdict.text()}"
    return ""


def _two_on_a_line(exercise: Exercise) -> str:
    """A play's program says what it does not perform. What plays scenarios has a test for that."""
    if exercise.kind != "compose" or exercise.plays or exercise.task:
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
