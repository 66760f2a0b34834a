"""Tests that links to replaced exercises still resolve."""

import sys
from pathlib import Path

EXT = Path(__file__).resolve().parents[1]
sys.path[:0] = [str(EXT), str(EXT.parents[1])]

from book.exercises import former_ids  # noqa: E402
from bookext import exercises  # noqa: E402


def test_the_successor_has_the_anchor_of_the_exercise_that_it_replaces():
    for old, new in former_ids.replaced().items():
        assert old.split("/")[0] == new.split("/")[0], "the successor must be on the same page"
        targets = [str(node) for node in exercises.former(new)]
        assert any(f"exercise-{old.split('/')[1]}" in target for target in targets)
    assert exercises.former("channels/no-such") == []
