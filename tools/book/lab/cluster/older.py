"""Builds the programs of earlier releases from the git history, for the compatibility tests."""

from pathlib import Path

from book.cpp import history, programs
from weave.trees import emit

FIRST = "57a97df4a2e68be85b593a0c85e8dd3ed4b39151"  # the first release; no format versions
SECOND = "a0ba98ca1623dae51739f6ae6897fee302007338"  # the first release with raftetcd
THIRD = "c7098299bf95fc8ee8f6be661d74e7b6ada20657"  # the first release with users
FOURTH = "25c5b3bd562003753681d1e69ca2098e5852f091"  # the last release with version 1.0.0
FIFTH = "c5a26887acdb31e339128b10fa64cb55ad20017d"  # version 1.1.0
SIXTH = "9c6e9bca0db7e2957cf8f925ea5c0e43676384f0"  # version 1.2.0
SEVENTH = "1b5a9bb7437d58099b1a3fce4e82a9290ad56b29"  # version 1.3.0
EIGHTH = "4e9d39b17ce75651043091982c64601623915ad7"  # version 1.4.0
NINTH = "2ee7c9519d6273db34439d8ec47914f671d77726"  # version 1.5.0
TENTH = "5e089a620db92c8dd9f354cef605e64412e7e489"  # version 1.6.0
ELEVENTH = "fc0b770007deaec623cf3c7aa77431e0c7ac6a58"  # version 1.7.0
TWELFTH = history.COMMITS["1.8.0"]
# The releases that have raftetcd and install headers.
SINCE_SECOND = (
    *(SECOND, THIRD, FOURTH, FIFTH, SIXTH, SEVENTH, EIGHTH, NINTH, TENTH),
    *(ELEVENTH, TWELFTH),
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
