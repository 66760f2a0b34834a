"""Reads which functions a tree created with `--essentials` leaves to the reader.

Each line of essentials.txt has a stage, and some of the functions that are new in that stage.
A name stands for all overloads, unless it is followed by the parameters, without whitespace.
Teachers grade these functions, so the list must not follow the edits of a chapter.
"""

from functools import cache

from book.own.bodies import Function
from book.own.checkouts import CURRENT, Checkout
from weave.story import Stage


@cache
def assigned(checkout: Checkout = CURRENT) -> set[tuple[str, str]]:
    """Returns pairs of a stage and a function."""
    lines = checkout.text("tools/book/own/essentials.txt").splitlines()
    return {(stage, name) for stage, *names in map(str.split, lines) for name in names}


def includes(stage: Stage, function: Function, checkout: Checkout = CURRENT) -> bool:
    overload = function.name + "".join(function.arguments.split())
    return not assigned(checkout).isdisjoint({(stage.name, function.name), (stage.name, overload)})
