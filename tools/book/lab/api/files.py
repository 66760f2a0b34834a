"""Tests that database files can be restored from etcd to raftetcd and back, with all keys and their
history."""

import signal
import tempfile
from collections.abc import Iterator
from pathlib import Path
from typing import Any

from book.cluster.members import Member
from book.cluster.revisions import EVERY_KEY
from book.common import process
from book.common.refusal import Refusal
from book.lab.api import histories
from book.lab.api.running import QUICK, ctl, hash_of, planned, post, running
from book.lab.cluster.gateway import encode

JOINS = ("--initial-cluster-state", "existing")
TXNS, PUTS = 40, 100  # enough for a tree of three levels


def _fill(member: Member, seed: int, leases: bool) -> None:
    histories.fill(member, seed, 150, leases)
    post(member, "kv/put", {"key": encode("long"), "value": encode("v" * 50_000)})
    for txn in range(TXNS):
        puts = [{"key": encode(f"m{txn}.{n}"), "value": encode("v" * 200)} for n in range(PUTS)]
        post(member, "kv/txn", {"success": [{"request_put": put} for put in puts]})


def _keys_and_hash(etcdctl: str, member: Member) -> tuple[Any, str]:
    return histories.normalized(post(member, "kv/range", EVERY_KEY)), hash_of(etcdctl, member)


def _require_success(done: process.Done) -> None:
    if not done.ok:
        raise Refusal(done.tail(2))


def _flags(member: Member, *names: str) -> list[str | Path]:
    return [w for name in names for w in (name, member.command[member.command.index(name) + 1])]


def _restore_raftetcd(raftetcd: Path, source: Path, folder: Path) -> Member:
    [our_member] = planned(raftetcd, folder, *QUICK)
    _require_success(
        process.run([raftetcd, "snapshot", "restore", source, *our_member.command[1:]], timeout=60)
    )
    our_member.command += JOINS
    return our_member


def _restore_etcd(etcd: str, restorer: str, source: Path, folder: Path) -> Member:
    [etcd_member] = planned(etcd, folder, *QUICK)
    flags = ("--name", "--data-dir", "--initial-cluster", "--initial-advertise-peer-urls")
    _require_success(
        process.run([restorer, "snapshot", "status", source], timeout=60)
    )  # checks all pages
    _require_success(
        process.run(
            [restorer, "snapshot", "restore", source, *_flags(etcd_member, *flags)], timeout=60
        )
    )
    return etcd_member


def _delete_most_keys(member: Member) -> None:
    """Deletes and compacts most keys, so that bbolt frees most pages of the tree that raftetcd
    wrote."""
    deleted = post(member, "kv/deleterange", {"key": encode("m"), "range_end": encode("m9")})
    post(member, "kv/put", {"key": encode("after")})
    post(member, "kv/compaction", {"revision": deleted["header"]["revision"], "physical": True})


def differences(etcd: str, etcdctl: str, restorer: str, raftetcd: Path, seed: int) -> Iterator[str]:
    """Yields a message for each restore that gives a wrong result. `restorer` is etcdutl, or an
    older etcdctl that still has `snapshot restore`."""
    with tempfile.TemporaryDirectory(prefix="book-api-") as name:
        folder = Path(name)
        [first] = planned(etcd, folder / "first", *QUICK)
        with running([first]):
            _fill(first, seed, leases=True)
            wanted = _keys_and_hash(etcdctl, first)
            _require_success(ctl(etcdctl, first, "snapshot", "save", folder / "theirs"))
            first.end(signal.SIGTERM)
        sources = {"backup": folder / "theirs", "file": first.folder / "member" / "snap" / "db"}
        for description, source in sources.items():
            our_member = _restore_raftetcd(raftetcd, source, folder / description)
            with running([our_member]):
                if _keys_and_hash(etcdctl, our_member) != wanted:
                    yield (
                        f"raftetcd's keys differ from those of the etcd whose {description} it "
                        "started from"
                    )

        with running([our_member]):
            histories.fill(our_member, seed + 1, 50, leases=True)
            wanted = _keys_and_hash(etcdctl, our_member)
            _require_success(ctl(etcdctl, our_member, "snapshot", "save", folder / "ours"))
        etcd_member = _restore_etcd(etcd, restorer, folder / "ours", folder / "back")
        survivor = _restore_raftetcd(raftetcd, our_member.folder, folder / "survivor")
        with running([etcd_member, survivor]):
            for label, member in (("etcd", etcd_member), ("a second raftetcd", survivor)):
                if _keys_and_hash(etcdctl, member) != wanted:
                    yield f"the keys of {label} differ from those of the raftetcd it started from"
                _delete_most_keys(member)
            if _keys_and_hash(etcdctl, etcd_member) != _keys_and_hash(etcdctl, survivor):
                yield "etcd and raftetcd behave differently after starting from raftetcd's file"
        yield from _damaged(raftetcd, folder / "ours")


def _damaged(raftetcd: Path, backup: Path) -> Iterator[str]:
    original = backup.read_bytes()
    at = original.index(b"v" * 200)
    corruptions = {
        "a changed byte": (original[:at] + b"w" + original[at + 1 :], "damaged"),
        "its second half missing": (original[: len(original) // 2], "damaged"),
        "no content": (b"", "invalid database"),
    }
    for corruption, (content, message) in corruptions.items():
        backup.write_bytes(content)
        target = backup.with_name("never")
        done = process.run(
            [raftetcd, "snapshot", "restore", backup, "--data-dir", target], timeout=60
        )
        if done.code != 1 or message not in done.output or target.exists():
            yield f"a backup with {corruption}: exit {done.code}, {done.tail(1)}"
