"""The failures that the page "Recovering etcd" repairs.

Each scenario makes numbered writes, causes a failure, lets the operator follow the page, and
compares the writes that survive with what the page promises.
"""

import re
import shutil
import time
from collections.abc import Callable
from pathlib import Path

from book.lab.remedies.etcd_operator import Operator
from book.lab.remedies.remedy_sandbox import fingerprint, require, wait_until
from book.lab.remedies.services import QUOTA_BYTES, Cluster, Layout, Service

Scenario = Callable[[Cluster, Operator], None]
# Widens the 100 ms in which a write is only in the WAL, so that a crash always falls within them.
SLOW_BACKEND = {"backend-batch-interval": "1h"}
OLD_DATABASE = "failed to find database snapshot file"


def expect_writes(cluster: Cluster, last: int) -> None:
    """Checks that every member is a voter with exactly the writes 1 to `last`, also after a crash,
    and that it has kept its quota and its disks."""
    for member in cluster.members:
        member.crash()
        member.start()
        found = re.findall(r"^value-(\d+)$", cluster.ctl(member, "get", "--prefix", "key-"), re.M)
        require(
            list(map(int, found)) == list(range(1, last + 1)),
            f"{member.name} has the writes {found} instead of 1 to {last}",
        )
        listed = cluster.ctl(member, "member", "list")
        voters = re.findall(r"started, (\w+), .*, false$", listed, re.M)
        require(sorted(voters) == [m.name for m in cluster.members], f"the members are\n{listed}")
        quotas = set(re.findall(r'"quota-backend-bytes":(\d+)', member.log.read_text()))
        require(quotas == {str(QUOTA_BYTES)}, f"{member.name} has run with the quotas {quotas}")
        for directory in filter(None, (member.data, member.wal)):
            require(directory.is_symlink() == member.layout.has_links, f"{directory} was replaced")


def expect_kept(member: Service) -> None:
    """Checks that the member's old database file and WAL were set aside."""
    for pattern in ("old-*/**/snap/db", "old-*/**/*.wal"):
        require(list(member.data.glob(pattern)), f"{member.name} has not kept {pattern}")


def damage_wal(member: Service) -> None:
    member.stop()
    with member.segment.open("r+b") as file:
        file.seek(file.read(1 << 20).index(b"value-1"))
        file.write(b"damaged")
    member.run_until("walpb: crc mismatch")


def save_backup(cluster: Cluster, member: Service) -> Path:
    file = cluster.folder / f"backup-{cluster.written}.db"
    cluster.ctl(member, "snapshot", "save", file)
    return file


def replacing_keeps_every_write(cluster: Cluster, operator: Operator) -> None:
    for number, damaged in enumerate(cluster.members):
        cluster.write(damaged)
        damage_wal(damaged)
        damaged.start()  # the service fails again and again
        operator.replace(damaged, cluster.members[number - 1])
        expect_kept(damaged)
    expect_writes(cluster, 15)


def replacing_ends_an_empty_second_cluster(cluster: Cluster, operator: Operator) -> None:
    emptied, good, _ = cluster.members
    cluster.write(emptied)
    emptied.crash()
    cluster.lose_disks(emptied)
    emptied.start()
    cluster.ctl(emptied, "put", "key-999", "value-999")
    listed = cluster.ctl(emptied, "member", "list")
    require(good.address.peer not in listed, "the list hides the fault")
    operator.replace(emptied, good, has_diverged=True)
    expect_writes(cluster, 5)


def undoing_a_forced_start_keeps_the_others_writes(cluster: Cluster, operator: Operator) -> None:
    first, second, forced = cluster.members
    cluster.write(forced)
    forced.stop()
    cluster.write(first)
    forced.restart({"force-new-cluster": "true"})
    for member in (first, second):
        member.await_line("permanently removed")
    cluster.ctl(forced, "put", "key-999", "value-999")
    forced.stop()
    forced.configure()
    operator.replace(forced, first, has_diverged=True)  # the others' services have restarted them
    expect_writes(cluster, 10)


def forcing_drops_a_write_not_known_to_be_committed(cluster: Cluster, operator: Operator) -> None:
    lost, survivor, behind = cluster.members
    cluster.write(behind)
    behind.stop()
    survivor.restart(SLOW_BACKEND)
    cluster_id = cluster.status(survivor, "ClusterID")
    cluster.write(lost)
    survivor.crash()
    lost.crash()
    require(b"value-10" in survivor.segment.read_bytes(), "the survivor lacks write 10")
    cluster.lose_disks(lost)
    survivor.run_until("is starting a new election")
    survivor.start()  # without a quorum, a restarted member serves no client
    require(not operator.attempt(survivor, "running").timed_out, "saving a backup hangs")
    survivor.stop()
    require(operator.revision(behind) < operator.revision(survivor), "the wrong member survives")
    operator.force(survivor)
    expect_kept(survivor)
    require(cluster.status(survivor, "ClusterID") == cluster_id, "the cluster ID has changed")
    for member in (lost, behind):
        operator.add(member)
    expect_writes(cluster, 9)


