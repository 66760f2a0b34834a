"""Obtains the system's or Debian's etcd, and configures members with the flags that etcd needs."""

import shutil
from collections.abc import Sequence
from pathlib import Path

from book.cluster import members
from book.common import process
from book.common.paths import BUILD
from weave import locks

PACKAGES = ("etcd-server", "etcd-client")
UNPACKED = BUILD / "conformance" / "debian"


def programs() -> tuple[str, str] | None:
    """Returns the paths of etcd and etcdctl. If they are not installed, unpacks Debian's packages
    into the build folder, because installing them would start a server."""
    if installed := _programs_in(None):
        return installed
    folder = str(UNPACKED / "usr" / "bin")
    # Checks run in parallel, and a program cannot be started while it is being unpacked.
    with locks.exclusive(UNPACKED.with_suffix(".lock")):
        if not _programs_in(folder) and shutil.which("apt-get"):
            _unpack()
        return _programs_in(folder)


def _programs_in(path: str | None) -> tuple[str, str] | None:
    etcd, etcdctl = (shutil.which(name, path=path) for name in ("etcd", "etcdctl"))
    return (etcd, etcdctl) if etcd and etcdctl else None


def _unpack() -> None:
    """Unpacks into a temporary folder first, so that an interruption leaves no partial program."""
    partial = UNPACKED.with_suffix(".partial")
    for folder in (partial, UNPACKED):
        shutil.rmtree(folder, ignore_errors=True)
    partial.mkdir(parents=True)
    process.run(["apt-get", "download", *PACKAGES], cwd=partial, timeout=120)
    if all(process.run(["dpkg-deb", "-x", deb, partial]).ok for deb in partial.glob("*.deb")):
        partial.rename(UNPACKED)


def of(
    etcd: Path,
    addresses: Sequence[members.Address],
    folder: Path,
    *flags: str,
    names: Sequence[str] = (),
) -> list[members.Member]:
    """Configures members like `members.of`, and adds the advertised URLs, which etcd requires."""
    found = members.of(etcd, addresses, folder, *flags, names=names)
    for member in found:
        member.command += ["--advertise-client-urls", member.client]
        member.command += ["--initial-advertise-peer-urls", member.peer]
    return found
