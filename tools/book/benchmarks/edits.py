"""`./book bench edits`: measures the time from an edit to its result in each tutorial step."""

import json
import shutil
import tempfile
import time
from collections.abc import Sequence
from pathlib import Path

from book.benchmarks import measuring
from book.common import process, terminal
from book.common.paths import ROOT
from book.common.refusal import Refusal
from book.common.tables import aligned
from book.exercises import step_check, steps
from book.exercises.model import Exercise
from book.serving.browsers import chromium, environment
from book.serving.server import serving

PROGRAM = ROOT / "tools" / "site" / "pages_test" / "evening_times.mjs"
HEAD = ("step", "where", "loading", "passing edit", "failing edit", "aim")
IN_TERMINAL, IN_PAGE = "10 s", "20 s"


def table(site: Path, chosen: Sequence[Exercise] = ()) -> list[str]:
    """Measures the chosen steps, or all of them, in the terminal and in the built `site`."""
    chosen = chosen or steps.all_steps()
    step_check.prepare()
    step_check.judge(chosen[0], steps.starter(chosen[0]))  # compiles the glue, once per clone
    rows = [(steps.milestone(s), "terminal", "-", *_in_terminal(s), IN_TERMINAL) for s in chosen]
    for browser, command in (("chromium", chromium()), ("firefox", "firefox-esr")):
        if not shutil.which(command):
            terminal.warn(f"skipping {browser}: {command} is not installed")
            continue
        for step, times in zip(chosen, _in_page(site, browser, chosen), strict=True):
            rows.append((steps.milestone(step), browser, *map(_seconds, times), IN_PAGE))
    return [measuring.conditions(False)[0], "", *aligned([HEAD, *rows], left=(0, 1))]


def _edits(step: Exercise) -> dict[str, str]:
    """Returns a passing edit (the solution) and a failing edit (the step's last mutant)."""
    return {"passing": steps.solution(step.step), "failing": [*steps.mutants(step).values()][-1]}


def _in_terminal(step: Exercise) -> list[str]:
    times = []
    for text in _edits(step).values():
        began = time.monotonic()
        step_check.judge(step, text)
        times.append(_seconds(time.monotonic() - began))
    return times


def _in_page(site: Path, browser: str, chosen: Sequence[Exercise]) -> list[list[float]]:
    edits = [{"name": steps.milestone(step), **_edits(step)} for step in chosen]
    with tempfile.TemporaryDirectory(prefix="book-") as scratch, serving(site) as address:
        file = Path(scratch, "edits.json")
        file.write_text(json.dumps(edits), encoding="utf-8")
        with terminal.Step(f"Editing the tutorial in {browser}"):
            command: list[str | Path] = ["node", PROGRAM, address, browser, file]
            done = process.run(command, cwd=ROOT, timeout=3000, env=environment())
    if not done.ok:
        raise Refusal(f"the tutorial could not be measured in {browser}:\n{done.tail(12)}")
    return [json.loads(line) for line in done.output.splitlines() if line.startswith("[")]


def _seconds(seconds: float) -> str:
    return f"{seconds:.1f} s"
