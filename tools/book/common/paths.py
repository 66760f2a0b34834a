"""Where things stand."""

from __future__ import annotations

import os
import shlex
from pathlib import Path

ROOT = Path(__file__).resolve().parents[3]
BUILD = ROOT / "build"
STAGES = BUILD / "stages"
BYTECODE = BUILD / "bytecode"  # ./book caches its compiled modules here if the folder exists
SITE = BUILD / "site"
TRACES = "diagrams/traces"  # committed; the check `scenes` compares them with real runs
RECORDINGS = "diagrams/recordings"  # the same for the states of interactive figures
SCENES = ROOT / TRACES
EXERCISES = ROOT / "exercises"
PRACTICE_VARIABLE = "RAFT_PRACTICE"  # keeps the check `commands` away from the reader's work
PRACTICE = Path(os.environ.get(PRACTICE_VARIABLE) or ROOT / "practice")
EXTENSIONS = ROOT / "tools" / "site" / "ext"
PAGE_COMPILER = BUILD / "play" / "compiler"  # what compiles on the pages
PAGE_SERVER = BUILD / "play" / "raftetcd.wasm"  # behind the etcdctl prompt
PAGE_ZIP = BUILD / "play" / "zip.js"  # what saves a reader's work there
# What all clones of a user share.
CACHE = Path(os.environ.get("XDG_CACHE_HOME") or Path.home() / ".cache") / "raft-step-by-step"


def peer_scenarios() -> dict[str, str]:
    """Where etcd's own conversation tests are: named by the reader, or beside the repository. Our
    tests look for the answer in their environment."""
    named = os.environ.get("RAFT_PEER_SCENARIOS")
    beside = ROOT.parent / "shared" / "peers" / "etcd-raft"
    return {"RAFT_PEER_SCENARIOS": named or str(beside)} if named or beside.is_dir() else {}


def shown(path: Path | str) -> str:
    """A path as a reader would type it from where they stand; `typed` for one in a command."""
    path = Path(path)
    if not path.is_absolute():
        return str(path)
    here = Path.cwd()
    if path.is_relative_to(here) or (path.is_relative_to(ROOT) and here.is_relative_to(ROOT)):
        return os.path.relpath(path, here)
    return str(path)


def typed(path: Path | str) -> str:
    """`shown`, as a shell takes it: a space or an ampersand in it is quoted."""
    return shlex.quote(shown(path))


def command() -> str:
    """The book's command as a shell takes it from where the reader stands."""
    return "./book" if Path.cwd() == ROOT else typed(ROOT / "book")


def in_repository(path: Path) -> str:
    """A path as the repository's own files name each other."""
    return str(path.relative_to(ROOT)) if path.is_relative_to(ROOT) else str(path)
