"""Provokes the errors of recovery and restore, and follows the remedy that each one prints."""

from __future__ import annotations

import itertools
import re
import shlex
import shutil
import signal
from pathlib import Path

from book.checks.remedy_sandbox import (
    KEYS,
    NAMES,
    TIMEOUT,
    Sandbox,
    fingerprint,
    put,
    require,
    require_keys,
    suggested,
    wait_until,
)
from book.common import process
from book.lab.api import running
from book.lab.cluster import members, replacing
from book.lab.cluster.members import Member
from book.lab.cluster.replacing import JOINS

STORES = ("raftkv", "raftetcd")
PROGRAMS = (*STORES, "raftwitness")


def _restore(box: Sandbox, program: str, source: Path, member: Member) -> list[str | Path]:
    return box.snapshot(program, "restore", source, *member.command[1:])


def _rejected_as_source(box: Sandbox, program: str, source: Path, words: str) -> str:
    """Both commands must reject the source. Returns the message of the restore."""
    status = box.rejected(box.snapshot(program, "status", source), words, source)
    if "`" in status and "snapshot status" in suggested(status):
        require(f"{KEYS} keys" in box.shell(suggested(status)), f"wrong status after {status}")
    target = box.member(program, "two", "never")
    message = box.rejected(_restore(box, program, source, target), words, source)
    require(not target.folder.exists(), f"a rejected restore has created {target.folder}")
    return message


def other_programs_data(box: Sandbox, owner: str) -> None:
    [other] = set(STORES) - {owner}
    [member] = box.filled(owner)
    wait_until(lambda: owner != "raftkv" or b"raftkv.2 member" in _log_start(member), "format 2")
    backup = box.backup(member)
    box.close()
    box.restore_by(suggested(_rejected_as_source(box, other, backup, owner)), owner)
    words = f"belongs to {owner}"
    for is_from_earlier_release in (False, True):
        if is_from_earlier_release:
            (member.folder / f"{owner}.owner").unlink()
            (member.folder / "lock").unlink()
        for program in (other, "raftwitness"):
            start = box.member(program, "one", member.folder.name).command
            box.rejected(start, f"{words} — start {owner}", member.folder)
        message = _rejected_as_source(box, other, member.folder, words)
    before = fingerprint(member.folder)
    box.restore_by(suggested(message), owner)
    require(fingerprint(member.folder) == before, "the restore has changed its source")
    members.begin([member])
    require_keys(member)


def _log_start(member: Member) -> bytes:
    with min(member.folder.glob("*.wal")).open("rb") as file:
        return file.read(1 << 16)


def witness_directory(box: Sandbox) -> None:
    witness = box.member("raftwitness", "one", "witness")
    members.begin([witness])
    wait_until((witness.folder / "identity").exists, "the witness has saved its identity")
    box.close()
    for program in STORES:
        start = box.member(program, "one", "witness").command
        box.rejected(start, "belongs to raftwitness — start raftwitness", witness.folder)
        _rejected_as_source(box, program, witness.folder, "a witness has no store")
    box.rejected(box.snapshot("raftwitness", "status", witness.folder), "raftetcd", witness.folder)
    members.begin([witness])


def _etcd(box: Sandbox, directory: str) -> Member:
    etcd = box.member("etcd", "one", directory)
    etcd.command += ["--advertise-client-urls", etcd.client]
    etcd.command += ["--initial-advertise-peer-urls", etcd.peer]
    return etcd


def _filled_by_etcd(box: Sandbox, directory: str) -> Member:
    etcd = _etcd(box, directory)
    with running.running([etcd]):
        for number in range(KEYS):
            put(etcd, f"k{number}", f"value{number}")
        etcd.end(signal.SIGTERM)  # etcd commits its database when it stops
    return etcd


def etcd_directory(box: Sandbox) -> None:
    etcd = _filled_by_etcd(box, "etcd's data")
    for program in PROGRAMS:
        start = box.member(program, "one", etcd.folder.name).command
        message = box.rejected(start, "belongs to etcd", etcd.folder)
    box.restore_by(suggested(message), "raftetcd")
    parts = (".", "member", "member/snap", "member/wal")
    for program, part in zip(itertools.cycle(STORES), parts):
        _rejected_as_source(box, program, etcd.folder / part, "belongs to etcd")


def etcd_in_our_directory(box: Sandbox) -> None:
    """etcd refuses a directory in which any of our programs has run, or has restored a backup."""
    backup = box.backup(box.filled("raftetcd")[0])
    box.close()
    box.shell("", *_restore(box, "raftetcd", backup, box.member("raftetcd", "one", "restored")))
    for program in ("raftkv", "raftwitness"):
        members.begin([box.member(program, "one", f"one.{program}")])
        wait_until((box.folder / f"one.{program}" / "member").exists, f"{program} has started")
        box.close()
    for directory in ("restored", *(f"one.{program}" for program in PROGRAMS)):
        done = process.run(_etcd(box, directory).command, timeout=TIMEOUT)
        require(not done.ok and "not a directory" in done.output, f"{directory}: {done.tail(1)}")


