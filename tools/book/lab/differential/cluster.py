"""A temporary cluster of one raftetcd and two etcds, which executes the steps of an episode."""

import re
import signal
import socket
import tempfile
import threading
import time
from collections.abc import Callable, Iterator
from contextlib import ExitStack, contextmanager, suppress
from dataclasses import dataclass
from functools import partial
from pathlib import Path
from typing import TypeVar

from book.cluster import members
from book.cluster.members import Member
from book.common import local_http
from book.lab.cluster import mixed
from book.lab.cluster.gateway import NETWORK_ERRORS
from book.lab.cluster.mixed import Program
from book.lab.differential import states
from book.lab.differential.client import TIMEOUT, Client, Reply
from book.lab.differential.episodes import (
    ABSENT,
    ADMIN,
    ETCDS,
    FOUNDERS,
    JOIN,
    NEWCOMER,
    OUTAGE,
    PEER_URL,
    RESTART,
    STOP,
    Episode,
    Step,
    name_of,
)
from book.lab.differential.protocol import Request
from book.lab.differential.states import State

T = TypeVar("T")
ADMIN_PASSWORD = "admin-password"
# These calls get a timeout of half a second. A lock may be taken forever, and a follower of
# etcd 3.4 repeats some rejected promotions in a busy loop.
MAY_BLOCK, SHORT_TIMEOUT = ("Lock", "Campaign", "MemberPromote"), 0.5
# Longer than raftetcd waits for a version, and shorter than the election timeout.
DELAY_SECONDS = 1.2
COMMON_FLAGS = (
    "--bcrypt-cost=4",
    f"--election-timeout={states.ELECTION_TIMEOUT_MS}",
    "--strict-reconfig-check=false",  # its result depends on how long the peers have been connected
    "--unsafe-no-fsync",  # a killed process loses nothing that it has written
)
COMPARISON_FLAG = "--peer-comparison-interval"
CHANGES_TOKENS = ("AuthEnable", "AuthDisable", "UserAdd", "UserDelete", "UserChangePassword")
CHANGES_AUTH_REVISION = re.compile("^(User|Role)(Add|Delete|Change|Grant|Revoke)")


class Exited(Exception):
    """The process of a member has ended."""

    def __init__(self, member: Member) -> None:
        super().__init__(f"{member.name} has exited: {mixed.last_line(member)}")
        self.name = member.name


class Stalled(Exception):
    """All members run, but the cluster did not respond in time. That is not a difference."""


@dataclass(frozen=True)
class Programs:
    """The programs under test. The member named raftetcd runs `ours`, which is an etcd in a control
    run."""

    ours: Program
    etcd: Program
    compares: bool = False  # whether `ours` has COMPARISON_FLAG


