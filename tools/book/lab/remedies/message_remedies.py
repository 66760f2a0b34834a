"""Provokes the errors of recovery and restore, and follows the remedy that each one prints."""

import itertools
import re
import shlex
import shutil
import signal
from pathlib import Path

from book.cluster import members
from book.cluster.members import Member
from book.common import process
from book.lab.api import running
from book.lab.cluster import replacing
from book.lab.cluster.replacing import JOINS
from book.lab.remedies.remedy_sandbox import (
    KEYS,
    NAMES,
    TIMEOUT,
    Sandbox,
    fingerprint,
    is_raftkv,
    put,
    require,
    require_keys,
    suggested,
    wait_until,
)

STORES = ("raftkv", "raftetcd")
PROGRAMS = (*STORES, "raftwitness")
FORCE = "--force-new-cluster"


def _restore(sandbox: Sandbox, program: str, source: Path, member: Member) -> list[str | Path]:
    return sandbox.snapshot(program, "restore", source, *member.command[1:])


def _rejected_as_source(sandbox: Sandbox, program: str, source: Path, words: str) -> str:
    """Both commands must reject the source. Returns the message of the restore."""
    status = sandbox.rejected(sandbox.snapshot(program, "status", source), words, source)
    if "`" in status and "snapshot status" in suggested(status):
        require(f"{KEYS} keys" in sandbox.shell(suggested(status)), f"wrong status after {status}")
    target = sandbox.member(program, "two", "never")
    message = sandbox.rejected(_restore(sandbox, program, source, target), words, source)
    require(not target.folder.exists(), f"a rejected restore has created {target.folder}")
    return message


def other_programs_data(sandbox: Sandbox, owner: str) -> None:
    [other] = set(STORES) - {owner}
    [member] = sandbox.filled(owner)
    wait_until(lambda: owner != "raftkv" or b"raftkv.2 member" in _log_start(member), "format 2")
    backup = sandbox.backup(member)
    sandbox.close()
    sandbox.restore_by(suggested(_rejected_as_source(sandbox, other, backup, owner)), owner)
    words = f"belongs to {owner}"
    for is_from_earlier_release in (False, True):
        if is_from_earlier_release:
            (member.folder / f"{owner}.owner").unlink()
            (member.folder / "lock").unlink()
        for program in (other, "raftwitness"):
            start = sandbox.member(program, "one", member.folder.name).command
            sandbox.rejected(start, f"{words} — start {owner}", member.folder)
        message = _rejected_as_source(sandbox, other, member.folder, words)
    before = fingerprint(member.folder)
    sandbox.restore_by(suggested(message), owner)
    require(fingerprint(member.folder) == before, "the restore has changed its source")
    members.begin([member])
    require_keys(member)


def _log_start(member: Member) -> bytes:
    with min(member.folder.glob("*.wal")).open("rb") as file:
        return file.read(1 << 16)


def witness_directory(sandbox: Sandbox) -> None:
    witness = sandbox.member("raftwitness", "one", "witness")
    members.begin([witness])
    wait_until((witness.folder / "identity").exists, "the witness has saved its identity")
    sandbox.close()
    for program in STORES:
        start = sandbox.member(program, "one", "witness").command
        sandbox.rejected(start, "belongs to raftwitness — start raftwitness", witness.folder)
        _rejected_as_source(sandbox, program, witness.folder, "a witness has no store")
    sandbox.rejected(
        sandbox.snapshot("raftwitness", "status", witness.folder), "raftetcd", witness.folder
    )
    sandbox.rejected([*witness.command, FORCE], "a witness has no store", witness.folder)
    members.begin([witness])


def _filled_by_etcd(sandbox: Sandbox, directory: str) -> Member:
    etcd = sandbox.etcd("one", directory)
    with running.running([etcd]):
        for number in range(KEYS):
            put(etcd, f"k{number}", f"value{number}")
        etcd.end(signal.SIGTERM)  # etcd commits its database when it stops
    return etcd


def etcd_directory(sandbox: Sandbox) -> None:
    etcd = _filled_by_etcd(sandbox, "etcd's data")
    for program in PROGRAMS:
        start = sandbox.member(program, "one", etcd.folder.name).command
        message = sandbox.rejected(start, "belongs to etcd", etcd.folder)
    sandbox.restore_by(suggested(message), "raftetcd")
    parts = (".", "member", "member/snap", "member/wal")
    for program, part in zip(itertools.cycle(STORES), parts):
        _rejected_as_source(sandbox, program, etcd.folder / part, "belongs to etcd")


