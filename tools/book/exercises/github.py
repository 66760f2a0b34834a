"""Formats grades for GitHub Actions: a summary table for the run, and annotations on the files."""

from collections.abc import Iterable

from book.exercises import model, workspace
from book.exercises.grades import Grade, headline, plain


def summary(grades: list[Grade]) -> str:
    """Returns the total and a table with one row per exercise, in Markdown."""
    rows = "".join(
        f"| {g.name} | {'withheld' if g.is_withheld else g.score} | {plain(g.max_points)} |\n"
        for g in grades
    )
    return f"### {headline(grades)}\n\n| exercise | points | of |\n| --- | --: | --: |\n{rows}"


def annotations_for(grades: Iterable[Grade], folder: str = "") -> str:
    """Returns an error annotation for each failed exercise, on the file that the student edits.
    `folder` contains the exercises in the student's repository."""
    lines = []
    for g in grades:
        if (g.started or g.is_withheld) and not g.passed:
            edit = folder + g.exercise.id
            if g.exercise.kind in model.KINDS:  # a project's files are the student's choice
                edit += f"/{next(iter(workspace.starter(g.exercise)))}"
            text = g.output.replace("%", "%25").replace("\r", "").replace("\n", "%0A")
            lines.append(f"::error file={edit},title={g.exercise.id}::{text}\n")
    return "".join(lines)