def default_directory(box: Sandbox) -> None:
    """raftetcd takes the place of an etcd that has run without --data-dir."""
    etcd = _filled_by_etcd(box, "one.etcd")
    member = box.member("raftetcd", "one", "one.raftetcd")
    flags = [word for word in member.command if word not in ("--data-dir", member.folder)]
    start = member.command = ["env", "-C", box.folder, *flags]
    box.shell(suggested(box.rejected(start, "one.etcd has this member's data", box.folder)))
    members.begin([member])
    require_keys(member)
    log = member.log.read_text(encoding="utf-8")
    require(f"ignoring the data in {etcd.folder.name}" in log, "no warning about etcd's directory")


def deleted_segment(box: Sandbox) -> None:
    """Follows the manual: puts the segment back, or gives up its writes in a copy."""
    [member] = box.filled("raftkv")
    while len(segments := sorted(member.folder.glob("*.wal"))) < 2:
        put(member, "filler", "x" * 1_000_000)
    put(member, "late", "x")
    box.close()
    moved = segments[-1].rename(box.folder / "moved")
    words = f"{segments[-1]}: the newest log segment is missing"
    box.rejected_permanently(member, words)
    box.rejected(box.snapshot("raftkv", "status", member.folder), words, member.folder)
    box.shell(f"cp -a {member.folder.name} copy; rm copy/newest-segment")
    box.restore_by("raftkv snapshot restore copy", "raftkv")
    moved.rename(segments[-1])
    member.start()
    wait_until(lambda: member.send_request("/status"), "the member has read its log")
    require(members.request(member, "GET", "/kv/late") == "x", "the last write is lost")


def program_file(box: Sandbox) -> None:
    [member] = box.filled("raftetcd")
    file = member.folder / "program"
    for content, words in (("", "empty"), ("raftetc\0 1\n", "damaged"), ("raftetcd 3", "newer")):
        box.close()
        file.write_text(content, encoding="utf-8")
        box.shell(suggested(box.rejected(member.command, words, member.folder)))
        members.begin([member])
    box.close()
    for lost in ("program", "raftetcd.owner"):
        (member.folder / lost).unlink()
        message = box.rejected(member.command, "program is missing", member.folder)
    status = box.snapshot("raftkv", "status", member.folder)
    box.rejected(status, "belongs to raftetcd or raftwitness", member.folder)
    box.shell(suggested(message))
    members.begin([member])
    require_keys(member)


def damaged_log(box: Sandbox) -> None:
    [member] = box.filled("raftetcd", "--snapshot-count", "5")
    while max(map(_index_of, member.folder.glob("*.snap")), default=0) < KEYS + 5:
        put(member, "filler", "x")
    box.close()
    segment = min(member.folder.glob("*.wal"))
    offset = _log_start(member).index(b"value3")
    with segment.open("r+b") as file:
        file.seek(offset)
        file.write(b"?")
    words = f"{segment} at offset"
    message = box.rejected_permanently(member, words)
    same = _rejected_as_source(box, "raftetcd", member.folder, words)
    require(suggested(same) == suggested(message), f"two remedies: {message}, {same}")
    box.restore_by(suggested(message), "raftetcd")
    segment.unlink()
    box.restore_by(suggested(box.rejected_permanently(member, "is missing")), "raftetcd")


def lost_log(box: Sandbox, program: str) -> None:
    [member] = box.filled(program)
    backup = box.backup(member)
    box.close()
    segment = min(member.folder.glob("*.wal"))
    moved = segment.rename(box.folder / segment.name)
    _rejected_as_source(box, program, member.folder, "contains no write-ahead log")
    command = suggested(box.rejected_permanently(member, "put the .wal files back"))
    box.restore_by(f"{program} {command} {backup.name}", program)
    moved.rename(segment)
    members.begin([member])
    require_keys(member)


def _index_of(snapshot: Path) -> int:
    return int(snapshot.stem.split("-")[1], 16)


def damaged_identity(box: Sandbox, program: str) -> None:
    [member] = box.filled(program)
    box.close()
    (member.folder / "identity").write_text("garbled", encoding="utf-8")
    command = suggested(box.rejected_permanently(member, "identity is damaged"))
    box.restore_by(f"{program} {command} {shlex.quote(str(member.folder))}", program)


