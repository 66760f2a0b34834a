"""Chooses a server's port: the requested port, or else the first free port from the default on."""

from collections.abc import Callable
from contextlib import suppress

from book.common import terminal
from book.common.refusal import Refusal

BOOK_PORT = 8000  # where ./book read serves the book, unless the port is taken
MAX_PORTS = 50  # the number of ports to try


def open_at[Server](requested: int | None, usual: int, listen: Callable[[int], Server]) -> Server:
    """Calls `listen`, which binds a port or raises a Refusal. If the user requested a port, no
    other port is tried."""
    if requested is not None:
        return listen(requested)
    for port in range(usual, usual + MAX_PORTS):
        with suppress(Refusal):
            server = listen(port)
            if port != usual:
                terminal.line(f"Port {usual} is taken by another program; {port} is free.")
            return server
    return listen(usual)
