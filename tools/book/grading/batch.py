"""`./book grade --submissions DIR`: grades all submissions in parallel, each in its own sandbox.
Each result is saved at once, so an interrupted run can resume."""

import json
import os
import queue
from collections.abc import Iterable, Sequence
from concurrent.futures import ThreadPoolExecutor, as_completed
from contextlib import suppress
from dataclasses import dataclass, field, replace
from pathlib import Path

from book.common import process, spreadsheets, terminal
from book.common.paths import shown
from book.common.refusal import Refusal
from book.exercises import grading, model, scripts, solutions, workspace
from book.exercises.checker import KILLS
from book.exercises.grades import Doubt, Grade, plain
from book.grading import (
    copies,
    doubts,
    lateness,
    manual_marks,
    marks,
    node_build,
    node_marks,
    people,
    prepared,
    review,
    sandbox,
    similarity,
    submissions,
    worksheet,
)
from book.grading import course as courses
from book.grading.course import Course
from book.grading.invalid_submission import REFUSED
from book.grading.marks import NOT_STARTED, GradingSetup
from book.grading.prepared import Paper
from book.grading.review import Concern, Review
from book.grading.sandbox import Sandbox
from book.grading.submissions import Submission
from book.setup import install
from book.teaching import milestones
from weave.digests import digest
from weave.files import write_if_changed

TABLE = "grades.csv"
MOODLE = "moodle.csv"


@dataclass
class Batch:
    """`rows` has each submission's marks, and `failed` the reasons why some were not graded."""

    course: Course
    out: Path
    rows: dict[str, list[Grade]] = field(default_factory=dict)
    failed: dict[str, str] = field(default_factory=dict)
    remarks: dict[str, str] = field(default_factory=dict)  # for grades.csv; they change no mark
    review: Review = field(default_factory=Review)
    unchanged: int = 0
    stopping: bool = False
    sheet: worksheet.Worksheet | None = None
    # Whether a doubt about late days withholds a mark depends on the student's points.
    time_concerns: list[Concern] = field(default_factory=list)

    def total(self, name: str, grades: list[Grade]) -> tuple[float, float]:
        """Returns the points, which the teacher may have entered by hand, and the maximum."""
        points, maximum = self.course.total(grades)
        return (self.review.by_hand or {}).get(name, points), maximum


