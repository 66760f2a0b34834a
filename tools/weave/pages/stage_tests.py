"""Selects the test files that the checks compile at a stage.

These are the files that the stage adds or changes, and those whose tests its page runs. Every other
test file is compiled at the stage that last changed it.
"""

import re
from collections.abc import Collection, Iterator
from fnmatch import fnmatchcase
from functools import cache

from weave.cpp.testcases import Test
from weave.pages import coverage, rst
from weave.story import Stage
from weave.trees.history import History

PROGRAM = re.compile(r"\bb/(\w+)_test\b")
FILTER = re.compile(r"--gtest_filter='?([^\s']+)")


@cache  # called once for each command of a stage
def files(history: History, stage: Stage) -> tuple[str, ...]:
    """Returns the sorted paths of the test files to compile at this stage."""
    all_files = {file for file in history.tree(stage) if file.endswith("_test.cpp")}
    tests = history.tests(stage)
    chosen = on_page(history, stage) | all_files.intersection(history.changed_files(stage))
    # A file without tests contains helpers for the other test files of its module.
    modules = {_module(file) for file in chosen}
    helpers = all_files - {test.file for test in tests}
    return tuple(sorted(chosen | {file for file in helpers if _module(file) in modules}))


def on_page(history: History, stage: Stage) -> set[str]:
    """Returns the paths of the files whose tests a page runs at this stage."""
    commands = [directive for at, directive in _directives(history) if at is stage]
    return {t.file for t in history.tests(stage) if any(runs(each, t) for each in commands)}


def compiled(history: History, stage: Stage, tests: Collection[str]) -> Iterator[tuple[str, str]]:
    """Yields the path and text of each file in a stage's clean tree, omitting unselected tests.

    An empty `tests` selects all tests. The README is omitted, because it changes with the chapter's
    number.
    """
    for file, text in sorted(history.tree(stage).items()):
        unused = file.endswith("_test.cpp") and tests and file not in tests
        if file != "README.md" and not unused:
            yield file, text


def _module(file: str) -> str:
    return file.split("/")[1]


@cache  # reading all pages takes seconds, and every stage needs the result
def _directives(history: History) -> list[tuple[Stage, rst.Directive]]:
    """Returns all `run` and `break-it` directives, each with the stage at which it runs."""
    return [
        (coverage.stage_of(history, directive.options.get("stage", ""), chapter), directive)
        for path, chapter in history.pages().items()
        for directive in rst.read(path, history.root).directives
        if directive.name in ("run", "break-it")
    ]


def runs(directive: rst.Directive, test: Test) -> bool:
    """Returns whether a `run` or `break-it` directive runs this test."""
    if directive.name == "break-it":
        return test.name == directive.options.get("dies", "")
    if _module(test.file) not in PROGRAM.findall(directive.argument):
        return False
    given = FILTER.search(directive.argument)
    # A parameterized test is named Prefix/Suite.Test/0.
    return not given or any(
        fnmatchcase(name, pattern)
        for pattern in given[1].split(":")
        for name in (test.name, f"/{test.name}/")
    )
