"""The check that finds an exercise's edits in the code without compiling it."""

from dataclasses import replace

import pytest

from book.checks import exercises
from book.checks.outcome import Context
from book.exercises import model


@pytest.mark.parametrize(
    "kind, field, stale",
    [
        ("fill", "holes", {"symbol": "noSuchFunction"}),
        ("hunt", "bugs", {"find": "no such line"}),
        ("kill", "mutants", {"find": "no such line"}),
    ],
)
def test_an_edit_whose_line_no_longer_exists_fails(monkeypatch, kind, field, stale):
    valid = next(exercise for exercise in model.load_all() if exercise.kind == kind)
    faulty = replace(valid, **{field: (replace(getattr(valid, field)[0], **stale),)})
    monkeypatch.setattr(model, "load_all", lambda: [valid, faulty])
    outcome = exercises.check_edits(Context())
    assert (outcome.passed, outcome.failed) == (1, 1) and valid.id in outcome.log
