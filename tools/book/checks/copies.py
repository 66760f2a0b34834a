"""A copy of the book's sources, for checks that change them."""

import shutil
from pathlib import Path

from book.common import sources
from book.common.paths import BUILD, ROOT

SHARED = ("pictures", "weave")  # caches below build/ that are keyed by content


def copy_sources(copy: Path) -> None:
    """Replaces the directory `copy` with the sources, and nothing that was built from them."""
    shutil.rmtree(copy, ignore_errors=True)
    for path in sources.files():
        target = copy / path.relative_to(ROOT)
        target.parent.mkdir(parents=True, exist_ok=True)
        shutil.copy2(path, target)
    (copy / "build").mkdir()
    for name in SHARED:
        (BUILD / name).mkdir(exist_ok=True)
        (copy / "build" / name).symlink_to(BUILD / name)
