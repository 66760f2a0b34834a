"""Prints the progress of `./book test`, and its summary."""

import re
import textwrap
import time
from collections import Counter
from collections.abc import Mapping, Sequence
from contextlib import ExitStack
from types import SimpleNamespace
from unittest.mock import patch

from rich.progress import Progress, SpinnerColumn, TaskID, TextColumn, TimeElapsedColumn

from book.checks.outcome import Check, Outcome
from book.checks.selection import GROUPS, Selection
from book.common import terminal
from book.common.tables import aligned, for_terminal

TAIL = 40
# Starts a line that names a failure, or that gives its cause above a long stack trace.
FAILED = re.compile(
    r"not ok |FAILED|\[  FAILED  \] \S+\.|==\d+== ?ERROR|WARNING: ThreadSanitizer|  what\(\):"
    r"|\S.*: (?:fatal )?error: "
)
MAX_REPEATED = 3  # failures of one check that are named again below the table
# Seconds between the lines of a log that name the running checks: during a build, and otherwise.
BUILD_HEARTBEAT_SECONDS, HEARTBEAT_SECONDS = 30, 60
HEAD = ("check", "passed", "failed", "seconds", "")


def tally(check: Check, outcome: Outcome) -> tuple[int, int]:
    """Returns the numbers of passed and failed tests. A bulk check, like `links`, is one."""
    if check.has_tests or outcome.skipped:
        return outcome.passed, outcome.failed
    return (1, 0) if outcome.ok else (0, 1)


class Display:
    """Prints a line for each finished check. On a terminal, running checks have spinners."""

    def __init__(self) -> None:
        self._bar: Progress | None = None
        self._tasks: dict[str, TaskID] = {}
        self._since: dict[str, float] = {}
        self._builds: dict[str, str] = {}  # the progress of each check's current build
        self._last_output = self._last_heartbeat = time.monotonic()
        self._cleanup = ExitStack()

    def __enter__(self) -> Display:
        if terminal.console.is_terminal:
            self._bar = Progress(
                SpinnerColumn(),
                TextColumn("{task.description}"),
                TimeElapsedColumn(),
                console=terminal.console,
                transient=True,
            )
            self._cleanup.enter_context(self._bar)
            # A terminal can show only one live display, and rich 13 raises an error for a second.
            # A step inside a check therefore prints lines above the spinners, and shows no bar.
            plain = SimpleNamespace(is_terminal=False, print=terminal.console.print)
            for kind in (terminal.Step, terminal.Aside):
                self._cleanup.enter_context(patch.object(kind, "console", plain))
        return self

    def __exit__(self, *_: object) -> None:
        self._cleanup.close()

    def start(self, name: str) -> None:
        self._since[name] = time.monotonic()
        if self._bar:
            self._tasks[name] = self._bar.add_task(name, total=None)

    def build_progress(self, name: str, done: int, total: int, _file: str) -> None:
        """Shows how far the build of a running check is. The check's own thread calls this."""
        self._builds[name] = f", built {done} of {total} files" if done < total else ""
        if self._bar:
            self._bar.update(self._tasks[name], description=name + self._builds[name])

    def finish(self, check: Check, outcome: Outcome, seconds: float) -> None:
        name = check.name
        self._since.pop(name, None)
        self._builds.pop(name, None)
        if self._bar:
            self._bar.remove_task(self._tasks.pop(name))
        self._last_output = time.monotonic()
        if outcome.skipped:
            terminal.line(f"- {name}: skipped, {outcome.skipped}", "yellow")
            return
        words = f"{name}: {'passed' if outcome.ok else 'failed'}"
        if check.has_tests:
            words = f"{name}: {outcome.passed} passed"
            words += f", {outcome.failed} failed" if outcome.failed else ""
        words += f", {_skipped_count(outcome)}" if outcome.skipped_tests else ""
        words += ", unchanged" if outcome.cached else f", {terminal.seconds(seconds)}"
        (terminal.good if outcome.ok else terminal.bad)(words)

    def print_heartbeat(self) -> None:
        """Names the running checks, unless spinners show them: regularly during a build, and
        otherwise after a minute without output."""
        now = time.monotonic()
        is_building = any(map(self._builds.get, self._since))
        is_due = now - self._last_output > HEARTBEAT_SECONDS or (
            is_building and now - self._last_heartbeat > BUILD_HEARTBEAT_SECONDS
        )
        if is_due and not self._bar:
            self._last_output = self._last_heartbeat = now
            running = (
                f"{name} ({terminal.seconds(now - since)}{self._builds.get(name, '')})"
                for name, since in self._since.items()
            )
            terminal.line(f"  … running: {', '.join(running)}")


def print_checks(checks: Sequence[Check]) -> None:
    rows = [(c.name, c.depth.value, f"{c.cost:.0f}", c.what) for c in checks]
    for text in aligned([("check", "depth", "seconds", "what it checks"), *rows], left=(0, 1, 3)):
        terminal.line(text)
    terminal.line()
    terminal.line(
        "test: runs in every ./book test. deep: runs in every --deep. all: runs only in --all."
    )
    terminal.line(f"--only also accepts the groups text, {', '.join(GROUPS)} and chapter-SLUG.")


def plan(checks: Sequence[Check], selected: Selection, notes: Sequence[str]) -> None:
    rows = [(c.name, f"{c.cost:.0f}", selected.reasons[c.name]) for c in checks]
    for text in aligned([("check", "seconds", "why it runs"), *rows], left=(0, 2)):
        terminal.line(text)
    _notes(notes)
    terminal.line(estimate(checks))


