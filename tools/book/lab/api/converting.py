"""Tests `raftetcd convert` between real etcd members and raftetcd.

Each scenario converts the directory of a killed member, starts the other program on the result, and
compares that member with an etcd that was never converted, or with the member's earlier state.
"""

import json
import re
import shlex
import signal
import stat
import tempfile
from collections.abc import Callable, Iterator, Sequence
from contextlib import contextmanager, suppress
from dataclasses import dataclass
from functools import partial
from pathlib import Path
from typing import Any

from book.cluster.members import Member, wait_until
from book.common import process
from book.common.refusal import Refusal
from book.lab.api.running import TIMEOUT_SECONDS, ctl, hash_of, planned, post, running
from book.lab.cluster.gateway import encode
from weave.digests import digest

TIMING = ("--heartbeat-interval", "50", "--election-timeout", "1000")
SNAPSHOTS = ("--snapshot-count", "25")
PUTS = 40  # per round, so that each round contains a snapshot
LEASE = 7
USER = "alice"


def _require(condition: object, failure: str) -> None:
    if not condition:
        raise Refusal(failure)


def _fingerprint(*folders: Path) -> dict[Path, tuple[int, str]]:
    """Returns the modification time of everything in `folders`, and each file's checksum."""
    return {
        each: (each.stat().st_mtime_ns, digest(each.read_bytes()) if each.is_file() else "")
        for folder in folders
        for each in [folder, *folder.rglob("*")]
    }


def _set_flag(member: Member, flag: str, value: str | Path | None) -> None:
    """Replaces the value of `flag` in the member's command, or removes the flag."""
    if flag in member.command:
        at = member.command.index(flag)
        del member.command[at : at + 2]
    if value is not None:
        member.command += [flag, value]


def _wal_dir(member: Member) -> list[Path]:
    command = member.command
    return [Path(command[command.index("--wal-dir") + 1])] if "--wal-dir" in command else []


def _try(member: Member, path: str, **request: Any) -> dict[str, Any]:
    """Returns the response, or an empty dictionary if the member does not respond yet."""
    if not member.is_up:
        last = member.log.read_text(encoding="utf-8", errors="replace").splitlines()[-3:]
        raise Refusal(f"{member.command[0]} has exited: " + " | ".join(last))
    with suppress(OSError, ValueError):
        return post(member, path, request)
    return {}


def _call(member: Member, path: str, **request: Any) -> dict[str, Any]:
    """Retries until the request succeeds, because the leader may be changing."""
    response: dict[str, Any] = {}

    def succeeds() -> bool:
        response.update(_try(member, path, **request))
        return "header" in response

    wait_until(succeeds, f"{member.name} serves {path}")
    return response


def _write(member: Member, prefix: str, count: int = PUTS) -> int:
    """Puts `count` keys, and returns the last revision."""
    for number in range(count):
        response = _call(member, "kv/put", key=encode(f"{prefix}{number}"), value=encode("v"))
    return int(response["header"]["revision"])


def _await_revision(member: Member, revision: int) -> None:
    """Waits until `member`, which may be a learner, has applied `revision`."""

    def has_revision() -> bool:
        response = _try(member, "kv/range", key=encode("k"), serializable=True)
        return int(response.get("header", {}).get("revision", 0)) >= revision

    wait_until(has_revision, f"{member.name} has revision {revision}")


def _status(member: Member) -> dict[str, Any]:
    return _call(member, "maintenance/status")


def _make_leader(member: Member, cluster: Sequence[Member]) -> None:
    wanted = _status(member)["header"]["member_id"]

    def leads() -> bool:
        for each in cluster:  # only the leader accepts the request
            _try(each, "maintenance/transfer-leadership", targetID=wanted)
        return bool(_status(member).get("leader") == wanted)

    wait_until(leads, f"{member.name} leads")


def _await_version(member: Member) -> None:
    """Waits until `member` reports the real cluster version. A new cluster first reports 3.0."""

    def is_decided() -> bool:
        version = (member.send_request("/version") or {}).get("etcdcluster", "")
        return bool(version.startswith("3.") and not version.startswith("3.0."))

    wait_until(is_decided, f"{member.name} knows the cluster version")