def run(
    directory: Path,
    names: list[str],
    file: Path | None,
    out: Path | None,
    jobs: int | None,
    github: bool = False,
    moodle: Path | None = None,
    compared: Path | None = None,
    overwrite_marks: bool = False,
    by_hand: Sequence[str] = (),
) -> bool:
    """Grades the submissions, and returns whether all of them could be graded. With `github`, there
    is one submission, whose points the workflow shows. `moodle` is the assignment's grading
    worksheet, and `compared` is the output folder for plagiarism checkers."""
    if names and file:
        raise Refusal(
            "exercises are listed both on the command line and in the course file",
            "omit the EXERCISE arguments or --course",
        )
    found = submissions.find(directory)
    if github and len(found) > 1:
        raise Refusal(
            f"{shown(directory)} has {len(found)} submissions",
            "--format github supports only one submission",
        )
    resolved = directory.resolve()
    out = out or resolved.with_name(f"{resolved.name}-grades")
    if out.resolve().is_relative_to(resolved):
        raise Refusal(
            f"{shown(out)} is inside the submissions directory", "name another folder with --out"
        )
    if compared and compared.resolve().is_relative_to(resolved):
        remedy = "name another folder with --similarity"
        raise Refusal(f"{shown(compared)} is inside the submissions directory", remedy)
    sheet = worksheet.load(moodle) if moodle else None
    install.ensure("grade")
    course = (
        courses.load(file, worksheet=moodle)
        if file
        else courses.from_exercises(_chosen(names, found))
    )
    submitted = [each.name for each in found]
    course = lateness.for_class(
        course, sheet.persons(submitted) if sheet else people.identify_all(submitted)
    )
    batch = Batch(course, out, sheet=sheet)
    batch.review.by_hand = manual_marks.parse(by_hand, submitted, course)
    if compared:
        similarity.write(compared, course, found)
    box = sandbox.find()
    if warning := sandbox.warning(box):
        terminal.warn(warning)
    terminal.line(f"Sandbox: {box.name}")
    programs = prepare(course, box)
    if not course.release and not github:
        terminal.line(grading.release_advice(shown(file) if file else "a course file (--course)"))
    _review_class(batch, directory, found, box)
    workers = min(jobs or os.cpu_count() or 1, sandbox.MAX_SANDBOXES) if box.uses_bubblewrap else 1
    with terminal.Step(f"Grading {len(found)} submission{'s' * (len(found) != 1)}") as step:
        _grade_all(batch, found, programs, workers, step)
        step.ok = not batch.failed
        if batch.unchanged:
            step.note = f"{batch.unchanged} unchanged"
    write_if_changed(batch.out / TABLE, table(batch, submitted))
    for name, reason in batch.failed.items():
        remedy = "fix the cause, and run the command again"
        batch.review.add(Concern(name, f"not graded: {reason}", remedy, settled_by_mark=False))
    terminal.line(
        f"The grades are in {shown(batch.out / TABLE)}; each student's feedback is in the same "
        "folder."
    )
    if sheet:
        _fill_worksheet(sheet, batch, submitted, overwrite_marks)
    elif (out / MOODLE).exists():
        stale = f"{shown(out / MOODLE)} is from an earlier run"
        batch.review.add(Concern("", stale, "add --moodle before you upload it", withholds=False))
    provisional = {name: course.total(grades)[0] for name, grades in batch.rows.items()}
    batch.review.write(out / review.FILE, submitted, provisional)
    for grades in batch.rows.values() if github else ():
        grading.tell_github(grades, None)
    return not batch.failed


def _review_class(batch: Batch, directory: Path, found: list[Submission], box: Sandbox) -> None:
    """Adds the concerns that are known before grading."""
    course, names = batch.course, [each.name for each in found]
    batch.review.add(*course.concerns, *review.submission_concerns(directory, found))
    if not box.uses_bubblewrap and any(item.milestone for item in course.items):
        problem = "without bubblewrap, a project's nodes can communicate outside the simulation"
        batch.review.add(Concern("", problem, "grade where bubblewrap works", withholds=False))
    batch.review.late = {name: late for name in names if (late := lateness.of(course, name)).days}
    batch.time_concerns = list(lateness.concerns(course, names, bool(batch.sheet)))
    batch.review.add(*(each for each in batch.time_concerns if not each.submission))
    # Points that are entered by hand still need the right row of the worksheet.
    for concern in batch.sheet.concerns(names) if batch.sheet else ():
        batch.review.add(replace(concern, settled_by_mark=False))


def _review_result(
    batch: Batch, submission: Submission, grades: list[Grade], changed_since_mark: bool
) -> None:
    """`changed_since_mark` says that an earlier run had the same --mark for other uploads."""
    name, course, sheet = submission.name, batch.course, batch.sheet
    outdated = list(sheet.outdated(submission, course.zone)) if sheet else []
    resubmitted = list(sheet.resubmission(name, course, grades)) if sheet and not outdated else []
    matters = bool(outdated or resubmitted) or lateness.can_matter(course, name, grades)
    for concern in batch.time_concerns:
        if concern.submission == name:
            batch.review.add(replace(concern, withholds=concern.withholds and matters))
    has_changed = changed_since_mark or bool(sheet and sheet.has_resubmitted(name))
    points, earned = batch.total(name, grades)[0], course.total(grades)[0]
    hidden_work = manual_marks.concern(name, points, earned, has_changed)
    if batch.review.withholding(name):  # then --mark has no effect
        hidden_work = None
    batch.review.add(
        *review.merged(doubts.concerns(submission, grades)),
        *review.merged(marks.failing_with_full_marks(course, name, grades)),
        *outdated,
        *([hidden_work] if hidden_work else resubmitted),
    )


