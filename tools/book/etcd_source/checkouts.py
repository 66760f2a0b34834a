"""Downloads etcd's two repositories at the pinned commits, once for all clones of a user."""

from __future__ import annotations

import tempfile
from pathlib import Path

from book.common import process
from book.common.paths import CACHE
from weave.etcd.links import PINNED

TIMEOUT_SECONDS = 120


class Unavailable(Exception):
    """The source cannot be read on this machine. The message gives the reason."""


def pinned() -> dict[str, Path]:
    """The directory of each repository, by its key in PINNED."""
    return {
        key: checkout(f"https://github.com/{name}", commit, CACHE / "etcd-source" / commit)
        for key, (name, commit) in PINNED.items()
    }


def checkout(url: str, commit: str, directory: Path) -> Path:
    """Fetches one commit into `directory`, which appears only when it is complete."""
    if directory.is_dir():
        return directory
    directory.parent.mkdir(parents=True, exist_ok=True)
    with tempfile.TemporaryDirectory(dir=directory.parent) as scratch:
        work = Path(scratch) / "work"
        work.mkdir()
        for arguments in (
            ("init", "--quiet"),
            ("fetch", "--quiet", "--depth=1", url, commit),
            ("checkout", "--quiet", "FETCH_HEAD"),
        ):
            environment = {"GIT_TERMINAL_PROMPT": "0"}
            done = process.run(
                ["git", *arguments], cwd=work, env=environment, timeout=TIMEOUT_SECONDS
            )
            if not done.ok:
                raise Unavailable(f"git cannot fetch {commit[:7]} from {url}")
        if not directory.is_dir():  # another clone may have finished first
            work.rename(directory)
    return directory