def put_database_ahead_of_wal(cluster: Cluster, operator: Operator) -> None:
    """Leaves only the first member, whose database file has 10 writes and whose WAL has 5.

    A crash has that result if a follower has applied entries that it has not saved yet. That moment
    is too short to hit, so this function puts an earlier copy of the WAL back."""
    survivor, lost = cluster.members
    cluster.write(survivor)
    survivor.stop()
    earlier = survivor.segment.read_bytes()
    survivor.start()
    cluster.write(survivor)
    survivor.stop()
    survivor.segment.write_bytes(earlier)
    lost.crash()
    cluster.lose_disks(lost)
    operator.run(survivor, "copy")


def a_survivor_that_refuses_to_be_forced_can_be_restored(
    cluster: Cluster, operator: Operator
) -> None:
    survivor, lost = cluster.members
    put_database_ahead_of_wal(cluster, operator)
    survivor.run_until("exceeds the last WAL entry index", operator.settings("force"))
    operator.restore(survivor)
    operator.add(lost)
    expect_writes(cluster, 10)


def a_survivor_that_panics_when_forced_can_be_restored(
    cluster: Cluster, operator: Operator
) -> None:
    survivor, lost = cluster.members
    put_database_ahead_of_wal(cluster, operator)
    survivor.run_until("is out of range", operator.settings("force"))
    survivor.run_until("failed to read WAL, cannot be repaired")  # even without the setting
    operator.restore(survivor)
    operator.add(lost)
    expect_writes(cluster, 10)


def a_learner_cannot_be_forced_but_can_be_restored(cluster: Cluster, operator: Operator) -> None:
    voter, learner = cluster.members
    cluster.write(voter)
    cluster.ctl(voter, "member", "remove", f"{cluster.status(learner, 'MemberID'):x}")
    learner.stop()
    cluster.lose_disks(learner)
    operator.repeat(learner, "add")
    learner.restart({"initial-cluster-state": "existing"})
    cluster.write(voter)
    revision = cluster.status(voter, "Revision")
    wait_until(lambda: cluster.status(learner, "Revision") == revision, "the learner catches up")
    voter.crash()
    operator.run(learner, "running")
    require(list(cluster.folder.glob(f"{learner.name}-*.db")), "no backup was saved")
    learner.stop()
    require(operator.revision(learner) == revision, "the database file is behind")
    learner.run_until("removed all voters", operator.settings("force"))
    operator.restore(learner)
    operator.add(voter)
    expect_writes(cluster, 10)


def the_database_file_has_every_write_after_a_stop(cluster: Cluster, operator: Operator) -> None:
    (member,) = cluster.members
    cluster.write(member)
    cluster_id = cluster.status(member, "ClusterID")
    damage_wal(member)
    operator.restore(member)
    require(cluster.status(member, "ClusterID") != cluster_id, "the cluster ID is the same")
    expect_kept(member)
    expect_writes(cluster, 5)


def the_database_file_lacks_the_last_batch_of_a_crash(cluster: Cluster, operator: Operator) -> None:
    (member,) = cluster.members
    cluster.write(member)
    member.restart(SLOW_BACKEND)
    cluster.write(member)
    member.crash()
    damage_wal(member)
    operator.restore(member)
    expect_writes(cluster, 5)


def a_complete_wal_rebuilds_the_database_file(cluster: Cluster, operator: Operator) -> None:
    (member,) = cluster.members
    cluster.write(member)
    member.crash()
    member.database.write_bytes(b"damaged" * 10_000)
    member.run_until("failed to open database")
    operator.run(member, "rebuild")
    operator.start(member)
    require(list(member.data.glob("old-*.db")), "the damaged file was not kept")
    expect_writes(cluster, 5)


def an_outdated_database_file_can_be_restored(cluster: Cluster, operator: Operator) -> None:
    (member,) = cluster.members
    cluster.write(member)
    member.stop()
    outdated = member.database.read_bytes()
    member.restart({"snapshot-count": "2"})
    cluster.write(member)
    member.await_line("saved snapshot")
    member.stop()
    member.database.write_bytes(outdated)
    member.run_until(OLD_DATABASE)
    require(operator.revision(member) == 6, "the file does not have the first five writes")
    operator.run(member, "rebuild")
    member.run_until(OLD_DATABASE)
    require(not operator.attempt(member, "restore", "backup").ok, "an empty file was restored")
    operator.restore(member, next(member.data.glob("old-*.db")), no_hash=True)
    expect_writes(cluster, 5)


