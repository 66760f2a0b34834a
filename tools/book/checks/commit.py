"""What the selection of checks knows about the current commit."""

from __future__ import annotations

from dataclasses import dataclass
from pathlib import Path

from book.common import process, sources
from book.common.paths import ROOT
from book.common.refusal import Refusal

RECENT = 40  # commits that count as recent without --since


@dataclass(frozen=True)
class Commit:
    number: int  # one more than that of the first parent
    changed: tuple[str, ...] = ()  # recently changed files, the most recent first
    caveat: str = ""  # how missing history affects the selection


def current(since: str | None = None, root: Path = ROOT) -> Commit:
    """Reads HEAD and its history. Uncommitted changes are ignored."""
    # An unpacked archive may lie inside another project's repository.
    head = _git(root, "rev-parse", "--verify", "HEAD") if (root / ".git").exists() else None
    if not head:
        if since is not None:
            raise Refusal("--since needs git and a clone with history", "omit --since")
        caveat = "No git history: the sources' hash selects the checks; no file counts as changed."
        return Commit(int(sources.digest()[:8], 16), (), caveat)
    line = (_git(root, "rev-list", "--first-parent", "HEAD") or head).split()
    base = line[min(RECENT, len(line) - 1)] if since is None else _resolve(root, since)
    log = _git(root, "log", "--format=", "--name-only", "--no-renames", "-z", f"{base}..HEAD", "--")
    changed = tuple(dict.fromkeys(filter(None, (log or "").split("\0"))))
    if _git(root, "rev-parse", "--is-shallow-repository") == "true":
        caveat = "Shallow clone: the commit's hash selects the checks; older changes are not seen."
        return Commit(int(head[:8], 16), changed, caveat)
    return Commit(len(line), changed)


def _resolve(root: Path, ref: str) -> str:
    found = _git(root, "rev-parse", "--verify", "--end-of-options", f"{ref}^{{commit}}")
    if not found:
        raise Refusal(
            f"--since {ref}: this clone has no such commit",
            "name a commit, branch or tag; in a shallow clone, run git fetch --unshallow",
        )
    return found


def _git(root: Path, *arguments: str) -> str | None:
    done = process.run(["git", *arguments], cwd=root, errors_too=False, timeout=60)
    return done.output.strip() if done.ok else None
