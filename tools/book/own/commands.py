"""The subcommands of `./book own`."""

import difflib
import textwrap
from collections.abc import Iterator
from pathlib import Path

from book.common import terminal
from book.common.paths import shown
from book.common.refusal import Refusal
from book.common.tables import aligned
from book.cpp.stage_trees import require_empty
from book.exercises import workspace
from book.exercises.judge import Verdict
from book.own import checkouts, cluster, folder, layout, report, run_tests, steps, stubbing, symbols
from book.own.checkouts import CURRENT
from book.own.folder import Folder
from book.own.merge import is_written
from book.own.suspects import Search
from weave import story
from weave.errors import did_you_mean
from weave.trees.emit import SOURCES


def start(path: Path, name: str, essentials: bool = False, release: str | None = None) -> None:
    checkout = CURRENT if release is None else checkouts.pinned(checkouts.parsed(release))
    stages = story.load().stages[1:]  # the first stage has no functions to write
    wanted = name.strip().upper().replace("-", "_") or stages[0].name
    chosen = next((stage for stage in stages if stage.name == wanted), None)
    if not chosen:
        known = [stage.name for stage in stages]
        raise Refusal(f"cannot start a tree at stage {name}", did_you_mean(wanted, known))
    require_empty(path)
    with terminal.Step(f"Writing stage {chosen} with function stubs"):
        own, changes = steps.begin(path, chosen, essentials, checkout)
        folder.remember(path)
    terminal.line()
    terminal.line(f"{own.chapter}: {changes.stubs} functions are yours to write.", "bold")
    report.print_stubs(own)
    terminal.line("Next: ./book own check")


def advance(own: Folder, force: bool) -> None:
    later = own.target.stages_after(own.stage)
    if not later:
        raise Refusal(
            f"{own.stage} is the last stage that is written",
            "there is no further stage to advance to",
        )
    _require_no_conflicts(own)
    if not force:
        _require_passing_tests(own, _run_stage_tests(run_tests.Mirror(own)))
    with terminal.Step(f"Advancing {shown(own.path)} to {later[0]}"):
        changes = steps.advance(own)
    terminal.line()
    terminal.line(f"{own.chapter}: {changes.stubs} more functions are yours to write.", "bold")
    _report(own, changes)


def update(own: Folder) -> None:
    """Merges the book's changes into the tree, which stays at its stage."""
    _require_no_conflicts(own)
    with terminal.Step(
        f"Updating {shown(own.path)} to {own.stage} of release {own.target.release}"
    ):
        changes = steps.update_to(own, own.stage)
    terminal.line()
    _report(own, changes)


def _report(own: Folder, changes: steps.Changes) -> None:
    terminal.line(f"{changes.files} files were added or changed; your code was preserved.")
    if own.release != changes.release:
        terminal.line(
            f"The tree has moved from release {changes.release} to {own.release}, "
            "whose tests now check and grade it.",
            "yellow",
        )
    report.print_contracts(own, changes.base)
    if changes.edited:
        terminal.line("The book's changes were merged into these functions. Check that they fit:")
    for path, name in changes.edited:
        terminal.line(f"  {name} in {shown(own.path / path)}")
        report.print_change(own, changes.base, path, name)
    for path in changes.retired:
        terminal.line(
            f"The book has removed or replaced code that you wrote; your version is in {path}."
        )
    for path in changes.restored:
        terminal.line(f"{path} was missing and has been restored, because this stage changes it.")
    report.print_conflicts(own, changes.base)
    report.print_stubs(own)
    terminal.line("Next: ./book own check")


def check(own: Folder, everything: bool, only: str) -> bool:
    _require_no_conflicts(own)
    _mention_update(own)
    mirror = run_tests.Mirror(own)
    results = _run_stage_tests(mirror, everything, only)
    terminal.line()
    report.print_results(own, results, bool(only), Search(mirror.probes, mirror.failed))
    return all(result.passed for result in results)


def run(own: Folder, port: int | None, first_client_port: int) -> None:
    _require_no_conflicts(own)
    cluster.run(own, port, first_client_port)


def status(own: Folder) -> None:
    terminal.line(f"{own.stage} in {shown(own.path)}: {own.chapter}", "bold")
    kind = " (fixed with --release)" if own.is_fixed else ""
    terminal.line(f"The tree has the tests of release {own.release}{kind}.")
    if own.essentials:
        terminal.line("The book supplies the routine functions of this tree (--essentials).")
    report.print_conflicts(own)
    report.print_stubs(own, limit=10_000)
    for path in own.missing():
        terminal.line(f"missing  {path}   restore it with ./book own give {path}")
    _mention_update(own)
    for name in own.given:
        terminal.line(f"given    {name}")


def _mention_update(own: Folder) -> None:
    if not own.is_outdated():
        return
    if own.release == own.target.release:
        terminal.line("The book has changed this stage's code; run ./book own update.", "yellow")
    else:
        terminal.line(
            f"./book own update moves this tree to release {own.target.release}.", "yellow"
        )


def diff(own: Folder, name: str) -> None:
    """Lists where the reader's code differs from the book's, or compares one function line by
    line."""
    _require_no_conflicts(own)
    _mention_update(own)
    if name:
        pairs = symbols.find(own, name)
        written = [pair for pair in pairs if not stubbing.is_unedited_stub(pair.yours.body)]
        if not written:
            remedy = "write it first, or copy the book's version with ./book own give"
            raise Refusal(f"{pairs[0].name} is yours to write", remedy)
        for pair in written:
            rows = list(_difference(pair.yours.body, pair.book.body, f"the book, {own.stage}"))
            for text in rows or [f"{pair.name} is identical to the book's version."]:
                terminal.line(text, {"-": "red", "+": "green"}.get(text[:1]))
        return
    found = [
        row
        for path, book in own.book().items()
        if own.text(path) != book
        for row in _difference_rows(own, path, book)
    ]
    for text in aligned(found, left=(0, 1)) if found else []:
        terminal.line(text)
    if not found:
        terminal.line("Your code does not differ from the book's.")


