"""`./book own mark --submissions DIR`: grades the source trees of a class, one after the other.

Each result is saved as soon as it is ready, so an interrupted run resumes where it stopped.
"""

import json
import shutil
from contextlib import suppress
from dataclasses import asdict, dataclass, replace
from pathlib import Path

from book.common import saved, spreadsheets, terminal
from book.common.paths import shown
from book.common.refusal import Refusal
from book.exercises import releases
from book.exercises.releases import Release
from book.grading import copies, review, submissions
from book.grading.invalid_submission import InvalidSubmission
from book.grading.review import Concern, Review
from book.grading.sandbox import Sandbox
from book.grading.submissions import Submission
from book.own import checkouts
from book.own.checkouts import MissingHistory
from book.project import baseline, building, commands, handed_in, marking, milestone, report
from book.project.marking import POINTS, Mark
from book.project.milestone import Milestone
from weave.digests import digest
from weave.files import write_if_changed
from weave.story import Stage

COLUMNS = ("submission", "tests", "faults", "points", "of", "failing seed", "given", "remark")
BASELINE_COLUMNS = ("baseline", "share")
CACHE = ".judged"  # the folder of cached results, beside the reports


@dataclass(frozen=True)
class Result:
    """One student's result. `row` holds the table's columns after the name, or nothing if the
    tree's tests could not be used. `text` is the feedback, and `judged` is a digest of the inputs,
    which decides whether a cached result can be reused."""

    row: list[str]
    text: str
    judged: str = ""


def mark(
    directory: Path,
    stage: str,
    first: str,
    seeds: str,
    out: Path | None,
    start: baseline.Start | None = None,
    release: Release | None = None,
) -> None:
    """Grades with the tests of `release`, which no submission can influence."""
    if not stage:
        raise Refusal("--submissions requires --stage", "add it, such as --stage ELECTION")
    if not release:
        raise Refusal(
            "--submissions requires --release",
            "add the release that ./book own status names in the students' trees, such as "
            f"--release {releases.newest()}, or {checkouts.UNRECORDED} for a class that began "
            "before 1.9.0",
        )
    assignment = milestone.for_stage(milestone.named(stage), first, seeds)
    found = submissions.find(directory)
    to_review = Review()
    to_review.add(*review.submission_concerns(directory, found))
    source = directory.resolve()
    out = out or source.with_name(f"{source.name}-grades")
    if out.resolve().is_relative_to(source):
        raise Refusal(
            f"{shown(out)} is inside the submissions directory", "name another folder with --out"
        )
    reports, table = out / assignment.stage.name, out / f"{assignment.stage}.csv"
    try:
        reports.mkdir(parents=True, exist_ok=True)
    except OSError as error:
        remedy = "name another folder with --out"
        raise Refusal(f"{shown(reports)} can't be written: {error.strerror}", remedy) from None
    box = commands.found_sandbox()
    terminal.line(f"Sandbox: {box.name}")
    terminal.line(f"Tests: release {release}")
    untouched = None
    try:
        assignment = replace(assignment, checkout=checkouts.pinned(release))
        untouched = start.points(assignment, box) if start else None
    except MissingHistory as missing:
        to_review.add(Concern("", missing.message, missing.remedy))
    rows, provisional = [[*COLUMNS, *(BASELINE_COLUMNS if start else ())]], {}
    for number, submission in enumerate(found, 1):
        name = submission.name
        with terminal.Step(f"Grading {name}, {number} of {len(found)}") as step:
            result = _result(submission, assignment, release, reports, box, step, to_review, start)
            reason = to_review.withholding_reason(name)
            step.note = "withheld" if reason else f"{result.row[2]} of {POINTS}"
        row = ["", "", "", str(POINTS), "", "", reason] if reason else result.row
        text, share = result.text, ""
        if result.row:
            provisional[name] = points = float(result.row[2])
            if untouched is not None:
                share = "" if reason else baseline.share(points, untouched)
                text += f"{baseline.describe(points, untouched)}\n"
        if start:
            row = [*row, "" if untouched is None else f"{untouched:g}", share]
        rows.append([name, *row])
        file = reports / f"{submission.stem}.txt"
        other = reports / review.WITHHELD / file.name
        if reason:
            file, other = other, file
        write_if_changed(file, saved.printable(text))
        other.unlink(missing_ok=True)
    write_if_changed(table, spreadsheets.to_csv(rows))
    terminal.line(
        f"The grades are in {shown(table)}, and each student's feedback is in {shown(reports)}."
    )
    names = [submission.name for submission in found]
    to_review.write(out / f"{assignment.stage}-{review.FILE}", names, provisional)


