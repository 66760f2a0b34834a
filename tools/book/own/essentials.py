"""Reads which functions a tree created with `--essentials` leaves to the reader.

Each line of essentials.txt has a stage, and some of the functions that are new in that stage.
A name stands for all overloads, unless it is followed by the parameters, without whitespace.
Teachers grade these functions, so the list must not follow the edits of a chapter.
"""

from pathlib import Path

from book.own.bodies import Function
from weave.story import Stage

LINES = Path(__file__).with_name("essentials.txt").read_text(encoding="utf-8").splitlines()
ASSIGNED = {(stage, name) for stage, *names in map(str.split, LINES) for name in names}


def includes(stage: Stage, function: Function) -> bool:
    overload = function.name + "".join(function.arguments.split())
    return not ASSIGNED.isdisjoint({(stage.name, function.name), (stage.name, overload)})
