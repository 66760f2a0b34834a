"""Moves a reader's function bodies when the book moves a function to another file or class.

merge.py sees one file at a time, so it would treat such a function as deleted in one file and new
in another. Before that merge, `plan` therefore restores the old book's body at the old place and
puts a placeholder at the new place. Afterwards, `Plan.fill` replaces each placeholder with the
reader's body, merged with the book's changes to the function.
"""

import re
from collections.abc import Iterator
from dataclasses import dataclass, field, replace
from difflib import SequenceMatcher

from book.own import layout, merge, stubbing
from book.own.bodies import Function, by_name, functions
from book.own.folder import Folder
from book.own.relocation import identifiers, renamed
from weave import moved
from weave.lint.rooms import room_of
from weave.story import Stage
from weave.trees.emit import SOURCES

PLACEHOLDER = "\n  movedBody{number}_();\n"


@dataclass(frozen=True)
class Move:
    """A moved function in three versions: the old book's, the reader's and the current book's.
    `before` and `yours` already use the names that are valid in the file `target`."""

    source: str  # the file that the function has left
    key: str  # its name there, as `by_name` returns it
    target: str
    before: Function  # in the book that the tree was last updated to
    yours: Function
    after: Function  # in the current book


@dataclass
class Plan:
    """The rewritten files that the merge uses in place of the reader's files (`yours`) and the
    stage's files (`handed_out`)."""

    yours: dict[str, str] = field(default_factory=dict)
    handed_out: dict[str, str] = field(default_factory=dict)
    bodies: dict[str, tuple[Move, str]] = field(default_factory=dict)  # by placeholder

    def fill(self, merged: dict[str, str]) -> set[str]:
        """Replaces the placeholders in `merged` with the function bodies.

        Returns the source files of the reader's bodies that could not be placed. That happens if
        the reader's own version of the target file has displaced the placeholder.
        """
        unplaced = set()
        for placeholder, (move, body) in self.bodies.items():
            if placeholder in merged.get(move.target, ""):
                merged[move.target] = merged[move.target].replace(placeholder, body)
            elif merge.is_written(move.yours.body, move.before):
                unplaced.add(move.source)
        return unplaced


def plan(
    folder: Folder,
    stage: Stage,
    book: dict[str, str],
    yours: dict[str, str],
    handed_out: dict[str, str],
) -> Plan:
    """`book` and `yours` are the old book's files and the reader's, with the book's renames
    applied. `handed_out` are the files of `stage`, with their stubs."""
    found, current = Plan(), folder.target.tree(stage)
    for source, text in yours.items():
        if not source.endswith(SOURCES) or book.get(source) in (None, current.get(source)):
            continue
        if text == book[source] and not stubbing.is_to_write(source):
            continue
        try:
            moves = list(_moves_from(folder, source, book, yours, current))
        except ValueError:  # the merge reports the file that cannot be parsed
            continue
        label = f"the book, {stage}"
        moves = [
            move for move in moves if _add_placeholder(found, move, handed_out, current, label)
        ]
        found.yours[source] = _restored(text, book[source], {move.key for move in moves})
        if moves and source in folder.moves.merged:
            _copy_additions(found, book[source], moves)
    return found


def _moves_from(
    folder: Folder,
    source: str,
    book: dict[str, str],
    yours: dict[str, str],
    current: dict[str, str],
) -> Iterator[Move]:
    # The private names of `source` have been renamed already, even in the names of its functions.
    private, same_stage = folder.moves.private.get(source, {}), folder.target.tree(folder.stage)
    table = {renamed(old, private): new for old, new in moved.load().functions.items()}
    before, written = by_name([book[source], yours[source]])
    remaining = {one.name for one in functions(current.get(source, ""))}
    for key, one in before.items():
        if key not in written or (one.name in remaining and one.name not in table):
            continue
        bare = table.get(one.name, one.name).rpartition("::")[2]
        targets = [
            path
            for path, text in current.items()
            if path.endswith(SOURCES) and _gains(book.get(path, ""), text, bare)
        ]
        candidates = []
        for target in targets:
            old, edited = _spelled_for(folder, source, target, (one, written[key]), book, yours)
            name = table.get(one.name, old.name)
            if _defines(book.get(target, ""), name) or _defines(yours.get(target, ""), name):
                continue
            new = _overload([each for each in functions(current[target]) if each.name == name], old)
            if not new:
                continue
            old, edited = (_with_new_members(each, target, new, current) for each in (old, edited))
            # Between two stages, a function with the same name may be a different function.
            is_refactored = _defines(same_stage.get(target, ""), name)
            is_same = layout.equal_ignoring_whitespace(old.body, new.body)
            if is_refactored or (is_same and merge.is_written(edited.body, old)):
                candidates.append(Move(source, key, target, old, edited, new))
        destination = folder.moves.paths.get(source)
        likely = [
            move
            for move in candidates
            if move.target == destination
            or layout.equal_ignoring_whitespace(move.before.body, move.after.body)
        ]
        yield from likely[:1] or (candidates if len(candidates) == 1 else [])


