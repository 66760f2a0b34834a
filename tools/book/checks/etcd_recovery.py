"""Runs the procedures of the page "Recovering etcd" on stock etcd, for the check `etcd-stack`.

Each scenario makes numbered writes, causes a failure, runs the page's named blocks as printed, and
compares the writes that survive with what the page promises. Only the page's settings are replaced.
"""

from __future__ import annotations

import os
import re
import shlex
import signal
import subprocess
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from functools import partial
from pathlib import Path

from book.checks.outcome import Outcome, broken, combined
from book.common import polling, process
from book.common.paths import ROOT
from book.common.refusal import Refusal
from book.lab.cluster import etcds, members
from book.lab.cluster.members import Member
from weave.pages import rst

PAGE = "docs/recovering-etcd.rst"
TIMEOUT_SECONDS = 120
# Widens the 100 ms in which a write is only in the WAL, so that a crash always falls within them.
SLOW_BACKEND = "--backend-batch-interval=1h"


def blocks() -> dict[str, str]:
    """Returns the page's commands by the last word of their names."""
    return {
        block.options.get("name", f"line {block.line}").split("-")[-1]: "\n".join(block.content)
        for block in rst.read(ROOT / PAGE, ROOT).directives
        if block.name == "code-block"
    }


def expect(condition: object, problem: str) -> None:
    if not condition:
        raise Refusal(problem)


def wait_until(condition: Callable[[], object], description: str) -> None:
    polling.until(condition, f"until {description}", TIMEOUT_SECONDS, "see the logs")


