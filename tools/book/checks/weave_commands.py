"""The checks that run weave's commands: lint, tree equality, excerpt coverage and page outputs."""

import os
import re
import shlex
import shutil
import sys
from collections.abc import Iterator
from contextlib import suppress
from pathlib import Path

from book.checks import code
from book.checks.outcome import Context, Outcome, broken, of_errors
from book.checks.places import TREE, WEAVE
from book.checks.symbols import sampled_stages
from book.common import process, sources
from book.common.paths import ROOT
from book.cpp import cmake
from book.exercises.build_tree import replaced
from book.lab.cluster import etcds
from book.lab.conformance import peers
from weave import story
from weave.errors import WeaveError
from weave.pages import coverage as coverage_of
from weave.pages import orders, outputs, rst, stage_tests
from weave.story import Chapter
from weave.trees.history import History

SHELL = ("tools/book/shell", "tools/book/cluster")
ENV = {"PYTHONPATH": str(ROOT / "tools"), "PYTHONDONTWRITEBYTECODE": "1"}


def _weave(*arguments: str, **variables: str) -> process.Done:
    # The pages' commands share objects with the checks of the stages.
    compiler = cmake.cache_env() | {
        "CMAKE_BUILD_PARALLEL_LEVEL": str(cmake.JOBS),
        "WEAVE_CMAKE": shlex.join(cmake.options()),
    }
    return process.run(
        [sys.executable, "-m", "weave", *arguments],
        cwd=ROOT / "tools",
        env=ENV | compiler | variables,
        timeout=1800,
    )


def _outcome_of(count: int, *arguments: str, **variables: str) -> Outcome:
    """Runs a weave command that prints one line for each error, and returns the outcome."""
    done = _weave(*arguments, **variables)
    if done.ok:
        return Outcome(count, 0, done.output)
    if "Traceback (most recent call last)" in done.output:
        return broken(done.output)
    lines = [t for t in done.output.splitlines() if re.match(r"\S+: .", t)]
    return of_errors(count, lines or [done.output], done.output)


def _count(pattern: str) -> int:
    return len(list(ROOT.glob(pattern)))


def lint(_: Context) -> Outcome:
    return _outcome_of(_count("code/**/*.[ch]pp"), "lint")


def check_trees_equal(context: Context) -> Outcome:
    stages = [stage.name for stage in sampled_stages(story.load(), context)]
    return _outcome_of(_count("code/**/*.[ch]pp"), "equal", *stages)


def coverage(_: Context) -> Outcome:
    return _outcome_of(_count("chapters/*.rst"), "coverage")


def coverage_inputs() -> Iterator[str]:
    """Yields the inputs of the check `coverage`: the code and the chapters' directives."""
    yield sources.digest(TREE + WEAVE)
    for found in _directives():
        yield f"{found.file} {found.name} {found.argument} {sorted(found.options.items())}"


def _directives() -> Iterator[rst.Directive]:
    for page in sorted(ROOT.glob("chapters/*.rst")):
        yield from rst.read(page, ROOT).directives


def has_directive(kind: str, page: Path) -> bool:
    """A fast test that may also match inside a literal block, but never misses a directive."""
    pattern = "run::|shell::" if kind == "run" else f"{kind}::"
    return page.is_file() and bool(re.search(pattern, page.read_text(encoding="utf-8")))


def run_directives(kind: str, slug: str, context: Context) -> Outcome:
    """Runs a chapter's `run` or `break-it` directives and compares the results with its page."""
    directives, book = _on_page(kind, slug), story.load()
    stages = {stage.name for stage in book.stages_of(slug)}
    stages |= {outputs.stage_name(book, directive) for directive in directives}
    variables = {
        f"WEAVE_CMAKE_{stage}": shlex.quote(f"-DBOOK_ALONE={replaced(stage)}")
        for stage in book.names
        if stage in stages
    }
    if any(directive.name == "shell" for directive in directives):
        variables["WEAVE_ETCDCTL"] = os.pathsep.join(clients())
    flags = ["--rewrite"] if context.rewrite else []
    return _outcome_of(len(directives), "outputs", slug, "--only", kind, *flags, **variables)


def clients() -> list[str]:
    """Returns the system's etcdctl, and also the newest one if Go can build it."""
    found = [shutil.which("etcdctl") or ""]
    with suppress(peers.Absent):
        found.append(etcds.tool("etcdctl"))
    return found


def directive_inputs(kind: str, slug: str) -> Iterator[str]:
    """What the result of `run_directives` depends on: the directives, and their stages' trees
    without the tests that are not compiled for them."""
    yield sources.digest(WEAVE)
    for directive in _on_page(kind, slug):
        yield from _command_inputs(code.history(), story.load().chapter(slug), directive)


def _on_page(kind: str, slug: str) -> list[rst.Directive]:
    page = rst.read(ROOT / story.load().chapter(slug).page, ROOT)
    return [directive for directive in page.directives if outputs.kind_of(directive) == kind]


def _command_inputs(history: History, chapter: Chapter, at: rst.Directive) -> Iterator[str]:
    yield "\n".join([at.argument, str(sorted(at.options.items())), *at.content])
    if at.options.get("in") == "repo":
        yield sources.digest(TREE + ("exercises", "tools", "book"))
        return
    if at.name == "shell":
        yield sources.digest(SHELL)
    try:
        stage = coverage_of.stage_of(history, outputs.stage_name(history.story, at), chapter)
    except WeaveError:
        return  # running the command reports this error with its location
    if order := at.options.get("order"):
        yield sources.digest((f"{orders.FOLDER}/{order}.json",))
    yield replaced(stage.name)
    for file in stage_tests.compiled(history, stage, stage_tests.files(history, stage)):
        yield from file
