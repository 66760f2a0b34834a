"""The check `pinned`: a book that has the number of a pinned release gives that release's marks."""

import re
import tomllib
from pathlib import Path

from book.checks.outcome import Context, Outcome, broken
from book.exercises import releases
from book.own import checkouts, essentials, stubbing
from book.own.checkouts import Checkout
from book.project import faults
from weave.trees import emit

# Explanations, and the answers with which the book's own checks test an exercise.
UNGRADED_FILE = re.compile(r"/runs/|/(brief|wrong|right)[^/]*$")
UNGRADED_KEYS = {
    "title",
    "chapter",
    "minutes",
    "hints",
    "explanation",
    "why_it_fails",
    "fails_with",
}


def check(_: Context) -> Outcome:
    current = checkouts.CURRENT
    if current.release < releases.newest():
        return broken(f"{releases.HEADER}: raise kRelease to at least {releases.newest()}")
    if current.release not in releases.pins():
        return Outcome(1, log=f"{current.release} has no pin, so its graded files may change")
    try:
        pin = checkouts.pinned(current.release)
    except checkouts.MissingHistory as missing:
        return Outcome(skipped=str(missing))
    if not (changed := differences(pin, current)):
        return Outcome(1)
    return broken(
        f"These decide marks, and differ from release {pin.release}:\n"
        + "".join(f"  {name}\n" for name in changed)
        + f"Raise kRelease in {releases.HEADER}. The new number has no pin until it is released."
    )


def differences(pin: Checkout, book: Checkout) -> list[str]:
    """Names what can give a tree or an answer another mark in `book` than in `pin`."""
    exercises = {folder.relative_to(pin.root) for folder in pin.root.glob("exercises/*/*")}
    before, now = (_of_trees(each) | _of_exercises(each.root, exercises) for each in (pin, book))
    return sorted(name for name in before | now if before.get(name) != now.get(name))


def _of_trees(checkout: Checkout) -> dict[str, object]:
    story = checkout.story
    built = (*story.births, *emit.COPIED)
    return {
        **{path: checkout.text(path) for path in built if not path.startswith("diagrams/")},
        "the files of the stages in chapters/story.toml": [
            (stage.name, [path for path in story.files_alive(stage) if path.startswith("code/")])
            for stage in story.stages
        ],
        "tools/book/own/yours.hpp or printers.hpp": stubbing.stub_header(checkout),
        "tools/book/own/essentials.txt": essentials.assigned(checkout),
        "tools/book/project/storms.cpp": faults.driver(checkout),
    }


def _of_exercises(root: Path, released: set[Path]) -> dict[str, object]:
    """A new exercise changes no mark, so only the folders and files in `released` are read."""
    found: dict[str, object] = {}
    for entry in (root / path for path in released):
        for file in filter(Path.is_file, (entry, *entry.rglob("[!.]*"))):
            path = file.relative_to(root).as_posix()
            if file.name == "exercise.toml":
                found[path] = _graded_keys(file)
            elif not UNGRADED_FILE.search(path):
                found[path] = file.read_text("utf-8")
    return found


def _graded_keys(file: Path) -> dict[str, object]:
    table = tomllib.loads(file.read_text("utf-8"))
    # Only a kill runs the reader's answer on the mutants.
    ungraded = UNGRADED_KEYS if table["kind"] == "kill" else {*UNGRADED_KEYS, "mutant"}
    return {key: value for key, value in table.items() if key not in ungraded}