@dataclass(frozen=True)
class Converter:
    """The programs that a scenario uses, and the steps that several scenarios share."""

    etcd: str
    etcdctl: str
    raftetcd: Path

    def command(self, member: Member, direction: str, target: Path) -> list[str | Path]:
        wal_dir = [f"--wal-dir={path}" for path in _wal_dir(member)]
        return [self.raftetcd, "convert", direction, member.folder, "--data-dir", target, *wal_dir]

    def convert(self, member: Member, wal_dir: Path | None = None) -> str:
        """Kills `member`, converts it for the other program, and returns the command's output."""
        member.end(signal.SIGKILL)
        to_etcd = member.command[0] == self.raftetcd
        target = member.folder.with_name(member.folder.name + "+")
        sources = [member.folder, *_wal_dir(member)]
        before = _fingerprint(*sources)
        command = self.command(member, "to-etcd" if to_etcd else "from-etcd", target)
        done = process.run(
            command + (["--wal-dir", wal_dir] if wal_dir else []), timeout=TIMEOUT_SECONDS
        )
        _require(done.ok, done.tail(2))
        _require(_fingerprint(*sources) == before, f"the conversion has changed {member.folder}")
        for each in [target, *target.rglob("*")]:
            mode = stat.S_IMODE(each.stat().st_mode)
            _require(mode == (0o700 if each.is_dir() else 0o600), f"{each} has mode {mode:o}")
        member.folder = target
        # With this variable, etcd 3.5 and later check the directory when they start.
        program: list[str | Path] = ["env", "ETCD_VERIFY=all", self.etcd]
        flags = member.command[member.command.index("--name") :]
        member.command = (program if to_etcd else [self.raftetcd]) + flags
        _set_flag(member, "--data-dir", target)
        _set_flag(member, "--wal-dir", wal_dir)
        return done.output

    def rejects(self, command: Sequence[str | Path], words: str, folder: Path) -> None:
        """Runs a command that must fail with one line, and must create nothing in `folder`."""
        before = set(folder.iterdir())
        done = process.run(command, timeout=TIMEOUT_SECONDS)
        is_one_line = len(done.output.splitlines()) == 1 and " — " in done.output
        _require(done.code == 1 and is_one_line and words in done.output, f"{words}: {done.output}")
        _require(set(folder.iterdir()) == before, f"a rejected conversion has left files: {words}")

    def state(self, member: Member) -> dict[str, Any]:
        """Returns what must be equal on all members, and must survive a conversion."""
        listed = _call(member, "cluster/member/list")
        lease = _call(member, "lease/timetolive", ID=LEASE, keys=True)
        user = ctl(self.etcdctl, member, "user", "get", USER)
        return {
            "hash": hash_of(self.etcdctl, member),
            "cluster ID": listed["header"]["cluster_id"],
            "members": sorted(json.dumps(each, sort_keys=True) for each in listed["members"]),
            "lease": (lease.get("grantedTTL"), lease.get("keys")),
            "user": user.ok,
        }

    def require_state(self, member: Member, wanted: dict[str, Any]) -> None:
        for name, value in self.state(member).items():
            program = "raftetcd" if member.command[0] == self.raftetcd else "etcd"
            _require(value == wanted[name], f"{name} after conversion for {program}: {value}")


@contextmanager
def _started(program: str | Path, count: int, *flags: str) -> Iterator[list[Member]]:
    """Yields a running cluster that has a lease with a key, and a user."""
    with tempfile.TemporaryDirectory(prefix="book-convert-") as name:
        cluster = planned(program, Path(name), *TIMING, *flags, count=count)
        if count > 1:
            _set_flag(cluster[-1], "--wal-dir", Path(name) / "log")
        with running(cluster):
            _await_version(cluster[-1])
            _call(cluster[0], "lease/grant", ID=LEASE, TTL=3600)
            _call(cluster[0], "kv/put", key=encode("leased"), lease=LEASE)
            _call(cluster[0], "auth/user/add", name=USER, password="secret")
            yield cluster


def convert_member(tools: Converter) -> Iterator[str]:
    """One of three etcds, which has a --wal-dir, becomes raftetcd and then etcd again."""
    with _started(tools.etcd, 3, *SNAPSHOTS) as cluster:
        other, member = cluster[0], cluster[-1]
        folder = member.folder.parent
        member_id = _status(member)["header"]["member_id"]
        _write(member, "first")
        for direction, wal_dir in (("from-etcd", None), ("to-etcd", folder / "new log")):
            tools.rejects(tools.command(member, direction, folder / "new"), "is in use", folder)
            _make_leader(member, cluster)
            tools.convert(member, wal_dir)
            revision = _write(other, f"before {direction}")
            member.start()
            _await_revision(member, revision)
            _make_leader(member, cluster)
            _await_revision(other, _write(member, f"after {direction}"))
            tools.require_state(member, tools.state(other))
            if _status(member)["header"]["member_id"] != member_id:
                yield f"{direction} has changed the member ID"


