"""SHA-256 digests of texts and files, used as cache keys and to detect changes."""

import hashlib
from collections.abc import Iterable
from pathlib import Path


def digest(*parts: str | bytes) -> str:
    """Hashes the parts in order. Their boundaries matter: ("ab", "c") differs from ("a", "bc")."""
    each = [
        hashlib.sha256(part.encode() if isinstance(part, str) else part).hexdigest()
        for part in parts
    ]
    return each[0] if len(each) == 1 else hashlib.sha256("".join(each).encode()).hexdigest()


def digest_of_files(files: Iterable[Path], root: Path) -> str:
    """Hashes the files in order, each with its path relative to `root`.

    A missing file is skipped, because an editor that saves by renaming can remove a file briefly.
    """
    parts: list[str | bytes] = []
    for path in files:
        try:
            parts += [str(path.relative_to(root)), path.read_bytes()]
        except FileNotFoundError:
            continue
    return digest(*parts)
