"""Tests third-party client libraries against three raftetcd members. Each library is downloaded
from its package registry and driven by a small test program."""

import shutil
import sys
import tempfile
from collections.abc import Callable, Iterator
from dataclasses import dataclass, field
from functools import partial
from pathlib import Path
from urllib.parse import urlsplit

from book.common import process
from book.common.paths import BUILD
from book.common.refusal import Refusal
from book.lab.api.running import planned, running
from book.lab.conformance import peers

SOURCES = peers.GO / "libraries"
BUILD_DIR = BUILD / "conformance" / "libraries"
SUCCESS = "all is well"  # printed by a test program that has passed


@dataclass(frozen=True)
class TestProgram:
    """A test program, which takes a host and a port as its arguments."""

    command: list[str | Path]
    env: dict[str, str] = field(default_factory=dict)


def _fetch(wanted: Path, command: list[str | Path]) -> None:
    """Installs the packages that the file `wanted` lists, unless the file is unchanged since the
    last installation. Raises peers.Absent on failure."""
    stamp = BUILD_DIR / f"{wanted.name}.fetched"
    if stamp.exists() and stamp.read_bytes() == wanted.read_bytes():
        return
    BUILD_DIR.mkdir(parents=True, exist_ok=True)
    shutil.copy(wanted, BUILD_DIR)
    done = process.run(command, cwd=BUILD_DIR, timeout=600)
    if not done.ok:
        raise peers.Absent(done.tail(1))
    shutil.copy(wanted, stamp)


def _python(script: str) -> TestProgram:
    wanted, venv = SOURCES / "requirements.txt", BUILD_DIR / "venv"
    if not venv.exists():
        process.run([sys.executable, "-m", "venv", venv], timeout=300)
    _fetch(wanted, [venv / "bin" / "pip", "install", "--quiet", "--retries", "1", "-r", wanted])
    return TestProgram([venv / "bin" / "python", SOURCES / script])


def _node() -> TestProgram:
    try:
        install: list[str | Path] = ["npm", "install", "--ignore-scripts", "--no-audit"]
    except Refusal as refusal:
        raise peers.Absent(str(refusal)) from None
    _fetch(SOURCES / "package.json", install)
    return TestProgram(
        ["node", SOURCES / "with_etcd3.cjs"], {"NODE_PATH": str(BUILD_DIR / "node_modules")}
    )


def _kubernetes() -> TestProgram:
    binary = peers.PROGRAM.with_name("kubernetes")
    return TestProgram([peers.built(peers.GO / "kubernetes", binary, "k8s.io/apiserver")])


QUICK_TO_FETCH: dict[str, Callable[[], TestProgram]] = {
    "Python's etcd3": partial(_python, "with_etcd3.py"),
    "Patroni": partial(_python, "with_patroni.py"),
    "Node's etcd3": _node,
}
# Kubernetes' storage package takes minutes to compile.
ALL = QUICK_TO_FETCH | {"Kubernetes' storage": _kubernetes}


def differences(program: TestProgram, raftetcd: Path) -> Iterator[str]:
    with tempfile.TemporaryDirectory(prefix="book-api-") as folder:
        cluster = planned(raftetcd, Path(folder), count=3)
        with running(cluster):
            url = urlsplit(cluster[-1].client)
            command = [*program.command, str(url.hostname), str(url.port)]
            done = process.run(command, env=program.env, timeout=180)
    if not done.ok or SUCCESS not in done.output:
        yield done.tail(8)
