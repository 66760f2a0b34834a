"""The comment in a stub: where the function is specified, and what else the tests rely on."""

import re
import textwrap
import tomllib
from functools import cache
from pathlib import Path

from book.own import expectations, messages, passages, stubbing
from book.own.bodies import Function, functions
from book.own.checkouts import Checkout
from weave import story
from weave.lint.rooms import room_of
from weave.story import Stage

HINTS = tomllib.loads(Path(__file__).with_name("hints.toml").read_text(encoding="utf-8"))["hint"]
WIDTH = 84
CONTAINER_METHODS = {"at", "begin", "clear", "empty", "end", "size"}  # too common to list


def stub_notes(checkout: Checkout, stage: Stage, path: str, function: Function) -> list[str]:
    passage = passages.find_introduction(stage, path, function.name)
    if passage:
        lines = [*textwrap.wrap(f"See {passage.title}:", WIDTH), f"  {passage.address}"]
    else:
        lines = [f"See chapter {story.load().chapter(stage.chapter).number}."]
    # List the helpers that the book's version calls. Later stages extend those helpers, so a
    # reader's version that bypasses them would fail later tests.
    if helpers := helpers_of(checkout, stage, path, function):
        lines += textwrap.wrap(f"Build on: {', '.join(helpers)}.", WIDTH, subsequent_indent="  ")
    lines += [hint["text"] for hint in HINTS if hint["function"] == function.name]
    lines += _message_notes(checkout, stage, path, function.body)
    if texts := messages.other_texts(function.body):
        lines.append("The book's version uses these strings, on which tests may depend:")
        lines += [f'  "{text}"' for text in texts]
    return [f"// {text}" for text in lines]


def _message_notes(checkout: Checkout, stage: Stage, path: str, body: str) -> list[str]:
    """Lists the messages that tests compare, by the stage at which the tests begin to do so."""
    groups: dict[tuple[int, str], list[str]] = {}

    def add(at: Stage, what: str, lines: list[str]) -> None:
        who = "A test" if at.name == stage.name else f"Optional until stage {at}, where a test"
        groups.setdefault((at.number, f"{who} expects {what}:"), []).extend(lines)

    for pattern, first in expectations.abort_patterns(checkout, stage, path, body).items():
        add(first, "an abort with these words", [f'"{pattern}"'])
    for statement in messages.log_statements(body):
        if not messages.literals(code := " ".join(statement)):  # another function builds the line
            groups.setdefault((stage.number, "The book's version logs:"), []).extend(statement)
        elif at := expectations.first_comparison(checkout, stage, path, code):
            add(at, "this in the log", statement)
    return [
        text
        for (_, heading), lines in sorted(groups.items())
        for text in (*textwrap.wrap(heading, WIDTH), *(f"  {line}" for line in lines))
    ]


def helpers_of(checkout: Checkout, stage: Stage, path: str, function: Function) -> list[str]:
    """Returns the book's functions of the same module that `function` calls."""
    called = set(re.findall(r"(\w+)\(", messages.without_messages(function.body)))
    return sorted((called - CONTAINER_METHODS) & _helpers(checkout, stage, room_of(path)))


@cache
def _helpers(checkout: Checkout, stage: Stage, module: str) -> frozenset[str]:
    """Returns the names of the module's functions, except for one-line const accessors."""
    return frozenset(
        one.name.rpartition("::")[2]
        for path, text in checkout.tree(stage).items()
        if stubbing.is_to_write(path) and room_of(path) == module
        for one in functions(text)
        if not (one.keeps_body and "const" in one.arguments.rpartition(")")[2])
    )