def etcd_in_our_directory(sandbox: Sandbox) -> None:
    """etcd refuses a directory in which any of our programs has run, or has restored a backup."""
    backup = sandbox.backup(sandbox.filled("raftetcd")[0])
    sandbox.close()
    sandbox.shell(
        "", *_restore(sandbox, "raftetcd", backup, sandbox.member("raftetcd", "one", "restored"))
    )
    for program in ("raftkv", "raftwitness"):
        members.begin([sandbox.member(program, "one", f"one.{program}")])
        wait_until((sandbox.folder / f"one.{program}" / "proxy").exists, f"{program} has started")
        sandbox.close()
    for directory in ("restored", *(f"one.{program}" for program in PROGRAMS)):
        done = process.run(sandbox.etcd("one", directory).command, timeout=TIMEOUT)
        require(not done.ok and "proxy" in done.output, f"{directory}: {done.tail(1)}")
        require(not (sandbox.folder / directory / "member").exists(), f"{directory} has `member`")


def etcds_data_moved_in(sandbox: Sandbox) -> None:
    """A procedure for etcd moves `member` into raftetcd's directory. Both stores survive."""
    etcd = _filled_by_etcd(sandbox, "etcd's data")
    [member] = sandbox.filled("raftetcd")
    put(member, f"k{KEYS}", f"value{KEYS}")
    sandbox.close()
    (etcd.folder / "member").rename(member.folder / "member")
    message = sandbox.rejected(member.command, "member has etcd's data", member.folder)
    for command in re.findall(r"`([^`]+)`", message):
        sandbox.shell(command)
    for each, count in ((member, KEYS + 1), (sandbox.member("raftetcd", "one", "NEW"), KEYS)):
        members.begin([each])
        require_keys(each, count)
        sandbox.close()


def default_directory(sandbox: Sandbox) -> None:
    """raftetcd takes the place of an etcd that has run without --data-dir."""
    etcd = _filled_by_etcd(sandbox, "one.etcd")
    member = sandbox.member("raftetcd", "one", "one.raftetcd")
    flags = [word for word in member.command if word not in ("--data-dir", member.folder)]
    start = member.command = ["env", "-C", sandbox.folder, *flags]
    sandbox.shell(
        suggested(sandbox.rejected(start, "one.etcd has this member's data", sandbox.folder))
    )
    members.begin([member])
    require_keys(member)
    log = member.log.read_text(encoding="utf-8")
    require(f"ignoring the data in {etcd.folder.name}" in log, "no warning about etcd's directory")


def deleted_segment(sandbox: Sandbox) -> None:
    """Follows the manual: puts the segment back, or gives up its writes in a copy."""
    [member] = sandbox.filled("raftkv")
    while len(segments := sorted(member.folder.glob("*.wal"))) < 2:
        put(member, "filler", "x" * 1_000_000)
    put(member, "late", "x")
    sandbox.close()
    moved = segments[-1].rename(sandbox.folder / "moved")
    words = f"{segments[-1]}: the newest log segment is missing"
    sandbox.rejected_permanently(member, words)
    sandbox.rejected(sandbox.snapshot("raftkv", "status", member.folder), words, member.folder)
    sandbox.shell(f"cp -a {member.folder.name} copy; rm copy/newest-segment")
    sandbox.restore_by("raftkv snapshot restore copy", "raftkv")
    moved.rename(segments[-1])
    member.start()
    wait_until(lambda: member.send_request("/status"), "the member has read its log")
    require(members.request(member, "GET", "/kv/late") == "x", "the last write is lost")


def program_file(sandbox: Sandbox) -> None:
    [member] = sandbox.filled("raftetcd")
    file = member.folder / "program"
    for content, words in (("", "empty"), ("raftetc\0 1\n", "damaged"), ("raftetcd 3", "newer")):
        sandbox.close()
        file.write_text(content, encoding="utf-8")
        sandbox.shell(suggested(sandbox.rejected(member.command, words, member.folder)))
        members.begin([member])
    sandbox.close()
    for lost in ("program", "raftetcd.owner"):
        (member.folder / lost).unlink()
        message = sandbox.rejected(member.command, "program is missing", member.folder)
    status = sandbox.snapshot("raftkv", "status", member.folder)
    sandbox.rejected(status, "belongs to raftetcd or raftwitness", member.folder)
    sandbox.shell(suggested(message))
    members.begin([member])
    require_keys(member)