def single_member(tools: Converter) -> Iterator[str]:
    """Converts a cluster of one, in which no peer could repair lost data. The member has an active
    alarm and no snapshot."""
    with _started(tools.etcd, 1) as [member]:
        folder = member.folder.parent
        _write(member, "k")
        _call(member, "kv/compaction", revision=10, physical=True)
        member_id = _status(member)["header"]["member_id"]
        # The alarm responses of etcd 3.4 have no header, which `_call` would wait for.
        _try(member, "maintenance/alarm", action="ACTIVATE", memberID=member_id, alarm="NOSPACE")
        wanted = tools.state(member)
        for direction in ("from-etcd", "to-etcd"):
            member.end(signal.SIGKILL)
            limit = "--fsize=100000"  # writes fail as on a full disk
            command = ["prlimit", limit, *tools.command(member, direction, folder / "new")]
            tools.rejects(command, "cannot write", folder)
            tools.convert(member)
            member.start()
            _call(member, "kv/range", key=encode("k"))
            tools.require_state(member, wanted)
            if not _try(member, "maintenance/alarm", action="GET").get("alarms"):
                yield f"{direction} has lost the alarm"


def convert_learner(tools: Converter) -> Iterator[str]:
    """A learner remains a learner in both directions, and can then be promoted."""
    with _started(tools.etcd, 1, *SNAPSHOTS) as [voter]:
        [learner] = planned(tools.etcd, voter.folder.parent / "learner", *TIMING, *SNAPSHOTS)
        _set_flag(learner, "--initial-cluster", f"{voter.name}={voter.peer},two={learner.peer}")
        _set_flag(learner, "--initial-cluster-state", "existing")
        learner.command[learner.command.index("--name") + 1] = "two"
        added = _call(voter, "cluster/member/add", peerURLs=[learner.peer], isLearner=True)
        try:
            for round_name in ("etcd", "raftetcd", "etcd again"):
                learner.start()
                _await_revision(learner, _write(voter, round_name))
                if not _status(learner).get("isLearner"):
                    yield f"{round_name} is not a learner"
                if round_name != "etcd again" and "learner" not in tools.convert(learner):
                    yield f"the conversion of {round_name} does not report a learner"
            _call(voter, "cluster/member/promote", ID=added["member"]["ID"])
            _await_revision(learner, _write(voter, "promoted", 1))
            tools.require_state(learner, tools.state(voter))
        finally:
            learner.end(signal.SIGKILL)


def convert_raftetcd_cluster(tools: Converter) -> Iterator[str]:
    """Converts a cluster that raftetcd has created, with version 3.6 and authentication on."""
    with _started(tools.raftetcd, 1) as [member]:
        _write(member, "k")
        wanted = tools.state(member)
        _call(member, "auth/user/add", name="root", password="secret")
        _call(member, "auth/user/grant", user="root", role="root")
        _call(member, "auth/enable")
        if "etcd 3.6 or 3.7" not in tools.convert(member):
            yield "the conversion does not name etcd 3.6 and 3.7"
        member.start()
        _call(member, "auth/authenticate", name=USER, password="secret")
        if "header" in post(member, "kv/range", {"key": encode("k0")}):
            yield "etcd does not require authentication"
        done = ctl(tools.etcdctl, member, "--user", "root:secret", "auth", "disable")
        _require(done.ok, done.tail(1))
        tools.require_state(member, wanted)


def suggested_conversion(tools: Converter) -> Iterator[str]:
    """Checks that raftetcd, when it rejects etcd's directory, suggests a conversion command that
    works, and that --help lists the conversion commands."""
    with _started(tools.etcd, 1) as [member]:
        member.end(signal.SIGTERM)
        done = process.run([tools.raftetcd, *member.command[1:]], timeout=TIMEOUT_SECONDS)
        quoted = re.search(r"`raftetcd (convert [^`]*) NEW`", done.output)
        if not quoted:
            yield f"raftetcd does not suggest a conversion: {done.tail(1)}"
            return
        target = member.folder.with_name("new")
        done = process.run(
            [tools.raftetcd, *shlex.split(quoted[1]), target], timeout=TIMEOUT_SECONDS
        )
        _require(done.ok, done.tail(1))
    for arguments in (["--help"], ["convert", "--help"]):
        done = process.run([tools.raftetcd, *arguments], timeout=TIMEOUT_SECONDS)
        if not done.ok or "to-etcd" not in done.output:
            yield f"raftetcd {' '.join(arguments)} does not list the commands"


def scenarios(version: str, tools: Converter) -> dict[str, Callable[[], Iterator[str]]]:
    """Returns the scenarios for one version of etcd, by name. Each yields its failures."""
    found = {
        "a converted member": convert_member,
        "a converted cluster of one": single_member,
        "a converted learner": convert_learner,
        "the suggested conversion": suggested_conversion,
    }
    if version.startswith(("3.6", "3.7")):
        found["a converted raftetcd cluster"] = convert_raftetcd_cluster
    return {name: partial(scenario, tools) for name, scenario in found.items()}
