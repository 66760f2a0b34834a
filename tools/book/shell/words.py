"""The temporary cluster, and the words of the prompt that control its members.

words.bash sends each word here, and runs the reply as Bash code.
"""

import json
import shlex
import signal
from collections.abc import Callable, Sequence
from contextlib import suppress
from http.client import HTTPException
from pathlib import Path
from typing import Any
from urllib.error import HTTPError

from book.cluster import members, stock_etcd
from book.common import local_http, polling
from book.common.refusal import Refusal
from book.own.confined import ConfinedMember

MAX_SECONDS = 30.0
IS_LEADER = "\netcd_server_is_leader 1\n"
NO_CAMPAIGN = ("--election-timeout=50000", "--initial-election-tick-advance=false")


class Cluster:
    """The first `count` of `names` run `first`. The others can be added, and run `added`."""

    def __init__(
        self,
        names: Sequence[str],
        count: int,
        first: Path,
        added: Path,
        folder: Path,
        flags: Sequence[str],
    ) -> None:
        at = members.free_addresses(len(names))
        configured = [
            *stock_etcd.of(first, at[:count], folder, *flags, names=names[:count]),
            *stock_etcd.of(added, at[count:], folder, *flags, names=names[count:]),
        ]
        self.members = {each.name: ConfinedMember(**vars(each)) for each in configured}
        self.founders = list(names[:count])

    def begin(self) -> None:
        """Starts the first members, and makes the first of them the leader."""
        first, *others = self.founders
        # raftkv has no request that moves the leadership. So the others wait for the first
        # member's campaign, and then restart one at a time with their usual election timeout.
        for _ in range(3):
            for name in others:
                self.members[name].start(*NO_CAMPAIGN)
            self.start(first)
            for name in others:
                _await_start(self.members[name])
            for name in others:
                self._await_leader()
                self.crash(name)
                self.start(name)
            if self._await_leader() == first:
                return
            self.crash(*self.founders)
        raise Refusal(f"{first} did not become the leader", "try again")

    def reply(self, word: str, *arguments: str) -> str:
        """Carries out a word, and returns Bash code that reports the result."""
        try:
            return getattr(self, word)(*arguments) or ""
        except Refusal as refusal:
            return f"echo {shlex.quote(f'{word}: {refusal}')} >&2; false"

    def start(self, *names: str) -> None:
        chosen = self._chosen("start", names, is_up=False)
        for member in chosen:
            if not member.child and member.name not in self.founders:
                self._prepare_to_join(member)
        for member in chosen:
            member.start()
        for member in chosen:
            _await_start(member)

    def stop(self, *names: str) -> None:
        self._end(self._chosen("stop", names, is_up=True), signal.SIGTERM)

    def crash(self, *names: str) -> None:
        self._end(self._chosen("crash", names, is_up=True), signal.SIGKILL)

    def leader(self, *_: str) -> str:
        return f"echo {self._await_leader()} leads."

    def log(self, name: str = "", *words: str) -> str:
        [member] = self._chosen("log", name.split()[:1])
        text = member.log.read_text("utf-8", "replace") if member.log.exists() else ""
        lines = [line for line in text.splitlines() if " ".join(words) in line][-10:]
        return shlex.join(["printf", r"%s\n", *lines]) if lines else "false"

    def authenticate(self, *words: str) -> str:
        name, colon, password = " ".join(words).partition(":")
        if not colon:
            raise Refusal("name a user and a password, as in: authenticate ann:secret")
        body = json.dumps({"name": name, "password": password}).encode()
        for member in self._running():
            with suppress(ValueError):
                found = json.loads(_get(member.client + "/v3/auth/authenticate", body, MAX_SECONDS))
                if "token" not in found:
                    raise Refusal(found.get("message", "this server has no users"))
                return f'token={shlex.quote(found["token"])}; echo "\\$token is $token"'
        raise Refusal("no running member serves this request")

    def ids(self) -> str:
        listed = self._listed()
        known = [each for each in self.members.values() if each.peer in listed]
        return " ".join(f"id_{each.name}={listed[each.peer]['id']:x}" for each in known)

    def _chosen(
        self, word: str, names: Sequence[str], is_up: bool | None = None
    ) -> list[ConfinedMember]:
        if not names:
            raise Refusal(f"name a member, as in: {word} b")
        for name in names:
            if name not in self.members:
                raise Refusal(f"there is no member {name}")
            if is_up is not None and self.members[name].is_up != is_up:
                raise Refusal(f"{name} is {'not' if is_up else 'already'} running")
        return [self.members[name] for name in dict.fromkeys(names)]

    def _running(self) -> list[ConfinedMember]:
        return [member for member in self.members.values() if member.is_up]

    def _listed(self) -> dict[str, Any]:
        """Returns the membership by peer URL. The peer port serves it without authentication."""
        found: dict[str, Any] = {}
        for member in self._running():
            with suppress(ValueError, TypeError):
                for entry in json.loads(_get(member.peer + "/members")):
                    found.setdefault(entry["peerURLs"][0], entry)
        return found

    def _prepare_to_join(self, member: ConfinedMember) -> None:
        listed, name = self._listed(), member.name
        if member.peer not in listed:
            add = f"etcdctl member add {name} --peer-urls $peer_{name}"
            raise Refusal(f"{name} is not a member; first run: {add}")
        names = {each.peer: each.name for each in self.members.values()}
        peers = ",".join(f"{names.get(url, f'other{n}')}={url}" for n, url in enumerate(listed))
        member.command[member.command.index("--initial-cluster") + 1] = peers
        member.command += ["--initial-cluster-state", "existing"]

    def _end(self, chosen: list[ConfinedMember], number: signal.Signals) -> None:
        for member in chosen:
            member.send(number)
        _wait(lambda: not any(m.is_up for m in chosen), "the member is still running; use crash")

    def _await_leader(self) -> str:
        def find() -> str:
            # A health check includes a linearizable read, which only a real leader can confirm.
            running, health = self._running(), "/health?exclude=NOSPACE&exclude=CORRUPT"
            if not all('"true"' in _get(member.client + health) for member in running):
                return ""
            listed = self._listed()  # a new member is "unstarted" until it has published its name
            if not all(listed.get(member.peer, {}).get("name") for member in running):
                return ""
            leaders = [m for m in running if IS_LEADER in _get(m.client + "/metrics")]
            return leaders[0].name if len(leaders) == 1 else ""

        return _wait(find, "no leader has a quorum")


def _await_start(member: ConfinedMember) -> None:
    """Waits for the peer port, because the client port may stay closed without a quorum."""
    _wait(lambda: not member.is_up or _get(member.peer + "/version"), f"{member.name} is silent")
    if not member.is_up:
        raise Refusal(members.exit_message(member))


def _wait[T](condition: Callable[[], T], failure: str) -> T:
    try:
        return polling.until(condition, "", MAX_SECONDS, interval=0.1)
    except Refusal:
        raise Refusal(failure) from None


def _get(url: str, body: bytes | None = None, seconds: float = 1) -> str:
    """Returns the body of the response, whatever its status, or "" if there is no response."""
    with suppress(OSError, HTTPException):
        try:
            response = local_http.urlopen(url, body, seconds)
        except HTTPError as error:
            response = error
        with response:
            return str(response.read().decode(errors="replace"))
    return ""
