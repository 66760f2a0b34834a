"""Builds and runs etcd's Go test packages, and reads their results."""

import re
import shutil
from collections.abc import Sequence
from pathlib import Path

from book.common import process
from book.common.refusal import Refusal
from book.lab.cluster import etcds
from book.lab.conformance import peers

RESULT = re.compile(r"^\s*--- (PASS|FAIL): (\S+)", re.MULTILINE)


def cases(output: str) -> dict[str, bool]:
    """Returns whether each case passed. Skipped tests and the parents of subtests are omitted."""
    found = {name: result == "PASS" for result, name in RESULT.findall(output)}
    parents = {name[:at] for name in found for at, character in enumerate(name) if character == "/"}
    return {name: passed for name, passed in found.items() if name not in parents}


def _go(*words: str | Path) -> str:
    if not shutil.which("go"):
        raise Refusal("etcd's tests are written in Go", "install Go")
    done = process.run(["go", *words], cwd=etcds.CLIENTS, env=peers.ENV, timeout=1800)
    if not done.ok:
        raise Refusal(f"etcd's tests do not build:\n{done.tail(8)}")
    return done.output.strip()


def built(package: str) -> tuple[Path, str]:
    """Builds a package's test binary. Returns the binary and the package's directory, in which the
    tests must run to find their certificates."""
    program = peers.PROGRAM.with_name(package.rpartition("/")[2] + ".test")
    _go("test", "-tags", "e2e", "-c", "-vet=off", "-o", program, package)
    return program, _go("list", "-f", "{{.Dir}}", package).splitlines()[-1]


def run(
    command: Sequence[str], package_dir: str, tests: str, log: Path, timeout: int
) -> dict[str, bool]:
    """Runs the tests that match the pattern `tests`, and returns whether each case passed.

    Each call starts a process, because a test that panics ends all tests of its process. If the
    process fails although no case did, the pattern itself is reported as a failed case."""
    done = process.run(
        [*command, "-test.v", "-test.run", f"^{tests}$"], cwd=package_dir, timeout=timeout
    )
    log.write_text(done.output, encoding="utf-8")
    found = cases(done.output)
    return found if done.ok or not all(found.values()) else found | {tests: False}
