"""Records TLC's steps through the scripted run, for the interactive figure `trace_steps`."""

import json
from collections.abc import Mapping
from typing import Any

from book.common.paths import RECORDINGS, ROOT
from book.common.refusal import Refusal
from book.lab.traces import explanation, tlc
from book.lab.traces.downloads import Tools
from book.lab.traces.programs import Tracer
from book.lab.traces.trace import Line, NodeState

RECORDING = ROOT / RECORDINGS / "trace_steps.json"
INITIAL_LINE = 3
# The events whose lines Traceetcdraft.tla compares with no variable of the node.
UNCOMPARED = ("Ready", "Replicate", "ChangeConf", "ApplyConfChange")


def record(tools: Tools, correct: Tracer, faulty: Mapping[str, Tracer]) -> str:
    """Returns the recording: the correct trace, and the trace of each bug that the run triggers."""
    baseline = correct.trace_example()
    traces = {"": baseline} | {
        name: lines
        for name, tracer in faulty.items()
        if (lines := tracer.trace_example()) != baseline
    }
    length = min(map(len, traces.values()))
    runs, states = [], []
    for number, (bug, full_trace) in enumerate(traces.items()):
        lines = full_trace[:length]
        result = tlc.validate(tools, lines, with_actions=True)
        if (result.rejected is None) == bool(bug):
            core = f"the bug '{bug}'" if bug else "the correct core"
            raise Refusal(f"with {core}, late_append is {explanation.headline(lines, result)}")
        runs.append({"bug": bug, "lines": [[item.node, item.name, item.message] for item in lines]})
        states += [
            f'"[{number},{index + 1}]":{_compact(_step(line, index, result))}'
            for index, line in enumerate(lines)
        ]
    controls = [
        {"name": "run", "values": list(range(len(runs))), "initial": 0},
        {"name": "line", "values": list(range(1, length + 1)), "initial": INITIAL_LINE},
    ]
    head = f'{{"controls":{_compact(controls)},\n"shared":{_compact({"runs": runs})},\n"states":{{'
    return head + "\n" + ",\n".join(states) + "\n}}\n"


def _step(line: Line, index: int, result: tlc.Result) -> dict[str, Any]:
    step: dict[str, Any] = {"trace": _values(line.state)}
    if result.rejected is not None and index > result.rejected:
        return step | {"status": "unreached"}
    is_rejected = index == result.rejected
    actions = [name for name in result.actions.get(index, []) if name]
    position = result.positions[index if line.is_receive or is_rejected else index + 1]
    step |= {
        "status": "rejected" if is_rejected else "matched" if actions else "skipped",
        "actions": actions,
        "spec": _values(position.nodes[line.node]),
        "compared": _compared(line) if actions or is_rejected else [],
        "before": line.is_receive,
    }
    return step if position.has_message or not is_rejected else step | {"missing": True}


def _compared(line: Line) -> list[str]:
    if line.name == "BecomeCandidate":
        return ["term", "role"]
    return [] if line.name in UNCOMPARED else list(NodeState._fields)


def _values(state: NodeState) -> dict[str, Any]:
    return state._asdict() | {
        "role": state.role.removeprefix("State"),
        "voters": ",".join(state.voters),
    }


def _compact(value: Any) -> str:
    return json.dumps(value, separators=(",", ":"))
