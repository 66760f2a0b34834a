"""Tests a real Kubernetes control plane on raftetcd with a killed leader, rolling restarts, and a
restore from a backup."""

import shutil
import signal
from collections.abc import Callable, Iterator
from contextlib import ExitStack, closing, contextmanager, suppress
from dataclasses import dataclass, field
from pathlib import Path

from book.cluster import members
from book.common import process
from book.common.refusal import Refusal
from book.lab.kubernetes import invariants, workload
from book.lab.kubernetes.binaries import Binaries
from book.lab.kubernetes.control_plane import (
    CORE,
    DEPLOYMENT,
    DEPLOYMENTS,
    UNCACHED_CONFIGMAPS,
    WEB,
    ControlPlane,
)
from book.lab.kubernetes.store import (
    SIZE,
    SLOW_TIMERS,
    TIMEOUT_SECONDS,
    Store,
    wait_for,
    without_etcd_variables,
)

WRITES = 2000
# A request in flight during a leadership transfer can fail with either store. If raftetcd has more
# failed requests than etcd after one rolling restart, both clusters repeat the restart, and the
# totals are compared.
MAX_RESTART_ROUNDS = 3
WRITES_BETWEEN_RESTARTS = 20
REVISION_BUMP = 1_000_000
SECRETS = f"{CORE}/secrets"  # unlike the workload's ConfigMaps, they are in the watch cache


@dataclass(frozen=True)
class Programs:
    kubernetes: Binaries
    raftetcd: Path
    etcd: Path
    etcdctl: str


@dataclass
class Report:
    notes: list[str] = field(default_factory=list)
    problems: list[str] = field(default_factory=list)


@dataclass(frozen=True)
class Cluster:
    store: Store
    plane: ControlPlane
    writers: workload.Writers

    def wait_for(self, condition: Callable[[], object], description: str) -> None:
        wait_for(condition, description, [self.plane.apiserver])

    def await_writes(self, more: int) -> None:
        """Waits for `more` acknowledged writes. The time limit applies to each write, so that a
        slow machine cannot fail the run."""
        acknowledged = self.writers.acknowledged
        goal = len(acknowledged) + more
        while (count := len(acknowledged)) < goal:
            self.wait_for(lambda: len(acknowledged) > count, "an acknowledged write")

    def scale(self, replicas: int) -> None:
        """Scales the Deployment, to check that the controllers and the scheduler still work."""
        with closing(self.plane.connect()) as api:
            patch = {"spec": {"replicas": replicas}}
            self.wait_for(lambda: api.request("PATCH", WEB, patch).ok, "the Deployment's update")
        self.plane.await_pods(replicas)


@contextmanager
def _cluster(kubernetes: Binaries, program: Path, folder: Path) -> Iterator[Cluster]:
    apiserver_port, *ports = members.free_ports(1 + SIZE)
    # The small snapshot count makes the members take snapshots and restart from them.
    store = Store(program, folder, ports, *SLOW_TIMERS, "--snapshot-count=500")
    # Without compaction and cache, only the store can be the cause of a watch that cannot resume.
    flags = ("--etcd-compaction-interval=0", UNCACHED_CONFIGMAPS)
    plane = ControlPlane(kubernetes, store, folder, apiserver_port, *flags)
    with ExitStack() as stack:
        stack.callback(store.kill)
        stack.callback(plane.kill)
        store.start()
        plane.start_apiserver()
        yield Cluster(store, plane, workload.Writers(plane))


def run(programs: Programs, folder: Path, writes: int = WRITES) -> Report:
    """Runs all scenarios and returns the report. The logs of all processes stay in `folder`."""
    report = Report()
    try:
        with _cluster(programs.kubernetes, programs.raftetcd, folder / "raftetcd") as ours:
            ours.plane.start_controllers()
            ours.plane.request("POST", DEPLOYMENTS, DEPLOYMENT)
            watcher = workload.Watcher(ours.plane)
            _kill_leader(ours, writes, report)
            ours.scale(3)
            with _cluster(programs.kubernetes, programs.etcd, folder / "etcd") as etcd:
                _compare_restarts(ours, etcd, report)
            ours.scale(4)
            _compare_with_list(ours, watcher, report)
            _back_up_and_restore(ours, watcher, programs, report)
            ours.scale(5)
            report.problems += [crash for member in ours.store.members for crash in member.crashes]
    except Refusal as refusal:
        report.problems.append(str(refusal))
    return report


