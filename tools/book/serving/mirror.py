"""The copy of the site that `./book read` serves.

Sphinx rewrites files in place, and a failed build leaves some of them wrong. The server therefore
reads from a second directory, in which each file is replaced atomically after a build has finished.
"""

import filecmp
import os
import shutil
import tempfile
from collections.abc import Collection
from pathlib import Path

# site/player.py puts these into the copy itself, because they arrive independently of Sphinx.
PLAYER = ("_static/play/", "sw.js")


def update(source: Path, copy: Path, keep: Collection[str] = ()) -> tuple[set[str], set[str]]:
    """Makes `copy` equal to `source`, except for the files in `keep`. Returns the files that were
    added, and those that were replaced or removed."""
    wanted, present = _files(source) - set(keep), _files(copy) - set(keep)
    replaced = {
        name
        for name in wanted & present
        if not filecmp.cmp(source / name, copy / name, shallow=False)
    }
    # Pages come last, so that a page is never served before its scripts and styles.
    for name in sorted((wanted - present) | replaced, key=lambda name: name.endswith(".html")):
        replace(source / name, copy / name)
    for name in present - wanted:
        (copy / name).unlink(missing_ok=True)
    return wanted - present, replaced | (present - wanted)


def replace(source: Path, target: Path) -> None:
    """Copies one file, so that a concurrent reader gets either the old or the new content."""
    target.parent.mkdir(parents=True, exist_ok=True)
    handle, temporary = tempfile.mkstemp(dir=target.parent, prefix=".")
    os.close(handle)
    shutil.copy(source, temporary)
    Path(temporary).replace(target)


def _files(folder: Path) -> set[str]:
    found = (
        path.relative_to(folder).as_posix() for path in folder.rglob("[!.]*") if path.is_file()
    )
    return {name for name in found if not name.startswith(PLAYER)}