def _fill_worksheet(
    sheet: worksheet.Worksheet, batch: Batch, names: list[str], overwrite: bool
) -> None:
    for name in names:
        if name not in batch.rows or batch.review.withholding(name):
            batch.review.details[name] = sheet.describe_kept(name)
        else:
            points, _ = batch.total(name, batch.rows[name])
            batch.review.add(*sheet.fill(name, batch.course, batch.rows[name], overwrite, points))
    file = batch.out / MOODLE
    write_if_changed(file, sheet.text())
    if sheet.changed:
        terminal.line(
            f"Upload {shown(file)} to the assignment, with Moodle set to English. "
            f"Rows to change: {len(sheet.changed)} of {len(sheet.rows)}."
        )
    else:
        terminal.line(f"No row of the worksheet changes, so {shown(file)} has nothing to upload.")


def reject_formats() -> None:
    raise Refusal(
        "--hidden and the formats gradescope and junit cannot be used with --submissions",
        "use --format table (which also writes a JSON file per student) or github, and set hidden "
        "tests in course.toml",
    )


def _chosen(names: list[str], found: list[Submission]) -> list[model.Exercise]:
    """Returns the named exercises or, without names, those that occur in any submission."""
    everything = model.load_all()
    if names:
        return [
            milestones.find(name).exercise
            if milestones.is_milestone_id(name)
            else model.find(name, everything)
            for name in names
        ]
    submitted = {name for each in found for name in copies.ids(each, everything)}
    if not submitted:
        raise Refusal(
            "no submission contains an exercise",
            "each submission must be laid out like practice/: CHAPTER/EXERCISE/…; for the "
            "project, name a milestone, such as project/commit",
        )
    return [exercise for exercise in everything if exercise.id in submitted]


def prepare(course: Course, box: Sandbox) -> dict[Paper, GradingSetup]:
    """Builds the tests of every exercise, and runs them on the solution and on the starter."""
    if any(item.milestone for item in course.items):
        install.ensure("project-class")
        with terminal.Step("Building raftcheck"):
            node_marks.raftcheck()
            node_build.prepare(box)
    papers = [paper for item in course.items if not item.milestone for paper in item.papers]
    programs: dict[Paper, GradingSetup] = {}
    if not papers:
        return programs
    scripts.prepare([paper.exercise for paper in papers])
    with terminal.Step("Checking that the solutions pass the tests") as step:
        for number, paper in enumerate(papers):
            step.at(number, len(papers), paper.exercise.id)
            programs[paper] = validated(paper, box)
    return programs


def validated(paper: Paper, box: Sandbox) -> GradingSetup:
    """Validates one set of tests, so that a mistake in a test or mutant costs no student points."""
    prepared_paper = prepared.prepare(paper)
    stamp = paper.folder / f"counts-{'wrapped' if box.uses_bubblewrap else 'bare'}.json"
    if stamp.is_file() and (cached := json.loads(stamp.read_text("utf-8")))["of"] == paper.digest:
        return GradingSetup(prepared_paper, frozenset(cached["counts"]))
    solved = marks.check_answer(paper, prepared_paper, solutions.solution(paper.exercise), box)
    if not solved.passed:
        raise Refusal(
            f"{paper.exercise.id}: the solution does not pass {paper.tests}, so no submission was "
            + "\n".join(["graded:", *solved.for_author()]),
            "fix the tests first",
        )
    starter = marks.check_answer(paper, prepared_paper, workspace.starter(paper.exercise), box)
    if starter.passed and not paper.hidden:
        raise Refusal(f"{paper.exercise.id}: the starter passes", "fix the exercise first")
    counts = {name for name in solved.parts if not starter.parts.get(name)}
    if paper.target_mutants:
        counts = {name for name in counts if name.startswith(KILLS)}
    write_if_changed(stamp, json.dumps({"of": paper.digest, "counts": sorted(counts)}))
    return GradingSetup(prepared_paper, frozenset(counts))