class Cluster:
    """Runs the members and performs the steps. Every method may raise Exited or Stalled."""

    def __init__(self, programs: Programs, episode: Episode, folder: Path, stack: ExitStack):
        self._programs, self._episode, self._folder, self._stack = programs, episode, folder, stack
        self._places = members.free_addresses(NEWCOMER + 1)
        self._peer_urls = [addr.peer for addr in self._places]
        for _ in ABSENT:  # these ports refuse connections, and no other program can take them
            reserved = stack.enter_context(socket.socket())
            reserved.bind(("127.0.0.1", 0))
            self._peer_urls.append(f"http://127.0.0.1:{reserved.getsockname()[1]}")
        self.members: dict[int, Member] = {}
        self._clients: dict[int, Client] = {}
        self._passwords = {ADMIN: ADMIN_PASSWORD}
        self._ids: dict[int, int] = {}
        self._current: int | None = None  # a member that has applied all earlier steps
        self._stopped: set[int] = set()  # the members that a fault has stopped

    def start(self) -> None:
        for number in reversed(FOUNDERS):  # raftetcd waits for its peers
            self._start(number, number, "new")
        for number in FOUNDERS:
            self._connect(number)
            self._ids[number] = (
                self._call_until_answered(number, "Status").fields.child(1).number(2)
            )
        for member in self.members.values():
            self.until(f"{member.name} has the cluster version", partial(self._has_version, member))
        self._call_until_answered(0, "UserAdd", {"name": ADMIN, "password": ADMIN_PASSWORD})
        # Write one key, because raftetcd cannot compare a store that is empty and compacted.
        self._call_until_answered(0, "Put", {"key": "0"})
        self.until("the episode's leader leads", partial(self._leads, self._episode.leader))

    def perform(self, step: Step) -> Reply:
        """Sends the step to a member that has applied the earlier steps, so that a replay of the
        episode has the same result."""
        self.require_running()
        if step.method in (RESTART, JOIN):
            self._current = None
            return (self._restart if step.method == RESTART else self._join)(step.member)
        if not step.fault:
            return self._call(step)
        for number in self.members:
            self._catch_up(number)
        self._current = step.member
        if step.fault == OUTAGE:
            return self._call_before_outage(step)
        if step.fault == STOP and self._has_spare_voter():
            return self._call_while_stopped(step)
        return self._call_while_delayed(step)

    def _call(self, step: Step) -> Reply:
        if step.method == "AuthEnable":  # an earlier step may have deleted the role
            self._call_until_answered(step.member, "UserGrantRole", {"name": ADMIN, "role": "root"})
        if step.member != self._current:
            self._catch_up(step.member)
        timeout = SHORT_TIMEOUT if step.method in MAY_BLOCK else TIMEOUT
        request = self._resolve(step.request)
        reply = self._clients[step.member].call(step.user, step.method, request, timeout)
        self._current = None if reply.is_unanswered or "member" in request else step.member
        self._note(step, reply)
        if step.method == "MemberRemove" and not reply.error:
            time.sleep(1)  # within one second, etcd would give the same URL the removed ID again
        return reply

    def observe(self) -> dict[str, State]:
        """Returns the state of each member, by its name."""
        self._forget_tokens_of(ADMIN, only_rejected=True)
        found = states.settled(
            lambda: {m.name: self._state(n) for n, m in self.members.items()}, 20
        )
        self.require_running()
        if found is None:
            raise Stalled("the members' state keeps changing")
        return found

    def logins(self, request: Request) -> dict[str, State]:
        """Tries a login on each member, and returns the results of those that checked it."""
        replies = {
            m.name: self._call_until_answered(n, "Authenticate", request)
            for n, m in self.members.items()
        }
        return {
            name: {"the login": "failed" if reply.error else "succeeded"}
            for name, reply in replies.items()
            if not reply.error or "authentication failed" in reply.error
        }

    def metric(self, member: int, pattern: str) -> list[float]:
        """Returns the values of the samples whose name and labels match."""
        url = f"{self.members[member].client}/metrics"
        text = self.until("the metrics can be read", partial(_get, url))
        return [float(value) for value in re.findall(rf"^{pattern}\S* (\S+)$", text, re.MULTILINE)]

    def require_running(self) -> None:
        for number, member in self.members.items():
            if not member.is_up and number not in self._stopped:
                raise Exited(member)

    def until(self, description: str, attempt: Callable[[], T | None]) -> T:
        """Repeats `attempt` until its result is true."""
        end = time.monotonic() + mixed.TIMEOUT_SECONDS
        while not (result := attempt()):
            self.require_running()
            if time.monotonic() > end:
                raise Stalled(f"waited {mixed.TIMEOUT_SECONDS:.0f} seconds until {description}")
            time.sleep(0.1)
        return result

    def _call_until_answered(
        self, member: int, method: str, request: Request | None = None
    ) -> Reply:
        """Repeats a call of the administrator until the member accepts or rejects it."""

        def attempt() -> Reply | None:
            reply = self._clients[member].call(ADMIN, method, request or {})
            return None if reply.is_unanswered else reply

        return self.until(f"{self.members[member].name} responds to {method}", attempt)

    def _catch_up(self, member: int) -> None:
        self._call_until_answered(member, "Range", {"key": "a", "count_only": True})

    def _state(self, member: int) -> State:
        """Reads a member's state. A linearizable read first ensures that all steps are applied."""
        keys = self._call_until_answered(member, "Range", {"key": "\0", "range_end": "\0"})
        listed, backup = (
            self._call_until_answered(member, method) for method in ("MemberList", "Snapshot")
        )
        if error := keys.error or listed.error or backup.error:
            return {"error while reading the state": error}
        # In etcd 3.4, each member salts a password separately, so the password hashes differ.
        compares_hashes = self._programs.etcd.etcd != "3.4"
        state = states.describe_keys(keys.fields) | states.describe_members(listed.fields)
        return state | states.describe_backup(backup.messages, compares_hashes)

    def _resolve(self, request: Request) -> Request:
        """Replaces the numbers of members with their IDs and URLs."""
        request = dict(request)
        if "member" in request:
            request["member"] = self._ids.get(request["member"], request["member"])
        for number, url in enumerate(self._peer_urls if "peerURLs" in request else ()):
            marker = PEER_URL.format(number)
            request["peerURLs"] = [each.replace(marker, url) for each in request["peerURLs"]]
        return request

    def _note(self, step: Step, reply: Reply) -> None:
        """Remembers the passwords and IDs that later steps need."""
        if step.method in CHANGES_TOKENS and (not reply.error or reply.is_unanswered):
            self._forget_tokens_of(step.request.get("name"))
        if reply.error:
            return
        if "auth-token" in self._episode.flags and CHANGES_AUTH_REVISION.search(step.method):
            self._forget_outdated_jwts()
        if step.method in ("UserAdd", "UserChangePassword"):
            self._passwords[step.request.get("name", "")] = step.request.get("password", "")
        for number in ABSENT if step.method == "MemberAdd" else ():
            if PEER_URL.format(number) in "".join(step.request.get("peerURLs", ())):
                self._ids[number] = reply.fields.child(2).number(1)

    def _forget_tokens_of(self, user: str | None, only_rejected: bool = False) -> None:
        """Discards the cached tokens of `user`, or of all users if `user` is None."""
        for client in self._clients.values():
            for name in list(client.tokens) if user is None else [user]:
                if not (only_rejected and client.tokens.get(name)):
                    client.tokens.pop(name, None)

    def _forget_outdated_jwts(self) -> None:
        """Discards the JWTs that a new auth revision has made outdated, except those of ordinary
        users at raftetcd.

        Comparing the members renews the administrator's token, which must not change a later step's
        result. The etcds get no outdated tokens, because `playing` could not repeat such a step at
        raftetcd."""
        self._forget_tokens_of(ADMIN)
        for number in ETCDS:
            self._clients[number].tokens.clear()

    def _has_version(self, member: Member) -> bool:
        version = (member.send_request("/version") or {}).get("etcdcluster", "")
        return bool(version.startswith(f"{self._programs.etcd.etcd}."))

    def _leads(self, member: int) -> bool:
        leader = self._call_until_answered(member, "Status").fields.number(4)
        for number in FOUNDERS:
            if number != member and self._ids[number] == leader:
                self._call_until_answered(number, "MoveLeader", {"member": self._ids[member]})
        return leader == self._ids[member]

    def _restart(self, member: int) -> Reply:
        self._catch_up(member)
        self._stop([member], signal.SIGKILL)
        self._resume([member])
        return Reply()

    def _has_spare_voter(self) -> bool:
        """Returns whether a quorum remains without one member. Absent members may be voters."""
        listed = self._call_until_answered(0, "MemberList").fields.children(2)
        return 0 < sum(not each.number(5) for each in listed) < 2 * (len(self.members) - 1)

    def _call_while_delayed(self, step: Step) -> Reply:
        target = self.members[step.target]
        target.send(signal.SIGSTOP)
        timer = threading.Timer(DELAY_SECONDS, target.send, [signal.SIGCONT])
        timer.start()
        try:
            return self._call(step)
        finally:
            timer.join()

    def _call_while_stopped(self, step: Step) -> Reply:
        self._stop([step.target], signal.SIGTERM)
        reply = self._call(step)
        self._resume([step.target])
        return reply

    def _call_before_outage(self, step: Step) -> Reply:
        reply = self._call(step)
        for number in self.members:  # if the call makes a member exit, a restart must not hide that
            self._catch_up(number)
        order = sorted(self.members, key=lambda number: number != step.target)
        self._stop(order, signal.SIGKILL)
        self._resume(order)
        return reply

    def _stop(self, numbers: list[int], how: signal.Signals) -> None:
        self.require_running()
        self._current = None
        self._stopped.update(numbers)
        stopping = [self.members[number] for number in numbers]
        for member in stopping:
            member.send(how)
        self.until("the members have stopped", lambda: not any(m.is_up for m in stopping))
        for member in stopping:
            member.wait()

    def _resume(self, numbers: list[int]) -> None:
        for number in numbers:
            member = self.members[number]
            member.start()
            self._stopped.remove(number)
            self.until(f"{member.name} serves its peers", partial(_get, f"{member.peer}/version"))
            if self._stopped and number == numbers[0]:
                time.sleep(DELAY_SECONDS)
        for number in numbers:
            self._connect(number)
            self._catch_up(number)

    def _join(self, like: int) -> Reply:
        self._catch_up(like)
        if len(self._call_until_answered(like, "MemberList").fields.children(2)) != len(FOUNDERS):
            return Reply(error="skipped: the cluster has other members than its founders")
        learner = {"peerURLs": [self._peer_urls[NEWCOMER]], "isLearner": True}
        added = self._call_until_answered(like, "MemberAdd", learner)
        if added.error:
            raise Stalled(f"could not add a learner: {added.error}")
        for number in FOUNDERS:  # the newcomer may ask any of them for the list of members
            self._catch_up(number)
        self._start(NEWCOMER, like, "existing")
        self._connect(NEWCOMER)
        promotion = {"member": added.fields.child(2).number(1)}

        # With authentication, an older etcd accepts a promotion only as the leader, so try every
        # member.
        def is_promoted() -> bool:
            clients = (self._clients[each] for each in (like, *FOUNDERS))
            replies = (c.call(ADMIN, "MemberPromote", promotion, SHORT_TIMEOUT) for c in clients)
            return any(not r.error or r.error.endswith("a learner member") for r in replies)

        self.until("the learner is promoted", is_promoted)
        self._catch_up(NEWCOMER)
        return Reply()

    def _start(self, number: int, like: int, state: str) -> None:
        """Starts a member with the same program as the initial member `like`."""
        program = self._programs.etcd if like else self._programs.ours
        names = [*map(name_of, FOUNDERS), f"{name_of(like)}-newcomer"][: max(3, number + 1)]
        peers = ",".join(f"{name}={url}" for name, url in zip(names, self._peer_urls))
        name, addr = names[number], self._places[number]
        command: list[str | Path] = [
            program.path,
            *("--name", name, "--data-dir", self._folder / name),
            *("--listen-client-urls", addr.client, "--advertise-client-urls", addr.client),
            *("--listen-peer-urls", addr.peer, "--initial-advertise-peer-urls", addr.peer),
            *("--initial-cluster", peers, "--initial-cluster-state", state),
            *("--initial-cluster-token", self._folder.name),
            *self._flags(program),
        ]
        member = self.members[number] = Member(
            name, self._folder / name, addr.client, addr.peer, command
        )
        self._stack.callback(member.end, signal.SIGKILL)
        member.start()
        if program.etcd:  # two etcds that start together wait 10 seconds for each other
            self.until(f"{name} serves its peers", lambda: _get(f"{addr.peer}/version"))

    def _connect(self, number: int) -> None:
        """Waits for the port first, because gRPC needs many seconds to retry a connection."""
        member = self.members[number]
        self.until(f"{member.name} serves clients", partial(_get, f"{member.client}/version"))
        self._clients[number] = Client(member.client, self._passwords)
        self._stack.callback(self._clients[number].close)

    def _flags(self, program: Program) -> list[str]:
        flags = dict(self._episode.flags)
        if self._programs.etcd.etcd in ("3.4", "3.5"):
            flags.pop("max-learners", None)
        if "auth-token" in flags:
            key = self._folder / "jwt.key"
            if not key.exists():
                key.write_text(self._folder.name * 2, encoding="utf-8")
            flags["auth-token"] = f"jwt,sign-method=HS256,priv-key={key}"
        if program.etcd:
            flags["logger"] = "zap"
        elif self._programs.compares:
            flags[COMPARISON_FLAG.lstrip("-")] = "500ms"
        return [*COMMON_FLAGS, *(f"--{name}={value}" for name, value in flags.items())]


def _get(url: str) -> str:
    """Returns an empty string after an error."""
    with suppress(*NETWORK_ERRORS), local_http.urlopen(url, timeout=TIMEOUT) as response:
        return str(response.read().decode())
    return ""


@contextmanager
def temporary(programs: Programs, episode: Episode, logs: dict[str, str]) -> Iterator[Cluster]:
    """Yields a cluster that has not started. In the end, stores the members' logs in `logs`."""
    with ExitStack() as stack:
        folder = Path(stack.enter_context(tempfile.TemporaryDirectory(prefix="book-differential-")))
        cluster = Cluster(programs, episode, folder, stack)
        try:
            yield cluster
        finally:
            logs |= {member.name: mixed.log_of(member) for member in cluster.members.values()}