class Cluster:
    """A scratch cluster, and an operator who has the page."""

    def __init__(self, programs: Path, folder: Path, size: int, separate_wal: bool) -> None:
        self.programs, self.folder = programs, folder
        self.members = etcds.of(programs / "etcd", members.free_addresses(size), folder)
        self.wals = {m.name: f"{m.folder}-wal" if separate_wal else "" for m in self.members}
        for member in self.members:
            member.command += ["--wal-dir", self.wals[member.name]]
        self.backup = folder / "backup.db"
        self.written = 0
        self.used: set[str] = set()
        self.shells: list[subprocess.Popen[bytes]] = []
        self.started: dict[str, tuple[subprocess.Popen[bytes], int]] = {}

    def run(self, block: str, member: Member, good: Member | None = None) -> str:
        """Runs a block of the page in a new shell of `member`, and returns its output."""
        status, output = self.attempt(block, member, good or member)
        expect(status == 0, f"the block {block} failed on {member.name}:\n{output[-2000:]}")
        return output

    def attempt(self, block: str, member: Member, good: Member) -> tuple[int, str]:
        page = blocks()
        self.used |= {"settings", "functions", block}
        settings = {
            "PATH": f"{self.programs}{os.pathsep}{os.environ['PATH']}",
            "name": member.name,
            "data": member.folder,
            "wal": self.wals[member.name],
            "peer": member.peer,
            "client": member.client,
            "good": good.client,
            "backup": self.backup,
        }
        script = [
            page["settings"],
            *(f"{name}={shlex.quote(str(value))}" for name, value in settings.items()),
            # Each of these variables makes a program fail unless the page's commands hide it.
            f'export ETCD_CONFIG_FILE="$data.absent" ETCDCTL_ENDPOINTS={good.client}',
            page["functions"],
            page[block],
            'echo "finished: $? ${!:-0}"; wait',
        ]
        log = self.folder / f"shell-{len(self.shells)}.txt"
        shell = process.beside(["bash", "-c", "\n".join(script)], log)
        self.shells.append(shell)
        finished = re.compile(r"finished: (\d+) (\d+)\n")
        wait_until(lambda: shell.poll() is not None or finished.search(log.read_text()), block)
        found = finished.search(output := log.read_text())
        if found and found[2] != "0":
            self.started[member.name] = shell, int(found[2])
        return (int(found[1]) if found else 1), output

    def stop(self, *which: Member, how: signal.Signals = signal.SIGTERM) -> None:
        """Stops members, whether the page or the scenario has started them."""
        for member in which:
            member.end(how)
            if member.name in self.started:
                shell, pid = self.started.pop(member.name)
                if shell.poll() is None:
                    os.kill(pid, how)
                shell.wait()

    def close(self) -> None:
        self.stop(*self.members, how=signal.SIGKILL)
        for shell in self.shells:
            if shell.poll() is None:
                with suppress(ProcessLookupError):
                    os.killpg(shell.pid, signal.SIGKILL)
            shell.wait()
            process.live.discard(shell)

    def try_ctl(self, member: Member, *words: str | Path) -> process.Done:
        command = ["env", "-i", self.programs / "etcdctl", "--endpoints", member.client]
        return process.run([*command, *words], timeout=TIMEOUT_SECONDS)

    def ctl(self, member: Member, *words: str | Path) -> str:
        """Repeats a command of etcdctl until it succeeds, and returns its output."""
        results: list[process.Done] = []

        def succeeds() -> bool:
            results.append(self.try_ctl(member, *words))
            return results[-1].ok

        wait_until(succeeds, f"{member.name} answers {words[0]}")
        return results[-1].output

    def status(self, member: Member, name: str) -> int:
        return field(self.ctl(member, "endpoint", "status", "-w", "fields"), name)

    def write(self, member: Member, count: int = 5) -> None:
        """Makes the next numbered writes, and waits until each is acknowledged."""
        for self.written in range(self.written + 1, self.written + count + 1):
            self.ctl(member, "put", f"key-{self.written:03}", f"value-{self.written}")

    def expect_writes(self, last: int, *which: Member) -> None:
        """Checks that the members are the voters, and have exactly the writes 1 to `last`, also
        after each has been restarted with its usual flags."""
        for member in which:
            self.stop(member)
            member.start()
            found = re.findall(r"^value-(\d+)$", self.ctl(member, "get", "--prefix", "key-"), re.M)
            expect(
                list(map(int, found)) == list(range(1, last + 1)),
                f"{member.name} has the writes {found} instead of 1 to {last}",
            )
            listed = self.ctl(member, "member", "list")
            voters = re.findall(r"started, (\w+), .*, false$", listed, re.M)
            expect(sorted(voters) == [m.name for m in which], f"the members are\n{listed}")

    def segment(self, member: Member) -> Path:
        return min(Path(self.wals[member.name] or member.folder / "member/wal").glob("*.wal"))

    def damage_wal(self, member: Member) -> None:
        self.stop(member)
        with self.segment(member).open("r+b") as file:
            file.seek(file.read(1 << 20).index(b"value-1"))
            file.write(b"damaged")
        self.start_until(member, "walpb: crc mismatch")

    def start_until(self, member: Member, line: str, *flags: str) -> None:
        """Starts a member with its usual flags, and stops it when it has logged `line`."""
        member.log.unlink()
        member.start(*flags)
        wait_until(lambda: line in member.log.read_text(), f"{member.name} logs {line}")
        self.stop(member)

    def expect_kept(self, member: Member) -> None:
        """Checks that the member's old database file and WAL were set aside."""
        old = f"{member.name}.old-*"
        wal = f"{old}/wal" if self.wals[member.name] else f"{old}/member/wal"
        for pattern in (f"{old}/member/snap/db", f"{wal}/*.wal"):
            expect(list(self.folder.glob(pattern)), f"the page has not kept {pattern}")


def field(output: str, name: str) -> int:
    """Returns a number from the output format `fields`."""
    found = re.search(rf'"{name}" : (\d+)', output)
    if not found:
        raise Refusal(f"{name} is missing from\n{output}")
    return int(found[1])


