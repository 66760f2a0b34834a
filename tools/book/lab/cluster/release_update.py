"""A cluster of an earlier release is updated to today's program without losing a key."""

from __future__ import annotations

import http.client
import json
import signal
import tempfile
import time
import urllib.request
from base64 import b64decode
from contextlib import closing, suppress
from functools import partial
from pathlib import Path

from book.common import process
from book.common.refusal import Refusal
from book.lab.cluster import members
from book.lab.cluster.clients import Answer, Door, Opener
from book.lab.cluster.etcds import EtcdDoor
from book.lab.cluster.gateway import Failed, Gateway, Json, decode, encode
from book.lab.cluster.members import Member
from book.lab.cluster.mixed import retry

PATIENCE = 30.0  # seconds for one request, with its retries
KEYS = 12  # written in each step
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


def wrong(old: Path, new: Path, opener: Opener, has_same_format: bool = False) -> list[str]:
    """Runs each scenario on a new cluster of the program `old`, and returns what went wrong.
    `has_same_format` says that `old` has users and can read everything that `new` writes."""
    scenarios = [_Cluster.update_all_at_once]
    scenarios += (
        [_Cluster.roll_back, _Cluster.restore] if has_same_format else [_Cluster.update_one_by_one]
    )
    problems = []
    for scenario in scenarios:
        with tempfile.TemporaryDirectory(prefix="book-release-") as folder:
            kind = _ClusterWithUsers if has_same_format and opener is EtcdDoor else _Cluster
            cluster = kind(old, new, opener, Path(folder))
            try:
                cluster.fill()
                scenario(cluster)
            except Refusal as refusal:
                problems.append(f"{new.name}, {scenario.__name__}: {refusal}")
            finally:
                cluster.kill()
    return problems


class _Cluster:
    def __init__(self, old: Path, new: Path, opener: Opener, folder: Path) -> None:
        self.old, self.new, self.opener, self.folder = old, new, opener, folder
        self.members = members.of(old, members.free_places(3), folder, *FLAGS)
        self.written: dict[str, str] = {}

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
        """The first member is also rolled back once. The others write while a member is down."""
        one = self.members[0]
        self._replace([(one, self.new), (one, self.old), *((m, self.new) for m in self.members)])

    def roll_back(self) -> None:
        """Every member is updated, then rolled back, and then updated again."""
        programs = (self.new, self.old, self.new)
        self._replace([(member, program) for program in programs for member in self.members])

    def restore(self) -> None:
        """Each release restores a backup and a directory that the other release has written."""
        for program in (self.new, self.old):
            backup, directory = self.folder / "backup", self.members[0].folder
            self._verify(self.members[0])
            self._save_backup(self.members[0], backup)
            for source in (backup, directory):
                self.kill()
                place = Path(tempfile.mkdtemp(dir=self.folder))
                [member] = self.members = members.of(program, members.free_places(1), place, *FLAGS)
                done = process.run([program, "snapshot", "restore", source, *member.command[1:]])
                if not done.ok:
                    raise Refusal(f"{source.name} cannot be restored: {done.tail(1)}")
                for reader in (self.old, self.new, program):
                    self.kill()
                    member.command[0] = reader
                    member.start()
                    self._verify(member)

    def _save_backup(self, member: Member, file: Path) -> None:
        with urllib.request.urlopen(member.client + "/snapshot", timeout=PATIENCE) as response:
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
        """No old member is left, so all keys must come from the directories."""
        self.kill()
        for member in self.members:
            member.command[0] = self.new
            member.start()
        for member in self.members:
            self._verify(member)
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

    def _request(self, member: Member, key: str, value: str | None) -> Answer:
        end = time.monotonic() + PATIENCE
        while member.is_up and time.monotonic() < end:
            door = self.opener(member.client, 2)
            with closing(door.link), suppress(OSError, http.client.HTTPException, ValueError):
                if answer := door.ask(key, value):
                    return answer
            time.sleep(0.05)
        raise Refusal(f"no response for {key}; {members.last_words(member)}")


class _UserDoor(Door):
    """Makes the requests of a user who has logged in."""

    def __init__(self, user: Gateway, client: str, patience: float) -> None:
        super().__init__(client, patience)
        self.user, self.client = user, client

    def ask(self, key: str, value: str | None) -> Answer | None:
        with suppress(Failed):
            if value is not None:
                self.user.call(self.client, "kv/put", {"key": encode(key), "value": encode(value)})
                return Answer(value)
            found = self.user.call(self.client, "kv/range", {"key": encode(key)}).get("kvs")
            return Answer(decode(found[0]["value"]) if found else None)
        return None


class _ClusterWithUsers(_Cluster):
    """A raftetcd cluster with authentication, a lease and a key with an older revision."""

    def fill(self) -> None:
        for member in self.members:
            member.command += ["--bcrypt-cost", "4"]
        members.begin(self.members)
        client = self.members[0].client
        for path, request in SETUP:
            retry(path, partial(_call_once_in_effect, client, path, request))
        self.root, app = (Gateway(user=name, password=name) for name in ("root", "app"))
        for user in (self.root, app):
            retry("log in", partial(user.log_in, client))
        self.opener = partial(_UserDoor, app)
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
        with closing(self.root.connect(member.client, PATIENCE)) as link:
            link.request("POST", "/v3/maintenance/snapshot", "{}")
            parts = [json.loads(line)["result"] for line in link.getresponse().read().splitlines()]
        file.write_bytes(b"".join(b64decode(part.get("blob", "")) for part in parts))


def _call_once_in_effect(client: str, path: str, request: Json) -> None:
    """An earlier attempt may have lost only its response."""
    try:
        Gateway().call(client, path, request)
    except Failed as failure:
        if "already exists" not in str(failure) and "user name is empty" not in str(failure):
            raise
