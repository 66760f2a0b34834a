"""Tests that a cluster of an earlier release can be updated to the current program without losing
a key. The checks `update` and `release-update` run these scenarios."""

import json
import shutil
import signal
import tempfile
import threading
import time
from base64 import b64decode
from collections.abc import Callable, Iterator
from contextlib import closing, contextmanager, suppress
from functools import partial
from pathlib import Path

from book.cluster import members
from book.cluster.members import Member
from book.common import local_http, process
from book.common.refusal import Refusal
from book.lab.cluster import localhost
from book.lab.cluster.clients import KvConnection, Opener, Reply
from book.lab.cluster.etcds import EtcdConnection
from book.lab.cluster.gateway import NETWORK_ERRORS, Failed, Gateway, Json, decode, encode
from book.lab.cluster.mixed import retry
from weave.digests import digest

TIMEOUT_SECONDS = 30.0  # for one request, with its retries
KEYS = 12  # the number of keys that each step writes
MAX_KEYS = 2000  # ends a scenario that writes until a snapshot appears
WRITERS, KEYS_PER_WRITER = 3, 50  # the clients that write concurrently with a rolling update
FORMAT_GRACE = 1.0  # seconds in which a premature switch to the new format would happen
FLAGS = ("--heartbeat-interval", "30", "--election-timeout", "300", "--snapshot-count", "10")

_KEYS_OF_APP = {"permType": "READWRITE", "key": encode("key"), "range_end": encode("kez")}
SETUP: list[tuple[str, Json]] = [
    ("kv/put", {"key": encode("leased"), "value": encode("first")}),
    ("lease/grant", {"ID": 7, "TTL": 3600}),
    ("kv/put", {"key": encode("leased"), "value": encode("second"), "lease": 7}),
    *(("auth/user/add", {"name": name, "password": name}) for name in ("root", "app")),
    *(("auth/role/add", {"name": name}) for name in ("root", "app")),
    *(("auth/user/grant", {"user": name, "role": name}) for name in ("root", "app")),
    ("auth/role/grant", {"name": "app", "perm": _KEYS_OF_APP}),
    ("auth/enable", {}),
]
READS: list[tuple[str, Json]] = [
    ("kv/range", {"key": encode("leased")}),
    ("kv/range", {"key": encode("leased"), "revision": 2}),
    ("lease/leases", {}),
    ("auth/status", {}),
    ("auth/user/list", {}),
    ("auth/role/get", {"role": "app"}),
]


def verify_first_release(old: Path, new: Path) -> list[str]:
    """Runs the rolling update on the first raftkv, which cannot read the current data format.
    Returns the violations."""
    return _run(partial(_FirstReleaseCluster, old, new, KvConnection), _Cluster.update_one_by_one)


def verify_release(old: Path, new: Path, opener: Opener, has_same_format: bool) -> list[str]:
    """Runs the scenarios that apply to the program `old`, and returns the violations.
    `has_same_format` says that `old` has users and can read everything that `new` writes."""
    if len({process.run([program, "--version"]).output for program in (old, new)}) == 1:
        return [f"{new.name} has the version of an earlier release: raise kRelease"]
    cluster_class = _ClusterWithUsers if has_same_format and opener is EtcdConnection else _Cluster
    scenarios = (
        [_Cluster.roll_back, _Cluster.restore] if has_same_format else [_Cluster.update_one_by_one]
    )
    return _run(partial(cluster_class, old, new, opener), _Cluster.update_all_at_once, *scenarios)


def verify_fourth_release(old: Path, new: Path, opener: Opener) -> list[str]:
    """Runs the further scenarios of the release whose guard against etcd is named `member`."""
    cluster_class = _ClusterWithUsers if opener is EtcdConnection else _Cluster
    create = partial(cluster_class, old, new, opener)
    return _run(create, _Cluster.send_snapshots, _Cluster.replace_guard)


