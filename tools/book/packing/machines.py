"""Where packages are tried: in a folder of this machine, or in a Debian that has nothing."""

from __future__ import annotations

import os
import shutil
from collections.abc import Sequence
from pathlib import Path

from book.common import process
from book.common.refusal import Refusal
from book.setup import apt

Words = Sequence[str | Path]


class Here:
    """It has what the tests need already, and a .deb is unpacked, not installed."""

    def __init__(self, folder: Path) -> None:
        self.root, self.home = Path("/"), folder

    def seen(self, path: Path) -> Path:
        """A path of that machine, from this one."""
        return self.root / path.relative_to("/")

    def command(self, words: Words) -> list[str]:
        return [str(word) for word in words]

    def run(self, *words: str | Path) -> str:
        done = process.run(self.command(words), timeout=1800)
        if not done.ok:
            raise Refusal(f"$ {' '.join(map(str, words))}\n{done.tail(25)}")
        return done.output

    def bring(self, source: Path) -> Path:
        there = self.home / source.name
        if source.is_dir():
            shutil.copytree(source, self.seen(there), dirs_exist_ok=True)
        else:
            shutil.copy(source, self.seen(there))
        return there

    def get(self, packages: str) -> None:
        """Those of Debian's that a page names."""

    def install(self, deb: Path) -> Path:
        """The folder above its bin/."""
        self.run("dpkg-deb", "-x", deb, self.home / "installed")
        return self.home / "installed" / "usr"

    def remove(self) -> None:
        shutil.rmtree(self.home / "installed")


class Bare(Here):
    """A Debian 12 of the smallest kind."""

    def __init__(self, folder: Path) -> None:
        self.root, self.home = folder, Path("/root")
        _went(process.run(["debootstrap", "--variant=minbase", "bookworm", folder], timeout=1800))
        self.run("apt-get", "update")

    def command(self, words: Words) -> list[str]:
        return ["chroot", str(self.root), *apt.QUIETLY, *super().command(words)]

    def get(self, packages: str) -> None:
        self.run("apt-get", *apt.INSTALL, *packages.split())

    def install(self, deb: Path) -> Path:
        self.get(str(deb))
        return Path("/usr")

    def remove(self) -> None:
        self.run("apt-get", "purge", "--autoremove", "-y", "raft-step-by-step")


def must_allow_a_bare_one() -> None:
    if os.geteuid() != 0:
        raise Refusal(
            "creating a minimal Debian system requires root", "run it with sudo, or without --try"
        )


def _went(done: process.Done) -> None:
    if not done.ok:
        raise Refusal(
            f"could not create a minimal Debian system:\n{done.tail(10)}", "fix the errors above"
        )
