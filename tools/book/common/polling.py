"""Waits for a condition that another process makes true."""

import time
from collections.abc import Callable

from book.common.refusal import Refusal


def until[T](
    condition: Callable[[], T],
    description: str,
    seconds: float,
    remedy: str = "",
    interval: float = 0.05,
    watch: Callable[[], object] = lambda: None,
) -> T:
    """Returns the first true result of `condition`, or raises a Refusal in which `description`
    follows "waiting". `watch` runs after each false result, and may raise to end the wait early."""
    deadline = time.monotonic() + seconds
    while not (result := condition()):
        watch()
        if time.monotonic() > deadline:
            raise Refusal(f"timed out after {seconds:.0f} seconds waiting {description}", remedy)
        time.sleep(interval)
    return result
