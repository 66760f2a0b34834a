"""Finds the stage from which tests compare a function's log line or abort message.

The search compares the function's string literals with those of the tests, and runs no test.
"""

import re
from collections.abc import Callable, Iterator
from functools import cache

from book.own import messages
from book.own.checkouts import Checkout
from weave.lint.rooms import ROOMS, room_of
from weave.story import Stage
from weave.trees import emit

# Until Raft replaces this file, these tests run its code, whose messages resemble Raft's.
RAFT_OF_ONE = "code/raft/raft_of_one.cpp"
RAFT_OF_ONE_TESTS = ("code/raft/raft_of_one_test.cpp", "code/node/")
# These patterns of death tests also match unrelated messages. Each value is the intended message.
AMBIGUOUS = {
    "storage": "storage cannot be nil",
    "at least one entry": "a proposal carries at least one entry",
}
MIN_EXCERPT = 12  # characters; a shorter string of a test may be part of a log line by chance
MIN_DISTINCTIVE = 24  # characters; a literal of this length identifies its log line


def abort_patterns(checkout: Checkout, stage: Stage, path: str, body: str) -> dict[str, Stage]:
    """Returns the patterns that death tests look for in the messages of `body`, each with the first
    stage, from `stage` on, that has such a test."""
    found: dict[str, Stage] = {}
    texts = messages.abort_messages(body)
    for test in _tests(checkout, room_of(path)) if texts else ():
        for pattern in messages.death_test_patterns(_source(checkout, test)):
            if any(re.search(AMBIGUOUS.get(pattern, pattern), text) for text in texts):
                for at, source in _versions(checkout, stage, path, test):
                    if pattern in messages.death_test_patterns(source):
                        found[pattern] = min(at, found.get(pattern, at), key=_number)
                        break
    # A message that contains the longer of two patterns satisfies both.
    return {
        pattern: at
        for pattern, at in found.items()
        if not any(
            pattern in other != pattern and found[other].number <= at.number for other in found
        )
    }


def first_comparison(checkout: Checkout, stage: Stage, path: str, statement: str) -> Stage | None:
    """Returns the first stage, from `stage` on, with a test that expects the line that a log
    statement writes."""
    matches = _matcher(statement)

    def compares(test: str, source: str) -> bool:
        return any(map(matches, _expected_lines(test, source)))

    firsts = (
        next(
            (at for at, source in _versions(checkout, stage, path, test) if compares(test, source)),
            None,
        )
        for module in ROOMS[ROOMS.index(room_of(path)) :]
        for test in _tests(checkout, module)
        if compares(test, _source(checkout, test))
    )
    stages = [at for at in firsts if at]
    return min(stages, key=_number) if stages else None


def _matcher(statement: str) -> Callable[[str], bool]:
    """Returns a predicate for the texts that quote the statement's line, or a part of it."""
    pieces = messages.literals(statement)
    choices = re.findall(rf"{messages.LITERALS}(?::\s*{messages.LITERALS})?", statement)
    whole = re.compile(
        ".*".join(f"(?:{'|'.join(map(re.escape, messages.literals(one)))})" for one in choices)
    )
    distinctive = [piece for piece in pieces if len(piece) >= MIN_DISTINCTIVE]
    template = "#".join(["", *pieces, ""])

    @cache
    def matches(text: str) -> bool:
        if whole.search(text) or any(piece in text for piece in distinctive):
            return True
        excerpt = _without_numbers(text)
        return len(excerpt) >= MIN_EXCERPT and excerpt in template

    return matches


@cache
def _without_numbers(text: str) -> str:
    return re.sub(r"\d+", "#", text)


@cache
def _expected_lines(test: str, source: str) -> frozenset[str]:
    """Returns the log lines of a script, or the strings of a test that may be log lines."""
    if not test.endswith(emit.SOURCES):
        return frozenset(re.findall(r"^ *(?:DEBUG|INFO|WARN|ERROR) (.*)", source, re.MULTILINE))
    if not re.search(r"[lL]ogger|[lL]ogged|\blog_?\(\)|\blines\b|INFO ", source):
        return frozenset()
    code = re.sub(rf"(?:^|\s)//.*|<<\s*{messages.LITERALS}", "", source)
    return frozenset(line for text in messages.literals(code) for line in text.split(r"\n"))


def _versions(
    checkout: Checkout, stage: Stage, path: str, test: str
) -> Iterator[tuple[Stage, str]]:
    """Yields the test's text at each stage, from `stage` on, at which it can run code of `path`."""
    for at in (stage, *checkout.stages_after(stage)):
        alive = _files(checkout, at.name)
        if not {path, test} <= alive:
            continue
        has_two_rafts = RAFT_OF_ONE in alive and room_of(path) == "raft"
        if not has_two_rafts or (path == RAFT_OF_ONE) == test.startswith(RAFT_OF_ONE_TESTS):
            yield at, emit.clean(_source(checkout, test), at.name, checkout.story, test)


def _number(stage: Stage) -> int:
    return stage.number


@cache
def _files(checkout: Checkout, stage: str) -> frozenset[str]:
    return frozenset(checkout.story.files_alive(stage))


@cache
def _tests(checkout: Checkout, module: str) -> list[str]:
    paths = (path for path in checkout.story.births if room_of(path) == module)
    return [path for path in paths if path.endswith("_test.cpp") or "/testdata/" in path]


@cache
def _source(checkout: Checkout, path: str) -> str:
    return emit.source(path, checkout.story)
