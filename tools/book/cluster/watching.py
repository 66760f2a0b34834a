"""Polls the members for their status and events, and merges the events into one trace in the format
of the book's diagrams."""

import signal
import threading
import time
from collections import deque
from collections.abc import Iterator
from dataclasses import asdict, replace
from itertools import accumulate
from typing import Any

from book.cluster import notices, revisions
from book.cluster.members import Member
from book.cluster.notices import Notice

ROWS = 24  # the number of rows in the message diagram
LOST_AFTER_MICROSECONDS = 500_000  # a message that is not delivered within this time counts as lost
MAX_IN_FLIGHT = 8  # more overlapping messages count as a burst
EVENTS_PER_MEMBER = 400  # as many as raftkv keeps
MAX_VIOLATIONS = 3  # the number of violations that are reported for each invariant
STATES = {
    "StateLeader": "leader",
    "StateCandidate": "candidate",
    "StatePreCandidate": "pre-candidate",
    "StateFollower": "follower",
}


class Watch:
    """Follows a cluster. `events` holds the recent events of all members, ordered by time."""

    actions: tuple[str, ...] = ("kill", "start")  # what the page may ask of a member

    def __init__(self, members: list[Member], has_revisions: bool = False) -> None:
        self.members, self.has_revisions = members, has_revisions
        self.names: dict[str, str] = {}  # by member ID
        self.seen: dict[str, int] = {}
        self.events: list[dict[str, Any]] = []
        self.lock = threading.Lock()  # held by every thread while it uses the Watch
        self.leaders: dict[int, set[str]] = {}  # the members that have led each term
        self.violations: dict[tuple[str, int], Notice] = {}  # by subject and term
        self.notices: list[Notice] = []  # as of the last poll
        self.responding: set[str] = set()  # the members that responded to the last poll
        self._down: set[str] = set()  # the members whose end is in `events`
        self._missing_since: dict[str, float] = {}

    def current_state(self) -> dict[str, Any]:
        """Polls the members, and returns the state that the page shows."""
        shown = [self._poll(member) for member in self.members]
        self.events.sort(key=lambda event: event["at"])
        del self.events[: -EVENTS_PER_MEMBER * len(self.members)]
        self.notices = list(self._notices(shown))
        return {
            "members": shown,
            "trace": self.trace(),
            "store": revisions.newest(self.members) if self.has_revisions else None,
            "notices": [asdict(notice) for notice in self.notices],
            "actions": self.actions,
        }

    def act(self, action: str, member: Member) -> None:
        """Performs one of `actions`."""
        if action == "kill":
            member.end(signal.SIGKILL)
            self._note_end(member)
        elif not member.is_up:
            self.restart(member)

    def restart(self, member: Member, *flags: str) -> None:
        self._note_end(member)
        self._down.discard(member.name)
        self.responding.discard(member.name)
        self.seen.pop(member.name, None)  # the member numbers its events from 1 again
        self.record({"at": time.time_ns() // 1000, "kind": "restart", "by": member.name})
        member.start(*flags)

    def new_events(self, member: Member) -> Iterator[dict[str, Any]]:
        if member.name in self.responding:
            last = self.seen.get(member.name, 0)
            for event in member.send_request(f"/events?since={last}") or []:
                self.seen[member.name] = event["number"]
                yield event

    def record(self, event: dict[str, Any]) -> None:
        """Adds an event, and checks that no term has two leaders."""
        self.events.append(event)
        if event["kind"] == "state" and event["state"] == "StateLeader":
            self.note_leader(event["by"], event["term"])

    def note_leader(self, name: str, term: int) -> None:
        self.leaders.setdefault(term, set()).add(name)
        self._missing_since.pop("leader", None)
        if len(self.leaders[term]) > 1:
            self.report("leaders", term, notices.two_leaders(term, self.leaders[term]))

    def report(self, subject: str, term: int, notice: Notice) -> None:
        """Keeps the first violations of each invariant, so that one cannot displace another."""
        if sum(known == subject for known, _ in self.violations) < MAX_VIOLATIONS:
            self.violations.setdefault((subject, term), replace(notice, is_violation=True))

    def note_status(self, name: str, status: dict[str, Any]) -> None:
        self.names[status["id"]] = name
        self.responding.add(name)

    def exit_notice(self, member: Member) -> Notice:
        return notices.exited(member)

    def _poll(self, member: Member) -> dict[str, Any]:
        self.responding.discard(member.name)
        if status := member.send_request("/status"):
            self.note_status(member.name, status)
        for event in self.new_events(member):
            self.record(event | {"by": member.name})
        self._note_end(member)
        card = {"name": member.name, "client": member.client, "isUp": member.is_up}
        return card | {"status": status, "ending": notices.ending(member)}

    def _note_end(self, member: Member) -> None:
        if notices.ending(member) and member.name not in self._down:
            self._down.add(member.name)
            self.record({"at": time.time_ns() // 1000, "kind": "crash", "by": member.name})

    def _notices(self, cards: list[dict[str, Any]]) -> Iterator[Notice]:
        yield from self.violations.values()
        for member, card in zip(self.members, cards, strict=True):
            if card["ending"] not in ("", "killed"):
                yield self.exit_notice(member)
            if self._is_overdue(member.name, card["isUp"] and not card["status"]):
                yield notices.unresponsive(member)
        roles = [card["status"]["raftState"] for card in cards if card["status"]]
        if self._is_overdue("leader", len(roles) > len(cards) / 2 and "StateLeader" not in roles):
            yield notices.no_leader([member for member in self.members if member.is_up])

    def _is_overdue(self, subject: str, is_missing: bool) -> bool:
        """Whether `subject` has been missing in every poll for too long."""
        if not is_missing:
            self._missing_since.pop(subject, None)
            return False
        since = self._missing_since.setdefault(subject, time.monotonic())
        return time.monotonic() - since >= notices.PATIENCE_SECONDS

    def trace(self) -> dict[str, Any]:
        """Returns the last rows of the trace. A message is drawn only if its sender and receiver
        are known, and is drawn as lost if it did not arrive in time."""
        rows: list[dict[str, Any]] = []
        sends = self._sends()
        arrived = set(sends.values())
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
                ident = f"m{number}"
                sent = {"lane": lane, "to": self.names[event["to"]], "text": event["text"]}
                rows.append({"kind": "send", "id": ident} | sent)
                if number not in arrived and now - event["at"] > LOST_AFTER_MICROSECONDS:
                    rows.append({"kind": "drop", "id": ident} | sent)
            elif number in sends:
                ident = f"m{sends[number]}"
                rows.append({"kind": kind, "lane": lane, "id": ident, "text": event["text"]})
        last = _last(list(_thinned(rows)) if _ends_in_burst(rows) else rows)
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

    def _sends(self) -> dict[int, int]:
        """Maps the position of each arrival in `events` to that of its send. Of several equal
        sends, an arrival takes the oldest that does not count as lost."""
        sends: dict[int, int] = {}
        pending: dict[tuple[str, ...], deque[int]] = {}
        for number, event in enumerate(self.events):
            if event["kind"] == "send":
                pending.setdefault(_key(event), deque()).append(number)
            elif event["kind"] == "arrive" and (equal := pending.get(_key(event))):
                lost_before = event["at"] - LOST_AFTER_MICROSECONDS
                while len(equal) > 1 and self.events[equal[0]]["at"] < lost_before:
                    equal.popleft()
                sends[number] = equal.popleft()
        return sends


def _key(event: dict[str, Any]) -> tuple[str, ...]:
    return (event["from"], event["to"], event["text"], str(event["term"]))


def _ends_in_burst(rows: list[dict[str, Any]]) -> bool:
    changes = {"send": 1, "arrive": -1, "drop": -1}
    in_flight = list(accumulate(changes.get(row["kind"], 0) for row in rows))
    return max(in_flight[-ROWS:], default=0) > MAX_IN_FLIGHT


def _thinned(rows: list[dict[str, Any]]) -> Iterator[dict[str, Any]]:
    """Keeps one message at a time between two members, so that the last rows hold whole arrows."""
    drawn: dict[str, set[str]] = {}  # the members of each arrow that has not ended, by ID
    for row in rows:
        if row["kind"] == "send":
            if (pair := {row["lane"], row["to"]}) not in drawn.values():
                drawn[row["id"]] = pair
                yield row
        elif "id" not in row or drawn.pop(row["id"], False):
            yield row


def _last(rows: list[dict[str, Any]]) -> list[dict[str, Any]]:
    """Returns the last rows, without the arrivals and drops of messages sent before them."""
    rows = rows[-ROWS:]
    sent = {row["id"] for row in rows if row["kind"] == "send"}
    return [row for row in rows if row.get("id") is None or row["id"] in sent]
