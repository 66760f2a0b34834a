"""Prints the state of a reader's tree: test results, remaining stubs and merge conflicts."""

import difflib
import re
from collections import Counter
from dataclasses import replace
from functools import partial
from itertools import groupby

from book.common import terminal
from book.common.paths import shown
from book.exercises import loop
from book.exercises.judge import Verdict
from book.own import (
    bodies,
    callers,
    contracts,
    driver,
    failures,
    goals,
    overloads,
    passages,
    pointers,
    steps,
    stubbing,
)
from book.own.failures import Failure
from book.own.folder import Folder
from book.own.suspects import Search

MAX_LISTED = 5  # the number of entries that are shown of a long list
STYLES = {"✓": "green", "✗": "bold red", "Goal:": "bold"}  # by a line's first word
STOPPED = re.compile(r"yours to write: |.+: broken invariant: ")
MAX_CHANGED = 12  # the number of lines that are shown of the book's change to a function
MAX_PASSED = 30  # the most passing tests that are listed by name with --filter


def print_results(
    own: Folder, results: list[Verdict], whole: bool, search: Search | None = None
) -> None:
    """Reports the failures in code that the reader has written, and then the next stub to fill.
    With `whole`, reports every different failure in full."""
    if broken := [result for result in results if result.broken]:
        _lines(failures.shortened([text for result in broken for text in result.lines]))
        _program_output(results)
        return
    ran, stubs = sum(result.ran for result in results), own.stubs()
    names = [name for _, _, name in stubs]
    header, output = (
        own.text(failures.ERRORS) or "",
        (text for one in results for text in one.lines),
    )
    failed = failures.parse([failures.with_error_names(text, header) for text in output])
    real_failures = [one for one in failed if not one.stub]
    stopped = _in_writing_order(own, [one for one in failed if one.stub], names)
    pointer = partial(pointers.lines, own, search) if search else None
    _lines(failures.by_goal(own.stage, real_failures, whole, pointer))
    _stubs(own, stopped, whole)
    passed = [name for result in results for name, ok in result.parts.items() if ok]
    if whole and len(passed) <= MAX_PASSED:
        _lines([f"✓ {name}" for name in passed])
    not_run = sum(result.not_run for result in results)
    terminal.line(f"✓ {ran - len(failed)} of {pluralize(ran + not_run, 'test')} pass", "green")
    if not_run:
        reason = "others timed out or used too much memory"
        terminal.line(f"{pluralize(not_run, 'test')} did not run, because {reason}.")
    _program_output(results)
    terminal.line()
    if failed and stubs:
        terminal.line(
            f"{pluralize(len(stubs), 'function')} to write: ./book own status lists them."
        )
    if real_failures[1:] and not whole:
        terminal.line("To see another test's failure: ./book own check --filter NAME")
    if stopped and not real_failures and stopped[0].stub in names:
        path, line, name = stubs[names.index(stopped[0].stub)]
        if name != names[0]:
            terminal.line(f"The book explains {names[0]} earlier, but no test reaches it yet.")
        terminal.line(f"Next: {name} in {shown(own.path / path)}:{line}")
    elif failed:
        terminal.line("Next: fix the first failure, then run ./book own check")
    elif not whole:
        terminal.line(f"{own.stage} is done: {own.chapter}.", "bold green")
        _remaining_stubs(own, names)
        if own.stage.number >= driver.stages()[0].number:
            terminal.line("To see your node run as three processes: ./book own run")
        terminal.line("Next: ./book own next")


def _in_writing_order(own: Folder, stopped: list[Failure], names: list[str]) -> list[Failure]:
    """Sorts the tests that reached a stub by the order in which the book explains their stubs."""

    def position(one: Failure) -> tuple[int, bool]:
        # A new stub also stops tests of earlier stages, so this stage's tests come first.
        is_earlier = goals.goal_of(own.stage, one.test)[0].stage != own.stage.number
        return [*names, one.stub].index(one.stub), is_earlier

    return sorted(failures.in_order(own.stage, stopped), key=position)


def _stubs(own: Folder, stopped: list[Failure], whole: bool) -> None:
    """Reports the first stub that a test reached, or with `whole` each such stub, once."""
    counts = Counter(one.stub for one in stopped)
    for stub, count in list(counts.items())[: len(counts) if whole else 1]:
        first = next(one for one in stopped if one.stub == stub)
        terminal.line(f"Goal: {goals.goal_of(own.stage, first.test)[0].title}", "bold")
        _lines(failures.described(first))
        if count > 1:
            terminal.line(f"    This stub also stops {pluralize(count - 1, 'other test')}.")
        _lines([*failures.to_read(own.stage, first), ""])