def replace(cluster: Cluster, member: Member, good: Member) -> None:
    cluster.ctl(good, "member", "list")  # waits for an election
    for block in ("quorum", "remove", "add"):
        cluster.run(block, member, good)
    cluster.expect_kept(member)


def replacing_keeps_every_write(cluster: Cluster) -> None:
    good, _, damaged = cluster.members
    cluster.write(damaged)
    cluster.damage_wal(damaged)
    cluster.write(good)
    replace(cluster, damaged, good)
    cluster.expect_writes(10, *cluster.members)


def undoing_a_forced_start_keeps_the_writes_of_the_others(cluster: Cluster) -> None:
    first, second, forced = cluster.members
    cluster.write(forced)
    cluster.stop(forced)
    cluster.write(first)
    forced.start("--force-new-cluster")
    for member in (first, second):
        wait_until(partial(has_exited, member), f"{member.name} stops")
        expect("permanently removed" in member.log.read_text(), f"{member.name} was not removed")
    cluster.ctl(forced, "put", "key-999", "value-999")
    cluster.stop(forced)
    first.start()
    second.start()
    replace(cluster, forced, first)
    cluster.expect_writes(10, *cluster.members)


def has_exited(member: Member) -> bool:
    return not member.is_up


def forcing_drops_a_write_that_is_not_known_to_be_committed(cluster: Cluster) -> None:
    lost, survivor, behind = cluster.members
    cluster.write(behind)
    cluster.stop(behind)
    cluster.stop(survivor)
    survivor.start(SLOW_BACKEND)
    cluster_id = cluster.status(survivor, "ClusterID")
    cluster.write(lost)
    cluster.stop(survivor, lost, how=signal.SIGKILL)
    expect(b"value-10" in cluster.segment(survivor).read_bytes(), "the survivor lacks write 10")
    lost.folder.rename(cluster.folder / "lost-disk")
    cluster.start_until(survivor, "is starting a new election")
    revisions = [field(cluster.run("stopped", m), "Revision") for m in (behind, survivor)]
    expect(revisions[0] < revisions[1], f"the revisions {revisions} choose the wrong survivor")
    cluster.expect_kept(survivor)
    cluster.run("force", survivor)
    expect("discarding uncommitted WAL" in survivor.log.read_text(), "etcd discarded nothing")
    expect(cluster.status(survivor, "ClusterID") == cluster_id, "the cluster ID has changed")
    for member in (lost, behind):
        cluster.run("add", member, survivor)
    cluster.expect_writes(9, *cluster.members)


def a_learner_cannot_be_forced_but_can_be_restored(cluster: Cluster) -> None:
    voter, learner = cluster.members
    cluster.write(voter)
    listed = re.findall(rf"(\w+), started, {learner.name},", cluster.ctl(learner, "member", "list"))
    cluster.ctl(voter, "member", "remove", *listed)
    cluster.stop(learner)
    learner.folder.rename(cluster.folder / "removed")
    cluster.ctl(voter, "member", "add", learner.name, "--learner", "--peer-urls", learner.peer)
    learner.start("--initial-cluster-state=existing")
    cluster.write(voter)
    revision = cluster.status(voter, "Revision")
    wait_until(lambda: cluster.status(learner, "Revision") == revision, "the learner catches up")
    cluster.stop(voter, how=signal.SIGKILL)
    output = cluster.run("running", learner)
    expect(field(output, "Revision") == revision and '"IsLearner" : true' in output, output)
    expect(list(cluster.folder.glob(f"{learner.name}-*.db")), "no snapshot was saved")
    cluster.stop(learner)
    expect(field(cluster.run("stopped", learner), "Revision") == revision, "the copy is behind")
    cluster.start_until(learner, "removed all voters", "--force-new-cluster")
    cluster.run("restore", learner)
    cluster.run("add", voter, learner)
    cluster.expect_writes(10, voter, learner)


