"""A process that records progress repeatedly. test_exercises.py runs several at once."""

from pathlib import Path
from types import SimpleNamespace
from typing import Any, cast

from book.exercises import progress

TIMES = 25


def many(file: str, exercise: str) -> None:
    progress.PROGRESS = Path(file)
    progress.PRACTICE = progress.PROGRESS.parent
    for _ in range(TIMES):
        progress.record_check(cast(Any, SimpleNamespace(id=exercise)), False, {})
