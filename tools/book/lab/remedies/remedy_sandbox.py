"""A temporary directory and local ports in which a test follows a printed remedy."""

import json
import os
import re
import signal
from collections.abc import Callable, Mapping, Sequence
from pathlib import Path

from book.cluster import members
from book.cluster.members import Member
from book.common import polling, process
from book.common.refusal import Refusal
from book.lab.cluster.gateway import encode
from book.lab.cluster.replacing import JOINS
from weave.digests import digest

TIMEOUT = 30.0  # seconds
KEYS = 12
NAMES = ("one", "two", "three", "four")
FLAGS = ("--heartbeat-interval", "20", "--election-timeout", "200")


def require(condition: object, failure: str) -> None:
    if not condition:
        raise Refusal(failure)


def wait_until(condition: Callable[[], object], description: str) -> None:
    polling.until(condition, f"until {description}", TIMEOUT)


def fingerprint(path: Path) -> dict[Path, str]:
    """Returns a checksum of each file at or below `path`."""
    return {
        each: digest(each.read_bytes()) if each.is_file() else ""
        for each in [path, *path.rglob("*")]
    }


def suggested(message: str) -> str:
    """Returns the last command that `message` quotes in backticks."""
    commands = re.findall(r"`([^`]+)`", message)
    require(commands, f"no command in {message!r}")
    return str(commands[-1])


def is_raftkv(member: Member) -> bool:
    return Path(member.command[0]).name == "raftkv"


def put(member: Member, key: str, value: str) -> None:
    if is_raftkv(member):
        members.request(member, "PUT", f"/kv/{key}", value.encode())
        return
    request = {"key": encode(key), "value": encode(value)}
    members.request(member, "POST", "/v3/kv/put", json.dumps(request).encode())


def require_keys(member: Member, count: int = KEYS) -> None:
    """Checks that the member returns the first `count` keys that `Sandbox.filled` has put."""
    for number in range(count):
        key, value = f"k{number}", f"value{number}"
        if is_raftkv(member):
            found = members.request(member, "GET", f"/kv/{key}") == value
        else:
            request = json.dumps({"key": encode(key)}).encode()
            found = encode(value) in members.request(member, "POST", "/v3/kv/range", request)
        require(found, f"{member.name} has lost {key}")


class Sandbox:
    """Each name in NAMES has its own ports, whichever program or directory uses the name."""

    def __init__(self, programs: Mapping[str, Path], folder: Path) -> None:
        self.programs, self.folder = programs, folder
        self.addresses = dict(
            zip(NAMES, map(members.Address, members.free_ports(len(NAMES))), strict=True)
        )
        self._members: list[Member] = []

    def close(self) -> None:
        """Kills every member that is running."""
        for member in self._members:
            member.end(signal.SIGKILL)

    def member(
        self, program: str, name: str, directory: str, cluster: Sequence[str] = ()
    ) -> Member:
        """Returns a member that has not been started. By default, it is alone in its cluster."""
        address, folder = self.addresses[name], self.folder / directory
        peers = ",".join(f"{each}={self.addresses[each].peer}" for each in cluster or [name])
        command: list[str | Path] = [self.programs[program], "--name", name, "--data-dir", folder]
        command += ["--listen-client-urls", address.client, "--listen-peer-urls", address.peer]
        command += ["--initial-cluster", peers, *FLAGS]
        self._members.append(Member(name, folder, address.client, address.peer, command))
        return self._members[-1]

    def etcd(self, name: str, directory: str, cluster: Sequence[str] = ()) -> Member:
        """Like `member`, with the advertised URLs that etcd requires."""
        etcd = self.member("etcd", name, directory, cluster)
        etcd.command += ["--advertise-client-urls", etcd.client]
        etcd.command += ["--initial-advertise-peer-urls", etcd.peer]
        return etcd

    def filled(self, program: str, *flags: str, size: int = 1) -> list[Member]:
        """Starts a cluster with the directories NAME.PROGRAM, and puts KEYS keys."""
        names = NAMES[:size]
        cluster = [self.member(program, name, f"{name}.{program}", names) for name in names]
        for member in cluster:
            member.command += flags
        members.begin(cluster)
        for number in range(KEYS):
            put(cluster[0], f"k{number}", f"value{number}")
        return cluster

    def snapshot(self, program: str, *words: str | Path) -> list[str | Path]:
        return [self.programs[program], "snapshot", *words]

    def rejected(
        self, command: Sequence[str | Path], words: str, unchanged: Path, status: int = 1
    ) -> str:
        """Runs a command that must exit with `status` and `words`, and returns its last line."""
        before = fingerprint(unchanged)
        done = process.run(command, timeout=TIMEOUT)
        shown = " ".join(map(str, command[:4]))
        is_rejected = done.code == status and words in done.tail(1)
        require(is_rejected, f"{shown}: {done.code}, {done.tail(2)}")
        require(fingerprint(unchanged) == before, f"{shown} has changed {unchanged}")
        return done.tail(1)

    def rejected_permanently(self, member: Member, words: str) -> str:
        """Starts a member that must exit with the status on which systemd does not restart it."""
        return self.rejected(member.command, words, member.folder, os.EX_DATAERR)

    def environment(self) -> dict[str, str]:
        """Makes the programs available by name, and replaces their default addresses."""
        address = self.addresses["one"]
        path = [str(program.parent) for program in self.programs.values()]
        return {
            "PATH": os.pathsep.join([*path, os.environ["PATH"]]),
            "no_proxy": address.host,
            "ETCDCTL_API": "3",
            "ETCDCTL_ENDPOINTS": address.client,
            "ETCD_LISTEN_CLIENT_URLS": address.client,
            "ETCD_LISTEN_PEER_URLS": address.peer,
        }

    def shell(self, script: str, *arguments: str | Path) -> str:
        """Runs a script that must succeed, with `arguments` appended, and returns its output."""
        command = ["sh", "-ec", script + ' "$@"', "sh", *arguments]
        done = process.run(command, cwd=self.folder, env=self.environment(), timeout=TIMEOUT)
        require(done.ok, f"{script}: {done.tail(2)}")
        return done.output

    def start_restored(self, *cluster: Member, count: int = KEYS) -> None:
        """Starts restored members as the restore instructs, and checks their keys."""
        for member in cluster:
            member.command += JOINS
        members.begin(list(cluster))
        for member in cluster:
            require_keys(member, count)

    def restore_by(self, command: str, program: str, count: int = KEYS) -> None:
        """Completes a restore command with the flags of a new member, and checks the result."""
        member = self.member(program, "four", f"restored{len(self._members)}")
        self.shell(command, *member.command[1:])
        self.start_restored(member, count=count)
        member.end(signal.SIGKILL)

    def backup(self, member: Member) -> Path:
        file = self.folder / f"{member.folder.name}.backup"
        if is_raftkv(member):
            self.shell(f"curl -sf {member.client}/snapshot -o", file)
        else:
            self.shell(f"ETCDCTL_ENDPOINTS={member.client} etcdctl snapshot save", file)
        return file