def give(own: Folder, name: str) -> None:
    """Copies the book's version of a function, a class or a file, and records that it was
    copied."""
    _mention_update(own)
    tree = own.book() | steps.extra_files(own.checkout)
    if path := symbols.file(own, name, tree):
        _write_given(own, path, tree[path], [path], own.text(path) not in (None, tree[path]))
        return
    _require_no_conflicts(own)
    found: dict[str, list[symbols.Pair]] = {}
    for pair in symbols.find(own, name):
        found.setdefault(pair.path, []).append(pair)
    for path, pairs in found.items():
        text = own.text(path) or ""
        for pair in sorted(pairs, key=lambda each: -each.yours.begin):
            text = text[: pair.yours.begin] + pair.book.body + text[pair.yours.end :]
        others = [pair for pair in pairs if pair.yours.body != pair.book.body] or pairs
        is_edited = any(is_written(pair.yours.body, pair.book) for pair in others)
        _write_given(own, path, text, [pair.name for pair in others], is_edited)


def _write_given(own: Folder, path: str, text: str, names: list[str], is_edited: bool) -> None:
    """Writes `text`, which has the book's version of `names`. If `is_edited` is true, first saves a
    copy of the reader's file."""
    file, listed = own.path / path, ", ".join(names)
    if text == own.text(path):
        terminal.line(f"Already identical to the book's version: {listed}.")
        return
    if is_edited:
        backup = workspace.spare(file)
        backup.write_bytes(file.read_bytes())
        terminal.line(f"Your {path} is kept as {shown(backup)}.")
    own.write(path, text)
    own.given = list(dict.fromkeys([*own.given, *names]))
    own.save()
    terminal.line(f"Copied the book's version into {shown(file)}: {listed}.")


def _run_stage_tests(
    mirror: run_tests.Mirror, everything: bool = False, only: str = ""
) -> list[Verdict]:
    """Runs the stage's tests. If they pass, runs the earlier tests of the changed modules too."""
    own = mirror.folder
    tests = run_tests.suites(own, everything, only)
    results = _run_tests(mirror, f"Checking {own.stage} in {shown(own.path)}", tests, only)
    if only or not all(result.passed for result in results):
        return results
    if earlier := run_tests.earlier_suites(own, tests):
        title = f"Running the tests of earlier stages in {', '.join(earlier)}"
        results += _run_tests(mirror, title, earlier)
    return results


def _run_tests(
    mirror: run_tests.Mirror, title: str, tests: dict[str, list[str]], only: str = ""
) -> list[Verdict]:
    with terminal.Step(title) as step:
        results = list(run_tests.run(mirror, tests, only, step.at))
        step.ok = all(result.passed for result in results)
        step.note = "passed" if step.ok else "not yet"
    return results


def _require_passing_tests(own: Folder, results: list[Verdict]) -> None:
    failed = [name for result in results for name in result.failed]
    reason = (
        f"{report.pluralize(len(failed), 'test')} failed, starting with {failed[0]}"
        if failed
        else ""
    )
    if any(result.broken for result in results):
        reason = "it does not compile"
    if reason:
        remedy = "run ./book own check for details, or ./book own next --anyway to advance"
        raise Refusal(f"{own.stage} is not done: {reason}", remedy)


def _require_no_conflicts(own: Folder) -> None:
    for path, line in own.conflicts():
        raise Refusal(
            f"{shown(own.path / path)}:{line} has a merge conflict (your version above, the "
            "book's below)",
            "merge the two versions and remove the three conflict markers",
        )


def _difference_rows(own: Folder, path: str, book: str) -> Iterator[tuple[str, str, str]]:
    """Yields a table row for each difference: the file, the function, and the changed line
    counts."""
    text = own.text(path)
    if text is None or layout.equal_ignoring_whitespace(text, book):
        return
    pairs = symbols.pairs(own, path, book) if path.endswith(SOURCES) else []
    for pair in pairs:
        if is_written(pair.yours.body, pair.book):
            yield path, pair.name, _size(pair.yours.body, pair.book.body)
    yours = remove_spans([(pair.yours.begin, pair.yours.end) for pair in pairs], text)
    original = remove_spans([(pair.book.begin, pair.book.end) for pair in pairs], book)
    if not layout.equal_ignoring_whitespace(yours, original):
        yield path, "outside functions" if pairs else "", _size(yours, original)


def remove_spans(spans: list[tuple[int, int]], text: str) -> str:
    for begin, end in sorted(spans, reverse=True):
        text = text[:begin] + text[end:]
    return text


def _difference(yours: str, book: str, side: str) -> Iterator[str]:
    return difflib.unified_diff(
        textwrap.dedent(yours.strip("\n")).splitlines(),
        textwrap.dedent(book.strip("\n")).splitlines(),
        "yours",
        side,
        lineterm="",
    )


def _size(yours: str, book: str) -> str:
    rows = list(_difference(yours, book, ""))[2:]
    return f"-{sum(r[0] == '-' for r in rows)} +{sum(r[0] == '+' for r in rows)}"