def _grade_all(
    batch: Batch,
    found: list[Submission],
    programs: dict[Paper, GradingSetup],
    workers: int,
    step: terminal.Step,
) -> None:
    boxes: queue.SimpleQueue[Sandbox] = queue.SimpleQueue()
    for number in range(workers):
        boxes.put(sandbox.find(number))

    def grade_in_sandbox(submission: Submission) -> None:
        if batch.stopping:
            return
        box = boxes.get()
        try:
            _grade_submission(batch, submission, programs, box)
        except (Refusal, OSError) as error:
            batch.failed[submission.name] = str(error)
        finally:
            boxes.put(box)

    with ThreadPoolExecutor(workers) as pool:
        futures = {
            pool.submit(grade_in_sandbox, submission): submission.name for submission in found
        }
        try:
            for number, future in enumerate(as_completed(futures), 1):
                future.result()
                step.at(number, len(found), futures[future])
        except BaseException:
            batch.stopping = True
            process.end_all()
            pool.shutdown(cancel_futures=True)
            raise


def _grade_submission(
    batch: Batch, submission: Submission, programs: dict[Paper, GradingSetup], box: Sandbox
) -> None:
    """Grades one submission, or reuses its saved result if no input has changed."""
    released = batch.out / f"{submission.stem}.json"
    withheld = batch.out / review.WITHHELD / released.name
    uploads = marked = submission.digest()
    extra: dict[str, object] = {"sandbox": box.name}
    if (by_hand := (batch.review.by_hand or {}).get(submission.name)) is not None:
        marked = manual_marks.marked_uploads(released, by_hand, uploads)
        extra[manual_marks.RECORD] = by_hand, marked
    current = digest(uploads, _terms_digest(submission, batch.course, programs, box))
    grades = _saved_grades(released, current, batch.course) or _saved_grades(
        withheld, current, batch.course
    )
    if grades is None:
        for stale in (released, withheld):
            stale.unlink(missing_ok=True)
            for item in batch.course.items:
                _page(stale, item.exercise).unlink(missing_ok=True)
        grades = marks.grade(submission, batch.course, programs, box)
        if batch.stopping:
            return  # Ctrl-C has killed the test programs, so the marks are invalid
    else:
        batch.unchanged += 1
    _review_result(batch, submission, grades, marked != uploads)
    file, other = released, withheld
    if batch.review.withholding(submission.name):
        file, other = withheld, released
        grades = [doubts.with_request(grade) for grade in grades]
    for upload in submission.more:  # an earlier run may have graded each upload separately
        with suppress(OSError):  # there is no such file, or the name is too long for a file
            (batch.out / f"{upload.name}.json").unlink()
    for grade in grades:
        if grade.page:
            write_if_changed(_page(file, grade.exercise), grade.page)
        elif _page(other, grade.exercise).exists():
            file.parent.mkdir(exist_ok=True)
            _page(other, grade.exercise).replace(_page(file, grade.exercise))
    grades = [_with_page_named(grade, file) for grade in grades]
    # The key "judged" stores the digest of the inputs, which lets the next run reuse this result.
    # No digest is stored if a grade is withheld, because the cause may have been a busy machine;
    # the next run then grades the submission again.
    extra["judged"] = "" if any(grade.is_withheld for grade in grades) else current
    extra["doubts"] = [grade.concern for grade in grades]
    more: dict[str, object] = {"extra_data": extra}
    if (total := batch.total(submission.name, grades)) != batch.course.total(grades):
        score = total[0] / total[1] * sum(grade.max_points for grade in grades)
        more |= {"score": plain(score), "output": manual_marks.note(*total)}
    write_if_changed(file, grading.gradescope(grades, **more))
    other.unlink(missing_ok=True)
    batch.remarks[submission.name] = doubts.shown_solutions(submission, grades)
    batch.rows[submission.name] = grades