def damaged_log(sandbox: Sandbox) -> None:
    [member] = sandbox.filled("raftetcd", "--snapshot-count", "5")
    while max(map(_index_of, member.folder.glob("*.snap")), default=0) < KEYS + 5:
        put(member, "filler", "x")
    sandbox.close()
    segment = min(member.folder.glob("*.wal"))
    offset = _log_start(member).index(b"value3")
    with segment.open("r+b") as file:
        file.seek(offset)
        file.write(b"?")
    words = f"{segment} at offset"
    message = sandbox.rejected_permanently(member, words)
    same = _rejected_as_source(sandbox, "raftetcd", member.folder, words)
    require(suggested(same) == suggested(message), f"two remedies: {message}, {same}")
    sandbox.restore_by(suggested(message), "raftetcd")
    segment.unlink()
    sandbox.restore_by(suggested(sandbox.rejected_permanently(member, "is missing")), "raftetcd")


def lost_log(sandbox: Sandbox, program: str) -> None:
    [member] = sandbox.filled(program)
    backup = sandbox.backup(member)
    sandbox.close()
    segment = min(member.folder.glob("*.wal"))
    moved = segment.rename(sandbox.folder / segment.name)
    _rejected_as_source(sandbox, program, member.folder, "contains no write-ahead log")
    command = suggested(sandbox.rejected_permanently(member, "put the .wal files back"))
    sandbox.restore_by(f"{program} {command} {backup.name}", program)
    moved.rename(segment)
    members.begin([member])
    require_keys(member)


def _index_of(snapshot: Path) -> int:
    return int(snapshot.stem.split("-")[1], 16)


def damaged_identity(sandbox: Sandbox, program: str) -> None:
    [member] = sandbox.filled(program)
    sandbox.close()
    (member.folder / "identity").write_text("garbled", encoding="utf-8")
    command = suggested(sandbox.rejected_permanently(member, "identity is damaged"))
    sandbox.restore_by(f"{program} {command} {shlex.quote(str(member.folder))}", program)


def interrupted_restore(sandbox: Sandbox, program: str) -> None:
    """A file size limit stops the restore in the middle, as a full disk would."""
    [old] = sandbox.filled(program)
    backup = sandbox.backup(old)
    new = sandbox.member(program, "one", "new")
    sandbox.rejected(_restore(sandbox, program, old.folder, new), "stop the member first", backup)
    sandbox.close()
    inside = sandbox.member(program, "one", f"{old.folder.name}/new")
    sandbox.rejected(
        _restore(sandbox, program, old.folder, inside), "inside the source", old.folder
    )
    sandbox.rejected(_restore(sandbox, program, backup, old), "is not empty", old.folder)
    restore = _restore(sandbox, program, backup, new)
    limited = ["sh", "-c", 'ulimit -f 1000 && exec "$@"', "sh", *restore]
    sandbox.rejected(limited, "run the restore again", backup)
    for command in (new.command, [*new.command, *JOINS], restore):
        message = sandbox.rejected(command, "is incomplete", new.folder)
    _rejected_as_source(sandbox, program, new.folder, "is incomplete")
    [incomplete] = re.findall(r"move (.+) aside, and run the restore again", message)
    shutil.move(incomplete, sandbox.folder / "aside")
    require(process.run(restore, timeout=TIMEOUT).ok, "the second restore has failed")
    sandbox.start_restored(new)


def backup_without_checksum(sandbox: Sandbox) -> None:
    [member] = sandbox.filled("raftetcd")
    backup = sandbox.backup(member)
    backup.write_bytes(backup.read_bytes()[:-32])
    flag = _rejected_as_source(sandbox, "raftetcd", backup, "has no checksum").split()[-1]
    sandbox.restore_by(f"raftetcd snapshot restore {backup.name} {flag}", "raftetcd")