def _program_output(results: list[Verdict]) -> None:
    """Omits the messages of stubs and broken invariants, which are the failures' reasons."""
    for result in results:
        printed = [failures.clipped(text) for text in result.printed if not STOPPED.match(text)]
        loop.heard(replace(result, printed=printed))


def _remaining_stubs(own: Folder, names: list[str]) -> None:
    """Lists the stubs that remain although the stage's tests pass, each with a caller."""
    if names:
        terminal.line(
            f"{pluralize(len(names), 'function')} still to write, which these tests do not call:"
        )
    for name in names[:MAX_LISTED]:
        terminal.line(f"  {name}   {callers.describe(own, name)}".rstrip())
    if len(names) > MAX_LISTED:
        terminal.line(f"  … and {len(names) - MAX_LISTED} more: ./book own status")


def _lines(lines: list[str]) -> None:
    for text in lines:
        terminal.line(text, STYLES.get(text.partition(" ")[0]))


def print_stubs(own: Folder, limit: int = MAX_LISTED) -> None:
    """Lists the functions to write, and those that are supplied because the compiler needs them."""
    stubs = own.stubs()
    for passage, group in groupby(
        stubs[:limit], lambda h: passages.find_introduction(own.stage, h[0], h[2])
    ):
        if passage:
            terminal.line(f"See {passage.title}:\n  {passage.address}", "dim")
        for path, line, name in group:
            terminal.line(f"to write {shown(own.path / path)}:{line}   {name}")
    if len(stubs) > limit:
        terminal.line(f"         … and {len(stubs) - limit} more: ./book own status")
    if not own.essentials and (supplied := steps.supplied_names(own.stage, own.checkout)):
        terminal.line(f"provided {', '.join(supplied)}: the compiler needs the body")


def print_conflicts(own: Folder, base: dict[str, str] | None = None) -> None:
    """`base` has the book's files before the merge, by default those of the previous stage."""
    for path, line in own.conflicts():
        terminal.line(
            f"conflict {shown(own.path / path)}:{line}   your version above, the book's below",
            "yellow",
        )
        name = _function_at(own, path, line)
        if name and (found := passages.find(own.stage, path, name, "grow")):
            terminal.line(f"    The change is explained in {found.passage.title}:")
            terminal.line(f"      {found.passage.address}")
        if name:
            print_change(own, base or own.checkout.tree_before(own.stage), path, name)


def print_change(own: Folder, base: dict[str, str], path: str, name: str) -> None:
    """Prints how the book has changed a function since the files `base`."""
    before, after = bodies.by_name([base.get(path, ""), own.book().get(path, "")])
    after = overloads.with_keys(after, overloads.former_keys(before, after))
    keys = [key for key, one in before.items() if name in (one.name, one.name + one.arguments)]
    old, new = (
        [
            text.strip()
            for key in keys
            if key in side
            for text in side[key].body.strip().splitlines()
        ]
        for side in (before, after)
    )
    rows = list(difflib.unified_diff(old, new, n=1, lineterm=""))[3:] if old else []
    if rows:
        terminal.line("    The book's change (+ added, - removed):")
    for row in failures.shortened(rows, MAX_CHANGED):
        text = "…" if row.startswith("@@") else f"{row[0]} {row[1:].strip()}"
        terminal.line(f"      {text}", {"-": "red", "+": "green"}.get(row[0]))


def print_contracts(own: Folder, base: dict[str, str]) -> None:
    """Lists the functions whose declarations the book has changed since the files `base`."""
    changes = list(contracts.changes(base, own.book()))
    if changes:
        terminal.line("These functions have changed. Check your version of each, and your calls:")
    for one in changes:
        terminal.line(f"{one.kind:9} {one.name} in {shown(own.path / one.path)}")
        for sign, style, signatures in (("-", "red", one.removed), ("+", "green", one.added)):
            for signature in signatures:
                terminal.line(f"      {sign} {signature}", style)


def _function_at(own: Folder, path: str, line: int) -> str:
    """Returns the name of the book's function around a conflict, or an empty string. A
    file with conflict markers may not parse, so this looks upwards for a function's first line."""
    book = own.book().get(path, "") if stubbing.is_to_write(path) else ""
    rows = book.split("\n")
    heads = {
        rows[one.line - 1].strip().partition("(")[0]: one.name for one in bodies.functions(book)
    }
    above = (
        text.strip().partition("(")[0]
        for text in reversed((own.text(path) or "").split("\n")[:line])
    )
    return next((heads[text] for text in above if text in heads), "")


def pluralize(count: int, noun: str) -> str:
    return f"{count} {noun}{'' if count == 1 else 's'}"
