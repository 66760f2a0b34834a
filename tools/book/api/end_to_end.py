"""Runs etcd's test package tests/common against raftetcd, and builds etcd's other test packages.

The tests use the ports from 20000 on. e2e.py runs the package tests/e2e.
"""

from __future__ import annotations

import re
import shutil
import tempfile
from collections.abc import Iterator
from pathlib import Path

from book.cluster import etcds
from book.common import process
from book.common.refusal import Refusal
from book.conformance import peers

PACKAGE = "go.etcd.io/etcd/tests/v3/common"
# All that need no users, but TestAuthority, which reads the log of Go's HTTP/2.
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
)
VERDICT = re.compile(r"^\s*--- (PASS|FAIL): (\S+)", re.MULTILINE)


def cases(output: str) -> dict[str, bool]:
    """Whether each has passed. A test that has subtests is no case, and a skipped one is none."""
    found = {name: verdict == "PASS" for verdict, name in VERDICT.findall(output)}
    parents = {name[:at] for name in found for at, letter in enumerate(name) if letter == "/"}
    return {name: passed for name, passed in found.items() if name not in parents}


def _go(*words: str | Path) -> str:
    if not shutil.which("go"):
        raise Refusal("etcd's tests are written in Go", "install Go")
    done = process.run(["go", *words], cwd=etcds.CLIENTS, env=peers.ENV, timeout=1800)
    if not done.ok:
        raise Refusal(f"etcd's tests do not build:\n{done.tail(8)}")
    return done.output.strip()


def built(package: str) -> tuple[Path, str]:
    """The program of a package's tests, and the folder to run it in: its certificates lie there."""
    program = peers.PROGRAM.with_name(package.rpartition("/")[2] + ".test")
    _go("test", "-tags", "e2e", "-c", "-vet=off", "-o", program, package)
    return program, _go("list", "-f", "{{.Dir}}", package).splitlines()[-1]


def run(raftetcd: Path, etcdctl: str) -> Iterator[tuple[str, dict[str, bool]]]:
    """The cases of each row of SERVED. A row has a process of its own: a test that panics takes
    the others along."""
    program, home = built(PACKAGE)
    with tempfile.TemporaryDirectory(prefix="book-api-") as folder:
        Path(folder, "etcd").symlink_to(raftetcd)
        Path(folder, "etcdctl").symlink_to(etcdctl)
        for tests in SERVED:
            flags = ["-bin-dir", folder, "-test.v", "-test.run", f"^{tests}$"]
            done = process.run([program, *flags], cwd=home, timeout=900)
            program.with_name(re.sub(r"\W", "", tests) + ".log").write_text(done.output, "utf-8")
            found = cases(done.output)
            is_explained = done.ok or not all(found.values())
            yield tests, found if found and is_explained else found | {tests: False}
