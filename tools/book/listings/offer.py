"""What a chapter's page offers to edit and run.

The check `executed` writes executed.json, and the check `listings` tries what is offered.

The file has an entry for each chapter whose tests a page can run:

    tests       the test files that the page runs
    omitted     the chapter's other test files, which need real threads or a native build
    functions   for each listed source file and each of its functions, the first test that executes
                the function, or "" if no test does

A chapter's tests are the files that its `run` and `break-it` directives name. "Edit and run" is on
each listing of a function that they execute, and adds the tests of the stage's Fill exercises in
editable files (suites that end in `Exercise`). "Try it" is on a bug in an editable file whose test
the page can run, and "Run" on a command with such a test. The chapters in PLAYED also play a failed
test's `Cluster`, unless the test injects a message, steps a node directly, or runs very long.
"""

import json
import re
from collections import Counter
from collections.abc import Sequence
from dataclasses import replace
from functools import cache
from pathlib import Path
from typing import Any

from weave.cpp.symbols import Symbol
from weave.pages import attempts, coverage, rst, stage_tests
from weave.story import Chapter, Stage
from weave.trees.history import History

RECORD = Path(__file__).with_name("executed.json")
PRODUCT = "listings/"  # followed by the chapter's slug
THREADED_PART = 1  # the tests of this part start threads, so a page runs them under the explorer
# The chapters whose pages play the run of a failed cluster test.
PLAYED = (
    *("elections", "replication", "what-is-committed"),
    *("elections-that-do-no-harm", "reading-without-writing", "handing-over"),
)
TEST_COMMAND = re.compile(r"b/(\w+)_test --gtest_brief=1(?: --gtest_filter='([^'-]+)')?")


@cache
def record() -> dict[str, Any]:
    """The contents of executed.json, by the chapters' slugs."""
    return dict(json.loads(RECORD.read_text(encoding="utf-8")))


def pack_of(slug: str) -> str:
    """The path of a chapter's pack, below the compiler's folder."""
    return f"{PRODUCT}{slug}.tar.gz"


def editable(slug: str) -> list[str]:
    """The listed files of which the tests execute at least one function."""
    return [file for file, tests in record()[slug]["functions"].items() if any(tests.values())]


def directives(history: History, chapter: Chapter) -> list[rst.Directive]:
    """The directives of a chapter that belong to its last stage."""
    last = history.stages_of(chapter)[-1].name
    found = rst.read(history.root / chapter.page, history.root).directives
    return [directive for directive in found if directive.options.get("stage", last) == last]


def functions(history: History, stage: Stage, file: str) -> dict[str, Symbol]:
    """The functions that a file defines. Later overloads have names such as `raft::describe[2]`."""
    seen: Counter[str] = Counter()
    found = {}
    for symbol in history.index(stage).of_file(file):
        if symbol.kind == "function" and symbol.defined:
            seen[symbol.qualified] += 1
            number = seen[symbol.qualified]
            found[symbol.qualified + (f"[{number}]" if number > 1 else "")] = symbol
    return found


def data(history: History, chapter: Chapter) -> dict[str, Any]:
    """The JSON for tools/site/play/js/listings/start.js, which describes its fields."""
    stage, entry = history.stages_of(chapter)[-1], record()[chapter.slug]
    on_page = directives(history, chapter)
    return {
        "slug": chapter.slug,
        "stage": stage.name,
        "pack": f"compiler/{pack_of(chapter.slug)}",
        "threads": chapter.part == THREADED_PART,
        "functions": {
            file: [
                [
                    symbol.name,
                    symbol.line,
                    symbol.last_line,
                    bool(entry["functions"][file].get(key)),
                ]
                for key, symbol in functions(history, stage, file).items()
            ]
            for file in editable(chapter.slug)
        },
        "bugs": _bugs(history, chapter),
        "attempts": [as_bug(a) for a in attempts.of_chapter(history, chapter.slug) if a.requires],
        "commands": _commands(history, chapter, [d for d in on_page if d.name == "run"]),
    }


def _bugs(history: History, chapter: Chapter) -> list[object]:
    found: list[object] = []
    seen: Counter[str] = Counter()
    on_page = rst.read(history.root / chapter.page, history.root).directives
    for number, directive in enumerate(d for d in on_page if d.name == "break-it"):
        bug = coverage.break_of(history, directive, chapter)
        if bug.stage != history.stages_of(chapter)[-1]:
            continue
        seen[bug.dies] += 1
        test = next(test for test in history.tests(bug.stage) if test.name == bug.dies)
        if bug.file in editable(chapter.slug) and test.file in record()[chapter.slug]["tests"]:
            found.append(
                {
                    "number": number,
                    "file": bug.file,
                    "line": bug.line,
                    "before": bug.before,
                    "after": bug.after,
                    "test": bug.dies,
                    "variant": bug.dies + (f"#{seen[bug.dies]}" if seen[bug.dies] > 1 else ""),
                }
            )
    return found


def as_bug(attempt: attempts.Attempt) -> dict[str, Any]:
    """Returns an attempt in the form of a deliberate bug that replaces its whole function."""
    return {
        "attempt": attempt.name,
        "name": attempt.symbol.name,
        "file": attempt.symbol.file,
        "line": attempt.symbol.first_line,
        "before": [""] * len(attempt.real),  # only their number is needed
        "after": attempt.lines,
        "repair": {
            "required": attempt.required,
            "runs": [name for name in attempt.tried if "." not in name],
            "lines": replace(attempt, body=attempt.repair).lines,
        },
        "variant": f"attempt:{attempt.name}",
    }


def _commands(history: History, chapter: Chapter, runs: Sequence[rst.Directive]) -> dict[str, Any]:
    """Returns the options of each command of which the page can run at least one test file."""
    entry, found = record()[chapter.slug], {}
    tests = history.tests(history.stages_of(chapter)[-1])
    for directive in runs:
        command = TEST_COMMAND.fullmatch(directive.argument)
        files = {test.file for test in tests if stage_tests.runs(directive, test)}
        if command and files.intersection(entry["tests"]):
            # The page links the tests of all modules into one program.
            others = {
                f"{test.name.partition('.')[0]}.*"
                for test in tests
                if test.file in entry["tests"] and not test.file.startswith(f"code/{command[1]}/")
            }
            found[directive.argument] = {
                "filter": f"{command[2] or '*'}-{':'.join(sorted(others))}",
                "omitted": sorted(files.difference(entry["tests"])),
            }
    return found
