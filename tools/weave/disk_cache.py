"""A disk cache for expensive results. Entries are JSON files in build/weave/, keyed by input."""

import json
import os
import time
from collections.abc import Callable, Sequence
from functools import cache
from pathlib import Path
from typing import Any

from weave.digests import digest
from weave.files import write_if_changed

MAX_IDLE_SECONDS = 30 * 86400  # an entry that has not been used for this long is deleted


def cached(root: Path, name: str, inputs: Sequence[str], compute: Callable[[], Any]) -> Any:
    """Returns the cached result for `inputs`, or else calls `compute` and caches its result."""
    file = entry(root, name, inputs)
    try:
        return read(file)
    except KeyError:
        result = compute()
        write(file, result)
        return result


def entry(root: Path, name: str, inputs: Sequence[str]) -> Path:
    """The cache file for a result of the kind `name` that is computed from `inputs`."""
    return root / f"build/weave/{name}-{digest(*inputs)[:24]}.json"


def read(file: Path) -> Any:
    """Returns the cached result. Raises KeyError if the file is missing or damaged."""
    try:
        result = json.loads(file.read_bytes())
        os.utime(file)
    except OSError, ValueError:
        raise KeyError(file) from None
    return result


def write(file: Path, result: Any) -> None:
    """Stores a result atomically, and deletes results of its kind that have long been unused."""
    write_if_changed(file, json.dumps(result))
    _evict(file.parent, file.name.rpartition("-")[0])


@cache  # once per process
def _evict(folder: Path, name: str) -> None:
    for path in folder.glob(f"{name}-*.json"):
        try:
            if time.time() - path.stat().st_mtime > MAX_IDLE_SECONDS:
                path.unlink()
        except FileNotFoundError:
            continue  # another process has already deleted the file