def the_database_file_has_every_write_after_a_clean_stop(cluster: Cluster) -> None:
    (member,) = cluster.members
    cluster.write(member)
    cluster_id = cluster.status(member, "ClusterID")
    cluster.damage_wal(member)
    cluster.run("restore", member)
    expect(cluster.status(member, "ClusterID") != cluster_id, "the cluster ID is the same")
    cluster.expect_kept(member)
    cluster.expect_writes(5, member)


def the_database_file_lacks_the_last_batch_after_a_crash(cluster: Cluster) -> None:
    (member,) = cluster.members
    cluster.write(member)
    cluster.stop(member)
    member.start(SLOW_BACKEND)
    cluster.write(member)
    cluster.stop(member, how=signal.SIGKILL)
    cluster.damage_wal(member)
    cluster.run("restore", member)
    cluster.expect_writes(5, member)


def a_complete_wal_rebuilds_the_database_file(cluster: Cluster) -> None:
    (member,) = cluster.members
    cluster.write(member)
    cluster.stop(member, how=signal.SIGKILL)
    (member.folder / "member/snap/db").write_bytes(b"damaged" * 10_000)
    cluster.run("rebuild", member)
    cluster.expect_kept(member)
    cluster.expect_writes(5, member)


def a_backup_loses_later_writes_and_ends_old_watches(cluster: Cluster) -> None:
    first, *others = cluster.members
    cluster.write(first)
    cluster.ctl(first, "snapshot", "save", cluster.backup)
    cluster.write(first)
    seen = cluster.status(first, "Revision")
    cluster.stop(*cluster.members, how=signal.SIGKILL)
    cluster.run("backup", first)
    cluster.expect_kept(first)
    expect(cluster.status(first, "Revision") > seen, "the revision has decreased")
    watch = cluster.try_ctl(first, "watch", "--prefix", "key-", f"--rev={seen}")
    expect("required revision has been compacted" in watch.output, "an old watch continues")
    for member in others:
        cluster.run("add", member, first)
    cluster.expect_writes(5, *cluster.members)


# Each scenario has the size of its cluster, and whether the members have a separate --wal-dir.
SCENARIOS: dict[Callable[[Cluster], None], tuple[int, bool]] = {
    replacing_keeps_every_write: (3, True),
    undoing_a_forced_start_keeps_the_writes_of_the_others: (3, False),
    forcing_drops_a_write_that_is_not_known_to_be_committed: (3, True),
    a_learner_cannot_be_forced_but_can_be_restored: (2, False),
    the_database_file_has_every_write_after_a_clean_stop: (1, True),
    the_database_file_lacks_the_last_batch_after_a_crash: (1, False),
    a_complete_wal_rebuilds_the_database_file: (1, False),
    a_backup_loses_later_writes_and_ends_old_watches: (3, False),
}


def check(programs: Path) -> Outcome:
    """Runs all scenarios in the folder `programs`, which has etcd, etcdctl and etcdutl."""
    page = blocks()
    commands = "\n".join(text for name, text in page.items() if name != "settings")
    if "://" in commands or "--endpoints" not in page["functions"]:
        return broken(f"{PAGE}: the commands must take every address from the settings")
    used: set[str] = set()

    def play(scenario: Callable[[Cluster], None]) -> Outcome:
        cluster = Cluster(programs, programs / scenario.__name__, *SCENARIOS[scenario])
        try:
            for member in cluster.members:
                member.start()
            scenario(cluster)
        except Refusal as problem:
            return broken(f"{PAGE}: {scenario.__name__}: {problem}")
        finally:
            cluster.close()
            used.update(cluster.used)
        return Outcome(1, 0, f"passed: {scenario.__name__}")

    with ThreadPoolExecutor(4) as pool:  # the scenarios mostly wait for etcd's timers
        outcome = combined(pool.map(play, SCENARIOS))
    if outcome.ok and (unused := page.keys() - used):
        return broken(f"{PAGE}: no scenario runs the blocks {sorted(unused)}")
    return outcome
