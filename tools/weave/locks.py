"""File locks, for mutual exclusion between concurrent commands."""

import fcntl
import threading
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import IO

# The file descriptors of the locks that this process holds. Child processes may inherit them, so
# that a killed command's locks stay held until its children exit.
held: set[int] = set()
# Held while a child process is started, so that no descriptor in `held` is closed before the child
# has inherited it.
spawn_lock = threading.Lock()


@contextmanager
def exclusive(file: Path) -> Iterator[None]:
    """Blocks until it holds the file's exclusive lock. The kernel releases it if the process
    dies."""
    file.parent.mkdir(parents=True, exist_ok=True)
    with file.open("w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        held.add(lock.fileno())
        try:
            yield
        finally:
            with spawn_lock:
                held.discard(lock.fileno())
            # Also releases the lock for children that inherited it.
            fcntl.flock(lock, fcntl.LOCK_UN)


def try_lock(file: IO[str], *, shared: bool = False) -> bool:
    """Locks an open file until it is closed. Returns False at once if another lock conflicts."""
    try:
        fcntl.flock(file, (fcntl.LOCK_SH if shared else fcntl.LOCK_EX) | fcntl.LOCK_NB)
    except BlockingIOError:
        return False
    return True
