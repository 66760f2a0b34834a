"""Merges the book's changes into one of the reader's files.

Function bodies are merged one by one, matched by name. The rest of the file, called the frame, is
merged by `git merge-file` with a one-word placeholder for each body. A function that the reader
wrote therefore never conflicts with a function that the book adds next to it.
"""

import re
import tempfile
from collections.abc import Callable
from dataclasses import dataclass, field
from pathlib import Path

from book.common import process
from book.common.refusal import Refusal
from book.own import layout, overloads, stubbing, variables
from book.own.bodies import Function, by_name
from book.own.folder import CONFLICT

BODY = re.compile("\x02([^\x03]*)\x03")
BASE, MIDDLE, END = "|" * 7 + " ", "=" * 7, ">" * 7 + " "
YOURS = "yours"


@dataclass
class Merged:
    text: str
    conflicts: list[str] = field(default_factory=list)  # function names, or "" for the frame
    dropped: list[str] = field(default_factory=list)  # written by the reader, removed by the book
    edited: list[str] = field(default_factory=list)  # written by the reader, changed by the merge


def merge(before: str, yours: str, after: str, book: str, code: bool = True) -> Merged:
    """Merges `yours` and `after`, which are both derived from the book's older text `before`.
    `book` labels the book's side of a conflict. If `code` is false, the file is merged line by
    line."""
    if layout.equal_ignoring_whitespace(yours, before) or yours == after:
        return Merged(after)
    old, written, new = by_name([before, yours, after] if code else [""] * 3)
    written = variables.keyed_like(written, old)
    former = overloads.former_keys(old, new)
    if written.keys().isdisjoint(old.keys() - new.keys()):  # the reader has the new parameters
        written = overloads.with_keys(written, former)
    new = overloads.with_keys(new, former)
    # An editor may have split a body that is one line in the book.
    multiline = {
        name for side in (old, written, new) for name, one in side.items() if "\n" in one.body
    }
    framed = [
        without_bodies(text, {name: one for name, one in side.items() if name in multiline})
        for text, side in ((before, old), (yours, written), (after, new))
    ]
    frame = _lines(framed[0], framed[1], framed[2], book, unite=code)
    done = Merged("", [""] if CONFLICT in frame else [])
    placed: set[str] = set()

    def body(name: str, side: str) -> str:
        placed.add(name)
        if side == YOURS or name not in new:
            return written[name].body
        if side or name not in written:
            return new[name].body
        merged = merge_body(old.get(name), written[name], new[name], book)
        if CONFLICT in merged:
            done.conflicts.append(name)
        elif merged != written[name].body and is_written(written[name].body, old.get(name)):
            done.edited.append(name)
        return merged

    done.text = _filled(frame, body)
    done.dropped = [
        name
        for name, one in written.items()
        if name not in placed and name in multiline and is_written(one.body, old.get(name))
    ]
    return done


def is_written(body: str, book: Function | None) -> bool:
    """Whether the reader wrote `body`: it is neither a stub nor the book's version."""
    return not stubbing.is_unedited_stub(body) and not (
        book and layout.equal_ignoring_whitespace(body, book.body)
    )


def merge_body(old: Function | None, written: Function, new: Function, book: str) -> str:
    """Returns the reader's body with the book's changes from `old` to `new` merged into it."""
    if stubbing.is_unedited_stub(written.body):
        return new.body if new.keeps_body else written.body
    if stubbing.is_unedited_stub(new.body) or layout.equal_ignoring_whitespace(
        written.body, new.body
    ):
        return written.body  # the book has nothing to add to the reader's body
    if old and layout.equal_ignoring_whitespace(new.body, old.body):
        return written.body
    if old and layout.equal_ignoring_whitespace(written.body, old.body):
        return new.body
    merged = _lines(old.body if old else "", written.body, new.body, book)
    if layout.equal_ignoring_whitespace(merged, written.body):
        return merged  # the reader has already made the book's change
    if CONFLICT not in merged and not (old and variables.clash(old, written, new, merged)):
        return merged
    # Lines of differently structured bodies do not correspond, so each side is a whole body.
    yours, theirs = (one.body.removeprefix("\n").rstrip() for one in (written, new))
    indent = new.body[len(new.body.rstrip(" ")) :]
    return f"\n{CONFLICT}{YOURS}\n{yours}\n{MIDDLE}\n{theirs}\n{END}{book}\n{indent}"


def without_bodies(text: str, functions: dict[str, Function]) -> str:
    """Returns `text` with a one-word placeholder for the body of each of `functions`."""
    for name, one in sorted(functions.items(), key=lambda pair: -pair[1].begin):
        text = f"{text[: one.begin]}\x02{name}\x03{text[one.end :]}"
    return text


def _filled(frame: str, body: Callable[[str, str], str]) -> str:
    """Replaces each placeholder with `body(name, side)`. `side` is the side of the conflict that
    contains the placeholder, or empty outside a conflict."""
    side, out = "", []
    for line in frame.splitlines(keepends=True):
        if line.startswith(CONFLICT):
            side = YOURS
        elif side and line.rstrip() == MIDDLE:
            side = "book"
        elif line.startswith(END):
            side = ""
        out.append(BODY.sub(lambda found, at=side: body(found[1], at), line))  # type: ignore[misc]
    return "".join(out)


def _lines(before: str, yours: str, after: str, book: str, unite: bool = False) -> str:
    """Merges three texts line by line, with git's conflict markers. With `unite`, lines that both
    sides inserted at the same place are both kept, and are not a conflict."""
    yours = layout.restore_formatting(before, yours)
    if yours == before or yours == after:
        return after
    if after == before:
        return yours
    with tempfile.TemporaryDirectory(prefix="book-") as scratch:
        names = ("yours", "before", "after")
        for name, text in zip(names, (yours, before, after), strict=True):
            (Path(scratch) / name).write_text(text, encoding="utf-8", newline="")
        labels = [word for label in (YOURS, "before", book) for word in ("-L", label)]
        command = ["git", "merge-file", "-p", "--zdiff3", *labels, *names]
        done = process.run(command, cwd=scratch, errors_too=False)
    if not 0 <= done.code < 127:  # the exit code is the number of conflicts
        raise Refusal(
            f"git merge-file failed: {done.tail(1)}", "check that git 2.35 or newer is installed"
        )
    return _without_base(done.output, unite)


def _without_base(text: str, unite: bool) -> str:
    """Removes the base version from each conflict, which leaves the reader's and the book's."""
    out: list[str] = []
    yours: list[str] = []
    base: list[str] = []
    theirs: list[str] = []
    target = out
    for line in text.splitlines(keepends=True):
        if line.startswith(CONFLICT):
            yours, base, theirs = [], [], []
            first, target = line, yours
        elif target is yours and line.startswith(BASE):
            target = base
        elif target is base and line.rstrip() == MIDDLE:
            target = theirs
        elif target is theirs and line.startswith(END):
            both_new = unite and not "".join(base).strip()
            out += [*yours, *theirs] if both_new else [first, *yours, f"{MIDDLE}\n", *theirs, line]
            target = out
        else:
            target.append(line)
    return "".join(out)