def a_backup_loses_later_writes_and_ends_old_watches(cluster: Cluster, operator: Operator) -> None:
    first, *others = cluster.members
    cluster.write(first)
    backup = save_backup(cluster, first)
    cluster.write(first)
    seen = cluster.status(first, "Revision")
    cluster.close()
    operator.restore(first, backup)
    expect_kept(first)
    watch = cluster.try_ctl(first, "watch", "--prefix", "key-", f"--rev={seen}")
    require("required revision has been compacted" in watch.output, "an old watch continues")
    for member in others:
        operator.add(member)
    expect_writes(cluster, 5)


def every_restore_raises_the_revision(cluster: Cluster, operator: Operator) -> None:
    (member,) = cluster.members
    cluster.write(member)
    backup = save_backup(cluster, member)
    for file in (backup, backup, None, backup):
        cluster.write(member)
        seen = cluster.status(member, "Revision")
        wait_until(lambda: time.time() > member.database.stat().st_mtime + 1, "a second is over")
        member.stop()
        operator.restore(member, file)
        require(cluster.status(member, "Revision") > seen, f"the revision is no longer over {seen}")
    expect_writes(cluster, 5)


def a_failed_step_leaves_the_data_in_place(cluster: Cluster, operator: Operator) -> None:
    (member,) = cluster.members
    cluster.write(member)
    backup = save_backup(cluster, member)
    cluster.write(member)
    member.stop()
    wrong_hash, without_etcdutl = cluster.folder / "wrong-hash.db", cluster.folder / "bin"
    wrong_hash.write_bytes(backup.read_bytes()[:-32] + bytes(32))
    without_etcdutl.mkdir()
    (without_etcdutl / "etcdctl").symlink_to(cluster.programs / "etcdctl")
    for name in ("chown", "date", "find", "flock", "grep", "ls", "mktemp", "mv", "rmdir", "true"):
        (without_etcdutl / name).symlink_to(shutil.which(name) or name)
    mistakes: list[tuple[str, str, str | Path]] = [
        ("check", "release", "3.4"),
        ("check", "PATH", without_etcdutl),
        ("check", "data", cluster.folder / "absent"),
        ("backup", "PATH", without_etcdutl),
        ("backup", "file", cluster.folder / "absent"),
        ("backup", "file", wrong_hash),
        ("backup", "file", member.database),
        ("backup", "owner", "no-such-user"),
        ("backup", "wal", cluster.folder / "absent"),
        ("rebuild", "wal", cluster.folder / "absent"),
    ]
    before = fingerprint(member.database), fingerprint(member.segment)
    for block, name, value in mistakes:
        values: dict[str, str | Path] = {"file": backup, "no_hash": "false", name: value}
        done = operator.attempt(member, block, **values)
        require(not done.ok and "ready\n" not in done.output, f"{block} accepts {name}={value}")
        is_intact = all(fingerprint(next(iter(each))) == each for each in before)
        require(is_intact, f"{block} changes the data with {name}={value}")
    operator.start(member)
    expect_writes(cluster, 10)


FLAGS, VARIABLES, FILE = Layout("flags"), Layout("variables"), Layout("file")
WAL_DIR, LINKS = Layout("variables", True), Layout("flags", True, True)
SCENARIOS: dict[Scenario, tuple[Layout, ...]] = {
    replacing_keeps_every_write: (FILE, WAL_DIR, LINKS),
    forcing_drops_a_write_not_known_to_be_committed: (FILE, WAL_DIR, FLAGS),
    a_backup_loses_later_writes_and_ends_old_watches: (Layout("file", True), VARIABLES, FLAGS),
    undoing_a_forced_start_keeps_the_others_writes: (FLAGS, VARIABLES, FILE),
    a_learner_cannot_be_forced_but_can_be_restored: (VARIABLES, FILE),
    a_survivor_that_refuses_to_be_forced_can_be_restored: (FILE, FLAGS),
    replacing_ends_an_empty_second_cluster: (FLAGS, VARIABLES, FILE),
    every_restore_raises_the_revision: (VARIABLES,),
    the_database_file_has_every_write_after_a_stop: (LINKS,),
    the_database_file_lacks_the_last_batch_of_a_crash: (FLAGS,),
    a_complete_wal_rebuilds_the_database_file: (FILE,),
    an_outdated_database_file_can_be_restored: (WAL_DIR,),
    a_failed_step_leaves_the_data_in_place: (LINKS,),
}
# These need etcds.FORCE_BUG_RELEASE.
FORCE_BUG_SCENARIOS: dict[Scenario, tuple[Layout, ...]] = {
    a_survivor_that_panics_when_forced_can_be_restored: (WAL_DIR, FLAGS),
}
