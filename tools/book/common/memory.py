"""The memory limit of a reader's test, and the measure to which it applies.

Only memory that a program has written counts. A limit on the address space would stop correct
programs, because thread stacks, mapped files, sanitizers and emulators reserve far more than they
use. Handouts include this file.
"""

import re
from pathlib import Path

from book.common.paths import ROOT

_DEFINITION = (ROOT / "tools" / "judge" / "memory.js").read_text(encoding="utf-8")
MAX_TEST_BYTES = int(re.findall(r"MAX_TEST_MEGABYTES = (\d+);", _DEFINITION)[0]) * 1_000_000


def used_bytes(pid: int) -> int:
    """Returns the bytes that the largest of a process and its descendants uses. A sum would count
    twice what a death test's child shares with its parent."""
    sizes = re.findall(rb"(?m)^(?:RssAnon|VmSwap):\s*(\d+) kB", _proc_file(pid, "status"))
    children = _proc_file(pid, f"task/{pid}/children").split()
    return max([1024 * sum(map(int, sizes)), *(used_bytes(int(child)) for child in children)])


def exceeds_limit(pid: int) -> bool:
    return used_bytes(pid) > MAX_TEST_BYTES


def _proc_file(pid: int, name: str) -> bytes:
    try:
        return Path(f"/proc/{pid}/{name}").read_bytes()
    except OSError:  # the process has just exited
        return b""