def _page(feedback: Path, exercise: model.Exercise) -> Path:
    """Returns the path of the page that replays a project's failure, beside the feedback file."""
    return feedback.with_name(f"{feedback.stem}.{exercise.id.replace('/', '-')}.html")


def _with_page_named(grade: Grade, feedback: Path) -> Grade:
    if not grade.page:
        return grade
    line = f"The page {_page(feedback, grade.exercise).name} plays the failure."
    return replace(grade, output=f"{grade.output}\n{line}", page="")


def _terms_digest(
    submission: Submission, course: Course, programs: dict[Paper, GradingSetup], box: Sandbox
) -> str:
    """Returns a digest of everything that the submission's marks depend on, besides its files."""
    rules = [
        (i.exercise.id, i.points, i.hidden_points, i.partial, course.days_late(submission.name, i))
        for i in course.items
    ]
    terms = repr(
        (rules, course.free_days, course.budget(submission.name), course.late_loss, box.name)
    )
    terms += str(course.release)
    project = [f"{i.seeds} {node_marks.grader_digest()}" for i in course.items if i.milestone]
    return digest(terms, *(paper.digest for paper in programs), *project)


def _saved_grades(file: Path, now: str, course: Course) -> list[Grade] | None:
    """Returns the marks of a saved result, or None unless its input digest (the key "judged")
    equals `now`."""
    try:
        cached = json.loads(file.read_text(encoding="utf-8"))
        if cached["extra_data"]["judged"] != now:
            return None
        tests = zip(cached["tests"], cached["extra_data"]["doubts"])
        found = []
        for item in course.items:
            for paper in item.papers:
                test, doubt = next(tests)
                max_points = item.max_points(paper)
                part = test["score"] / max_points if max_points else 0.0
                done = test["status"] == "passed", not test["output"].startswith(NOT_STARTED)
                found.append(
                    Grade(item.exercise, test["name"], *done, test["output"], 0.0, paper.hidden,
                          max_points, part, concern=doubt and Doubt(*doubt))
                )  # fmt: skip
        return found
    except OSError, ValueError, KeyError, TypeError, StopIteration:
        return None


def table(batch: Batch, names: Iterable[str]) -> str:
    """Returns grades.csv, with a row of points and remarks for each submission."""
    course = batch.course
    columns = [
        item.exercise.id + (" (hidden)" if paper.hidden else "")
        for item in course.items
        for paper in item.papers
    ]
    budget = ["late days left"] if course.late_budget else []
    rows: list[list[object]] = [
        ["submission", *columns, "days late", *budget, "points", "of", "remark"]
    ]
    for name in names:
        grades = batch.rows.get(name)
        if grades is None:
            reason = " ".join(batch.failed.get(name, "not judged").split())
            rows.append([name, *[""] * (len(rows[0]) - 2), f"not judged: {reason}"])
            continue
        late = lateness.of(course, name).days
        if withheld := batch.review.withholding_reason(name):
            cells = [*[""] * len(columns), late or "", *[""] * len(budget), ""]
            rows.append([name, *cells, course.total(grades)[1], _remark(batch, name, withheld)])
            continue
        left = [max(0, course.budget(name) - max(0, late - course.free_days)) for _ in budget]
        scores = [g.score for g in grades]
        total = batch.total(name, grades)
        remark = _notes_column(grades) if total == course.total(grades) else "total set by --mark"
        rows.append([name, *scores, late, *left, *total, _remark(batch, name, remark)])
    return spreadsheets.to_csv(rows)


def _remark(batch: Batch, name: str, about_mark: str) -> str:
    return "; ".join(filter(None, (about_mark, batch.remarks.get(name))))


def _notes_column(grades: list[Grade]) -> str:
    first = [g.output.split("\n")[0] for g in grades]
    notes = [text for text in first if text.startswith((REFUSED, f"{NOT_STARTED}: "))]
    return "; ".join(dict.fromkeys(notes))
