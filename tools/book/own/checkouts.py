"""The book's files at one release, from which a tree gets its code and its tests.

A release that is named, or is not the current one, comes from the commit to which it is pinned.
Only trees that follow the book use the working copy, which may change until its number is pinned.
Tested by tools/book/tests/own/test_releases.py.
"""

from dataclasses import dataclass
from functools import cache
from pathlib import Path

from book.common.paths import ROOT
from book.common.refusal import Refusal
from book.cpp import history
from book.exercises import releases, workspace
from book.exercises.releases import Release
from weave import story
from weave.story import Stage, Story
from weave.trees import emit

# The last release whose trees record no release. Its tests also grade all older trees.
UNRECORDED = Release(1, 8, 0)


class MissingHistory(Refusal):
    """This clone of the book lacks the commit of a release."""


class Unpinned(Refusal):
    """No commit belongs to a release's number, which the book had only between two releases."""


@dataclass(frozen=True)
class Checkout:
    """Stages are matched by name, so callers always use the stages of the current book."""

    release: Release
    root: Path

    @property
    def story(self) -> Story:
        return _earlier_story(self.root) if self.root != ROOT else story.load()

    def text(self, path: str) -> str:
        return (self.root / path).read_text(encoding="utf-8")

    def tree(self, stage: Stage) -> dict[str, str]:
        """Returns the files of a stage by path, without its README."""
        if self.root == ROOT:
            return workspace.tree(stage.name)
        return dict(_earlier_tree(self.root, self._own(stage).name))

    def tree_before(self, stage: Stage) -> dict[str, str]:
        """Returns the files of the previous stage, or no files for the first stage."""
        previous = self.story.previous(self._own(stage))
        return self.tree(previous) if previous else {}

    def stages_after(self, stage: Stage) -> list[Stage]:
        current = story.load()
        return [current.stage(each.name) for each in self.story.stages[self._own(stage).number :]]

    def _own(self, stage: Stage) -> Stage:
        if stage.name not in self.story.names:
            raise Refusal(f"release {self.release} has no stage {stage}", "name a later release")
        return self.story.stage(stage.name)


CURRENT = Checkout(releases.current(), ROOT)


def pinned_releases() -> list[Release]:
    """Returns the releases that --release can name, the oldest first."""
    return sorted(release for release in releases.pins() if release >= UNRECORDED)


def known() -> list[Release]:
    """Returns the releases whose tests the book has, the oldest first."""
    return sorted({*pinned_releases(), CURRENT.release})


def parsed(text: str) -> Release:
    """Reads the number of a release that is not newer than the book."""
    try:
        release = releases.parse(text)
    except ValueError:
        raise Refusal(f"{text!r} is not a release", _use_pinned()) from None
    if release > CURRENT.release:
        raise Refusal(f"this book is release {CURRENT.release}, not {release}", "update the book")
    return release


def named(text: str) -> Release:
    """Reads the value of the option --release."""
    release = parsed(text)
    _commit(release)
    return release


def pinned(release: Release) -> Checkout:
    """Returns the files of the release's commit, even if the book still has that number."""
    commit = _commit(release)
    if not (root := history.source(commit)):
        raise MissingHistory(
            f"this copy of the book lacks the history of release {release} (commit {commit[:8]})",
            "run git fetch --unshallow in the book's folder, or clone the book with git",
        )
    return Checkout(release, root)


def of(release: Release, is_fixed: bool = False) -> Checkout:
    """Returns the book at a tree's release."""
    return CURRENT if release == CURRENT.release and not is_fixed else pinned(release)


def _commit(release: Release) -> str:
    if release < UNRECORDED:
        remedy = f"{_use_pinned()}; the tests of {UNRECORDED} also grade older trees"
        raise Unpinned(f"the book keeps no tests of release {release}", remedy)
    if release not in releases.pins():
        raise Unpinned(
            f"{release} has not been released, so its tests are not fixed", _use_pinned()
        )
    return releases.pins()[release]


def _use_pinned() -> str:
    return f"use {' or '.join(map(str, pinned_releases()))}"


@cache
def _earlier_story(root: Path) -> Story:
    return story.load(root)


@cache
def _earlier_tree(root: Path, stage: str) -> dict[str, str]:
    files = emit.tree(stage, _earlier_story(root))
    del files["README.md"]
    return files