def _spelled_for(
    folder: Folder,
    source: str,
    target: str,
    versions: tuple[Function, Function],
    book: dict[str, str],
    yours: dict[str, str],
) -> Iterator[Function]:
    """Yields the old book's and the reader's version of a function, with the names that are valid
    in `target`. These differ from the names in `source` if `target` is in another module."""
    if room_of(source) == room_of(target):
        yield from versions
        return
    old_path = folder.moves.old_path(source)
    originals = (folder.book().get(old_path, ""), folder.text(old_path) or yours[source])
    for version, text, original in zip(versions, (book[source], yours[source]), originals):
        spelled = functions(folder.moves.text(old_path, original, target))
        yield spelled[functions(text).index(version)]


def _gains(before: str, after: str, bare_name: str) -> bool:
    """Whether a file newly defines a function with this unqualified name."""
    if f"{bare_name}(" not in after or after == before:
        return False
    names = (one.name for one in functions(after) if one.name.rpartition("::")[2] == bare_name)
    return any(not _defines(before, name) for name in names)


def _defines(text: str, name: str) -> bool:
    return name.rpartition("::")[2] in text and any(one.name == name for one in functions(text))


def _overload(overloads: list[Function], old: Function) -> Function | None:
    matching = [one for one in overloads if one.arguments == old.arguments or len(overloads) == 1]
    return matching[0] if matching else None


def _with_new_members(
    function: Function, target: str, new: Function, current: dict[str, str]
) -> Function:
    """Renames the private identifiers of `target`, and calls to other functions of the class of
    `new`. A name that the target still uses is not renamed."""
    table, scope = moved.load(), new.name.rpartition("::")[0]
    names = table.private.get(target, {}) | {
        a.rpartition("::")[2]: b.rpartition("::")[2]
        for a, b in table.functions.items()
        if b.rpartition("::")[0] == scope
    }
    used = identifiers(current[target]) if names else set()
    names = {a: b for a, b in names.items() if a not in used}
    return replace(function, body=renamed(function.body, names))


def _restored(text: str, book: str, keys: set[str]) -> str:
    """Returns `text` with the book's bodies in the functions `keys`."""
    before, written = by_name([book, text])
    for key in sorted(keys, key=lambda each: -written[each].begin):
        text = text[: written[key].begin] + before[key].body + text[written[key].end :]
    return text


def _add_placeholder(
    found: Plan, move: Move, handed_out: dict[str, str], current: dict[str, str], label: str
) -> bool:
    """Returns false if another function has moved to the same place already."""
    text = found.handed_out.get(move.target, handed_out[move.target])
    in_book, in_text = by_name([current[move.target], text])
    target = next(in_text[key] for key, one in in_book.items() if one == move.after)
    if target.body in found.bodies:
        return False
    placeholder = PLACEHOLDER.format(number=len(found.bodies))
    if stubbing.is_unedited_stub(move.yours.body) and stubbing.is_unedited_stub(target.body):
        body = target.body
    else:
        body = merge.merge_body(move.before, move.yours, move.after, label)
        body = stubbing.CALL.sub(lambda call: call[0].replace(call["name"], move.after.name), body)
    found.bodies[placeholder] = (move, body)
    found.handed_out[move.target] = text[: target.begin] + placeholder + text[target.end :]
    return True


def _copy_additions(found: Plan, book: str, moves: list[Move]) -> None:
    """Copies the includes, helpers and constants that the reader added to a file that the book has
    merged into others. They go to the file that receives most of its functions."""
    targets = [move.target for move in moves]
    target = max(targets, key=targets.count)
    placeholders = [key for key, (move, _) in found.bodies.items() if move in moves]
    text = found.handed_out[target]
    users = [one.line for one in functions(text) if one.body in placeholders]
    added = list(_additions(book, found.yours[moves[0].source]))
    if not users or not added:
        return
    lines, at = text.splitlines(keepends=True), min(users) - 1
    while lines[at - 1].lstrip().startswith("//"):
        at -= 1
    includes = re.compile(r"^#include .*\n", re.MULTILINE)
    definitions = (includes.sub("", each).strip("\n") for each in added)
    lines[at:at] = [f"{each}\n\n" for each in definitions if each]
    missing = "".join(line for line in includes.findall("".join(added)) if line not in lines)
    found.handed_out[target] = includes.sub(lambda first: first[0] + missing, "".join(lines), 1)


def _additions(book: str, yours: str) -> Iterator[str]:
    """Yields the complete pieces of code that the reader inserted between the book's functions."""
    known = by_name([book, yours])
    old, new = (
        merge.without_bodies(text, {k: f for k, f in side.items() if k in known[0]}).splitlines(
            True
        )
        for text, side in zip((book, yours), known, strict=True)
    )
    for kind, _, _, begin, end in SequenceMatcher(None, old, new, autojunk=False).get_opcodes():
        piece = "".join(new[begin:end])
        if kind == "insert" and piece.count("{") == piece.count("}"):
            yield piece
