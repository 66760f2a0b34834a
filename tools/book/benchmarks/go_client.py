"""The servers that are compared with each other, and the load generator that uses etcd's client."""

import json
import os
import re
from collections.abc import Callable
from dataclasses import dataclass
from pathlib import Path

from book.common import process, terminal
from book.common.refusal import Refusal
from book.lab.cluster import etcds, older
from book.lab.conformance import peers
from book.packing import packages

CURRENT_ETCD = "3.7"
OURS = "raftetcd"
RELEASES = {
    each[:8]: each
    for each in (older.SECOND, older.THIRD, older.COMMITS["1.7.0"], older.COMMITS["1.8.0"])
}
GO_REMEDY = "install a current Go, and let it reach a module proxy"


@dataclass(frozen=True)
class Programs:
    load: Path
    servers: dict[str, Path]  # by their names in a table; etcd is first, and OURS is last


def build_load() -> Path:
    try:
        target = peers.PROGRAM.with_name("load")
        return peers.built(etcds.CLIENTS, target, "go.etcd.io/etcd/client/v3", package="./load")
    except peers.Absent as reason:
        raise Refusal(f"etcd's client cannot be built: {reason}", GO_REMEDY) from None


def other_title(beside: str) -> str:
    """Returns the name in a table for the value of --beside, or raises a Refusal."""
    if beside in RELEASES:
        return f"{OURS} {beside}"
    if not (Path(beside).is_file() and os.access(beside, os.X_OK)):
        raise Refusal(
            f"--beside {beside} is neither a release nor an executable file",
            f"give the path of a raftetcd, or one of {', '.join(RELEASES)}",
        )
    label = re.sub(r"\s", "_", Path(beside).name).removeprefix(OURS).strip("-_")
    return f"{OURS} {label or 'other'}"


def build(beside: str | None = None) -> Programs:
    """Builds raftetcd as `./book package` does. `beside` is a release or another raftetcd."""
    with terminal.Step("Building etcd, its client and raftetcd") as step:
        load = build_load()
        try:
            etcd = Path(etcds.build_from_source(CURRENT_ETCD))
        except peers.Absent as reason:
            raise Refusal(f"etcd {CURRENT_ETCD} cannot be built: {reason}", GO_REMEDY) from None
        servers = {"etcd " + process.run([etcd, "--version"]).output.split()[2]: etcd}
        if beside in RELEASES:
            other = packages.released_program(RELEASES[beside], OURS, step.at)
            servers[other_title(beside)] = other
        elif beside is not None:
            servers[other_title(beside)] = Path(beside).absolute()
        return Programs(load, servers | {OURS: packages.program(OURS, step.at)})


def run(
    load: Path, *arguments: str, on_ready: Callable[[], None] = lambda: None
) -> dict[str, float]:
    """Runs one command of the load generator and returns its figures. A closed loop calls
    `on_ready` when its clients have connected."""
    done = process.run(
        [load, *arguments],
        timeout=900,
        on_line=lambda line: on_ready() if line == "ready" else None,
    )
    if not done.ok:
        reason = "it did not finish in time" if done.timed_out else done.tail(1)
        raise Refusal(
            f"the load generator failed: {reason.removeprefix('load: ')}",
            "fix the server, or retry on a less busy machine",
        )
    figures: dict[str, float] = json.loads(done.output.splitlines()[-1])
    return figures
