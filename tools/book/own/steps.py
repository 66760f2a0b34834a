"""Creates a reader's tree, and updates it to the next stage or to a newer book."""

from collections.abc import Iterable
from dataclasses import dataclass, field
from functools import partial
from pathlib import Path

from book.common.paths import shown
from book.common.refusal import Refusal
from book.exercises import assistants, workspace
from book.exercises.releases import Release
from book.own import essentials, moved_functions, notes, retirement, stubbing
from book.own.checkouts import CURRENT, Checkout
from book.own.folder import Folder
from book.own.merge import Merged, merge
from weave import moved, story
from weave.files import write_if_changed
from weave.story import Stage
from weave.trees.emit import SOURCES

RULES = assistants.rules(Path(__file__).with_name("assistants.md"))
README = "README.md"
README_TEXT = Path(__file__).with_name("readme.md").read_text(encoding="utf-8")


@dataclass
class Changes:
    """What an update of the tree did."""

    release: Release  # of the tree before the update
    stubs: int = 0  # the number of new functions to write
    files: int = 0  # the number of added or changed files
    # Backup copies of files from which the update removed the reader's code.
    retired: list[str] = field(default_factory=list)
    restored: list[str] = field(default_factory=list)  # files that the reader had deleted
    # The path and name of each function of the reader that received the book's changes.
    edited: list[tuple[str, str]] = field(default_factory=list)
    base: dict[str, str] = field(default_factory=dict)  # the book's files before the update


def extra_files(checkout: Checkout) -> dict[str, str]:
    """Returns the files that a reader's tree has besides those of its stage."""
    header = stubbing.stub_header(checkout)
    return {stubbing.STUB_HEADER: header, assistants.NAME: RULES, README: README_TEXT}


def handed_out(
    stage: Stage, only_essentials: bool = False, checkout: Checkout = CURRENT
) -> dict[str, str]:
    """Returns the stage's files, with a stub for each function that the previous stage did not
    have."""
    chapter = story.load().chapter(stage.chapter).title
    before, stage_files = checkout.tree_before(stage), checkout.tree(stage)
    for path, text in stage_files.items():
        new = stubbing.new_functions(path, text, before.get(path, ""))
        names = {
            name
            for name, one in new.items()
            if not only_essentials or essentials.includes(stage, one, checkout)
        }
        if names:
            stage_files[path] = stubbing.with_stubs(
                text, names, chapter, partial(notes.stub_notes, checkout, stage, path)
            )
    return stage_files


def supplied_names(stage: Stage, checkout: Checkout) -> list[str]:
    """Returns the stage's new functions that get no stub, because the compiler needs their
    bodies."""
    before = checkout.tree_before(stage)
    return [
        name
        for path, text in checkout.tree(stage).items()
        for name in stubbing.supplied_functions(path, text, before.get(path, ""))
    ]


def begin(
    path: Path, stage: Stage, only_essentials: bool = False, checkout: Checkout = CURRENT
) -> tuple[Folder, Changes]:
    """Creates a tree that follows the current book, or stays at the release of another checkout."""
    files = handed_out(stage, only_essentials, checkout)
    folder = Folder(
        path, stage, [], only_essentials, checkout.release, is_fixed=checkout != CURRENT
    )
    workspace.write(path, extra_files(checkout) | files)
    folder.save(checkout.tree(stage))
    return folder, Changes(folder.release, count(files.values()), len(files))


def advance(folder: Folder) -> Changes:
    return update_to(folder, folder.target.stages_after(folder.stage)[0])


