"""`./book own mark`: grades one source tree, or replays one seed on it."""

from pathlib import Path

from book.common import terminal
from book.common.paths import shown, typed
from book.common.refusal import Refusal
from book.exercises.releases import Release
from book.grading import sandbox
from book.own import folder
from book.project import baseline, building, handed_in, marking, milestone, report
from book.project.running import RunResult
from weave.digests import digest

LAST_LINES = 200  # how much of a seed's output is shown


def mark(
    path: Path | None,
    stage: str,
    first: str,
    seeds: str,
    start: baseline.Start | None = None,
    release: Release | None = None,
) -> bool:
    """Prints the tree's mark, and returns whether it has full marks."""
    path, student_tree = _tree(path, stage, release)
    assignment = milestone.for_stage(student_tree.stage, first, seeds, student_tree.checkout)
    title = f"Grading {student_tree.stage} of release {assignment.checkout.release}"
    box = found_sandbox()
    untouched = start.points(assignment, box) if start else None
    if start and (problem := start.mismatch(student_tree)):
        terminal.warn(problem)
    with (
        terminal.Step(f"{title} in {shown(path)}") as step,
        marking.grader(assignment, student_tree, _build_folder(path), box, step) as grader,
    ):
        grade = grader.grade()
        step.ok = grade.points == marking.POINTS
    terminal.line()
    for text in report.lines(assignment, grade, typed(path)):
        terminal.line(text, {"✓": "green", "✗": "red"}.get(text[:1]))
    if untouched is not None:
        terminal.line(baseline.describe(grade.points, untouched))
    return step.ok


def replay(
    path: Path | None, stage: str, first: str, seed: int, release: Release | None = None
) -> bool:
    """Runs the seed with every kind of fault, and returns whether all runs pass."""
    path, student_tree = _tree(path, stage, release)
    seeds = f"{seed}..{seed}"
    assignment = milestone.for_stage(student_tree.stage, first, seeds, student_tree.checkout)
    if not (kinds := assignment.fault_kinds()):
        raise Refusal(f"{student_tree.stage} has no fault injection tests", "omit --seed")
    box = found_sandbox()
    with (
        terminal.Step(f"Replaying seed {seed} on {shown(path)}") as step,
        marking.grader(assignment, student_tree, _build_folder(path), box, step) as grader,
    ):
        results = {kind.name: kind.run_seed(grader.student, seed) for kind in kinds}
        step.ok = not any(result.reason for result in results.values())
    terminal.line()
    for name, result in results.items():
        _print_result(f"{name}, seed {seed}", result)
    return step.ok


def _print_result(name: str, result: RunResult) -> None:
    if not result.reason:
        terminal.good(name)
        return
    terminal.bad(f"{name}   {result.reason}")
    noise = ("[  ", "[ RUN", "[--", "[==", "Note: Google", "Running main", " 1 FAILED", '{"seeds"')
    lines = [text for text in result.output.splitlines() if text and not text.startswith(noise)]
    if len(lines) > LAST_LINES:
        terminal.line(f"    … {len(lines) - LAST_LINES} earlier lines omitted")
    for text in lines[-LAST_LINES:]:
        terminal.line(f"    {text}")


def _tree(path: Path | None, stage: str, release: Release | None) -> tuple[Path, handed_in.Tree]:
    wanted = milestone.named(stage) if stage else None
    path = path or folder.find(None).path
    return path, handed_in.read(path, wanted, release)


def found_sandbox() -> sandbox.Sandbox:
    box = sandbox.find()
    if warning := sandbox.warning(box):
        terminal.warn(warning)
    return box


def _build_folder(path: Path) -> Path:
    """Returns the tree's build folder, which is kept so that the next grading compiles only what
    has changed."""
    return building.BUILD_DIR / digest(str(path.resolve()))[:10]