def verify_localhost(old: Path, new: Path, opener: Opener) -> list[str]:
    """Updates a release that binds localhost at ::1, where the current program binds 127.0.0.1."""
    return _run(partial(_LocalhostCluster, old, new, opener), _Cluster.roll_back)


def _run(create: Callable[[Path], _Cluster], *scenarios: Callable[[_Cluster], None]) -> list[str]:
    """Runs each scenario on a new cluster."""
    problems = []
    for scenario in scenarios:
        with tempfile.TemporaryDirectory(prefix="book-release-") as folder:
            cluster = create(Path(folder))
            try:
                cluster.fill()
                scenario(cluster)
            except Refusal as refusal:
                problems.append(f"{cluster.new.name}, {scenario.__name__}: {refusal}")
            finally:
                cluster.kill()
    return problems


class _Writer(threading.Thread):
    """Overwrites its own keys through all members, and records which values each key may have."""

    def __init__(self, name: str, cluster: _Cluster) -> None:
        super().__init__(name=name, daemon=True)
        self.cluster, self.urls = cluster, [member.client for member in cluster.members]
        self.acknowledged, self.stop = 0, threading.Event()

    def run(self) -> None:
        number = time.monotonic_ns()  # makes the values unique across writers of the same name
        while not self.stop.wait(0.005):
            number += 1
            key, value = f"{self.name}-{number % KEYS_PER_WRITER}", str(number)
            _, pending = self.cluster.overwritten.setdefault(key, (None, set()))
            connection = self.cluster.opener(self.urls[number % len(self.urls)], 2)
            pending.add(value)
            with closing(connection.link), suppress(*NETWORK_ERRORS):
                if connection.send_request(key, value):
                    self.cluster.overwritten[key] = (value, pending - {value})
                    self.acknowledged += 1


