"""Grades the reader's practice/: every exercise is judged with the repository's tests and, where a
teacher brings a directory of hidden ones, with those too.

An exercise is worth ten points a star, all of them or none: a starter that passes half of its tests
has solved nothing. Hidden tests, where there are any, are a second entry of the same worth.
  hidden/<id>/test.cpp      more tests for fill and hunt
  hidden/<id>/judge.cpp     another judge for compose
  hidden/<id>/mutants.toml  more [[mutant]] for kill
"""

from __future__ import annotations

import json
import os
import re
import time
import tomllib
from pathlib import Path
from xml.etree import ElementTree

from book.common import saved, terminal
from book.common.paths import PRACTICE, shown
from book.common.refusal import Refusal
from book.common.tables import aligned
from book.exercises import (
    github,
    hidden_tests,
    judge,
    migration,
    model,
    releases,
    scripts,
    workspace,
)
from book.exercises.checker import CheckerFailed
from book.exercises.grades import Grade, headline, plain, total
from book.exercises.model import Edit, Exercise
from book.setup import install

FORMATS = ("table", "gradescope", "junit", "github")
FILES = {"gradescope": Path("results.json"), "junit": Path("results.xml")}
NO_XML = re.compile(r"[\x00-\x08\x0b\x0c\x0e-\x1f]")  # which a student's program may print


def grade(exercises: list[Exercise], hidden: Path | None = None) -> list[Grade]:
    if hidden is not None and not hidden.is_dir():
        raise Refusal(
            f"{shown(hidden)} is not a directory",
            "give --hidden a directory that contains <chapter>/<exercise>/test.cpp",
        )
    for path in hidden_tests.unused(hidden) if hidden else ():
        terminal.warn(f"{shown(path)} is not a hidden test of any exercise, so it is not run")
    found = []
    for exercise in (each.in_release(releases.DEFAULT) for each in exercises):
        found.append(_one(exercise, None))
        if hidden is not None and (place := hidden / exercise.id).is_dir():
            found.append(_one(exercise, place))
    return found


def _one(exercise: Exercise, hidden: Path | None) -> Grade:
    name = f"{exercise.id}: {exercise.title}" + (" (hidden tests)" if hidden else "")
    started = time.monotonic()
    if not exercise.workspace.exists():
        return Grade(exercise, name, False, False, "not started", 0.0, hidden is not None)
    try:
        verdict = _verdict(exercise, hidden)
        passed, output = verdict.passed, verdict.text()
    except CheckerFailed:
        raise
    except Refusal as refusal:
        passed, output = False, str(refusal)
    return Grade(
        exercise, name, passed, True, output, time.monotonic() - started, hidden is not None
    )


def _verdict(exercise: Exercise, hidden: Path | None) -> judge.Verdict:
    files = workspace.readers_files(exercise)
    test, mutants = (None, None) if hidden is None else judged_by(exercise, hidden)
    return judge.judge(exercise, files, exercise.workspace, test=test, mutants=mutants)


def judged_by(exercise: Exercise, hidden: Path) -> tuple[str | None, tuple[Edit, ...] | None]:
    """The test, or the mutants, that a teacher's folder has for an exercise."""
    if exercise.kind == "kill":
        return None, _mutants(exercise.stage, hidden)
    source = saved.in_any_case(hidden / ("judge.cpp" if exercise.kind == "compose" else "test.cpp"))
    if exercise.kind in ("predict", "step") or exercise.task or not source.is_file():
        raise Refusal(
            f"{shown(hidden)} contains no hidden tests for a {exercise.kind} exercise",
            "see the teaching pages",
        )
    text = saved.text(source.read_bytes(), shown(source))
    return migration.with_new_includes(exercise.stage, text), None


def _mutants(stage: str, hidden: Path) -> tuple[Edit, ...]:
    path, moves = saved.in_any_case(hidden / "mutants.toml"), migration.moves(stage)
    try:
        tables = tomllib.loads(saved.text(path.read_bytes(), shown(path)))["mutant"]
        return tuple(
            Edit(moves.get(t["file"], t["file"]), t["find"], t["replace"], t["name"])
            for t in tables
        )
    except (OSError, tomllib.TOMLDecodeError, KeyError, TypeError) as error:
        raise Refusal(
            f"{shown(path)} is not a list of [[mutant]]: {error}",
            "each entry needs name, file, find and replace",
        ) from None


