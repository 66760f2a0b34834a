"""From stage to stage: what a tree of one's own begins with, and what the next stage brings."""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import dataclass, field
from pathlib import Path

from book.common.paths import shown
from book.common.refusal import Refusal
from book.exercises import assistants, workspace
from book.own import holes, words
from book.own.folder import Folder
from book.own.merge import Merged, merge
from weave import story
from weave.files import write_if_changed
from weave.story import Stage
from weave.trees.emit import SOURCES

RETIRED = "retired"  # what the book has no more, and the reader wrote
RULES = assistants.rules(Path(__file__).with_name("assistants.md"))
README = "README.md"
ABOUT = Path(__file__).with_name("readme.md").read_text(encoding="utf-8")
BESIDE = {holes.STOPPER: holes.STOPS, assistants.NAME: RULES, README: ABOUT}


@dataclass
class News:
    """What a stage brought, for the reader to hear."""

    fresh: int = 0  # functions to write
    files: int = 0  # that came or changed
    kept: list[str] = field(default_factory=list)
    back: list[str] = field(default_factory=list)  # files that were gone


def handed_out(stage: Stage) -> dict[str, str]:
    """The stage's tree, with a hole for each function that the one before did not have."""
    last = story.load().previous(stage)
    before = workspace.tree(last.name) if last else {}
    chapter = story.load().chapter(stage.chapter).title
    made, tree = {}, workspace.tree(stage.name)
    tests = [text for path, text in tree.items() if path.endswith("_test.cpp")]
    wanted = {each for text in tests for each in words.looked_for(text)}
    for path, text in tree.items():
        names = holes.new_names(path, text, before.get(path, ""))
        made[path] = holes.with_holes(text, names, chapter, wanted) if names else text
    return made


def whole(stage: Stage) -> list[str]:
    """The new functions that are no holes, because the compiler needs their bodies."""
    last = story.load().previous(stage)
    before = workspace.tree(last.name) if last else {}
    tree = workspace.tree(stage.name).items()
    return [name for path, text in tree for name in holes.whole(path, text, before.get(path, ""))]


def begin(place: Path, stage: Stage) -> tuple[Folder, News]:
    files = handed_out(stage)
    folder = Folder(place, stage)
    workspace.write(place, BESIDE | files)
    folder.save(workspace.tree(stage.name))
    return folder, News(count(files.values()), len(files))


def advance(folder: Folder) -> News:
    """Brings the tree to the next stage. All is merged before a file is written, and a second try
    after a broken one goes on with what is there."""
    stage = story.load().stages[folder.stage.number]
    book, fresh = folder.book(), handed_out(stage)
    news = News()
    written, kept = dict[str, str](), dict[str, str]()
    for path, after in fresh.items():
        yours = folder.text(path)
        if yours is None:
            if path in book and book[path] == workspace.tree(stage.name)[path]:
                continue  # the reader can do without it, and the book says nothing new
            news.back += [path] if path in book else []
            done = Merged(after)
        else:
            done = _merged(folder, path, book.get(path, ""), yours, after)
            if done.dropped:
                kept[path] = yours
        if done.text != yours:
            written[path] = done.text
            news.fresh += count([done.text]) - count([yours or ""])
    if README in book and folder.text(README) == book.pop(README):
        written[README] = ABOUT  # a tree may still have its stage's own README
    gone = {path: folder.text(path) for path in book if path not in fresh}
    kept |= {path: text for path, text in gone.items() if text and _is_written(text, book[path])}
    for path, text in kept.items():
        news.kept.append(f"{RETIRED}/{stage}/{path}")
        folder.write(news.kept[-1], text)
    for path, text in written.items():
        folder.write(path, text)
    for path in gone:
        (folder.place / path).unlink(missing_ok=True)
    write_if_changed(folder.place / holes.STOPPER, holes.STOPS)
    news.files = len(written)
    folder.stage = stage
    folder.save(workspace.tree(stage.name))
    return news


def _merged(folder: Folder, path: str, before: str, yours: str, after: str) -> Merged:
    side = f"the book, {story.load().stages[folder.stage.number]}"
    try:
        return merge(before, yours, after, side, path.endswith(SOURCES))
    except ValueError as error:
        raise Refusal(
            f"{shown(folder.place / path)} can't be read: {error}", "fix the file"
        ) from None


def _is_written(yours: str, book: str) -> bool:
    """Is there anything of the reader's in it?"""
    try:
        return holes.filled(yours, book) != book
    except ValueError:
        return True


def count(texts: Iterable[str]) -> int:
    """The holes in them."""
    return sum(len(list(holes.left(text))) for text in texts)
