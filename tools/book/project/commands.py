"""`./book own mark`: one tree's points, or one of its seeds once more."""

from __future__ import annotations

from pathlib import Path

from book.common import terminal
from book.common.paths import shown, typed
from book.common.refusal import Refusal
from book.grading import sandbox
from book.own import folder
from book.project import building, faults, handed_in, marking, milestone, report
from book.project.running import Said
from weave.digests import digest

LAST_LINES = 200  # of what a seed prints


def mark(place: Path | None, stage: str, first: str, seeds: str) -> bool:
    """Whether it has full marks."""
    place, theirs = _tree(place, stage)
    asked = milestone.of(theirs.stage, first, seeds)
    box = found_sandbox()
    with (
        terminal.Step(f"Grading {theirs.stage} in {shown(place)}") as step,
        marking.judge(asked, theirs, _kept(place), box, step) as judge,
    ):
        got = judge.marked()
        step.ok = got.points == marking.POINTS
    terminal.line()
    for text in report.lines(asked, got, typed(place)):
        terminal.line(text, {"✓": "green", "✗": "red"}.get(text[:1]))
    return step.ok


def replay(place: Path | None, stage: str, first: str, seed: int) -> bool:
    """Whether the seed holds, in every kind of faults."""
    place, theirs = _tree(place, stage)
    asked, kinds = milestone.of(theirs.stage, first, f"{seed}..{seed}"), faults.of(theirs.stage)
    if not kinds:
        raise Refusal(f"{theirs.stage} has no fault injection tests", "omit --seed")
    box = found_sandbox()
    with (
        terminal.Step(f"Replaying seed {seed} on {shown(place)}") as step,
        marking.judge(asked, theirs, _kept(place), box, step) as judge,
    ):
        heard = {kind.name: kind.play(judge.theirs, seed) for kind in kinds}
        step.ok = not any(said.why for said in heard.values())
    terminal.line()
    for name, said in heard.items():
        _tell(f"{name}, seed {seed}", said)
    return step.ok


def _tell(name: str, said: Said) -> None:
    if not said.why:
        terminal.good(name)
        return
    terminal.bad(f"{name}   {said.why}")
    frame = ("[  ", "[ RUN", "[--", "[==", "Note: Google", "Running main", " 1 FAILED", '{"seeds"')
    lines = [text for text in said.output.splitlines() if text and not text.startswith(frame)]
    if len(lines) > LAST_LINES:
        terminal.line(f"    … {len(lines) - LAST_LINES} earlier lines omitted")
    for text in lines[-LAST_LINES:]:
        terminal.line(f"    {text}")


def _tree(place: Path | None, stage: str) -> tuple[Path, handed_in.Tree]:
    wanted = milestone.named(stage) if stage else None
    place = place or folder.find(None).place
    return place, handed_in.read(place, wanted)


def found_sandbox() -> sandbox.Sandbox:
    box = sandbox.find()
    if warning := sandbox.warning(box):
        terminal.warn(warning)
    return box


def _kept(place: Path) -> Path:
    """Where a tree's programs stay, so that the next marking compiles only what changed."""
    return building.PLACE / digest(str(place.resolve()))[:10]
