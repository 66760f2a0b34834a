"""`./book project mark`: a student marks their own Raft as the teacher's grader does."""

import os
from pathlib import Path

from book.common import terminal
from book.common.paths import shown, typed
from book.common.refusal import Refusal
from book.grading import archives, copies, node_marks
from book.grading.submissions import Submission
from book.project.commands import found_sandbox
from book.setup import install
from book.teaching import milestones
from weave.files import write_if_changed

MAX_JOBS = 2  # the sandbox's limit on processes allows for two clusters


def mark(name: str, path: Path, seeds: str, out: Path) -> bool:
    """Prints the mark, and returns whether all tests pass."""
    milestone = milestones.find(name)
    chosen = milestones.seeds(seeds) if seeds else milestones.SEEDS
    if not path.is_dir() and not (archives.is_archive(path) and path.is_file()):
        raise Refusal(f"{shown(path)} is not a folder, zip or tar file", "name your Raft's folder")
    install.ensure("project")
    box, jobs = found_sandbox(), min(os.cpu_count() or 1, MAX_JOBS)
    with (
        copies.opened(Submission(path.name, path)) as work,
        terminal.Step(f"Grading {milestone.name} with seeds {chosen[0]}..{chosen[-1]}") as step,
    ):
        step.at(0, None, "building raftcheck")
        node_marks.raftcheck()
        grade = node_marks.mark(work, milestone, chosen, box, jobs, lambda it: step.at(0, None, it))
        if grade is None:
            problem = next(iter(work.unopened_archives()), f"{node_marks.MISSING} in {shown(path)}")
            raise Refusal(problem, "./book raftcheck --new python my-raft writes a starter")
        step.ok = grade.passed
    for line in grade.text.replace(" my-raft --seeds", f" {typed(path)} --seeds").splitlines():
        terminal.line(line, {"✓": "green", "✗": "red"}.get(line[:1]))
    if grade.page:
        write_if_changed(out / "failure.html", grade.page)
        terminal.line(f"Watch the failure: {shown(out / 'failure.html')}")
    if grade.concern:
        terminal.line(f"Your teacher would review this mark: {grade.concern}.")
    terminal.line(f"{milestone.name}: {grade.points} of {milestones.POINTS} points")
    return grade.passed
