"""Follows the members of `./book own run`, for the page of `./book cluster`."""

from __future__ import annotations

import json
import re
import signal
from collections.abc import Iterator
from contextlib import suppress
from dataclasses import replace
from typing import Any

from book.common.paths import shown
from book.lab.cluster.members import Member
from book.lab.cluster.notices import Notice
from book.lab.cluster.watching import Watch
from book.own.folder import Folder

STUB_MESSAGE = re.compile(r"yours to write: .*, (.+)")  # printed by yours.hpp
Event = dict[str, Any]


class OwnWatch(Watch):
    """Follows members that run a reader's code. `about` says which code that is."""

    def __init__(self, own: Folder, about: list[str]) -> None:
        super().__init__([])
        self.own, self.about = own, about
        self.stubs = {name: f"{shown(own.path / path)}:{line}" for path, line, name in own.stubs()}

    def current_state(self) -> dict[str, Any]:
        return super().current_state() | {
            "own": {"stage": self.own.stage.name, "about": self.about}
        }

    def exit_notice(self, member: Member) -> Notice:
        notice = super().exit_notice(member)
        # In raftkv, another thread may log a line between the stub's message and its abort.
        stub = STUB_MESSAGE.search("\n".join(notice.messages[-2:]))
        if not stub or stub[1] not in self.stubs:
            return notice
        detail = f"It called {stub[1]}, which you have not written yet: {self.stubs[stub[1]]}"
        return replace(notice, detail=detail)


class DriverWatch(OwnWatch):
    """Follows members that run with the driver, whose events are defined in driver/events.hpp."""

    actions = (*Watch.actions, "campaign")

    def __init__(self, own: Folder, about: list[str]) -> None:
        super().__init__(own, about)
        self.bytes_read: dict[str, int] = {}  # of each member's file of events
        self.elected: list[Event] = []
        self.applied: dict[int, Event] = {}  # the first report of each index

    def act(self, action: str, member: Member) -> None:
        if action != "campaign":
            super().act(action, member)
        elif not member.is_up:
            self.restart(member, "--campaign")
        elif member.name in self.responding:  # the signal would kill a member that is starting
            member.send(signal.SIGUSR1)

    def new_events(self, member: Member) -> Iterator[Event]:
        self.names[str(self.members.index(member) + 1)] = member.name
        with suppress(FileNotFoundError), member.folder.with_suffix(".events").open("rb") as file:
            file.seek(self.bytes_read.get(member.name, 0))
            while (line := file.readline()).endswith(b"\n"):
                self.bytes_read[member.name] = file.tell()
                with suppress(ValueError):  # a kill can cut a line short
                    yield json.loads(line)

    def record(self, event: Event) -> None:
        """Also checks Leader Completeness. An election and a commit may be read in either order,
        because different members report them."""
        super().record(event)
        if event["kind"] == "apply" and event["index"] not in self.applied:
            self.applied[event["index"]] = event
            for leader in self.elected:
                self._check_log(leader, event)
        elif event.get("state") == "StateLeader":
            self.elected.append(event)
            for entry in self.applied.values():
                self._check_log(event, entry)

    def _check_log(self, leader: Event, entry: Event) -> None:
        """Reports a leader that lacks a put which a member applied in an earlier term."""
        index = entry["index"]
        if leader["term"] <= entry["term"] or leader["log"][index - 1 : index] == [
            entry["entryTerm"]
        ]:
            return
        if put := re.match(r"\S+ PUT /kv/(\S+)", bytes(entry["data"]).decode(errors="replace")):
            notice = Notice(
                f"The put of “{put[1]}” is lost: {leader['by']} became the leader of term "
                f"{leader['term']} without the committed entry {index}.",
                "That violates Leader Completeness: a leader has every entry that was committed in "
                "an earlier term. The property depends on INV-ELECTION-3 (voters compare logs), "
                "and on committing only what a majority has stored.",
            )
            self.violations.setdefault(("log", leader["term"]), notice)
