"""What takes long to find out is kept below build/weave/, by all that it depends on."""

from __future__ import annotations

import json
import os
import time
from collections.abc import Callable, Sequence
from functools import cache
from pathlib import Path
from typing import Any

from weave.digests import digest
from weave.files import write_if_changed

FORGOTTEN = 30 * 86400  # seconds after which nobody asks for a text of that time again


def kept(root: Path, name: str, depends: Sequence[str], find: Callable[[], Any]) -> Any:
    """What `find` says, as JSON has it; it is not asked if it was asked before."""
    place = entry(root, name, depends)
    try:
        return read(place)
    except KeyError:
        found = find()
        write(place, found)
        return found


def entry(root: Path, name: str, depends: Sequence[str]) -> Path:
    """The cache file for a result of the kind `name` that is computed from `depends`."""
    return root / f"build/weave/{name}-{digest(*depends)[:24]}.json"


def read(place: Path) -> Any:
    """Returns the cached result. Raises KeyError if the file is missing or damaged."""
    try:
        found = json.loads(place.read_bytes())
        os.utime(place)
    except (OSError, ValueError):
        raise KeyError(place) from None
    return found


def write(place: Path, found: Any) -> None:
    """Stores a result atomically, and deletes results of its kind that have long been unused."""
    write_if_changed(place, json.dumps(found))
    _forget(place.parent, place.name.rpartition("-")[0])


@cache  # once a run
def _forget(folder: Path, name: str) -> None:
    for path in folder.glob(f"{name}-*.json"):
        try:
            if time.time() - path.stat().st_mtime > FORGOTTEN:
                path.unlink()
        except FileNotFoundError:
            continue  # somebody else has forgotten it
