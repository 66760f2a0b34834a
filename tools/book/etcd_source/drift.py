"""Follows lines of etcd from one commit to another, with the help of `git diff`."""

import re
from collections.abc import Mapping
from difflib import SequenceMatcher
from functools import cache
from pathlib import Path

from book.common import process
from book.common.refusal import Refusal
from book.etcd_source import ranges
from weave.etcd.links import Link

HUNK = re.compile(r"^@@ -(\d+)(?:,(\d+))? \+(\d+)(?:,(\d+))? @@", re.M)
RENAME = re.compile(r"^R\d+\t(.+)\t(.+)$", re.M)


class Drift:
    """Two checkouts of each repository. A checkout's directory is named after its commit."""

    def __init__(self, old: Mapping[str, Path], new: Mapping[str, Path]) -> None:
        self.old, self.new = old, new

    def path(self, link: Link) -> str:
        """Returns the file's path after a rename, if a link can name that path."""
        renames = dict(RENAME.findall(self._diff(link, "--name-status", "--diff-filter=R")))
        path: str = renames.get(link.path, link.path)
        return path if Link(path).repository == link.repository else link.path

    def is_same(self, old: Link, new: Link) -> bool:
        """Whether both ranges have the same text. A link to a whole file depends on no text."""
        return not old.first or ranges.lines(self.old, old) == ranges.lines(self.new, new)

    def follow(self, link: Link, parent: Link | None = None) -> Link | None:
        """Returns the new place of a range or of its replacement, or None if it was deleted."""
        file = Link(self.path(link))
        after = ranges.lines(self.new, file)
        if not link.first or not after:
            return file if after else None
        if parent and parent.first and (to := self.follow(parent)) and self.is_same(parent, to):
            shift = to.first - parent.first
            return Link(file.path, link.first + shift, link.last + shift)
        diff = self._diff(link, "-U0", "--histogram", "--", link.path, file.path)
        before = ranges.lines(self.old, Link(link.path))
        first = _closest(before, link.first, after, _line(diff, link.first))[0]
        last = _closest(before, link.last, after, _line(diff, link.last), first)[1]
        moved = Link(file.path, first, last)
        if not self.is_same(link, moved):
            # git reports code that has moved within its file as deleted and added.
            text = ranges.lines(self.old, link)
            if len(_starts(text, before)) == len(starts := _starts(text, after)) == 1:
                return Link(file.path, starts[0], starts[0] + len(text) - 1)
        return moved if moved.first <= moved.last else None

    def _diff(self, link: Link, *options: str) -> str:
        return _git_diff(self.old[link.repository], self.new[link.repository], *options)


@cache
def _git_diff(old: Path, new: Path, *options: str) -> str:
    # Unlike `git diff`, `diff-tree` ignores the user's settings for colours, context and tools.
    done = process.run(
        ["git", "diff-tree", "-r", "-M", "-l0", old.name, new.name, *options],
        cwd=new,
        env={"GIT_ALTERNATE_OBJECT_DIRECTORIES": f"../{old.name}/.git/objects"},
    )
    if not done.ok:
        raise Refusal(f"git cannot compare the commits ({done.tail(1)})", f"delete {old} and {new}")
    return done.output


def _line(diff: str, number: int) -> tuple[int, int]:
    """Returns the first and the last of the lines that replace a line; last < first for none."""
    shift = 0
    for hunk in HUNK.findall(diff):
        old, removed, new, added = (int(count or 1) for count in hunk)
        old, new = old + (not removed), new + (not added)  # an empty side names the line before it
        if number < old:
            break
        if number < old + removed and added != removed:
            return new, new + added - 1
        shift += added - removed
    return number + shift, number + shift


def _closest(
    before: list[str], number: int, after: list[str], span: tuple[int, int], start: int = 1
) -> tuple[int, int]:
    """Narrows the replacement of a line to its most similar line from `start` on, if it has any."""
    line = "".join(before[number - 1 : number])
    found = max(
        range(max(start, span[0]), min(span[1], len(after)) + 1),
        key=lambda n: SequenceMatcher(None, line, after[n - 1]).ratio(),
        default=0,
    )
    return (found, found) if found else span


def _starts(text: list[str], file: list[str]) -> list[int]:
    return [at + 1 for at in range(len(file)) if file[at : at + len(text)] == text]
