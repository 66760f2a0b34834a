"""The estimated times of a chapter."""

from weave.pages import times
from weave.trees.history import History

PAGE = """First
=====

One two three.

.. newborn:: base::Counter
{option}
.. run:: b/base_test

   output is not prose
"""


def test_the_documented_example() -> None:
    assert times.Effort(0, 0, 400, 3).minutes_to_build == 90
    assert times.Effort(2000, 101, 0, 0).minutes_to_read == 20


def test_long_times_are_shown_in_hours() -> None:
    assert [times.duration(m) for m in (115, 120, 160)] == ["115 min", "2 h", "2.5 h"]


def test_folded_code_counts_for_building_but_not_for_reading(tree) -> None:
    def effort(option: str) -> times.Effort:
        tree.write("chapters/first.rst", PAGE.format(option=option))
        history = History(tree.root)
        return times.effort(history, history.story.chapter("first"))

    shown, folded = effort(""), effort("   :fold: The class\n")
    assert (shown.words, shown.commands) == (folded.words, folded.commands) == (4, 1)
    assert shown.unfolded_lines >= shown.typed_lines == folded.typed_lines > 0
    assert folded.unfolded_lines == 0
    assert effort("\n   .. after:: int count()\n\n      Four five.\n").words == 6