class _Cluster:
    """Three members that start with the program `old`. Each scenario is a method."""

    def __init__(self, old: Path, new: Path, opener: Opener, folder: Path) -> None:
        self.old, self.new, self.opener, self.folder = old, new, opener, folder
        self.members = members.of(old, members.free_addresses(3), folder, *FLAGS)
        self.written: dict[str, str] = {}
        # For each key of the writers: the last acknowledged value, and the unacknowledged values,
        # which may still be applied.
        self.overwritten: dict[str, tuple[str | None, set[str]]] = {}

    def fill(self) -> None:
        """Lets the old release write a log and snapshots."""
        members.begin(self.members)
        self._fill_log()

    def _fill_log(self) -> None:
        for member in self.members:
            self._write(member)
        for member in self.members:
            self._verify(member)
            if not any(member.folder.glob("*.snap")):
                raise Refusal(f"{member.name} has written no snapshot")

    def update_one_by_one(self) -> None:
        """Updates the members while clients write. The first member is also rolled back once."""
        one, two, three = self.members
        with self._concurrent_writes():
            self._replace([(one, self.new), (two, self.new), (one, self.old), (one, self.new)])
            self._verify_partial_update()
        with self._concurrent_writes():
            self._replace([(three, self.new)])
        self._verify_complete_update()

    def _verify_partial_update(self) -> None:
        """Hook for a release's own assertions while the last member still runs the old program."""

    def _verify_complete_update(self) -> None:
        """Hook for a release's own assertions once all members run the new program."""

    @contextmanager
    def _concurrent_writes(self) -> Iterator[None]:
        """Runs writers during the block, and then verifies their keys on every member."""
        writers = [_Writer(f"key-w{number}", self) for number in range(WRITERS)]
        for writer in writers:
            writer.start()
        try:
            yield
            members.wait_until(
                lambda: all(writer.acknowledged for writer in writers), "each client has written"
            )
        finally:
            for writer in writers:
                writer.stop.set()
            for writer in writers:
                writer.join()
        self._verify_concurrent_writes()

    def _verify_concurrent_writes(self) -> None:
        for member in self.members:
            for key, (last, pending) in self.overwritten.items():
                if (value := self._request(member, key, None).value) not in {last, *pending}:
                    raise Refusal(f"{member.name} has {value} for {key} instead of {last}")

    def roll_back(self) -> None:
        """Every member is updated, rolled back and updated again, while clients write."""
        for program in (self.new, self.old, self.new):
            with self._concurrent_writes():
                self._replace([(member, program) for member in self.members])

    def send_snapshots(self) -> None:
        """A member of each release catches up from a snapshot of the other release."""
        *senders, late = self.members
        for sender, receiver in ((self.old, self.new), (self.new, self.old)):
            late.end(signal.SIGKILL)
            self._restart(senders, sender)
            late.log.write_text("", encoding="utf-8")
            # A snapshot that was in progress may precede the late member's last entry.
            while "restored snapshot" not in late.log.read_text(encoding="utf-8"):
                late.end(signal.SIGKILL)
                self._write_until_snapshots(senders)
                self._restart(senders, sender)  # drops the entries before the snapshot
                self._restart([late], receiver)
            self._restart([late], sender)  # opens the snapshot as the receiver has stored it

    def _write_until_snapshots(self, running: list[Member]) -> None:
        self._write(running[0])
        before = {member.name: max(member.folder.glob("*.snap")) for member in running}
        while any(max(each.folder.glob("*.snap")) == before[each.name] for each in running):
            if len(self.written) > MAX_KEYS:
                raise Refusal(f"no snapshot was sent within {MAX_KEYS} writes")
            self._write(running[0])

    def replace_guard(self) -> None:
        """Each update removes the old guard, which alone does not start a member."""
        member = self.members[0]
        old_guard = (member.folder / "member").read_bytes()
        for program in (self.new, self.old, self.new):
            self._restart([member], program)
            guards = {file.name for file in member.folder.iterdir()} & {"member", "proxy"}
            if guards != ({"proxy"} if program == self.new else {"member", "proxy"}):
                raise Refusal(f"{program} has left the guards {sorted(guards)}")
        self.kill()
        shutil.rmtree(member.folder)
        member.folder.mkdir()
        (member.folder / "member").write_bytes(old_guard)
        _require_rejection(member.command, "contains no data")

    def _restart(self, some: list[Member], program: Path) -> None:
        for member in some:
            member.end(signal.SIGKILL)
        for member in some:
            member.command[0] = program
            member.start()
        for member in some:
            self._verify(member)

    def restore(self) -> None:
        """Each release restores a backup and a directory that the other release has written."""
        for program in (self.new, self.old):
            backup, directory = self.folder / "backup", self.members[0].folder
            self._verify(self.members[0])
            self._save_backup(self.members[0], backup)
            for source in (backup, directory):
                self.kill()
                dest = Path(tempfile.mkdtemp(dir=self.folder))
                [member] = self.members = members.of(
                    program, members.free_addresses(1), dest, *FLAGS
                )
                done = process.run([program, "snapshot", "restore", source, *member.command[1:]])
                if not done.ok:
                    raise Refusal(f"{source.name} cannot be restored: {done.tail(1)}")
                for reader in (self.old, self.new, program):
                    self.kill()
                    member.command[0] = reader
                    member.start()
                    self._verify(member)

    def _save_backup(self, member: Member, file: Path) -> None:
        with local_http.urlopen(member.client + "/snapshot", timeout=TIMEOUT_SECONDS) as response:
            file.write_bytes(response.read())

    def _replace(self, steps: list[tuple[Member, Path]]) -> None:
        _, two, three = self.members
        for member, program in steps:
            member.end(signal.SIGTERM)
            self._write(three if member is two else two)
            member.command[0] = program
            member.start()
            self._write(member)
            self._verify(member)
        for member in self.members:
            self._verify(member)

    def update_all_at_once(self) -> None:
        """Restarts all members with the new program at once, so all keys must come from the data
        directories."""
        self._restart(self.members, self.new)
        self._write(self.members[0])

    def kill(self) -> None:
        for member in self.members:
            member.end(signal.SIGKILL)

    def _write(self, member: Member) -> None:
        for number in range(len(self.written), len(self.written) + KEYS):
            key, value = f"key{number}", f"{number}-" + "x" * (number * 37 % 900)
            self._request(member, key, value)
            self.written[key] = value

    def _verify(self, member: Member) -> None:
        for key, value in self.written.items():
            if self._request(member, key, None).value != value:
                raise Refusal(f"{member.name} has lost the value of {key}")

    def _request(self, member: Member, key: str, value: str | None) -> Reply:
        end = time.monotonic() + TIMEOUT_SECONDS
        while member.is_up and time.monotonic() < end:
            connection = self.opener(member.client, 2)
            with closing(connection.link), suppress(*NETWORK_ERRORS):
                if reply := connection.send_request(key, value):
                    return reply
            time.sleep(0.05)
        raise Refusal(f"no response for {key}; {members.exit_message(member)}")


