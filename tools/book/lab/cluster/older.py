"""Builds the programs of earlier releases from the git history, for the compatibility tests."""

from pathlib import Path

from book.cpp import history, programs
from book.exercises import releases
from weave.trees import emit

COMMITS = releases.commits()
FIRST = COMMITS["57a97df4"]  # no format versions
SECOND = COMMITS["a0ba98ca"]  # the first release with raftetcd
THIRD = COMMITS["c7098299"]  # the first release with users
FOURTH = COMMITS["25c5b3bd"]  # the last release with version 1.0.0
# The earlier releases that have raftetcd and install headers.
SINCE_SECOND = tuple(
    commit
    for name, commit in COMMITS.items()
    if commit != FIRST and name != str(releases.current())
)


def program(commit: str = FIRST) -> Path | None:
    """Builds the commit's optimised raftkv. Returns None if this clone lacks the commit."""
    tree = last_stage_tree(commit)
    return tree and programs.build(tree, tree / "b", "raftkv", kind="RelWithDebInfo", tests=False)


def unoptimised_program(commit: str, name: str) -> Path | None:
    """Builds a program with the stages' flags, so that ccache has the objects of unchanged code.
    Returns None if this clone lacks the commit."""
    tree = last_stage_tree(commit)
    return tree and programs.build(tree, tree / "t", name)


def last_stage_tree(commit: str) -> Path | None:
    """Returns the clean tree of the commit's last stage, or None if this clone lacks the commit."""
    if not (source := history.source(commit)):
        return None
    tree = source.with_name("tree")
    if not (tree / emit.MARKER).exists():
        emit.emit(None, tree, source)
    return tree