def estimate(checks: Sequence[Check]) -> str:
    minutes = sum(check.cost for check in checks) / 60
    return f"{len(checks)} checks, which add up to {minutes:.0f} minutes; two or more run at once"


def describe_omitted(checks: Sequence[Check], selected: Selection) -> list[str]:
    """Names the checks that a run omits, with those of single chapters grouped by kind."""
    omitted = set(selected.left_out)
    whole = [check.name for check in checks if not check.chapter and check.name in omitted]
    lines = [f"Left out: {', '.join(whole)}."] if whole else []
    for kind in dict.fromkeys(c.name.partition("-")[0] for c in checks if c.chapter):
        names = [c.name for c in checks if c.chapter and c.name.startswith(f"{kind}-")]
        out = [name.partition("-")[2] for name in names if name in omitted]
        included = [name.partition("-")[2] for name in names if name not in omitted]
        if len(out) > len(included):
            lines.append(
                f"Left out: all {kind}-* checks{' except ' * bool(included)}{', '.join(included)}."
            )
        elif out:
            lines.append(f"Left out: the {kind}-* checks of {', '.join(out)}.")
    return [*lines, "./book test --all runs every check."] if lines else []


def _notes(notes: Sequence[str]) -> None:
    terminal.line()
    for note in notes:
        for text in textwrap.wrap(note, 100, subsequent_indent="  ", break_on_hyphens=False):
            terminal.line(text)


def summary(
    checks: list[Check],
    results: dict[str, tuple[Outcome, float]],
    seconds: float,
    notes: Sequence[str] = (),
) -> int:
    """Prints the ends of the failed logs, the table, the notes, what was skipped, and last the two
    totals."""
    for check in checks:
        outcome, _ = results[check.name]
        if not outcome.ok:
            terminal.line()
            terminal.line(
                f"{check.name} failed (the whole log: build/test/{check.name}.log)", "bold red"
            )
            for log in outcome.failures or [outcome.log]:
                for text in shortened(log.rstrip().splitlines()):
                    terminal.line("  " + text)
    terminal.line()
    if terminal.console.is_terminal:
        _coloured(checks, results)
    else:
        rows = [_row(check, *results[check.name]) for check in checks]
        for text in aligned([HEAD, *rows], left=(0, 4)):
            terminal.line(text)
    tallies = [tally(check, results[check.name][0]) for check in checks]
    passed, failed = (sum(counts[column] for counts in tallies) for column in (0, 1))
    _notes(notes)
    for text in skip_lines({check.name: results[check.name][0] for check in checks}):
        terminal.line(text, "yellow")
    for check in checks:
        for text in failure_lines(check.name, results[check.name][0]):
            terminal.line(text, "red")
    terminal.line(f"all checks took {terminal.seconds(seconds)}", "dim")
    terminal.line(f"{passed} passed, {failed} failed")
    return 1 if failed else 0


def skip_lines(outcomes: Mapping[str, Outcome]) -> list[str]:
    """Lists the checks that did not run, and then the tests that the other checks have skipped."""
    checks = [f"  {name}: {each.skipped}" for name, each in outcomes.items() if each.skipped]
    tests = Counter((name, why) for name, each in outcomes.items() for why in each.skipped_tests)
    lines = [f"Skipped {_counted(len(checks), 'check')}:", *checks] if checks else []
    if tests:
        lines.append(f"Skipped {_counted(tests.total(), 'test')}:")
        lines += [f"  {count} in {name}: {why}" for (name, why), count in tests.items()]
    return lines


def _counted(count: int, noun: str) -> str:
    return f"{count} {noun}" if count == 1 else f"{count} {noun}s"


def _skipped_count(outcome: Outcome) -> str:
    return f"{_counted(len(outcome.skipped_tests), 'test')} skipped"


def failure_lines(name: str, outcome: Outcome) -> list[str]:
    """Names a check's first failures, because a CI service may show only the end of the output."""
    if outcome.ok:
        return []
    found = [line for line in outcome.log.splitlines() if FAILED.match(line)]
    return [f"{name}: {line[:200]}" for line in found[:MAX_REPEATED] or ["failed"]]


def shortened(lines: list[str]) -> list[str]:
    """Returns the end of a long log, preceded by the earlier lines that report a failure."""
    earlier, end = lines[:-TAIL], lines[-TAIL:]
    if not earlier:
        return end
    return [*filter(FAILED.match, earlier), f"… {len(earlier)} earlier lines", *end]


def _row(check: Check, outcome: Outcome, seconds: float) -> tuple[str, ...]:
    note = (
        "unchanged" if outcome.cached else f"skipped: {outcome.skipped}" if outcome.skipped else ""
    )
    if not (note or check.has_tests) and (items := outcome.passed + outcome.failed) > 1:
        note = f"{items:,} items"
    if outcome.skipped_tests:
        note = ", ".join(filter(None, (note, _skipped_count(outcome))))
    return check.name, *map(str, tally(check, outcome)), f"{seconds:.1f}", note


def _coloured(checks: list[Check], results: dict[str, tuple[Outcome, float]]) -> None:
    table = for_terminal(HEAD, right=(1, 2, 3))
    for check in checks:
        outcome, seconds = results[check.name]
        table.add_row(
            *_row(check, outcome, seconds),
            style="red" if outcome.failed else "yellow" if outcome.skipped else None,
        )
    terminal.console.print(table)
