"""Virtual disks that can lose power or become full.

Each disk is an ext4 image on a loop device. The kernel can shut it down at once, which discards all
data that was not fsynced. The disks are mounted in a private mount namespace, because a sandbox
created meanwhile would copy the mounts, and a disk that is still mounted elsewhere cannot be
remounted after a power cut.
"""

import fcntl
import os
import signal
import struct
import subprocess
import time
from contextlib import suppress
from pathlib import Path

from book.common import process
from book.common.refusal import Refusal

SHUTDOWN = 0x8004587D  # EXT4_IOC_SHUTDOWN, linux/fs/ext4/ext4.h
NO_LOG_FLUSH = 2  # EXT4_GOING_FLAGS_NOLOGFLUSH: do not flush the journal first
SIZE = "2G"  # the nominal size; the image is a sparse file
FILLER = "filler"  # the file that uses up the free space
TIMEOUT_SECONDS = 10.0


def _run(*command: str | Path) -> str:
    done = process.run(command, timeout=60)
    if not done.ok:
        raise Refusal(f"`{' '.join(map(str, command))}` failed: {done.tail(1)}", "run it as root")
    return done.output.strip()


class Disks:
    """The disks of one cluster, and the mount namespace that contains them."""

    def __init__(self) -> None:
        # A mount namespace exists only as long as a process is in it.
        self._namespace_process = subprocess.Popen(
            ["unshare", "--mount", "--propagation", "private", "sh", "-c", "echo; exec cat"],
            stdin=subprocess.PIPE,
            stdout=subprocess.PIPE,
        )
        assert self._namespace_process.stdout is not None
        if not self._namespace_process.stdout.readline():
            raise Refusal("cannot create a mount namespace", "run power cuts as root")
        self._proc = Path("/proc") / str(self._namespace_process.pid)
        self.inside = ("nsenter", f"--mount={self._proc}/ns/mnt")  # a command prefix
        self._files: dict[Path, Path] = {}

    def add(self, folder: Path) -> None:
        """Creates a disk and mounts it at `folder`."""
        file = folder.with_suffix(".disk")
        folder.mkdir(parents=True)
        _run("truncate", "-s", SIZE, file)
        _run("mkfs.ext4", "-q", "-F", file)
        self._files[folder] = file
        self._mount(folder)
        _run(*self.inside, "rmdir", folder / "lost+found")

    def _mount(self, folder: Path) -> None:
        _run(*self.inside, "mount", "-o", "loop", self._files[folder], folder)

    def outside_path(self, folder: Path) -> Path:
        """Returns the path by which a process outside the namespace reaches `folder`."""
        return self._proc / "root" / folder.relative_to("/")

    def fill(self, folder: Path, left: int) -> None:
        """Leaves only `left` bytes free. Does nothing to a disk that has lost power."""
        with suppress(OSError), (self.outside_path(folder) / FILLER).open("wb") as filler:
            stats = os.fstatvfs(filler.fileno())
            os.posix_fallocate(filler.fileno(), 0, stats.f_bfree * stats.f_frsize - left)

    def free_space(self, folder: Path) -> None:
        (self.outside_path(folder) / FILLER).unlink(missing_ok=True)

    def cut(self, folder: Path) -> None:
        """Simulates a power cut: every later read or write fails."""
        descriptor = os.open(self.outside_path(folder), os.O_RDONLY)
        try:
            fcntl.ioctl(descriptor, SHUTDOWN, struct.pack("I", NO_LOG_FLUSH))
        finally:
            os.close(descriptor)

    def restore(self, folder: Path) -> None:
        """Remounts the disk, which replays its journal. The member must have exited."""
        _run(*self.inside, "umount", folder)
        end = time.monotonic() + TIMEOUT_SECONDS
        while _run("losetup", "-j", self._files[folder]):
            if time.monotonic() > end:
                raise Refusal(f"{self._files[folder]} is still in use", "see losetup -a")
            time.sleep(0.01)
        self._mount(folder)
        self.free_space(folder)  # the power cut may have undone the filler's deletion

    def remove(self) -> None:
        """Kills the namespace's last process, which unmounts all disks."""
        self._namespace_process.send_signal(signal.SIGKILL)
        self._namespace_process.wait()
