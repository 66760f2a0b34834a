"""The systems on which packages are tested: a folder of this machine, or a minimal Debian."""

from __future__ import annotations

import os
import shutil
from collections.abc import Sequence
from pathlib import Path

from book.common import process
from book.common.refusal import Refusal
from book.setup import apt

Arguments = Sequence[str | Path]


class LocalMachine:
    """A folder of this machine, which already has the dependencies. A .deb is only unpacked."""

    def __init__(self, folder: Path) -> None:
        self.root, self.home = Path("/"), folder

    def local_path(self, path: Path) -> Path:
        """Converts a path on the test system to a path on this machine."""
        return self.root / path.relative_to("/")

    def command(self, args: Arguments) -> list[str]:
        return [str(arg) for arg in args]

    def run(self, *args: str | Path) -> str:
        done = process.run(self.command(args), timeout=1800)
        if not done.ok:
            raise Refusal(f"$ {' '.join(map(str, args))}\n{done.tail(25)}")
        return done.output

    def copy_in(self, source: Path) -> Path:
        target = self.home / source.name
        if source.is_dir():
            shutil.copytree(source, self.local_path(target), dirs_exist_ok=True)
        else:
            shutil.copy(source, self.local_path(target))
        return target

    def install_packages(self, packages: str) -> None:
        """Installs Debian packages, separated by spaces. This machine already has them."""

    def install(self, deb: Path) -> Path:
        """Installs a .deb, and returns the prefix that contains its bin/."""
        self.run("dpkg-deb", "-x", deb, self.home / "installed")
        return self.home / "installed" / "usr"

    def remove(self) -> None:
        shutil.rmtree(self.home / "installed")


class MinimalDebian(LocalMachine):
    """A minimal Debian 12 in a chroot."""

    def __init__(self, folder: Path) -> None:
        self.root, self.home = folder, Path("/root")
        _require_success(
            process.run(["debootstrap", "--variant=minbase", "bookworm", folder], timeout=1800)
        )
        self.run("apt-get", "update")

    def command(self, args: Arguments) -> list[str]:
        return ["chroot", str(self.root), *apt.QUIETLY, *super().command(args)]

    def install_packages(self, packages: str) -> None:
        self.run("apt-get", *apt.INSTALL, *packages.split())

    def install(self, deb: Path) -> Path:
        self.install_packages(str(deb))
        return Path("/usr")

    def remove(self) -> None:
        self.run("apt-get", "purge", "--autoremove", "-y", "raft-step-by-step")


def require_root() -> None:
    if os.geteuid() != 0:
        raise Refusal(
            "creating a minimal Debian system requires root", "run it with sudo, or without --try"
        )


def _require_success(done: process.Done) -> None:
    if not done.ok:
        raise Refusal(
            f"could not create a minimal Debian system:\n{done.tail(10)}", "fix the errors above"
        )
