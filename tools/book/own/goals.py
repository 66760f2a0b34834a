"""Groups a stage's tests into goals, and finds the functions that each test checks.

A goal is a set of related tests, such as "one node elects itself". goals.toml lists the goals in
the order in which the book teaches them.
"""

import re
import tomllib
from dataclasses import dataclass
from fnmatch import fnmatchcase
from functools import cache
from pathlib import Path

from book.exercises import workspace
from book.own import essentials, passages, stubbing
from book.own.bodies import functions
from book.own.passages import Passage
from weave import story
from weave.cpp import testcases
from weave.story import Stage

GOALS = tomllib.loads(Path(__file__).with_name("goals.toml").read_text(encoding="utf-8"))
MAX_PASSAGES = 3  # for one failure
Reading = dict[Passage, list[str]]  # the names of the functions that each passage specifies


@dataclass(frozen=True, order=True)
class Goal:
    """A group of related tests. Goals sort in the order in which the book teaches them."""

    stage: int  # the number of the stage that introduces the tests
    position: int
    title: str
    functions: tuple[str, ...] = ()


def goal_of(stage: Stage, test: str) -> tuple[Goal, tuple[int, int]]:
    """Returns the goal of a test at `stage`, and the test's rank within that goal."""
    outline, found = story.load(), _test(stage, test)
    path, line = (found.file, found.line) if found else ("", 0)
    introduced = outline.births.get(path)
    for name in [stage.name, introduced.name] if introduced else GOALS:
        for position, goal in enumerate(GOALS.get(name, ())):
            for rank, pattern in enumerate(goal["tests"]):
                if fnmatchcase(test, pattern) or path.endswith(f"/{pattern}"):
                    number, names = outline.stage(name).number, tuple(goal["functions"])
                    return Goal(number, position, goal["title"], names), (rank, line)
    if not introduced:
        return Goal(stage.number + 1, 0, "other tests"), (0, 0)
    position = len(GOALS.get(introduced.name, ())) + list(outline.births).index(path)
    return Goal(introduced.number, position, f"the tests in {path}"), (0, line)


def reading(stage: Stage, test: str) -> Reading:
    """Returns the passages that specify what a failed test checks, the most relevant first."""
    goal, _ = goal_of(stage, test)
    at = story.load().stages[min(goal.stage, stage.number) - 1]
    found: Reading = {}
    for path, name in _named(at, goal.functions) or _exercised(at, _test(stage, test), stage):
        if passage := passage_of(at, path, name):
            found.setdefault(passage, []).append(name.rpartition("::")[2])
    return dict(sorted(found.items(), key=lambda pair: -len(pair[1]))[:MAX_PASSAGES])


def passage_of(stage: Stage, path: str, name: str) -> Passage | None:
    """Returns the passage that explains how `stage` changes a function, or else introduces it."""
    changed = passages.find(stage, path, name, "grow")
    if changed and not changed.folded:  # a folded excerpt does not explain the change
        return changed.passage
    return passages.find_introduction(stage, path, name)


def reading_for_stub(stage: Stage, name: str) -> Reading:
    found = (passages.find_introduction(stage, path, each) for path, each in _named(stage, (name,)))
    return {passage: [name.rpartition("::")[2]] for passage in found if passage}


def _test(stage: Stage, name: str) -> testcases.Test | None:
    """Accepts the names of parameterized tests too, such as Prefix/Suite.Name/0."""
    suite, _, case = name.partition(".")
    tests = _tests(stage.name)
    names = (f"{part}.{case.partition('/')[0]}" for part in suite.split("/"))
    return next((tests[each] for each in names if each in tests), None)


@cache
def _tests(stage: str) -> dict[str, testcases.Test]:
    files = [pair for pair in workspace.tree(stage).items() if pair[0].endswith("_test.cpp")]
    return {test.name: test for path, text in files for test in testcases.read(path, text)}


def _named(stage: Stage, names: tuple[str, ...]) -> list[tuple[str, str]]:
    """Returns the file and the full name of each function whose name ends in one of `names`."""
    sources = [pair for pair in workspace.tree(stage.name).items() if stubbing.is_to_write(pair[0])]
    found = (
        (path, one.name)
        for name in names
        for path, text in sources
        if name.rpartition("::")[2] in text
        for one in functions(text)
        if f"::{one.name}".endswith(f"::{name}")
    )
    return list(dict.fromkeys(found))


def _exercised(introduced: Stage, test: testcases.Test | None, now: Stage) -> list[tuple[str, str]]:
    """Returns the functions that are new in the stage `introduced` and that `test` calls.

    If there are none, returns the new functions in the files that name the test's file, or else all
    new functions. Functions that the chapter teaches (see essentials.py) are preferred.
    """
    tree, previous = workspace.tree(introduced.name), story.load().previous(introduced)
    before = workspace.tree(previous.name) if previous else {}
    new, taught = [], []
    for path, text in tree.items():
        for one in stubbing.new_functions(path, text, before.get(path, "")).values():
            new.append((path, one.name))
            if essentials.includes(introduced, one):
                taught.append((path, one.name))
    if not test:
        return taught or new
    lines = workspace.tree(now.name)[test.file].split("\n")[test.line : test.last_line]
    calls = set(re.findall(r"(\w+)\(", "\n".join(lines)))
    file, stem = Path(test.file).name, test.file.removesuffix("_test.cpp")
    for group in (taught, new):
        tested = [
            (path, name)
            for path, name in group
            if path.startswith(f"{stem}.") or f"/{file}" in tree[path]
        ]
        called = [(path, name) for path, name in tested if name.rpartition("::")[2] in calls]
        if tested:
            return called or tested
    return taught or (new if introduced.name == now.name else _exercised(now, None, now))
