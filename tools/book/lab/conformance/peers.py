"""Builds the programs that the conformance tests compare: Go programs around etcd's packages, and
our own `scenario`."""

import re
import shutil
from pathlib import Path

from book.common import process
from book.common.paths import BUILD, CACHE, ROOT, in_repository
from book.common.refusal import Refusal
from book.cpp import cmake, shared_build
from book.cpp.stage_trees import stage_tree
from book.lab.conformance.players import Program

GO = ROOT / "code" / "conformance"
PROGRAM = BUILD / "conformance" / "etcd"
ENV = {
    "GOFLAGS": "-mod=readonly",
    "GOTOOLCHAIN": "local",
    "GO111MODULE": "on",
    "GOCACHE": str(CACHE / "gocache"),
}
OFFLINE = re.compile(
    r"dial tcp|no such host|i/o timeout|connection refused|Bad Gateway|"
    r"module lookup disabled|TLS handshake|certificate"
)


class Absent(Exception):
    """A third-party program cannot be obtained on this machine. The message says why."""


def etcd() -> Program:
    """Builds the program that runs interaction tests on etcd's raft package."""
    return Program((built(GO, PROGRAM, "go.etcd.io/raft/v3"),))


def server_program(name: str) -> Path:
    """Builds one of the Go programs that use packages of etcd's server."""
    return built(GO / "etcd" / name, PROGRAM.with_name(name), "go.etcd.io/etcd/server/v3")


def built(source: Path, program: Path, module: str, versions: str = "", package: str = ".") -> Path:
    """Builds a Go program that depends on `module`, which Go downloads. The dependencies' versions
    come from go.mod in `source`, or from the file `versions` there."""
    if not shutil.which("go"):
        raise Absent("Go is not installed")
    chosen = [f"-modfile={versions}"] if versions else []
    build = ["go", "build", *chosen, "-o", str(program), package]
    done = process.run(build, cwd=source, env=ENV, timeout=900)
    if done.ok:
        return program
    if found := re.search(r"go\.mod requires go >= (\S+)", done.output):
        raise Absent(f"{module} needs Go {found[1]}")
    # These are the errors of Debian 12's Go 1.19, which the grading of projects installs.
    if re.search(r"invalid go version|is not in GOROOT|module requires Go", done.output):
        raise Absent(f"{module} needs a newer Go")
    if OFFLINE.search(done.output):
        raise Absent(f"the Go module {module} could not be downloaded")
    raise Refusal(f"{in_repository(source)} does not build:\n{done.tail(12)}")


def ours(progress: cmake.Tell | None = None) -> Program:
    """Builds the program `scenario` of the last stage."""
    return Program((shared_build.program(stage_tree(), "scenario", progress), "--rewrite"))
