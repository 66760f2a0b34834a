"""Finds the files in a teacher's folder of hidden tests that no exercise would use."""

from pathlib import Path

from book.common import saved
from book.exercises import model

FILES = {"kill": "mutants.toml", "compose": "judge.cpp", "fill": "test.cpp", "hunt": "test.cpp"}


def unused(folder: Path) -> list[Path]:
    """Returns the files that look like tests but belong to no exercise. Assignments may share one
    folder, so the tests of every exercise of the book count as used."""
    used = {
        saved.in_any_case(folder / exercise.id / FILES[exercise.kind])
        for exercise in model.load_all()
        if exercise.kind in FILES and not exercise.task
    }
    return [
        path
        for path in sorted(folder.rglob("*"))
        if path.is_file() and path not in used and _may_be_a_test(path.name.lower())
        if not any(part.startswith(".") for part in path.relative_to(folder).parts)
    ]


def _may_be_a_test(name: str) -> bool:
    return not name.endswith(("~", ".bak")) and (
        name.endswith((".cpp", ".cc")) or name.startswith(("test", "judge", "mutant"))
    )
