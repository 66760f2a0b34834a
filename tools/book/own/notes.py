"""The comment in a stub: where the function is specified, and what else the tests rely on."""

from __future__ import annotations

import re
import textwrap
from functools import cache

from book.exercises import workspace
from book.own import messages, passages, stubbing
from book.own.bodies import Function, functions
from weave import story
from weave.lint.rooms import room_of
from weave.story import Stage

WIDTH = 84
CONTAINER_METHODS = {"at", "begin", "clear", "empty", "end", "size"}  # too common to list


def stub_notes(stage: Stage, path: str, function: Function) -> list[str]:
    passage = passages.find_introduction(stage, path, function.name)
    if not passage:
        return []
    lines = [*textwrap.wrap(f"See {passage.title}:", WIDTH), f"  {passage.address}"]
    # List the helpers that the book's version calls. Later stages extend those helpers, so a
    # reader's version that bypasses them would fail later tests.
    if helpers := helpers_of(stage, path, function):
        lines += textwrap.wrap(f"Build on: {', '.join(helpers)}.", WIDTH, subsequent_indent="  ")
    if logged := messages.log_statements(function.body):
        lines.append("Tests compare the log with etcd's, so write these messages:")
        lines += [f"  {text}" for statement in logged for text in statement]
    if texts := messages.other_texts(function.body):
        lines.append("The book's version uses these strings, on which tests may depend:")
        lines += [f'  "{text}"' for text in texts]
    return [f"// {text}" for text in lines]


def helpers_of(stage: Stage, path: str, function: Function) -> list[str]:
    """Returns the book's functions of the same module that `function` calls."""
    called = set(re.findall(r"(\w+)\(", messages.without_messages(function.body)))
    return sorted((called - CONTAINER_METHODS) & _helpers(stage.name, room_of(path)))


@cache
def abort_messages(stage: str, module: str) -> frozenset[str]:
    """Returns the patterns that the module's death tests look for, now or at the last stage."""
    trees = (workspace.tree(name) for name in (stage, story.load().names[-1]))
    return frozenset(
        pattern
        for tree in trees
        for path, text in tree.items()
        if path.endswith("_test.cpp") and room_of(path) == module
        for pattern in messages.death_test_patterns(text)
    )


@cache
def _helpers(stage: str, module: str) -> frozenset[str]:
    """Returns the names of the module's functions, except for one-line const accessors."""
    return frozenset(
        one.name.rpartition("::")[2]
        for path, text in workspace.tree(stage).items()
        if stubbing.is_to_write(path) and room_of(path) == module
        for one in functions(text)
        if not (one.keeps_body and "const" in one.arguments.rpartition(")")[2])
    )
