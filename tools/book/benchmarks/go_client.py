"""The servers that are compared with each other, and the load generator that uses etcd's client."""

from __future__ import annotations

import json
from dataclasses import dataclass
from pathlib import Path

from book.common import process, terminal
from book.common.refusal import Refusal
from book.lab.cluster import etcds, members
from book.lab.conformance import peers

CURRENT_ETCD = "3.7"
ROUNDS = 3  # each server runs once per round, and the median counts
GO_REMEDY = "install a current Go, and let it reach a module proxy"


@dataclass(frozen=True)
class Programs:
    load: Path
    etcd: Path
    raftetcd: Path


def build_load() -> Path:
    try:
        target = peers.PROGRAM.with_name("load")
        return peers.built(etcds.CLIENTS, target, "go.etcd.io/etcd/client/v3", package="./load")
    except peers.Absent as reason:
        raise Refusal(f"etcd's client cannot be built: {reason}", GO_REMEDY) from None


def build() -> Programs:
    with terminal.Step("Building etcd, its client and raftetcd") as step:
        load = build_load()
        try:
            etcd = Path(etcds.build_from_source(CURRENT_ETCD))
        except peers.Absent as reason:
            raise Refusal(f"etcd {CURRENT_ETCD} cannot be built: {reason}", GO_REMEDY) from None
        return Programs(load, etcd, members.program("raftetcd", step.at))


def run(load: Path, *arguments: str) -> dict[str, float]:
    """Runs one command of the load generator and returns its figures."""
    done = process.run([load, *arguments], timeout=900)
    if not done.ok:
        raise Refusal(f"`load {arguments[0]}` failed: {done.tail(2)}")
    figures: dict[str, float] = json.loads(done.output.splitlines()[-1])
    return figures


def title(server: Path) -> str:
    """The name of a server in a table, such as "etcd 3.7.4"."""
    if server.name == "raftetcd":
        return server.name
    return "etcd " + process.run([server, "--version"]).output.split()[2]
