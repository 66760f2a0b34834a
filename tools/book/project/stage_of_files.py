"""Recognizes the stage of a student's sources, which a submission need not record.

A stage's *landmarks* are the declarations, signatures and comments that it adds outside the bodies
of functions. A tree receives them with the stage, however much of the stage the student then
writes. Tested by tools/book/tests/project/test_graded_stage.py.
"""

import re
from functools import cache

from book.own import layout, stubbing
from book.own.checkouts import Checkout
from weave.story import Stage

OUTSIDE_BODIES = {
    ".cpp": re.compile(r"^(?!namespace)[\w/].*", re.MULTILINE),
    ".hpp": re.compile(r"^(?!namespace)(?:  )?[\w/].*", re.MULTILINE),
}
MIN_LENGTH = 12  # characters; any student might write a shorter line
REACHED = 0.5  # a tree with a larger share of a stage's landmarks has reached that stage
NOT_REACHED = 0.1  # a student who deletes every comment keeps a larger share


def later_stage(files: dict[str, str], stage: Stage, checkout: Checkout) -> Stage | None:
    """Returns the last stage after `stage` that the files have reached."""
    return _last_reached(files, checkout.stages_after(stage), checkout)


def earlier_stage(files: dict[str, str], stage: Stage, checkout: Checkout) -> Stage | None:
    """Returns the stage of files that have clearly not reached `stage`."""
    stages = list(checkout.story.stages[: checkout.story.stage(stage.name).number])
    while not _landmarks(stages[-1], checkout):  # the stage has the sources of its predecessor
        stages.pop()
    if _share(files, stages[-1], checkout) >= NOT_REACHED:
        return None
    return _last_reached(files, stages, checkout)


def _last_reached(files: dict[str, str], stages: list[Stage], checkout: Checkout) -> Stage | None:
    for stage in reversed(stages):
        has_new_file = not files.keys().isdisjoint(checkout.story.stage(stage.name).born)
        if has_new_file and _share(files, stage, checkout) > REACHED:
            return stage
    return None


def _share(files: dict[str, str], stage: Stage, checkout: Checkout) -> float:
    found = []
    for path, lines in _landmarks(stage, checkout).items():
        text = layout.squeezed(files.get(path, ""))
        found += [line in text for line in lines]
    return sum(found) / len(found) if found else 0


@cache
def _landmarks(stage: Stage, checkout: Checkout) -> dict[str, set[str]]:
    before, found = checkout.tree_before(stage), {}
    for path, text in checkout.tree(stage).items():
        if stubbing.is_to_write(path) and text != before.get(path):
            old = layout.squeezed(before.get(path, ""))
            lines = map(layout.squeezed, OUTSIDE_BODIES[path[-4:]].findall(text))
            if new := {line for line in lines if len(line) >= MIN_LENGTH and line not in old}:
                found[path] = new
    return found
