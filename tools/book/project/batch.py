"""`./book own mark --submissions DIR`: grades the source trees of a class, one after the other.

Each result is saved as soon as it is ready, so an interrupted run resumes where it stopped.
"""

from __future__ import annotations

import json
import shutil
from contextlib import suppress
from dataclasses import asdict, dataclass
from pathlib import Path

from book.common import sources, spreadsheets, terminal
from book.common.paths import shown
from book.common.refusal import Refusal
from book.exercises import workspace
from book.grading import copies, review, submissions
from book.grading.review import Doubt, Review
from book.grading.sandbox import Sandbox
from book.grading.submissions import Submission
from book.grading.unfit import Unfit
from book.project import building, commands, handed_in, marking, milestone, report
from book.project.marking import POINTS, Mark
from book.project.milestone import Milestone
from weave.digests import digest
from weave.files import write_if_changed

COLUMNS = ("submission", "tests", "faults", "points", "of", "failing seed", "given", "remark")
CACHE = ".judged"  # the folder of cached results, beside the reports


@dataclass(frozen=True)
class Result:
    """`row` holds the table's columns after the name, `text` is the student's feedback, and
    `judged` is a digest of the inputs."""

    row: list[str]
    text: str
    judged: str = ""


def mark(directory: Path, stage: str, first: str, seeds: str, out: Path | None) -> None:
    if not stage:
        raise Refusal("--submissions requires --stage", "add it, such as --stage ELECTION")
    asked = milestone.of(milestone.named(stage), first, seeds)
    found = submissions.find(directory)
    doubts = Review()
    doubts.add(*review.of_submissions(directory, found))
    place = directory.resolve()
    out = out or place.with_name(f"{place.name}-grades")
    if out.resolve().is_relative_to(place):
        raise Refusal(
            f"{shown(out)} is inside the submissions directory", "name another folder with --out"
        )
    reports, table = out / asked.stage.name, out / f"{asked.stage}.csv"
    try:
        reports.mkdir(parents=True, exist_ok=True)
    except OSError as error:
        remedy = "name another folder with --out"
        raise Refusal(f"{shown(reports)} can't be written: {error.strerror}", remedy) from None
    box = commands.found_sandbox()
    terminal.line(f"Sandbox: {box.name}")
    rows, provisional = [list(COLUMNS)], {}
    for number, submission in enumerate(found, 1):
        name = submission.name
        with terminal.Step(f"Grading {name}, {number} of {len(found)}") as step:
            result = _result(submission, asked, reports, box, step, doubts)
            remark = doubts.remark(name)
            step.note = "withheld" if remark else f"{result.row[2]} of {POINTS}"
        file, other = reports / f"{name}.txt", reports / review.WITHHELD / f"{name}.txt"
        if remark:
            file, other = other, file
        write_if_changed(file, result.text)
        other.unlink(missing_ok=True)
        provisional[name] = float(result.row[2])
        rows.append([name, *(["", "", "", str(POINTS), "", "", remark] if remark else result.row)])
    write_if_changed(table, spreadsheets.written(rows))
    terminal.line(
        f"The grades are in {shown(table)}, and each student's feedback is in {shown(reports)}."
    )
    doubts.write(out / f"{asked.stage}-{review.FILE}", list(provisional), provisional)


def _result(
    submission: Submission,
    asked: Milestone,
    reports: Path,
    box: Sandbox,
    step: terminal.Step,
    doubts: Review,
) -> Result:
    """Grades the submission, or returns the cached result if its inputs are unchanged."""
    cache_file = reports / CACHE / f"{submission.name}.json"
    tree = building.PLACE / digest(str(cache_file.resolve()))[:10]
    try:
        student_tree = _tree(submission, asked, doubts)
        now = _digest(student_tree, asked, box)
        with suppress(OSError, ValueError, TypeError):
            before = Result(**json.loads(cache_file.read_text(encoding="utf-8")))
            if before.judged == now:
                return before
        with marking.grader(asked, student_tree, tree, box, step) as grader:
            got = grader.grade()
    except Unfit as unfit:
        return Result(["0", "0", "0", str(POINTS), "", "", str(unfit)], f"{unfit}\n")
    finally:
        shutil.rmtree(tree, ignore_errors=True)
    result = Result(_row(got, student_tree), "\n".join(report.lines(asked, got)) + "\n", now)
    write_if_changed(cache_file, json.dumps(asdict(result)))
    return result


def _tree(submission: Submission, asked: Milestone, doubts: Review) -> handed_in.Tree:
    """The student's tree. Adds a doubt unless the uploads contain exactly one version of it."""

    def doubt(problem: str, remedy: str) -> None:
        doubts.add(Doubt(submission.name, problem, remedy))

    versions: dict[str, handed_in.Tree | Unfit] = {}
    with copies.opened(submission) as work:
        for problem in work.unopened():
            doubt(problem, copies.UNPACK)
        for label, place in work.folders:
            if handed_in.is_tree(place):
                try:
                    tree = handed_in.read_tree(place, asked.stage)
                except Unfit as unfit:
                    versions[label] = unfit
                    continue
                if tree not in versions.values():
                    versions[label] = tree
    if not versions:
        problem = f"there is no tree of your own in {submission.name}"
        doubt("contains no source tree", "look at the files, and enter the mark by hand")
        raise Unfit(problem, "submit the folder that ./book own start created, with code/ in it")
    if len(versions) > 1:
        labels = " and ".join(label or "." for label in versions)
        doubt(f"contains more than one source tree: {labels}", copies.KEEP_ONE)
    first = next(iter(versions.values()))
    if isinstance(first, Unfit):
        raise first
    return first


def _row(got: Mark, student_tree: handed_in.Tree) -> list[str]:
    points = [f"{each:g}" for each in (got.for_tests, got.for_faults, got.points, POINTS)]
    seed = next((str(kind.seed) for kind in got.broken), "")
    reasons = [f"{kind.name}: {kind.why}" for kind in got.broken]
    reasons += [f"{name}: {why}" for name, why in got.failed.items()]
    return [*points, seed, "; ".join(student_tree.given), reasons[0] if reasons else ""]


def _digest(student_tree: handed_in.Tree, asked: Milestone, box: Sandbox) -> str:
    """Returns a digest of everything that the mark depends on."""
    texts = (
        student_tree.files,
        student_tree.given,
        workspace.tree(asked.stage.name),
        asked.tests(),
    )
    grader = sources.digest(("tools/book/project",))
    return digest(json.dumps(texts, sort_keys=True), repr(asked.seeds), box.name, grader)