def update_to(folder: Folder, stage: Stage) -> Changes:
    """Updates the tree to `stage` of `folder.target`. No file is written until all are merged, and
    an interrupted update can be run again."""
    target = folder.target
    moves, current = folder.moves, target.tree(stage)
    book = {moves.path(path): moves.text(path, text) for path, text in folder.book().items()}
    # An update within a stage assigns no further function, because a stub would lower the mark.
    is_same_stage = stage.name == folder.stage.name
    fresh = dict(current) if is_same_stage else handed_out(stage, folder.essentials, target)
    readers = _relocated(folder, {*book, *fresh})
    plan = moved_functions.plan(folder, stage, book, readers, fresh)
    changes, remaining = Changes(folder.release, base=book), readers | plan.yours
    written = {path: readers[path] for path in readers.keys() - book.keys() - fresh.keys()}
    retired = set()
    for path, after in (fresh | plan.handed_out).items():
        if path in remaining:
            done = _merged(folder, stage, path, book.get(path, ""), remaining[path], after)
            written[path] = done.text
            changes.edited += [(path, name) for name in done.edited]
            retired |= {path} if done.dropped else set()
        # A file that the reader deleted is restored only if the book has changed it.
        elif book.get(path) != current[path]:
            changes.restored += [path] if path in book else []
            written[path] = after
    retired |= plan.fill(written)
    removed = [path for path in book if path not in fresh and path != README]
    retired |= {p for p in removed if remaining.get(p) and _is_written(remaining[p], book[p])}
    if folder.is_outdated():
        retired |= retirement.files_that_lose_text(book, remaining, written, plan) - {README}
    replaced = readers.keys() & {*written, *plan.yours}
    changes.stubs = count(written.values()) - count(readers[path] for path in replaced)
    written = {path: text for path, text in written.items() if text != folder.text(path)}
    if README in book and folder.text(README) == book[README]:
        # Replace the README unless the reader has edited it.
        written[README] = README_TEXT
    copies = {path: readers[path] for path in sorted(retired)} | _displaced(folder)
    changes.retired = [retirement.keep(folder, stage, *copy) for copy in copies.items()]
    # A function's new file is written before its old file, so that an interruption cannot lose it.
    for path in sorted(written, key=lambda each: (each not in plan.handed_out, each in plan.yours)):
        folder.write(path, written[path], moves.old_path(path))
    for path in (*removed, *moves.paths):
        (folder.path / path).unlink(missing_ok=True)
    write_if_changed(folder.path / stubbing.STUB_HEADER, stubbing.stub_header(target))
    changes.files = len(written)
    folder.stage, folder.release = stage, target.release
    names = moves.paths | moves.names | moved.load().functions
    folder.given = [names.get(name, name) for name in folder.given]
    folder.save(current)
    return changes


def _relocated(folder: Folder, paths: set[str]) -> dict[str, str]:
    """Returns the reader's sources, and files at `paths`, with the book's moves applied."""
    moves, displaced = folder.moves, _displaced(folder)
    texts = {path: folder.text(path) for path in paths} | (folder.sources() if moves else {})
    return {
        moves.path(path): moves.text(path, text)
        for path, text in texts.items()
        if text is not None and path not in displaced
    }


def _displaced(folder: Folder) -> dict[str, str]:
    """Returns the reader's files that cannot move, because the tree has a file at the new path."""
    moves = folder.moves
    blocked = (old for old in moves.paths.keys() - moves.merged if folder.text(moves.path(old)))
    return {old: text for old in sorted(blocked) if (text := folder.text(old)) is not None}


def _merged(folder: Folder, stage: Stage, path: str, before: str, yours: str, after: str) -> Merged:
    try:
        return merge(before, yours, after, f"the book, {stage}", path.endswith(SOURCES))
    except ValueError as error:
        raise Refusal(
            f"{shown(folder.path / path)} can't be read: {error}", "fix the file"
        ) from None


def _is_written(yours: str, book: str) -> bool:
    """Whether the reader has changed the file, apart from leaving stubs in it."""
    try:
        return stubbing.filled(yours, book) != book
    except ValueError:
        return True


def count(texts: Iterable[str]) -> int:
    """Returns the number of stubs in `texts`."""
    return sum(len(list(stubbing.find_stubs(text))) for text in texts)