def bumped_revision(sandbox: Sandbox) -> None:
    """The new revision survives a restart, and a further backup before any write."""
    backup = sandbox.backup(sandbox.filled("raftetcd")[0])
    revision = KEYS + 1
    for name, bump in (("two", 1_000_000_000), ("three", 0), ("four", 1)):
        sandbox.close()
        member = sandbox.member("raftetcd", name, name)
        restore = _restore(sandbox, "raftetcd", backup, member)
        sandbox.rejected([*restore, "--bump-revision=1"], "give both flags", sandbox.folder)
        too_large = [*restore, "--mark-compacted", f"--bump-revision={2**63 - 1}"]
        sandbox.rejected(too_large, "give a smaller number", sandbox.folder)
        sandbox.shell("", *restore, f"--bump-revision={bump}", f"--mark-compacted={bump > 0}")
        revision += bump
        sandbox.start_restored(member)
        sandbox.close()
        members.begin([member])
        get = f"ETCDCTL_ENDPOINTS={member.client} etcdctl get k0 -w fields --rev"
        require(
            f'"Revision" : {revision}\n' in sandbox.shell(f"{get} {revision}"), "wrong revision"
        )
        sandbox.shell(f"{get} {revision - 1} 2>&1 | grep 'has been compacted'")
        backup = sandbox.backup(member)


def _restored_cluster(sandbox: Sandbox, program: str, backup: Path, run: str) -> list[Member]:
    cluster = [sandbox.member(program, name, f"{name}.{run}", NAMES[:3]) for name in NAMES[:3]]
    for member in cluster:
        printed = process.run(_restore(sandbox, program, backup, member), timeout=TIMEOUT).output
        require("another --initial-cluster-token" in printed, f"no warning in {printed!r}")
    return cluster


def _await_publication(cluster: list[Member]) -> None:
    def knows_all(member: Member) -> bool:
        return sum("clientURLs" in each for each in member.send_request("/members") or []) == len(
            cluster
        )

    wait_until(lambda: all(map(knows_all, cluster)), "all members have published their URLs")


def two_restores(sandbox: Sandbox, program: str) -> None:
    backup = sandbox.backup(sandbox.filled(program)[0])
    sandbox.close()
    first, second = (
        _restored_cluster(sandbox, program, backup, run) for run in ("first", "second")
    )
    sandbox.start_restored(*first)
    _await_publication(first)
    put(first[2], "k0", "value0")  # this write also saves the commit index of the publications
    first[0].end(signal.SIGKILL)
    start = [*second[0].command, *JOINS]
    sandbox.rejected(start, "was restored again", second[0].folder)
    members.begin(first)  # a restart is not a conflict
    sandbox.close()
    sandbox.start_restored(*second[:2])
    _await_publication(second[:2])
    put(second[0], "k0", "value0")
    sandbox.rejected(first[2].command, "remove the member and add it again", first[2].folder)
    sandbox.start_restored(second[2])  # nor is a late first start
    _await_publication(second)
    replacing.replace(second[2], second[2].folder, second[:2])
    require_keys(second[2])


def new_name_and_address(sandbox: Sandbox, program: str) -> None:
    """The container of the only member is recreated twice, each time after a very short run."""
    [old] = sandbox.filled(program)
    for name in ("two", "three"):
        sandbox.close()
        member = sandbox.member(program, name, old.folder.name)
        sandbox.rejected(member.command, f"start it once with {FORCE}", old.folder)
        member.command.append(FORCE)
        members.begin([member])
        sandbox.close()
        member.command.remove(FORCE)
        members.begin([member])
        require_keys(member)


def one_member_restored(sandbox: Sandbox, program: str) -> None:
    """The first advice must not lead to a second cluster beside the running one."""
    one, two, three = sandbox.filled(program, size=3)
    _await_publication([one, two, three])  # only then do the peers know that `three` has run
    backup = sandbox.backup(one)
    three.end(signal.SIGKILL)
    alone = sandbox.member(program, "four", three.folder.name)
    same_url = sandbox.member(program, "three", three.folder.name)
    for flags in (alone.command[1:], same_url.command[1:], three.command[1:]):
        three.folder.rename(sandbox.folder / f"aside{len(list(sandbox.folder.iterdir()))}")
        sandbox.shell(f"{program} snapshot restore", backup, *flags)
        message = sandbox.rejected(three.command, "belongs to another member", three.folder)
        first_advice = re.split("; only if", message)[0]
        is_safe = FORCE not in first_advice and "stop the members" not in first_advice
        require(is_safe and "replace the member" in first_advice, f"unsafe advice: {message}")
    replacing.replace(three, three.folder, [one, two])
    require_keys(three)