def interrupted_restore(box: Sandbox, program: str) -> None:
    """A file size limit stops the restore in the middle, as a full disk would."""
    [old] = box.filled(program)
    backup = box.backup(old)
    new = box.member(program, "one", "new")
    box.rejected(_restore(box, program, old.folder, new), "stop the member first", backup)
    box.close()
    inside = box.member(program, "one", f"{old.folder.name}/new")
    box.rejected(_restore(box, program, old.folder, inside), "inside the source", old.folder)
    box.rejected(_restore(box, program, backup, old), "is not empty", old.folder)
    restore = _restore(box, program, backup, new)
    limited = ["sh", "-c", 'ulimit -f 1000 && exec "$@"', "sh", *restore]
    box.rejected(limited, "run the restore again", backup)
    for command in (new.command, [*new.command, *JOINS], restore):
        message = box.rejected(command, "is incomplete", new.folder)
    _rejected_as_source(box, program, new.folder, "is incomplete")
    shutil.rmtree(re.findall(r"delete (.+), and run the restore again", message)[0])
    require(process.run(restore, timeout=TIMEOUT).ok, "the second restore has failed")
    box.start_restored(new)


def backup_without_checksum(box: Sandbox) -> None:
    [member] = box.filled("raftetcd")
    backup = box.backup(member)
    backup.write_bytes(backup.read_bytes()[:-32])
    flag = _rejected_as_source(box, "raftetcd", backup, "has no checksum").split()[-1]
    box.restore_by(f"raftetcd snapshot restore {backup.name} {flag}", "raftetcd")


def bumped_revision(box: Sandbox) -> None:
    """The new revision survives a restart, and a further backup before any write."""
    backup = box.backup(box.filled("raftetcd")[0])
    revision = KEYS + 1
    for name, bump in (("two", 1_000_000_000), ("three", 0), ("four", 1)):
        box.close()
        member = box.member("raftetcd", name, name)
        restore = _restore(box, "raftetcd", backup, member)
        box.rejected([*restore, "--bump-revision=1"], "give both flags", box.folder)
        too_large = [*restore, "--mark-compacted", f"--bump-revision={2**63 - 1}"]
        box.rejected(too_large, "give a smaller number", box.folder)
        box.shell("", *restore, f"--bump-revision={bump}", f"--mark-compacted={bump > 0}")
        revision += bump
        box.start_restored(member)
        box.close()
        members.begin([member])
        get = f"ETCDCTL_ENDPOINTS={member.client} etcdctl get k0 -w fields --rev"
        require(f'"Revision" : {revision}\n' in box.shell(f"{get} {revision}"), "wrong revision")
        box.shell(f"{get} {revision - 1} 2>&1 | grep 'has been compacted'")
        backup = box.backup(member)


def _restored_cluster(box: Sandbox, program: str, backup: Path, run: str) -> list[Member]:
    cluster = [box.member(program, name, f"{name}.{run}", NAMES[:3]) for name in NAMES[:3]]
    for member in cluster:
        printed = process.run(_restore(box, program, backup, member), timeout=TIMEOUT).output
        require("another --initial-cluster-token" in printed, f"no warning in {printed!r}")
    return cluster


def _await_publication(cluster: list[Member]) -> None:
    def knows_all(member: Member) -> bool:
        return sum("clientURLs" in each for each in member.send_request("/members") or []) == len(
            cluster
        )

    wait_until(lambda: all(map(knows_all, cluster)), "all members have published their URLs")


def two_restores(box: Sandbox, program: str) -> None:
    backup = box.backup(box.filled(program)[0])
    box.close()
    first, second = (_restored_cluster(box, program, backup, run) for run in ("first", "second"))
    box.start_restored(*first)
    _await_publication(first)
    put(first[2], "k0", "value0")  # this write also saves the commit index of the publications
    first[0].end(signal.SIGKILL)
    start = [*second[0].command, *JOINS]
    box.rejected(start, "was restored again", second[0].folder)
    members.begin(first)  # a restart is not a conflict
    box.close()
    box.start_restored(*second[:2])
    _await_publication(second[:2])
    put(second[0], "k0", "value0")
    box.rejected(first[2].command, "remove the member and add it again", first[2].folder)
    box.start_restored(second[2])  # nor is a late first start
    _await_publication(second)
    replacing.replace(second[2], second[2].folder, second[:2])
    require_keys(second[2])


def help_texts(box: Sandbox, program: str) -> None:
    for words, expected in (((), "Commands:"), (("status",), "hash"), (("restore",), "--data-dir")):
        message = box.rejected(box.snapshot(program, *words), "--help", box.folder)
        text = box.shell(suggested(message))
        require(f"Usage: {program} snapshot" in text and expected in text, f"bad help: {text}")
