"""Downloads etcd's two repositories at the pinned commits, once for all clones of a user."""

from __future__ import annotations

import os
import re
import shutil
import tempfile
from pathlib import Path

from book.common import process
from book.common.paths import CACHE
from book.common.refusal import Refusal
from book.common.terminal import warn
from weave.etcd.links import PINNED

TIMEOUT_SECONDS = 120
MODE = "BOOK_ETCD_SOURCE"


class Unavailable(Exception):
    """The source cannot be read on this machine. The message gives the reason."""


def mode() -> str:
    """Returns whether the site shows the source: `optional`, `required` or `off`."""
    value = os.environ.get(MODE, "").strip().lower() or "optional"
    if value not in ("optional", "required", "off"):
        raise Refusal(f"{MODE} cannot be {value!r}", "set it to optional, required or off")
    return value


def for_site() -> dict[str, str]:
    """Returns the checkouts that a site build shows: both or none. Downloads nothing."""
    found = {key: str(_directory(key)) for key in PINNED if _directory(key).is_dir()}
    return found if mode() != "off" and len(found) == len(PINNED) else {}


def download_for_site() -> None:
    """Downloads what `for_site` lacks. A failure is a warning, unless the source is required."""
    if mode() == "off":
        return
    try:
        pinned()
    except Unavailable as reason:
        remedy = f"set {_setting('etcd')} and {_setting('raft')} to mirrors or local clones"
        if mode() == "required":
            raise Refusal(f"the pages need etcd's source, but {reason}", remedy) from None
        warn(f"links to etcd's source lead to GitHub, because {reason} — {remedy}")


def pinned() -> dict[str, Path]:
    """Returns the directory of each repository by its key in PINNED, after downloading it."""
    try:
        return {key: checkout(_address(key), PINNED[key].commit, _directory(key)) for key in PINNED}
    except OSError as error:
        raise Unavailable(f"the download cannot be stored ({error})") from None


def _setting(key: str) -> str:
    return f"BOOK_{key.upper()}_REPOSITORY"


def _address(key: str) -> str:
    """Returns a URL, or the absolute path of a local clone, because git runs elsewhere."""
    address = os.environ.get(_setting(key), "").strip() or PINNED[key].url
    local = Path(os.path.expanduser(address))  # noqa: PTH111  (Path raises for an unknown user)
    return str(local.resolve()) if local.exists() else address


def _directory(key: str) -> Path:
    return CACHE / "etcd-source" / PINNED[key].commit


def checkout(url: str, commit: str, directory: Path) -> Path:
    """Fetches one commit into `directory`, which appears only when it is complete."""
    if directory.is_dir():
        return directory
    if not shutil.which("git"):
        raise Unavailable("git is not installed")
    directory.parent.mkdir(parents=True, exist_ok=True)
    with tempfile.TemporaryDirectory(dir=directory.parent) as scratch:
        work = Path(scratch) / "work"
        work.mkdir()
        for arguments in (
            ("init", "--quiet"),
            ("fetch", "--quiet", "--depth=1", "--", url, commit),
            ("checkout", "--quiet", commit),
        ):
            environment = {"GIT_TERMINAL_PROMPT": "0"}
            done = process.run(
                ["git", *arguments], cwd=work, env=environment, timeout=TIMEOUT_SECONDS
            )
            if not done.ok:
                without_password = re.sub(r"//[^/]*@", "//", url)
                raise Unavailable(f"git cannot fetch {commit[:7]} from {without_password}")
        if not directory.is_dir():  # another clone may have finished first
            work.rename(directory)
    return directory
