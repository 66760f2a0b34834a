"""Runs etcd's test package tests/common against raftetcd, on the ports from 20000 on."""

import re
import tempfile
from collections.abc import Iterator
from pathlib import Path

from book.lab.api import go_tests

PACKAGE = "go.etcd.io/etcd/tests/v3/common"
# All tests except TestAuthority, which reads the log of Go's HTTP/2 library.
SERVED = (
    "TestKV(Put|Get|Delete|GetNoQuorum)",
    "TestKVGetStream",
    "TestTxn.*",
    "TestCompact",
    "TestVerifyHashKV.*",
    "TestAlarm.*",
    "TestDefragOnline",
    "TestEndpoint.*",
    "TestStatus",
    "TestWaitLeader.*",
    "TestMember.*",
    "TestLease.*",
    "TestWatch",
    "TestAuth[A-Z].*",
    "TestUser.*",
    "Test(Root)?Role.*",
    "Test.*With(No|Invalid|Root|User)Auth",
)


def run(raftetcd: Path, etcdctl: str, etcd: str) -> Iterator[tuple[str, dict[str, bool]]]:
    """Yields each pattern of SERVED with its cases. A pattern without tests counts as failed.

    The program `etcd` is installed as etcd-last-release, so the suite also runs its tests on mixed
    clusters in which real etcds are the minority or the majority."""
    program, package_dir = go_tests.built(PACKAGE)
    with tempfile.TemporaryDirectory(prefix="book-api-") as folder:
        Path(folder, "etcd").symlink_to(raftetcd)
        Path(folder, "etcd-last-release").symlink_to(etcd)
        Path(folder, "etcdctl").symlink_to(etcdctl)
        for tests in SERVED:
            log = program.with_name(re.sub(r"\W", "", tests) + ".log")
            found = go_tests.run(
                [str(program), "-bin-dir", folder], package_dir, tests, log, timeout=900
            )
            yield tests, found or {tests: False}
