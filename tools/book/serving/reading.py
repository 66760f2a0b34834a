"""`./book read`: everything that pages need, the pages, and their address."""

from __future__ import annotations

from book.common import ports, terminal
from book.common.paths import SITE, shown
from book.serving import server
from book.setup import install
from book.site import build, first

PORT = 8000


def read(serve: bool, port: int | None) -> None:
    """Builds the book and serves it until Ctrl-C, or only builds it. A port that can't be had is
    refused before anything is set up."""
    version, listening = server.Version(), None
    if serve:
        listening = ports.open_at(port, PORT, lambda at: server.listen(at, SITE, version))
    install.ensure("read")
    if listening and not build.was_built():
        version.first = first.build()
    else:
        build.build_site()
    if not listening:
        terminal.line(f"The book is in {shown(SITE)}.")
        return
    terminal.line()
    terminal.line(
        f"Read it at http://127.0.0.1:{listening.server_port}/   (Ctrl-C ends it)", "bold"
    )
    server.serve(listening, version)