def _result(
    submission: Submission,
    assignment: Milestone,
    release: Release,
    reports: Path,
    box: Sandbox,
    step: terminal.Step,
    to_review: Review,
    start: baseline.Start | None,
) -> Result:
    """Grades the submission, or returns the cached result if its inputs are unchanged."""
    cache_file = reports / CACHE / f"{submission.stem}.json"
    tree = building.BUILD_DIR / digest(str(cache_file.resolve()))[:10]
    try:
        student_tree = _tree(submission, assignment.stage, release, to_review)
        if start and (problem := start.mismatch(student_tree)):
            remedy = "check the option --essentials, or grade this tree separately"
            to_review.add(Concern(submission.name, problem, remedy, withholds=False))
        key = marking.inputs_digest(student_tree, assignment, box)
        with suppress(OSError, ValueError, TypeError):
            cached = Result(**json.loads(cache_file.read_text(encoding="utf-8")))
            if cached.judged == key:
                return cached
        with marking.grader(assignment, student_tree, tree, box, step) as grader:
            got = grader.grade()
    except (handed_in.OtherStage, handed_in.OtherRelease, MissingHistory) as error:
        if not to_review.withholding(submission.name):
            to_review.add(Concern(submission.name, error.message, error.remedy))
        return Result([], f"{error}\n")
    except InvalidSubmission as error:
        return Result(["0", "0", "0", str(POINTS), "", "", str(error)], f"{error}\n")
    finally:
        shutil.rmtree(tree, ignore_errors=True)
    result = Result(_row(got, student_tree), "\n".join(report.lines(assignment, got)) + "\n", key)
    write_if_changed(cache_file, json.dumps(asdict(result)))
    return result


def _tree(
    submission: Submission, stage: Stage, release: Release, to_review: Review
) -> handed_in.Tree:
    """The student's tree. Adds a concern unless the uploads contain exactly one version of it,
    which is readable, at the right stage and of the right release."""

    def add_concern(problem: str, remedy: str) -> None:
        to_review.add(Concern(submission.name, problem, remedy))

    versions: dict[str, handed_in.Tree | InvalidSubmission] = {}
    with copies.opened(submission) as work:
        for problem in work.unopened_archives():
            add_concern(problem, copies.UNPACK)
        for problem in work.repeated:
            add_concern(problem, copies.UNPACK_ONE)
        for label, folder in work.folders:
            if handed_in.is_tree(folder):
                try:
                    tree = handed_in.read_tree(folder, stage, release)
                except InvalidSubmission as error:
                    versions[label] = error
                    continue
                if tree not in versions.values():
                    versions[label] = tree
    if not versions:
        problem = f"there is no tree of your own in {submission.name}"
        remedy = "add the student's tree, with code/ in it, or remove the submission and give 0"
        add_concern("contains no source tree", remedy)
        raise InvalidSubmission(
            problem, "submit the folder that ./book own start created, with code/ in it"
        )
    if len(versions) > 1:
        labels = " and ".join(label or "." for label in versions)
        add_concern(f"contains more than one source tree: {labels}", copies.KEEP_ONE)
    first = next(iter(versions.values()))
    if isinstance(first, InvalidSubmission):
        add_concern(saved.printable(first.message), first.remedy)
        raise first
    return first


def _row(got: Mark, student_tree: handed_in.Tree) -> list[str]:
    points = [f"{each:g}" for each in (got.for_tests, got.for_faults, got.points, POINTS)]
    seed = next((str(kind.seed) for kind in got.broken), "")
    reasons = [f"{kind.name}: {kind.reason}" for kind in got.broken]
    reasons += [f"{name}: {reason}" for name, reason in got.failed.items()]
    return [*points, seed, "; ".join(student_tree.given), reasons[0] if reasons else ""]