def gradescope(grades: list[Grade], **more: object) -> str:
    """Gradescope's results.json, with `more` of its keys."""
    tests = [
        {
            "name": g.name,
            "score": g.score,
            "max_score": plain(g.max_points),
            "status": "passed" if g.passed else "failed",
            "output": g.output,
            "visibility": "after_published" if g.hidden else "visible",
        }
        for g in grades
    ]
    return (
        json.dumps(
            {
                "score": plain(sum(g.score for g in grades)),
                "execution_time": round(sum(g.seconds for g in grades), 3),
                "tests": tests,
                **more,
            },
            indent=1,
            ensure_ascii=False,
        )
        + "\n"
    )


def junit(grades: list[Grade]) -> str:
    suite = ElementTree.Element(
        "testsuite",
        name="raft-step-by-step",
        tests=str(len(grades)),
        failures=str(sum(g.started and not g.passed for g in grades)),
        errors="0",
        skipped=str(sum(not g.started for g in grades)),
        time=f"{sum(g.seconds for g in grades):.3f}",
    )
    for g in grades:
        case = ElementTree.SubElement(
            suite,
            "testcase",
            classname=g.exercise.id.partition("/")[0],
            name=g.name,
            time=f"{g.seconds:.3f}",
        )
        if not g.started:
            ElementTree.SubElement(case, "skipped", message="not started")
        elif not g.passed:
            said = NO_XML.sub("?", g.output)
            ElementTree.SubElement(case, "failure", message=_first(said)).text = said
    ElementTree.indent(suite)
    return (
        '<?xml version="1.0" encoding="UTF-8"?>\n'
        + ElementTree.tostring(suite, encoding="unicode")
        + "\n"
    )


def _first(text: str) -> str:
    return next(
        (t for t in text.splitlines() if t.startswith("✗")),
        text.splitlines()[0] if text else "failed",
    )


def show(grades: list[Grade]) -> None:
    rows = [
        (
            g.name,
            str(g.score),
            f"of {plain(g.max_points)}",
            "solved" if g.passed else "not yet" if g.started else "not started",
        )
        for g in grades
    ]
    for g, text in zip(grades, aligned(rows, left=(0, 2, 3)), strict=True):
        terminal.line(text, "green" if g.passed else None)
    terminal.line(headline(grades))


def run(names: list[str], form: str, out: Path | None, hidden: Path | None) -> None:
    """`./book grade`, for what lies in practice/."""
    if form not in FORMATS:
        raise Refusal(f"there is no format {form}", "use one of " + ", ".join(FORMATS))
    everything = model.load_all()
    # The exercises at the prompt count once they are started, so that older totals stay the same.
    usual = [each for each in everything if not each.task or each.workspace.exists()]
    chosen = [model.find(name, everything) for name in names] or usual
    if not chosen:
        raise Refusal("there are no exercises to grade")
    install.ensure("exercise")
    scripts.prepare([each for each in chosen if each.workspace.exists()])
    grades = grade(chosen, hidden)
    if any(each.started and each.exercise.release for each in grades):
        terminal.line(release_advice("a course file for ./book grade --submissions"))
    if form == "github":
        tell_github(grades, out, f"{PRACTICE.name}/")
    elif form == "table":
        show(grades)
    else:
        _write(out or FILES[form], gradescope(grades) if form == "gradescope" else junit(grades))
        terminal.line(f"{total(grades)} points; results written to {shown(out or FILES[form])}")


def release_advice(file: str) -> str:
    return (
        f"The tests and the partial credit are those of release {releases.DEFAULT}. For a new "
        f'class, put `release = "{releases.newest()}"` at the top of {file}.'
    )


def tell_github(grades: list[Grade], out: Path | None, folder: str = "") -> None:
    """Remarks on the files in `folder`, and the points, on the page of the workflow's run, too."""
    if remarks := github.annotations_for(grades, folder):
        terminal.line(remarks.rstrip())
    show(grades)
    if page := out or os.environ.get("GITHUB_STEP_SUMMARY"):
        _write(Path(page), github.summary(grades))


def _write(file: Path, text: str) -> None:
    try:
        file.parent.mkdir(parents=True, exist_ok=True)
        file.write_text(text, encoding="utf-8")
    except OSError as error:
        raise Refusal(
            f"{shown(file)} can't be written: {error.strerror}", "name another file with --out"
        ) from None
