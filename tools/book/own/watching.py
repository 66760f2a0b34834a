"""Follows the members of `./book own run`, for the page of `./book cluster`."""

import json
import re
import signal
from collections.abc import Iterator
from contextlib import suppress
from dataclasses import replace
from pathlib import Path
from typing import Any

from book.cluster.members import Member
from book.cluster.notices import Notice
from book.cluster.watching import Watch
from book.common.paths import shown
from book.own.folder import Folder
from book.own.history import STATE_MACHINE_SAFETY, Event, History

STUB_MESSAGE = re.compile(r"yours to write: .*, (.+)")  # printed by yours.hpp
# Forgetting a part of the history could hide a violation, so a run ends at these limits.
MAX_TERMS = 5000
MAX_RECORDS = 200_000


class OwnWatch(Watch):
    """Follows members that run a reader's code. `about` says which code that is."""

    def __init__(self, own: Folder, about: list[str]) -> None:
        super().__init__([])
        self.own, self.about = own, about
        self.stubs = {name: f"{shown(own.path / path)}:{line}" for path, line, name in own.stubs()}

    def is_full(self) -> bool:
        """Whether the history against which the invariants are checked has reached its limit."""
        return len(self.leaders) > MAX_TERMS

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


class RaftkvWatch(OwnWatch):
    """Follows raftkv, which reports no entries, but a hash of its store at its applied index."""

    def __init__(self, own: Folder, about: list[str]) -> None:
        super().__init__(own, about)
        self.hashes: dict[int, tuple[str, str]] = {}  # the first member and its hash, by index

    def is_full(self) -> bool:
        return super().is_full() or len(self.hashes) > MAX_RECORDS

    def note_status(self, name: str, status: dict[str, Any]) -> None:
        super().note_status(name, status)
        # A flood of messages can push an election out of the events that raftkv keeps.
        if status["raftState"] == "StateLeader":
            self.note_leader(name, status["term"])
        if not (state := status.get("stateHash")):
            return
        first, expected = self.hashes.setdefault(state["applied"], (name, state["hash"]))
        if state["hash"] != expected:
            names = " and ".join(sorted({first, name}))
            notice = Notice(
                f"{names} had different stores at index {state['applied']}.",
                f"Either different entries were applied, which violates {STATE_MACHINE_SAFETY}, "
                "or the code that updates, restores or hashes the store is wrong.",
            )
            self.report("entries", 0, notice)


class DriverWatch(OwnWatch):
    """Follows members that run with the driver, whose events are defined in driver/events.hpp."""

    actions = (*Watch.actions, "campaign")

    def __init__(self, own: Folder, about: list[str]) -> None:
        super().__init__(own, about)
        self.bytes_read: dict[str, int] = {}  # of each member's file of events
        self.history = History()

    def is_full(self) -> bool:
        return super().is_full() or self.history.size > MAX_RECORDS

    def act(self, action: str, member: Member) -> None:
        if action != "campaign":
            super().act(action, member)
        elif not member.is_up:
            self.restart(member, "--campaign")
        elif member.name in self.responding:  # the signal would kill a member that is starting
            member.send(signal.SIGUSR1)

    def new_events(self, member: Member) -> Iterator[Event]:
        self.names[str(self.members.index(member) + 1)] = member.name
        full = member.folder.with_suffix(".events.full")
        if full.exists():
            yield from self._parse(member, self._unread(member, full))
            self.bytes_read[member.name] = 0
            full.unlink()
        unread = self._unread(member, member.folder.with_suffix(".events"))
        if not full.exists():  # otherwise `unread` may already be from the next file
            yield from self._parse(member, unread)

    def _unread(self, member: Member, path: Path) -> bytes:
        with suppress(FileNotFoundError), path.open("rb") as file:
            file.seek(self.bytes_read.get(member.name, 0))
            return file.read()
        return b""

    def _parse(self, member: Member, unread: bytes) -> Iterator[Event]:
        for line in unread.split(b"\n")[:-1]:
            self.bytes_read[member.name] = self.bytes_read.get(member.name, 0) + len(line) + 1
            with suppress(ValueError):  # a kill can cut a line short
                yield json.loads(line)

    def record(self, event: Event) -> None:
        for violation in self.history.add(event):
            self.report(*violation)
        if event["kind"] != "apply":  # the chart shows neither entries nor logs
            super().record({name: value for name, value in event.items() if name != "log"})
