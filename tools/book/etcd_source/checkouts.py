"""Downloads etcd's two repositories at the pinned commits, once for all clones of a user."""

import os
import re
import shutil
import tempfile
from collections.abc import Callable, Mapping
from pathlib import Path

from book.common import process
from book.common.paths import CACHE
from book.common.refusal import Refusal
from book.common.terminal import Step, warn
from weave.etcd.links import PINNED, Repository

TIMEOUT_SECONDS = 60  # without any progress; a slow download may take longer
MODE = "BOOK_ETCD_SOURCE"
# The lines of git's output that do not explain a failure: progress, advice and traces.
NOISE = re.compile(r"(remote: )?(\w+ (objects|deltas):|Total \d)|warning:|hint:|\d\d:\d\d:", re.I)
CREDENTIALS = re.compile(r"(?<!\S)(?!'?/)(\S*?://)?\S*@|\?\w+=[^\s']*")  # a user or a query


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


def download_for_site(
    step_kind: type[Step] = Step, closing: Callable[[], bool] = lambda: False
) -> None:
    """Downloads what `for_site` lacks. A failure is a warning, unless the source is required.
    `closing` returns whether the command is ending, which also ends git."""
    if mode() == "off" or for_site():
        return
    try:
        with step_kind("Downloading etcd's source"):
            pinned()
    except Unavailable as reason:
        if closing():
            return
        names = sorted(map(_setting, PINNED))
        form = "check that {} name" if all(map(os.environ.get, names)) else "set {} to"
        remedy = form.format(" and ".join(names)) + " mirrors or complete local clones"
        remedy += f", or set {MODE}=off to skip the download"
        if mode() == "required":
            raise Refusal(f"the pages need etcd's source, but {reason}", remedy) from None
        warn(f"links to etcd's source lead to GitHub, because {reason} — {remedy}")


def pinned(release: Mapping[str, Repository] = PINNED) -> dict[str, Path]:
    """Returns the directory of each repository by its key in PINNED, after downloading it."""
    try:
        return {
            key: checkout(_address(key), one.commit, _directory(key).with_name(one.commit))
            for key, one in release.items()
        }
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


def resolve(key: str, revision: str) -> Repository:
    """Returns the pin for a tag, a branch or a full commit ID.

    A branch moves on, so its pin has the abbreviated commit in place of a tag."""
    name, tag = PINNED[key].name, f"refs/tags/{revision}"
    if re.fullmatch(r"[0-9a-f]{40}", revision):
        return Repository(name, revision[:12], revision)
    refs = (f"{tag}^{{}}", tag, f"refs/heads/{revision}")  # ^{} is an annotated tag's commit
    command = ["git", "ls-remote", "--", _address(key), *refs]
    done = process.run(command, env={"GIT_TERMINAL_PROMPT": "0"}, timeout=TIMEOUT_SECONDS)
    for ref in refs:
        if found := re.search(rf"^(\w+)\t{re.escape(ref)}$", done.output, re.M):
            return Repository(name, revision if ref.startswith(tag) else found[1][:12], found[1])
    reason = "not a tag, branch or full commit ID" if done.ok else _reason(done)
    raise Unavailable(CREDENTIALS.sub(r"\1", f"git cannot find {revision} in {name} ({reason})"))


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
            # With --keep, git reports its progress whatever the number of objects.
            ("fetch", "--progress", "--keep", "--depth=1", "--", url, commit),
            ("checkout", "--quiet", commit),
        ):
            done = process.run(
                ["git", "-c", f"core.hooksPath={os.devnull}", *arguments],
                cwd=work,
                env={"GIT_TERMINAL_PROMPT": "0"},
                timeout=TIMEOUT_SECONDS,
                output_restarts_timeout=True,
            )
            if not done.ok:
                address, reason = (CREDENTIALS.sub(r"\1", text) for text in (url, _reason(done)))
                raise Unavailable(f"git cannot fetch {commit[:7]} from {address} ({reason})")
        if not directory.is_dir():  # another clone may have finished first
            work.rename(directory)
    return directory


def _reason(done: process.Done) -> str:
    """Returns the first line with which git explains its failure."""
    if done.timed_out:
        return f"timed out after {TIMEOUT_SECONDS} s without progress"
    lines = (line.strip() for line in done.output.splitlines())
    first = next((line for line in lines if line and not NOISE.match(line)), f"status {done.code}")
    return first.removeprefix("fatal: ").removeprefix("error: ")