def _kill_leader(cluster: Cluster, writes: int, report: Report) -> None:
    third = -(-writes // 3)
    with cluster.writers.running():
        cluster.await_writes(third)
        leader, _ = cluster.store.await_leader()
        leader.end(signal.SIGKILL)
        cluster.await_writes(third)
        cluster.store.start()
        cluster.await_writes(third)
    report.notes.append(
        f"killed leader: {len(cluster.writers.acknowledged)} writes acknowledged, "
        f"{len(cluster.writers.failures)} failed"
    )


def _stop(member: members.Member) -> None:
    member.send(signal.SIGTERM)
    wait_for(lambda: not member.is_up, f"{member.name} to stop after SIGTERM")
    member.wait()


def _rolling_restart(cluster: Cluster) -> list[str]:
    """Returns the failed requests. The leader goes last, so leadership moves once in each store."""
    earlier = len(cluster.writers.failures)
    leader, _ = cluster.store.await_leader()
    with cluster.writers.running():
        for member in sorted(cluster.store.members, key=lambda member: member is leader):
            cluster.await_writes(WRITES_BETWEEN_RESTARTS)
            _stop(member)
            cluster.store.start()
        cluster.await_writes(WRITES_BETWEEN_RESTARTS)
    return cluster.writers.failures[earlier:]


def _compare_restarts(ours: Cluster, etcd: Cluster, report: Report) -> None:
    our_failures: list[str] = []
    etcd_failures: list[str] = []
    for number in range(1, MAX_RESTART_ROUNDS + 1):
        our_failures += _rolling_restart(ours)
        etcd_failures += _rolling_restart(etcd)
        report.notes.append(
            f"failed requests up to rolling restart {number}: {len(our_failures)} with raftetcd, "
            f"{len(etcd_failures)} with etcd"
        )
        if not (problems := list(invariants.worse_restart(our_failures, etcd_failures))):
            break
    report.notes += [f"  raftetcd: {failure}" for failure in our_failures]
    report.notes += [f"  etcd: {failure}" for failure in etcd_failures]
    report.problems += problems


def _compare_with_list(cluster: Cluster, watcher: workload.Watcher, report: Report) -> None:
    objects, acknowledged = workload.listed(cluster.plane), cluster.writers.acknowledged
    newest = max((version.revision for version in objects.values()), default=0)
    with suppress(Refusal):  # `lost_events` reports the missing events
        cluster.wait_for(lambda: watcher.error or watcher.revision >= newest, "the last event")
    if watcher.error:
        report.problems.append("the watch could not be resumed, although nothing was compacted")
    report.problems += invariants.lost_writes(acknowledged, objects)
    report.problems += invariants.lost_events(acknowledged, watcher.events, objects)
    report.notes.append(
        f"in total: {len(acknowledged)} writes acknowledged, {len(watcher.events)} events, "
        f"{len(objects)} objects"
    )


def _back_up_and_restore(
    cluster: Cluster, watcher: workload.Watcher, programs: Programs, report: Report
) -> None:
    """Restores a backup while the control plane runs, with caches that are ahead of the backup."""
    plane, saved = cluster.plane, workload.listed(cluster.plane)
    backup = _save(cluster.store, programs.etcdctl)
    with cluster.writers.running():
        cluster.await_writes(WRITES_BETWEEN_RESTARTS)
    secret = plane.request("POST", SECRETS, {"metadata": {"name": "after-the-backup"}})
    with closing(plane.connect()) as api:

        def cached_secrets() -> int | None:
            response = api.request("GET", f"{SECRETS}?resourceVersion=0")
            return len(response.body["items"]) if response.ok else None

        cluster.wait_for(lambda: cached_secrets() == 1, "the Secret to reach the watch cache")
        _restore(cluster.store, programs.raftetcd, backup)
        cluster.wait_for(lambda: api.request("GET", workload.SELECTED).ok, "a list")
        restored = workload.listed(plane)
        report.problems += invariants.differences(
            "the backup and the restored store", saved, restored
        )
        cluster.wait_for(lambda: cached_secrets() == 0, "the watch cache to notice the restore")
    with suppress(Refusal):  # `unnoticed_restore` reports the timeout
        cluster.wait_for(lambda: watcher.error, "the end of the watch")
    written = plane.request("POST", SECRETS, {"metadata": {"name": "after-the-restore"}})
    before, after = (int(each["metadata"]["resourceVersion"]) for each in (secret, written))
    report.problems += invariants.unnoticed_restore(before, after, watcher.error)
    report.notes.append(f"restore: {len(restored)} objects, from revision {before} to {after}")


def _run(*command: str | Path) -> None:
    done = process.run([*without_etcd_variables(), *command], timeout=TIMEOUT_SECONDS)
    if not done.ok:
        raise Refusal(f"{Path(command[0]).name} failed: {done.tail(2)}")


def _save(store: Store, etcdctl: str) -> Path:
    member, identity = store.await_leader()[0], store.client_identity
    backup = member.folder.with_name("backup.db")
    _run(
        *(etcdctl, f"--endpoints={member.client}", f"--cacert={identity.ca}"),
        *(f"--cert={identity.cert}", f"--key={identity.key}", "snapshot", "save", str(backup)),
    )
    return backup


def _restore(store: Store, raftetcd: Path, backup: Path) -> None:
    """Replaces every member's directory, and starts the members with unchanged flags."""
    store.kill()
    cluster = ",".join(f"{member.name}={member.peer}" for member in store.members)
    for member in store.members:
        shutil.rmtree(member.folder)
        _run(
            *(str(raftetcd), "snapshot", "restore", str(backup), f"--name={member.name}"),
            *(f"--data-dir={member.folder}", f"--initial-cluster={cluster}"),
            f"--initial-advertise-peer-urls={member.peer}",
            *(f"--bump-revision={REVISION_BUMP}", "--mark-compacted"),
        )
    store.start()
