"""Checks raftetcd as the store of Kubernetes: with kubeadm's flags, and with a real control
plane."""

import shutil
from pathlib import Path

from book.checks import code, python_tests
from book.checks.outcome import Context, Outcome
from book.common import terminal
from book.common.paths import BUILD, in_repository
from book.lab.cluster import etcds
from book.lab.conformance import peers
from book.lab.kubernetes import binaries, trial

ETCD = "3.6"  # the version that kubeadm 1.34 installs
LOGS = BUILD / "test" / "kubernetes"


def kubeadm_check(_: Context) -> Outcome:
    return python_tests.kubeadm_tests(code.unoptimised_program("raftetcd"))


def control_plane_check(_: Context) -> Outcome:
    """Writes and watches ConfigMaps while the leader is killed, all members restart, and a backup
    is restored. The restarts may fail no more requests than with etcd. A leadership transfer can
    fail a request with either store, so they are repeated up to twice, and the totals decide."""
    try:
        etcd, etcdctl = Path(etcds.build_from_source(ETCD)), etcds.tool("etcdctl")
        kubernetes = binaries.ensure(terminal.Quiet)
    except peers.Absent as reason:
        return Outcome(skipped=f"there is no etcd {ETCD} to compare with: {reason}")
    except binaries.Unavailable as reason:
        return Outcome(skipped=str(reason))
    shutil.rmtree(LOGS, ignore_errors=True)
    report = trial.run(trial.Programs(kubernetes, code.program("raftetcd"), etcd, etcdctl), LOGS)
    if not report.problems:
        shutil.rmtree(LOGS)
        return Outcome(1, 0, "\n".join(report.notes))
    lines = [*report.notes, *report.problems, f"the processes' logs are in {in_repository(LOGS)}"]
    return Outcome(0, len(report.problems), "\n".join(lines))
