"""File helpers: atomic writes, temporary directories, and the location of the generated pages."""

import os
import re
import tempfile
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

GENERATED = "docs/reference/api"  # in the source tree, because Sphinx reads pages only there


def write_if_changed(path: Path, text: str) -> bool:
    """Atomically replaces the file if its text differs. Returns whether the file was written."""
    data = text.encode()
    if path.is_file() and path.read_bytes() == data:
        return False
    path.parent.mkdir(parents=True, exist_ok=True)
    handle, name = tempfile.mkstemp(dir=path.parent, prefix=".weave-")
    with os.fdopen(handle, "wb") as out:
        out.write(data)
    Path(name).chmod(0o644)
    Path(name).replace(path)
    return True


@contextmanager
def ascii_temp_dir() -> Iterator[Path]:
    """Creates a temporary directory whose path has only ASCII letters, digits and `_./+-`.

    Doxygen neither shortens nor fully escapes a path that contains an umlaut or an ampersand.
    """
    default = tempfile.gettempdir()
    suitable = (
        parent
        for parent in (default, "/tmp", "/var/tmp", "/dev/shm")
        if re.fullmatch(r"[\w./+-]+", parent, re.ASCII) and os.access(parent, os.W_OK | os.X_OK)
    )
    with tempfile.TemporaryDirectory(dir=next(suitable, default), prefix="book-") as name:
        yield Path(name).resolve()
