"""Reads a trace in the format of etcd's state_trace.go, and writes it as a TLA+ module."""

import json
import re
from collections.abc import Sequence
from dataclasses import dataclass
from typing import Any, NamedTuple

from book.common.refusal import Refusal

# The fields that Traceetcdraft.tla reads. TLC would spend time on parsing the others.
EVENT = {"name": str, "nid": str, "role": str, "log": int, "state": dict, "conf": list}
STATE = {"term": int, "vote": str, "commit": int}
MESSAGE = {"type": str, "from": str, "to": str, "reject": bool} | dict.fromkeys(
    ("term", "entries", "logTerm", "index", "commit"), int
)
MAX_INTEGER = 2**31 - 1  # TLC's integers have 32 bits
WORD = re.compile(r"\w*", re.ASCII)


class NodeState(NamedTuple):
    """The variables of a node that the specification compares with a line."""

    term: int
    role: str
    vote: str
    log: int
    commit: int
    voters: tuple[str, ...]


@dataclass(frozen=True)
class Line:
    number: int  # in the file, from 1
    event: dict[str, Any]

    @property
    def name(self) -> str:
        return str(self.event["name"])

    @property
    def node(self) -> str:
        return str(self.event["nid"])

    @property
    def is_receive(self) -> bool:
        return self.name.startswith("Receive")

    @property
    def state(self) -> NodeState:
        event, hard = self.event, self.event["state"]
        voters = tuple(sorted(event["conf"][0]))
        return NodeState(
            hard["term"], event["role"], hard["vote"], event["log"], hard["commit"], voters
        )

    @property
    def message(self) -> str:
        """The line's message in a few words, or an empty text."""
        if not (m := self.event.get("msg")):
            return ""
        text = f"{m['type']} {m['from']}->{m['to']}"
        if m["type"] in ("MsgApp", "MsgAppResp"):
            text += f" index={m['index']}"
        if m["type"] == "MsgApp":
            text += f" entries={m['entries']}"
        return text + (" reject" if m["reject"] else "")


def parse(text: str, source: str) -> list[Line]:
    """Returns the lines that are tagged "trace". A logger's prefix before the JSON is ignored."""
    lines = []
    for number, raw in enumerate(text.split("\n"), 1):
        if "{" not in raw or not re.search(r'"tag"\s*:\s*"trace"', raw):
            continue
        try:
            lines.append(Line(number, _event(json.loads(raw[raw.index("{") :]).get("event"))))
        except ValueError as error:
            raise Refusal(
                f"{source}:{number}: not a valid trace line: {error}",
                "./book simulate 7 --trace FILE writes an example of the format",
            ) from None
    if not lines:
        raise Refusal(
            f'{source} contains no line with "tag":"trace"',
            "./book simulate 7 --trace FILE writes a trace",
        )
    return lines


def _event(given: Any) -> dict[str, Any]:
    event = _fields(given, EVENT)
    event["state"] = _fields(event["state"], STATE)
    halves = event["conf"]
    if len(halves) != 2 or not all(isinstance(half, list) for half in halves):
        raise ValueError("conf must contain two lists of voters")
    if not all(isinstance(voter, str) for half in halves for voter in half):
        raise ValueError("the voters in conf must be strings")
    if "msg" in given or event["name"].startswith(("Send", "Receive")):
        event["msg"] = _fields(given.get("msg"), MESSAGE)
    if event["name"] in ("ChangeConf", "ApplyConfChange"):
        event["prop"] = _fields(given.get("prop"), {"cc": dict})
    if event["name"] == "ChangeConf":
        for change in _fields(event["prop"]["cc"], {"changes": list})["changes"]:
            _fields(change, {"nid": str, "action": str})
    literal(event)  # rejects values that TLA+ cannot represent
    return event


def _fields(given: Any, wanted: dict[str, type]) -> dict[str, Any]:
    for name, kind in wanted.items():
        if not isinstance(given, dict) or type(given.get(name)) is not kind:
            raise ValueError(f"the field {name} is missing or has the wrong type")
    return {name: given[name] for name in wanted}


def literal(value: Any) -> str:
    """Converts a JSON value to a TLA+ expression."""
    if isinstance(value, bool):
        return str(value).upper()
    if isinstance(value, int) and 0 <= value <= MAX_INTEGER:
        return str(value)
    if isinstance(value, str) and WORD.fullmatch(value):
        return f'"{value}"'
    if isinstance(value, list) or value == {}:  # an empty record equals the empty sequence
        return "<<" + ",".join(map(literal, value)) + ">>"
    if isinstance(value, dict) and all(name.isascii() and name.isalpha() for name in value):
        return "[" + ",".join(f"{name}|->{literal(item)}" for name, item in value.items()) + "]"
    raise ValueError(f"TLC cannot represent the value {json.dumps(value)}")


def module(lines: Sequence[Line]) -> str:
    """Returns the module Recorded, in which a record that occurs repeatedly is defined once."""
    names: dict[str, str] = {}

    def shared(value: Any) -> str:
        if not isinstance(value, (dict, list)):
            return literal(value)
        return names.setdefault(literal(value), f"Value{len(names)}")

    events = [
        "[" + ",".join(f"{name}|->{shared(item)}" for name, item in line.event.items()) + "]"
        for line in lines
    ]
    return "\n".join(
        [
            "---- MODULE Recorded ----",
            *(f"{name} == {value}" for value, name in names.items()),
            "RecordedNodes == {" + ",".join(map(literal, _nodes(lines))) + "}",
            "RecordedLines == <<" + ",\n".join(f"[event|->{event}]" for event in events) + ">>",
            "====\n",
        ]
    )


def _nodes(lines: Sequence[Line]) -> list[str]:
    nodes = {line.node for line in lines}
    for line in lines:
        if line.name == "ChangeConf":
            for change in line.event["prop"]["cc"]["changes"][:1]:
                if change["action"] != "RemoveServer":
                    nodes.add(change["nid"])
    return sorted(nodes)
