"""The recipe for the Predict exercise of the chapter on linearizability."""

from __future__ import annotations

from book.grading.inputs.draft import COLOURS, Draft

READS = ((1, 2), (5, 6), (9, 10), (11, 12), (13, 14), (15, 16), (17, 18), (21, 22))


def what_may_it_return(draft: Draft) -> None:
    colours = draft.pick(COLOURS, 4)
    draft.main([f"probe({call}, {end});" for call, end in draft.shuffled(READS)[:5]])
    draft.replace(dict(zip(("blue", "red", "green", "gold"), colours)))
    draft.blanks = r"(?<=: ).+$"


RECIPES = {"linearizability/what-may-it-return": what_may_it_return}
