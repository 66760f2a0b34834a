"""Alters the data of one member, which the corruption checks must then report. The recovery
follows "A diverged member" in docs/reference/maintenance.rst."""

import shutil
from collections.abc import Callable, Sequence
from functools import partial
from pathlib import Path

from book.cluster.members import Member
from book.common import process
from book.lab.cluster import comparisons, invariants, mixed, users
from book.lab.cluster.gateway import Failed
from book.lab.cluster.mixed import Cluster, Program, require, retry

RIGHT, WRONG = "balance=1000", "balance=9000"
FREQUENT_COMPARISONS = "--peer-comparison-interval=200ms"
INITIAL_CHECK = "--feature-gates=InitialCorruptCheck=true"
PERMANENT_FAILURE = 65  # raftetcd's exit status for an error that a restart cannot fix


class _WithDefaultFlags(Program):
    """An etcd that runs no corruption check of its own."""

    def command(self) -> list[str | Path]:
        return [self.path]


def among_raftetcds(cluster: Cluster, raftetcd: Program) -> None:
    """Alters a value on one of three raftetcds, and then replaces that member. Raises a Refusal
    unless the initial check, the peer comparison and the periodic check all detect the change."""
    cluster.found(raftetcd)
    users.enable(cluster)
    retry("put a key", partial(cluster.ctl, "put", "account", RIGHT))
    *healthy, altered = cluster.members
    altered_id = _id_of(cluster, altered)
    # A conversion leaves the last entry in the log only, so add entries to get the earlier writes
    # into the database.
    for _ in range(2):
        retry("put a key", partial(cluster.ctl, "put", "later", "1", at=[altered]))
    cluster.stop(altered)
    _alter_raftetcd(raftetcd, altered)

    # The initial check stops the altered member.
    altered.command.append(INITIAL_CHECK)
    altered.start()
    status = mixed.exit_status(altered)
    if status != PERMANENT_FAILURE or not _has_logged(altered, "found data inconsistency"):
        require(["the altered member has passed the initial check"])
    altered.command.remove(INITIAL_CHECK)

    # With default flags, the altered member reports the mismatch, and the cluster stays writable.
    earlier = len(mixed.log_of(altered))
    altered.start()
    lines = [_mismatch_line(cluster, member, "its keys have the hash") for member in healthy]
    _await("a report by default", lambda: all(s in mixed.log_of(altered)[earlier:] for s in lines))
    mixed.require_no_alarm(cluster.etcdctl, healthy)

    # A healthy member passes the initial check, and raises the alarm as the leader.
    cluster.stop(healthy[0])
    healthy[0].command += [INITIAL_CHECK, "--corrupt-check-time=200ms"]
    healthy[0].start()
    cluster.move_leader(healthy[0])
    alarms = [f"member {altered_id} has the alarm CORRUPT"]
    _await("the alarm", lambda: invariants.raised_alarms(cluster.ctl("alarm", "list")) == alarms)
    _recover(cluster, altered, raftetcd)


def _recover(cluster: Cluster, diverged: Member, program: Program) -> None:
    rows = retry("get the hashes", partial(cluster.ctl, "endpoint", "hashkv")).splitlines()
    hashes = {row.split(", ")[0]: row.split(", ")[1] for row in rows if row.startswith("http")}
    if hashes.pop(diverged.client) in hashes.values() or len(set(hashes.values())) != 1:
        require([f"the hashes do not single out {diverged.name}: {rows}"])
    cluster.stop(diverged)
    cluster.remove(diverged)
    retry("clear the alarm", partial(cluster.ctl, "alarm", "disarm"))
    newcomer = cluster.add_learner(program)
    cluster.await_learner(newcomer)
    cluster.promote(newcomer)
    mixed.compare_hashes(cluster.etcdctl, cluster.root, cluster.members)
    mixed.require_no_alarm(cluster.etcdctl, cluster.members)
    if RIGHT not in retry("read a key", partial(cluster.ctl, "get", "account", at=[newcomer])):
        require([f"{newcomer.name} has not received the right value"])


def beside_etcds(cluster: Cluster, raftetcd: Program, etcd: Program) -> None:
    """A raftetcd that never leads reports an altered value and an altered auth revision."""
    cluster.found(_WithDefaultFlags(etcd.path, etcd.etcd))
    retry("put a key", partial(cluster.ctl, "put", "account", RIGHT))
    observer = cluster.add_learner(raftetcd)
    cluster.await_learner(observer)
    cluster.stop(observer)
    observer.command.append(FREQUENT_COMPARISONS)
    observer.start()
    _await("equal data", lambda: _has_found_all_equal(observer, 3))
    require(comparisons.reports([observer]))

    revision = b"authRevision" + bytes(7)
    changes = {
        "its keys have the hash": (RIGHT.encode(), WRONG.encode()),
        "its auth revision is 9, but this member's is 1": (revision + b"\1", revision + b"\x09"),
    }
    altered = []
    for member, (reason, change) in zip(cluster.serving, changes.items(), strict=False):
        altered.append(_id_of(cluster, member))
        cluster.await_ready(member)
        cluster.stop(member)
        _alter_etcd(member.folder, *change)
        member.start()
        line = _mismatch_line(cluster, member, reason)
        _await(f"the line {line!r}", partial(_has_logged, observer, line))
    _await("the metric", lambda: _mismatches(observer) == sorted(altered))
    mixed.require_no_alarm(cluster.etcdctl, cluster.serving)


def _alter_etcd(folder: Path, old: bytes, new: bytes) -> None:
    database = folder / "member" / "snap" / "db"
    data = database.read_bytes()
    require([] if old in data else [f"{database} does not contain {old!r}"])
    database.write_bytes(data.replace(old, new))


def _alter_raftetcd(raftetcd: Program, member: Member) -> None:
    """Alters a stored value. raftetcd's files have checksums, so the directory is converted to
    etcd's format, edited, and converted back."""

    def convert(direction: str, source: Path, target: Path) -> None:
        command: Sequence[str | Path] = [raftetcd.path, "convert", direction, source]
        done = process.run([*command, "--data-dir", target], timeout=60)
        require([] if done.ok else [done.tail(1)])
        shutil.rmtree(source)

    converted = member.folder.with_suffix(".etcd")
    convert("to-etcd", member.folder, converted)
    _alter_etcd(converted, RIGHT.encode(), WRONG.encode())
    convert("from-etcd", converted, member.folder)


def _id_of(cluster: Cluster, member: Member) -> str:
    status = retry("get a status", partial(cluster.status, member))
    return f"{int(status['header']['member_id']):x}"


def _mismatch_line(cluster: Cluster, peer: Member, reason: str) -> str:
    return f"data mismatch with member {_id_of(cluster, peer)} ({peer.name}): {reason}"


def _has_logged(member: Member, text: str) -> bool:
    return text in mixed.log_of(member)


def _has_found_all_equal(member: Member, peers: int) -> bool:
    counts = comparisons.EQUAL.findall(comparisons.metrics_of(member))
    return sum(int(count) > 0 for _, count in counts) == peers


def _mismatches(member: Member) -> list[str]:
    return sorted(comparisons.MISMATCH.findall(comparisons.metrics_of(member)))


def _await(description: str, condition: Callable[[], bool]) -> None:
    def attempt() -> None:
        if not condition():
            raise Failed("it has not appeared")

    retry(f"see {description}", attempt)
