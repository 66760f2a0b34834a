"""Recipes for the programs about the simulator."""

from __future__ import annotations

from book.grading.inputs.draft import Draft


def which_lists_are_tried(draft: Draft) -> None:
    first, second = sorted(draft.pick(range(8), 2))
    letters = "".join(draft.pick("abcdefghijkmnpqrstuvwxyz", 8))
    draft.replace({'"abcdefgh"': f'"{letters}"', '"cf"': f'"{letters[first]}{letters[second]}"'})
    draft.blanks = r"(?<=: ).+"


RECIPES = {"simulation/which-lists-are-tried": which_lists_are_tried}
