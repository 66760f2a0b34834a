"""The systems on which packages are tested: a folder of this machine, or a minimal Debian."""

import copy
import os
import shlex
import shutil
from collections.abc import Sequence
from pathlib import Path
from typing import Self

from book.common import process
from book.common.refusal import Refusal
from book.setup import apt, toolchain

Arguments = Sequence[str | Path]
SYSTEM_MOUNTS = (
    "-t proc proc proc",
    "--rbind /sys sys",
    "--rbind /dev dev",
    "-t tmpfs shm dev/shm",
)
LOGIN = {"HOME": "/root", "PATH": "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"}
DEBIAN_HOSTS = "127.0.0.1 localhost\n::1 localhost ip6-localhost ip6-loopback\n"
LOCAL_CERTIFICATES = Path("/usr/local/share/ca-certificates")
SYSTEM_CERTIFICATES = "/etc/ssl/certs/ca-certificates.crt"
# The programs of conda-forge have their own list of certificates.
CERTIFICATE_SETTINGS = ("SSL_CERT_FILE", "PIP_CERT", "NODE_EXTRA_CA_CERTS")
MIRRORS = ("BOOK_ETCD_REPOSITORY", "BOOK_RAFT_REPOSITORY")  # addresses or local directories
PASSED_ON = (*apt.PROXY_SETTINGS, "npm_config_registry", "BOOK_ETCD_SOURCE", *MIRRORS)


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

    def commit_all(self, folder: Path) -> None:
        """Turns a folder into a git repository with one commit on the branch `main`."""
        git = ("git", "-C", folder, "-c", "user.name=book", "-c", "user.email=book@localhost")
        self.run(*git, "init", "-b", "main")
        self.run(*git, "add", ".")
        self.run(*git, "commit", "--no-gpg-sign", "-qm", "Book")

    def install_packages(self, packages: str) -> None:
        """Installs Debian packages, separated by spaces. This machine already has them."""

    def install(self, deb: Path) -> Path:
        """Installs a .deb, and returns the prefix that contains its bin/."""
        self.run("dpkg-deb", "-x", deb, self.home / "installed")
        return self.home / "installed" / "usr"

    def remove(self) -> None:
        shutil.rmtree(self.home / "installed")


class MinimalDebian(LocalMachine):
    """A minimal Debian 12 in a chroot, whose mounts end with each command. It shares only the
    network and its settings with this machine: the hosts file, proxies, local certificates and
    mirrors. If this machine has micromamba, that copy replaces the download of toolchain.sh."""

    namespaces: tuple[str, ...] = ("unshare", "--mount")
    start = 'exec chroot . "$@"'

    def __init__(self, folder: Path) -> None:
        self.root, self.home = folder, Path("/root")
        self._mounts = [*SYSTEM_MOUNTS]
        self._variables = {name: os.environ[name] for name in PASSED_ON if name in os.environ}
        debootstrap = ["debootstrap", "--variant=minbase", "bookworm", str(folder)]
        _require_success(process.run([*self.namespaces, *debootstrap], timeout=1800))
        hosts = Path("/etc/hosts")
        self.local_path(hosts).write_text(DEBIAN_HOSTS + hosts.read_text("utf-8"), "utf-8")
        if any(LOCAL_CERTIFICATES.glob("**/*.crt")):  # a proxy or a mirror may need them
            shutil.copytree(LOCAL_CERTIFICATES, self.local_path(LOCAL_CERTIFICATES))
            self._variables |= dict.fromkeys(CERTIFICATE_SETTINGS, SYSTEM_CERTIFICATES)
        if micromamba := shutil.which("micromamba"):
            self.local_path(toolchain.PREFIX).mkdir()
            shutil.copy(micromamba, self.local_path(toolchain.PREFIX))
        for name in MIRRORS:
            if (mirror := Path(os.environ.get(name) or "/dev/null")).is_dir():
                self._variables[name] = f"/mnt/{name}"
                self.local_path(Path("/mnt", name)).mkdir()
                self._mounts.append(f"--bind -r {shlex.quote(str(mirror.resolve()))} mnt/{name}")
                with self.local_path(Path("/etc/gitconfig")).open("a", encoding="utf-8") as config:
                    config.write(f"[safe]\ndirectory = /mnt/{name}\n")
        self.run("apt-get", "update")

    def command(self, args: Arguments) -> list[str]:
        mounts = "".join(f"mount {mount}; " for mount in self._mounts)
        # bubblewrap works only if the root is a mount point.
        script = f'set -e; mount --bind "$0" "$0"; cd "$0"; {mounts}{self.start}'
        variables = [f"{name}={value}" for name, value in (LOGIN | self._variables).items()]
        clean = ["env", "-i", "--default-signal=INT", *variables]
        return [*self.namespaces, "sh", "-c", script, str(self.root), *clean, *map(str, args)]

    def copy(self, folder: Path) -> Self:
        """Returns an independent system with the same files."""
        _require_success(process.run(["cp", "-a", "--reflink=auto", self.root, folder]))
        other = copy.copy(self)
        other.root = folder
        return other

    def install_packages(self, packages: str) -> None:
        self.run(*apt.QUIETLY, "apt-get", *apt.INSTALL, *packages.split())

    def install(self, deb: Path) -> Path:
        self.install_packages(str(deb))
        return Path("/usr")

    def remove(self) -> None:
        self.run("apt-get", "purge", "--autoremove", "-y", "raft-step-by-step")


class IsolatedDebian(MinimalDebian):
    """A minimal Debian 12 that can run ./book. Its processes also end with each command."""

    namespaces = ("unshare", "--mount", "--pid", "--fork", "--kill-child")
    # The shell remains process 1, so that it reaps orphans. Ctrl-C is for the command alone.
    start = 'trap : INT; chroot . "$@"; exit'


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