def _await_deletion_errors(member: Member, count: int) -> list[str]:
    def errors() -> list[str]:
        log = member.log.read_text(encoding="utf-8")
        return re.findall(r"ERROR .* has been deleted: .*", log)

    wait_until(lambda: len(errors()) >= count, f"{member.name} has reported the deletion")
    return errors()


def _require_rejected_put(sandbox: Sandbox, member: Member) -> None:
    kv = f"-X PUT -d lost {member.client}/kv/k0"
    etcd = f"""-d '{{"key": "azA="}}' {member.client}/v3/kv/put"""
    response = sandbox.shell(f"curl -s {kv if is_raftkv(member) else etcd}")
    require("this member rejects writes" in response, f"a put has returned {response!r}")


def deleted_data(sandbox: Sandbox, program: str) -> None:
    """The only member loses its files for a while, and then its whole directory."""
    [member] = sandbox.filled(program)
    aside = sandbox.folder / "aside"
    aside.mkdir()
    for file in list(member.folder.iterdir()):
        file.rename(aside / file.name)
    _await_deletion_errors(member, 1)
    _require_rejected_put(sandbox, member)
    for file in list(aside.iterdir()):
        file.rename(member.folder / file.name)
    put(member, f"k{KEYS}", f"value{KEYS}")  # retries until the next check

    reported = len(_await_deletion_errors(member, 1))
    shutil.rmtree(member.folder)
    error = _await_deletion_errors(member, reported + 1)[-1]
    _require_rejected_put(sandbox, member)
    require_keys(member)
    sandbox.shell(suggested(error))
    member.end(signal.SIGKILL)
    sandbox.restore_by(f"{program} snapshot restore rescue", program, KEYS + 1)


def deleted_data_of_a_majority(sandbox: Sandbox, program: str) -> None:
    """Two members lose their directory and their files, and keep replicating the third's writes."""
    intact, *both = sandbox.filled(program, "--snapshot-count", "5", size=3)
    for member in both:
        member.send(signal.SIGSTOP)  # it may still be creating and purging snapshots
    shutil.rmtree(both[0].folder)
    replacing.empty(both[1].folder)
    for member in both:
        member.send(signal.SIGCONT)
    errors = [_await_deletion_errors(member, 1)[0] for member in both]
    for _ in range(70):  # more than a segment, and several snapshots
        put(intact, "filler", "x" * 1_000_000)
    put(intact, f"k{KEYS}", f"value{KEYS}")
    for member, error in zip(both, errors, strict=True):
        _require_rejected_put(sandbox, member)
        require_keys(member, KEYS + 1)
        sandbox.shell(suggested(error))
        sandbox.restore_by(f"{program} snapshot restore rescue", program, KEYS + 1)
        (sandbox.folder / "rescue").unlink()


def deleted_witness_data(sandbox: Sandbox) -> None:
    witness = sandbox.member("raftwitness", "one", "witness")
    members.begin([witness])
    shutil.rmtree(witness.folder)
    error = _await_deletion_errors(witness, 1)[0]
    require("from another member" in error, f"a witness has no snapshot to save: {error}")


def new_peer_url(sandbox: Sandbox) -> None:
    one, _, three = sandbox.filled("raftetcd", size=3)
    three.end(signal.SIGTERM)
    url = sandbox.addresses["four"].peer
    three.command += ["--listen-peer-urls", url]
    update = suggested(sandbox.rejected(three.command, "update the URL", three.folder))
    require_keys(one)  # the other members have a leader
    sandbox.shell(update)
    members.begin([three])
    require_keys(three)


def help_texts(sandbox: Sandbox, program: str) -> None:
    for words, expected in (((), "Commands:"), (("status",), "hash"), (("restore",), "--data-dir")):
        message = sandbox.rejected(sandbox.snapshot(program, *words), "--help", sandbox.folder)
        text = sandbox.shell(suggested(message))
        require(f"Usage: {program} snapshot" in text and expected in text, f"bad help: {text}")
