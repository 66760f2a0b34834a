"""Polls the members for their status and events, and merges the events into one trace in the format
of the book's diagrams."""

from __future__ import annotations

import time
from typing import Any

from book.lab.cluster import revisions
from book.lab.cluster.members import Member

ROWS = 24  # the number of rows in the message diagram
LOST_AFTER_MICROSECONDS = 500_000  # a message that is not delivered within this time counts as lost
STATES = {
    "StateLeader": "leader",
    "StateCandidate": "candidate",
    "StatePreCandidate": "pre-candidate",
    "StateFollower": "follower",
}


class Watch:
    """Follows a cluster. `events` holds the recent events of all members, ordered by time."""

    def __init__(self, members: list[Member], has_revisions: bool = False) -> None:
        self.members, self.has_revisions = members, has_revisions
        self.names: dict[str, str] = {}  # by member ID
        self.seen: dict[str, int] = {}
        self.events: list[dict[str, Any]] = []

    def current_state(self) -> dict[str, Any]:
        """Returns the state that the page shows."""
        shown = []
        for member in self.members:
            status = member.send_request("/status")
            if status:
                self.names[status["id"]] = member.name
                self._follow(member)
            shown.append(
                {"name": member.name, "client": member.client, "isUp": member.is_up}
                | {"status": status}
            )
        self.events.sort(key=lambda event: event["at"])
        del self.events[:-400]
        store = revisions.newest(self.members) if self.has_revisions else None
        return {"members": shown, "trace": self.trace(), "store": store}

    def note(self, member: Member, kind: str, at: int) -> None:
        """Records a kill or a restart, after which the member numbers its events from 1 again."""
        self.seen.pop(member.name, None)
        self.events.append({"at": at, "kind": kind, "by": member.name})

    def _follow(self, member: Member) -> None:
        last = self.seen.get(member.name, 0)
        for event in member.send_request(f"/events?since={last}") or []:
            self.seen[member.name] = event["number"]
            self.events.append(event | {"by": member.name})

    def trace(self) -> dict[str, Any]:
        """Returns the last rows of the trace. A message is drawn only if its sender and receiver
        are known, and is drawn as lost if it did not arrive in time."""
        rows: list[dict[str, Any]] = []
        in_flight: dict[tuple[str, ...], list[str]] = {}
        arrived = self._arrivals()
        now = time.time_ns() // 1000
        for number, event in enumerate(self.events):
            kind, lane = event["kind"], event["by"]
            if kind == "state":
                rows.append(
                    {"kind": kind, "lane": lane, "state": STATES[event["state"]]}
                    | {"term": event["term"]}
                )
            elif kind in ("crash", "restart"):
                rows.append({"kind": kind, "lane": lane})
            elif kind == "send" and event["to"] in self.names:
                key, ident = _key(event), f"m{number}"
                sent = {"lane": lane, "to": self.names[event["to"]], "text": event["text"]}
                rows.append({"kind": "send", "id": ident} | sent)
                if arrived.get(key, 0) > 0:
                    arrived[key] -= 1
                    in_flight.setdefault(key, []).append(ident)
                elif now - event["at"] > LOST_AFTER_MICROSECONDS:
                    rows.append({"kind": "drop", "id": ident} | sent)
            elif kind == "arrive" and in_flight.get(_key(event)):
                ident = in_flight[_key(event)].pop(0)
                rows.append({"kind": kind, "lane": lane, "id": ident, "text": event["text"]})
        last = _last(rows)
        return {
            "title": "Messages between the members",
            "lanes": [self._lane(member, last) for member in self.members],
            "channels": [],
            "events": [row | {"seq": seq} for seq, row in enumerate(last, 1)],
        }

    def _lane(self, member: Member, rows: list[dict[str, Any]]) -> dict[str, str]:
        """Describes a member's lane, which starts as down if the member was killed before the first
        row."""
        kinds = [row["kind"] for row in rows if row["lane"] == member.name]
        first_event = next((kind for kind in kinds if kind in ("crash", "restart")), "")
        down = first_event == "restart" or (not member.is_up and not first_event)
        lane = {"id": member.name, "label": member.name, "kind": "node"}
        return lane | ({"state": "down"} if down else {})

    def _arrivals(self) -> dict[tuple[str, ...], int]:
        count: dict[tuple[str, ...], int] = {}
        for event in self.events:
            if event["kind"] == "arrive":
                count[_key(event)] = count.get(_key(event), 0) + 1
        return count


def _key(event: dict[str, Any]) -> tuple[str, ...]:
    return (event["from"], event["to"], event["text"], str(event["term"]))


def _last(rows: list[dict[str, Any]]) -> list[dict[str, Any]]:
    """Returns the last rows, without the arrivals and drops of messages sent before them."""
    rows = rows[-ROWS:]
    sent = {row["id"] for row in rows if row["kind"] == "send"}
    return [row for row in rows if row.get("id") is None or row["id"] in sent]
