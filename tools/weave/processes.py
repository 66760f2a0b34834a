"""Reads the tree of running processes from Linux's /proc."""

from collections.abc import Collection
from pathlib import Path


def descendants(pid: int, without: Collection[int] = ()) -> list[int]:
    """Returns the living processes below `pid`, except for `without` and those below them."""
    children: dict[str, list[int]] = {}
    for folder in Path("/proc").glob("[0-9]*"):
        state, parent = _state_and_parent(folder)
        if state != "Z" and int(folder.name) not in without:
            children.setdefault(parent, []).append(int(folder.name))
    found = [pid]
    for each in found:
        found += children.get(str(each), [])
    return found[1:]


def is_busy(pid: int) -> bool:
    """Returns whether a thread of the process runs, or waits for a processor or the disk."""
    try:
        threads = list(Path(f"/proc/{pid}/task").iterdir())
    except OSError:
        return True  # it has just exited, which its parent has yet to notice
    return any(_state_and_parent(thread)[0] in "RD" for thread in threads)


def _state_and_parent(folder: Path) -> tuple[str, str]:
    try:
        state, parent, *_ = (folder / "stat").read_bytes().rpartition(b") ")[2].decode().split()
    except OSError, ValueError:
        return "Z", ""
    return state, parent
