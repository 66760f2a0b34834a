"""The check `executed`: executed.json says which listed functions a chapter's tests execute.

The check compares the names in the file with those in the code. `--rewrite` measures each chapter
whose entry is stale or missing, by compiling the chapter with a probe in each function.

It does not notice a test that has started or stopped calling a function. After such a change,
delete the chapter's entry before the rewrite, or write `{}` into the file to measure all chapters.
"""

import json
import re
import tempfile
from contextlib import suppress
from pathlib import Path
from typing import Any

from book.checks import listing_runs
from book.checks.outcome import Context, Outcome, of_errors
from book.common.paths import in_repository
from book.common.refusal import Refusal
from book.listings import offer
from book.wasm import compiler
from book.wasm.listings import pack
from weave.cpp import holes
from weave.files import write_if_changed
from weave.pages import coverage, excerpts, stage_tests
from weave.story import Chapter
from weave.trees.history import History

# The chapters whose tests a page can run. The others need threads or sockets, or list only headers.
FIRST, LAST = "front-door", "restart"
LATER = (
    *("mvcc", "apply", "database-file", "compaction", "leases", "watch"),
    *("kubernetes", "auth", "linearizability"),
)
# Two tests need protobuf or LMDB. The third includes a listed file, and would ignore its edits.
NATIVE_ONLY = re.compile(r"/(oracle|on_lmdb|search_trace)_test\.cpp$")
REWRITE = "run ./book test --only executed --rewrite"


def check(context: Context) -> Outcome:
    history = History()
    offered = chapters(history)
    if context.rewrite:
        entries = {chapter.slug: offer.record().get(chapter.slug, {}) for chapter in offered}
        outdated = [each for each in offered if stale(history, each, entries[each.slug])]
        if outdated and (why := listing_runs.absent()):
            return Outcome(skipped=why)
        entries |= {chapter.slug: measured(history, chapter) for chapter in outdated}
        write_if_changed(offer.RECORD, json.dumps(entries, indent=1) + "\n")
        offer.record.cache_clear()
    problems = [
        f"{in_repository(offer.RECORD)}: {chapter.slug}: {found[0]} — {REWRITE}"
        for chapter in offered
        if (found := stale(history, chapter, offer.record().get(chapter.slug, {})))
    ]
    return of_errors(len(offered), problems, "\n".join(problems))


def chapters(history: History) -> list[Chapter]:
    first, last = (history.story.chapter(slug).number for slug in (FIRST, LAST))
    return [c for c in history.story.chapters if first <= c.number <= last or c.slug in LATER]


def blank_entry(history: History, chapter: Chapter) -> dict[str, Any]:
    """A chapter's entry before any test has run."""
    stage, tree = history.stages_of(chapter)[-1], pack.tree_of(chapter)
    directives = offer.directives(history, chapter)
    commands = [directive for directive in directives if directive.name in ("run", "break-it")]
    on_page = {
        test.file
        for test in history.tests(stage)
        if any(stage_tests.runs(command, test) for command in commands)
    }
    tests = sorted(file for file in on_page if file in tree and not NATIVE_ONLY.search(file))
    listed = set()
    for directive in directives:
        if directive.name == "break-it":
            listed.add(directive.argument)
        elif directive.name in excerpts.VERBS and directive.name != "retire":
            listed.add(coverage.excerpt_of(history, directive, chapter).file)
    files = listed.intersection(pack.program(tree, tests)) - on_page
    return {
        "tests": tests,
        "omitted": sorted(on_page.difference(tests)),
        "functions": {
            file: dict.fromkeys(offer.functions(history, stage, file), "") for file in sorted(files)
        },
    }


def stale(history: History, chapter: Chapter, recorded: dict[str, Any]) -> list[str]:
    """Describes how a chapter's recorded entry differs from the chapter's code and tests."""

    def names(entry: dict[str, Any]) -> set[str]:
        return {
            *(f"the test file {file}" for file in entry.get("tests", ())),
            *(f"the omitted test file {file}" for file in entry.get("omitted", ())),
            *(
                f"{name} in {file}"
                for file, functions in entry.get("functions", {}).items()
                for name in functions
            ),
        }

    present, known = names(blank_entry(history, chapter)), names(recorded)
    tests = {test.name for test in history.tests(history.stages_of(chapter)[-1])}
    named = {test for tests_ in recorded.get("functions", {}).values() for test in tests_.values()}
    gone = (known - present) | {f"the test {name}" for name in named - tests - {""}}
    return [
        *(f"{name} is not recorded" for name in sorted(present - known)),
        *(f"{name} is recorded, but the chapter no longer has it" for name in sorted(gone)),
    ]


def measured(history: History, chapter: Chapter) -> dict[str, Any]:
    """Runs a chapter's tests, and returns its entry."""
    entry, stage = blank_entry(history, chapter), history.stages_of(chapter)[-1]
    probes: list[tuple[str, str]] = []  # the file and function of each number

    def add_probes(tree: dict[str, str]) -> None:
        for file in entry["functions"]:
            lines = tree[file].splitlines(keepends=True)
            for name, symbol in offer.functions(history, stage, file).items():
                span = slice(symbol.line - 1, symbol.last_line)
                text = "".join(lines[span])
                with suppress(ValueError):  # `= default` has no body
                    at, _ = holes.body(text)
                    probed = f"{text[:at]} page::probe<{len(probes)}>();{text[at:]}"
                    lines[span] = probed.splitlines(keepends=True)
                    probes.append((file, name))
            tree[file] = pack.with_header("probe.hpp", "".join(lines), tree)

    with tempfile.TemporaryDirectory(prefix="book-") as scratch:
        path = Path(scratch, "pack.tar.gz")
        compiler.place_chapter(pack.build(chapter, entry["tests"], change=add_probes), path)
        [result] = listing_runs.run([{"pack": str(path)}])
    if not result["passed"]:
        failures = "\n".join(result["lines"])
        raise Refusal(f"{chapter.slug}: the tests fail in a page:\n{failures}", "fix them")
    for test in reversed(result["tests"]):
        for number in re.findall(r"^executed: (\d+)$", test["said"], re.MULTILINE):
            file, name = probes[int(number)]
            entry["functions"][file][name] = _declared(test["name"])
    return entry


def _declared(name: str) -> str:
    """Removes the parameters from a test's name, such as Prefix/Suite.Test/0 or Suite/0.Test."""
    suite, _, test = name.partition(".")
    return f"{re.sub('/[0-9]+$', '', suite).rpartition('/')[2]}.{test.partition('/')[0]}"
