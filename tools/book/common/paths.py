"""The repository's directories, and the formatting of paths for messages."""

from __future__ import annotations

import os
import shlex
from pathlib import Path

ROOT = Path(__file__).resolve().parents[3]
BUILD = ROOT / "build"
STAGES = BUILD / "stages"
SITE = BUILD / "site"
TRACES = "diagrams/traces"  # committed; the check `scenes` compares them with real runs
RECORDINGS = "diagrams/recordings"  # the same for the states of interactive figures
SCENES = ROOT / TRACES
EXERCISES = ROOT / "exercises"
PRACTICE = ROOT / "practice"
EXTENSIONS = ROOT / "tools" / "site" / "ext"
PAGE_COMPILER = BUILD / "play" / "compiler"  # the compiler that runs in the browser
PAGE_ZIP = BUILD / "play" / "zip.js"  # the library that saves a reader's work in the browser
# The cache that all of a user's clones share.
CACHE = Path(os.environ.get("XDG_CACHE_HOME") or Path.home() / ".cache") / "raft-step-by-step"


def peer_scenarios() -> dict[str, str]:
    """Returns the environment variable that points our tests to etcd's interaction tests. The user
    may set it; the default is a checkout next to the repository, if there is one."""
    named = os.environ.get("RAFT_PEER_SCENARIOS")
    beside = ROOT.parent / "shared" / "peers" / "etcd-raft"
    return {"RAFT_PEER_SCENARIOS": named or str(beside)} if named or beside.is_dir() else {}


def shown(path: Path | str) -> str:
    """Formats a path for a message, relative to the current directory where possible. Use `typed`
    for a path in a command."""
    path = Path(path)
    if not path.is_absolute():
        return str(path)
    here = Path.cwd()
    if path.is_relative_to(here) or (path.is_relative_to(ROOT) and here.is_relative_to(ROOT)):
        return os.path.relpath(path, here)
    return str(path)


def typed(path: Path | str) -> str:
    """Like `shown`, but quoted for the shell."""
    return shlex.quote(shown(path))


def command() -> str:
    """Returns the shell command that runs `book` from the current directory."""
    return "./book" if Path.cwd() == ROOT else typed(ROOT / "book")


def in_repository(path: Path) -> str:
    """Returns a path relative to the repository's root, if it is inside the repository."""
    return str(path.relative_to(ROOT)) if path.is_relative_to(ROOT) else str(path)