class _LocalhostCluster(_Cluster):
    """The members dial each other at localhost, which is both ::1 and 127.0.0.1. The client URLs
    list 127.0.0.1 as well, as the old program needed for etcdctl's default endpoint."""

    def __init__(self, old: Path, new: Path, opener: Opener, folder: Path) -> None:
        old = localhost.with_both_addresses(old, folder / "old")
        new = localhost.with_both_addresses(new, folder / "new")
        super().__init__(old, new, opener, folder)
        addresses = [members.Address(port, "localhost") for port in members.free_ports(3)]
        self.members = members.of(old, addresses, folder, *FLAGS)
        for member in self.members:
            named, member.client = member.client, member.client.replace("localhost", "127.0.0.1")
            member.command[member.command.index(named)] = f"{named},{member.client}"

    def _verify(self, member: Member) -> None:
        super()._verify(member)
        expected = ["::1" if member.command[0] == self.old else "127.0.0.1"]
        if (found := localhost.listeners(member.peer)) != expected:
            raise Refusal(f"{member.name} listens for peers at {found} instead of {expected}")


class _FirstReleaseCluster(_Cluster):
    """Switches to the new data format after the last update, and then rejects the old program."""

    def _verify_partial_update(self) -> None:
        time.sleep(FORMAT_GRACE)
        for member in self.members[:2]:
            if not (version := _version(member)).endswith("+raftkv"):
                raise Refusal(f"{member.name} has version {version} while an old member is left")

    def _verify_complete_update(self) -> None:
        members.wait_until(
            lambda: all("+raftkv." in _version(member) for member in self.members),
            "all members use the new format",
        )
        with self._concurrent_writes():
            self._verify_old_program_cannot_restart()
        with self._concurrent_writes():
            self._verify_only_new_program_can_join()

    def _verify_old_program_cannot_restart(self) -> None:
        member = self.members[2]
        member.end(signal.SIGTERM)
        before = _file_digests(member.folder)
        _require_rejection([self.old, *member.command[1:]], "conflicting metadata")
        if _file_digests(member.folder) != before:
            raise Refusal("the old program has changed a directory of the new format")
        member.start()
        members.await_leader(self.members)

    def _verify_only_new_program_can_join(self) -> None:
        one = self.members[0]
        [learner] = members.of(self.old, members.free_addresses(1), self.folder / "learner")
        self.members.append(learner)
        body = json.dumps({"name": "late", "peerURLs": [learner.peer], "isLearner": True}).encode()
        local_http.urlopen(f"{one.client}/members", body, timeout=10).close()
        learner.command[learner.command.index("--initial-cluster") + 1 :] = [
            f"{learner.name}={learner.peer},one={one.peer}",
            *("--initial-cluster-state", "existing"),
            *FLAGS,
        ]
        _require_rejection(learner.command, "keep other data")
        learner.command[0] = self.new
        learner.start()
        members.wait_until(lambda: _state_hash(learner), "the new program has joined")

    def _verify_concurrent_writes(self) -> None:
        super()._verify_concurrent_writes()
        members.wait_until(
            lambda: len({_state_hash(member) for member in self.members} - {None}) == 1,
            "the updated members have the same state hash",
        )


