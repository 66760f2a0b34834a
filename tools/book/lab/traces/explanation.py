"""Describes a result of TLC in words."""

from collections.abc import Sequence

from book.lab.traces.tlc import Result
from book.lab.traces.trace import Line, NodeState


def headline(lines: Sequence[Line], result: Result) -> str:
    """Says whether the trace is accepted, or at which line and event it is rejected."""
    if result.rejected is None:
        return f"accepted, {len(lines)} lines"
    line = lines[result.rejected]
    message = f" ({line.message})" if line.message else ""
    return f"rejected at line {line.number}, {line.name} of node {line.node}{message}"


def reason(lines: Sequence[Line], result: Result) -> str:
    """Says why the rejected line does not match."""
    assert result.rejected is not None
    if result.violated:
        return f"the step violates the invariant {result.violated}"
    line, position = lines[result.rejected], result.positions[result.rejected]
    expected = position.nodes[line.node]
    if line.is_receive and line.state != expected:
        return (
            f"the trace has {_differences(line.state, expected)}, "
            f"but the specification has {_differences(expected, line.state)}"
        )
    if not position.has_message:
        indexes = ", ".join(map(str, sorted(position.acknowledged)))
        hint = f"; the sender has acknowledged index {indexes}" if indexes else ""
        return f"the specification has no such message in the network{hint}"
    if line.state != expected:
        return (
            f"no action matches the line, which changes {_differences(expected, line.state)} "
            f"to {_differences(line.state, expected)}"
        )
    return f"no action matches the line while the node has {_differences(expected)}"


def _differences(state: NodeState, other: NodeState | None = None) -> str:
    return " ".join(
        f"{name}={','.join(value) if isinstance(value, tuple) else value}"
        for name, value in state._asdict().items()
        if other is None or value != getattr(other, name)
    )
