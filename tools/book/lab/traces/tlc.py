"""Runs TLC on one trace, and turns its output into a result.

The variable `l` of Traceetcdraft.tla is the position of the next line to match. A trace is accepted
if TLC finishes its search and reaches a state beyond the last line. It is rejected if TLC finishes
without such a state, or reports a violated invariant. Every other ending raises `NoResult`.
"""

import json
import re
import shutil
import tempfile
from collections.abc import Sequence
from dataclasses import dataclass, field
from pathlib import Path

from book.common import process
from book.lab.traces import trace
from book.lab.traces.downloads import Tools
from book.lab.traces.trace import Line, NodeState

OUR_MODULES = Path(__file__).with_name("tla")
ETCD_MODULES = ("etcdraft.tla", "Traceetcdraft.tla")
TIMEOUT_SECONDS = 600
JAVA = (
    "-Xss256m",  # TLC evaluates long sequences recursively
    "-Xmx1g",
    "-Xmn128m",
    "-XX:+UseSerialGC",
    "-XX:TieredStopAtLevel=1",  # a run is too short to repay the optimizing compiler
    "-XX:-UsePerfData",
)
TLC = ("tlc2.TLC", "-workers", "1", "-fpmem", "0.01", "-checkpoint", "0", "Validate")
FINISHED = "Model checking completed. No error has been found."
VIOLATED = re.compile(r"Error: Invariant (\w+) is violated")
VIOLATION_CODE = 12  # TLC's exit code for a violated invariant


class NoResult(Exception):
    """TLC crashed, ran out of time, or could not evaluate the specification."""

    def __init__(self, reason: str, output: str) -> None:
        super().__init__(reason)
        self.output = output


@dataclass(frozen=True)
class Position:
    """The specification's state when it first reaches a line."""

    nodes: dict[str, NodeState]
    has_message: bool  # false if the line receives a message that is not in the network
    acknowledged: list[int]  # the indexes of the sender's MsgAppResps that are in the network


@dataclass(frozen=True)
class Result:
    rejected: int | None  # the index of the first rejected line in the trace; None if accepted
    violated: str = ""  # the invariant that the rejected line violates, if any
    positions: list[Position] = field(default_factory=list)  # by the index of the line
    actions: dict[int, list[str]] = field(default_factory=dict)  # by line index, if requested


def configuration(etcd_config: str, with_actions: bool) -> str:
    """Adapts etcd's Traceetcdraft.cfg. All of its invariants stay."""
    edits = (
        (r"^PROPERTIES\s+TraceMatched", ""),  # needs a newer TLC; `result_of` replaces it
        # etcdSpec says that each step is an action of etcdraft, which TraceNext already requires.
        (r"^PROPERTIES\s+etcdSpec", ""),
        (r"^CONSTANTS", "CONSTANTS\nTLCGet <- Settings\nOriginTraceLog <- RecordedLines"),
        (r"\bServer <- TraceServer", "Server <- RecordedNodes"),
        (r"^INVARIANTS", "INVARIANTS ReportState"),
    )
    for pattern, replacement in edits:
        etcd_config, count = re.subn(pattern, replacement, etcd_config, flags=re.MULTILINE)
        if count != 1:
            raise NoResult(f"etcd's Traceetcdraft.cfg does not match {pattern} exactly once", "")
    return etcd_config + ("\nACTION_CONSTRAINT ReportAction\n" if with_actions else "\n")


def validate(
    tools: Tools,
    lines: Sequence[Line],
    with_actions: bool = False,
    timeout: float = TIMEOUT_SECONDS,
) -> Result:
    """Runs TLC in a temporary directory."""
    with tempfile.TemporaryDirectory(prefix="book-tlc-") as name:
        folder = Path(name)
        for file in (*OUR_MODULES.glob("*.tla"), *(tools.specification / m for m in ETCD_MODULES)):
            shutil.copyfile(file, folder / file.name)
        (folder / "Recorded.tla").write_text(trace.module(lines), "utf-8")
        etcd_config = (tools.specification / "Traceetcdraft.cfg").read_text("utf-8")
        (folder / "Validate.cfg").write_text(configuration(etcd_config, with_actions), "utf-8")
        # TLC unpacks its standard modules to Java's temporary directory, so runs must not share it.
        (folder / "tmp").mkdir()
        java = ["java", *JAVA, f"-Djava.io.tmpdir={folder / 'tmp'}", "-cp", str(tools.jar)]
        reports: list[str] = []  # `process.run` would truncate the output of a long trace

        def keep(text: str) -> None:
            if text.startswith(('"<<', "Error:", FINISHED)):
                reports.append(text)

        done = process.run([*java, *TLC], cwd=folder, timeout=timeout, on_line=keep)
    return result_of(done, reports, len(lines))


def result_of(done: process.Done, reports: Sequence[str], length: int) -> Result:
    """Interprets a run of TLC on `length` lines. `reports` are the relevant lines of its output."""
    if done.timed_out:
        raise NoResult(f"TLC did not finish within {done.seconds:.0f} seconds", done.output)
    errors = [text for text in reports if text.startswith("Error:")]
    violation = VIOLATED.match(errors[0]) if errors and done.code == VIOLATION_CODE else None
    if not violation and (errors or done.code != 0 or FINISHED not in reports):
        reason = errors[0] if errors else done.tail(1)
        raise NoResult(f"TLC failed with exit code {done.code}: {reason}", done.output)
    positions: list[Position] = []
    actions: dict[int, list[str]] = {}
    visited = []
    for kind, position, *rest in (_tuple(text) for text in reports if text.startswith('"<<')):
        if kind == "action":
            actions.setdefault(position - 1, []).append(rest[0])
            continue
        visited.append(position)
        if position == len(positions) + 1:
            nodes = {n[0]: NodeState._make([*n[1:6], tuple(sorted(n[6]))]) for n in rest[0]}
            positions.append(Position(nodes, rest[1], rest[2]))
    if not positions or len(positions) != max(visited):
        raise NoResult("TLC did not report the states that it reached", done.output)
    if violation:
        # The last state violates the invariant. If the step to that state completed a trace line,
        # blame that line; otherwise blame the line that was still being matched.
        has_advanced = len(visited) > 1 and visited[-1] > visited[-2]
        return Result(visited[-1] - 1 - has_advanced, violation[1], positions, actions)
    reached = len(positions) - 1
    return Result(None if reached == length else reached, "", positions, actions)


def _tuple(text: str) -> list:  # type: ignore[type-arg]
    """Parses the output of Validate.tla's Say: a quoted tuple of tuples, sets and scalars."""
    text = text.strip()[1:-1].replace("\\", "").replace("TRUE", "true").replace("FALSE", "false")
    return list(json.loads(re.sub(r">>|\}", "]", re.sub(r"<<|\{", "[", text))))
