"""Checks that the cards of a cluster scene agree with its numbered lines.

A card is a node's role, term, log and commit index in one frame (diagrams/scenes/cards.hpp).
"""

import json
import re
from collections.abc import Iterator
from typing import Any

Json = dict[str, Any]

# The numbers in a match add up to the last index that the message carries or acknowledges.
APPEND = re.compile(r"MsgApp (?:\d+/(\d+) \+(\d+)|.*\b(\d+)/t\d+\]?)")
ACKNOWLEDGEMENT = re.compile(r"MsgAppResp (?:yes, up to )?(\d+)")
TERM = re.compile(r"MsgVote(?:Resp)? t(\d+).*")
COMMIT = re.compile(r"commits (\d+)")


def contradictions(text: str) -> Iterator[str]:
    """Yields a description of each line of a trace that its node's card contradicts."""
    trace = json.loads(text)
    if not all(lane.get("kind") == "node" and lane.get("state") for lane in trace["lanes"]):
        return
    for event in trace["events"]:
        line, lane = event["seq"], event.get("lane")
        cards = [c for c in trace.get("cards", []) if c["lane"] == lane and c["line"] <= line]
        if lane and not cards:
            yield f"line {line}: lane {lane} has no card; call Strips::watch for each node"
        elif lane and not all(_conditions(event, cards[-1])):
            yield f"line {line}: {json.dumps(event)} contradicts the card {json.dumps(cards[-1])}"


def _conditions(event: Json, card: Json) -> Iterator[bool]:
    kind, text = event["kind"], event.get("text", "")
    last = card["first"] + len(card["log"]) - 1
    yield card["commit"] <= last
    if kind == "state":
        yield all(card[key] == event[key] for key in ("state", "term"))
    elif kind == "log":
        written = card["log"][: len(card["log"]) - card["unwritten"]]
        # The line shows the disk, which may still have the entries that unwritten ones replace.
        yield written == event["log"][: len(written) if card["unwritten"] else None]
        yield all(card[key] == event[key] for key in ("first", "commit"))
    elif kind in ("crash", "restart", "arrive"):
        yield (card["state"] == "down") == (kind == "crash")
    elif commit := _number(COMMIT, text):
        yield card["commit"] == commit
    elif kind == "send":
        yield _number(APPEND, text) <= last
        yield _number(ACKNOWLEDGEMENT, text) <= last - card["unwritten"]
        yield _number(TERM, text) <= card["term"]


def _number(pattern: re.Pattern[str], text: str) -> int:
    found = pattern.fullmatch(text)
    return sum(map(int, found.groups("0"))) if found else 0