def _require_rejection(command: list[str | Path], message: str) -> None:
    done = process.run(command, timeout=TIMEOUT_SECONDS)
    if done.code != 1 or message not in done.tail(1):
        raise Refusal(f"expected {message!r}, but got exit status {done.code}: {done.tail(2)!r}")


def _version(member: Member) -> str:
    with suppress(OSError, ValueError):
        with local_http.urlopen(f"{member.peer}/version", timeout=5) as response:
            return str(json.loads(response.read())["etcdserver"])
    return ""


def _state_hash(member: Member) -> tuple[int, str] | None:
    """Returns the applied index and the state's hash. The first release reports neither."""
    state = (member.send_request("/status") or {}).get("stateHash")
    return (state["applied"], state["hash"]) if state else None


def _file_digests(folder: Path) -> dict[str, str]:
    return {file.name: digest(file.read_bytes()) for file in folder.iterdir()}


class _UserConnection(KvConnection):
    """Makes the requests of a user who has logged in."""

    def __init__(self, user: Gateway, client: str, timeout: float) -> None:
        super().__init__(client, timeout)
        self.user, self.client = user, client

    def send_request(self, key: str, value: str | None) -> Reply | None:
        with suppress(Failed):
            if value is not None:
                self.user.call(self.client, "kv/put", {"key": encode(key), "value": encode(value)})
                return Reply(value)
            found = self.user.call(self.client, "kv/range", {"key": encode(key)}).get("kvs")
            return Reply(decode(found[0]["value"]) if found else None)
        return None


class _ClusterWithUsers(_Cluster):
    """A raftetcd cluster with authentication, a lease and a key with an older revision."""

    def fill(self) -> None:
        for member in self.members:
            member.command += ["--bcrypt-cost", "4"]
        members.begin(self.members)
        client = self.members[0].client
        for path, request in SETUP:
            retry(path, partial(_call_idempotently, client, path, request))
        self.root, app = (Gateway(user=name, password=name) for name in ("root", "app"))
        for user in (self.root, app):
            retry("log in", partial(user.log_in, client))
        self.opener = partial(_UserConnection, app)
        self.expected = self._other_data(self.members[0])
        self._fill_log()

    def _other_data(self, member: Member) -> list[Json]:
        found = [retry(path, partial(self.root.call, member.client, path, q)) for path, q in READS]
        return [{name: each[name] for name in each.keys() - {"header"}} for each in found]

    def _verify(self, member: Member) -> None:
        super()._verify(member)
        if (found := self._other_data(member)) != self.expected:
            raise Refusal(f"{member.name} has {found} instead of {self.expected}")
        with suppress(Failed):
            Gateway().call(member.client, "kv/range", {"key": encode("key0")})
            raise Refusal(f"{member.name} serves a client that has not logged in")

    def _save_backup(self, member: Member, file: Path) -> None:
        retry("log in", partial(self.root.log_in, member.client))
        with closing(self.root.connect(member.client, TIMEOUT_SECONDS)) as link:
            link.request("POST", "/v3/maintenance/snapshot", "{}")
            parts = [json.loads(line)["result"] for line in link.getresponse().read().splitlines()]
        file.write_bytes(b"".join(b64decode(part.get("blob", "")) for part in parts))


def _call_idempotently(client: str, path: str, request: Json) -> None:
    """Ignores the errors that mean that an earlier attempt succeeded but lost its response."""
    try:
        Gateway().call(client, path, request)
    except Failed as failure:
        if "already exists" not in str(failure) and "user name is empty" not in str(failure):
            raise
