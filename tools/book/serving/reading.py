"""`./book read`: serves the entry pages early, and builds the rest while they are read."""

import threading
from concurrent.futures import Future

from book.common import ports, terminal
from book.common.paths import SITE, shown
from book.common.refusal import Refusal
from book.etcd_source import checkouts
from book.serving import server
from book.serving.live import LiveSite
from book.setup import install, python_packages
from book.site import build
from book.wasm import core

# Built without being asked for, in this order. Everything else is built when a page requests it.
IN_BACKGROUND = {
    "node": "The live clusters",
    "scripts": "The exercise editor",
    "compiler": "The in-page C++ compiler",
    "evening": "The tutorial's checker",
    "broken": "Break it",
    "prompt": "The etcdctl prompt",
}


def read(serve: bool, port: int | None) -> None:
    """Serves the book until Ctrl-C, or builds all of it for publishing. A port that is taken is
    reported before anything is installed."""
    install.require_toolchain("read")
    if not serve:
        _install("read")
        checkouts.download_for_site()
        build.build_site()
        terminal.line(f"The book is in {shown(SITE)}.")
        return
    site = LiveSite()
    with ports.open_at(
        port, ports.BOOK_PORT, lambda at: server.listen(at, site.folder, site)
    ) as listening:
        try:
            # A dev container opens the browser as soon as the port is bound.
            site.folder.mkdir(parents=True, exist_ok=True)
            threading.Thread(target=listening.serve_forever, daemon=True).start()
            site.parse_ahead()
            _install("text")
            threading.Thread(target=site.download_etcd_source, daemon=True).start()
            site.open()
            address = f"http://127.0.0.1:{listening.server_port}/"
            terminal.line()
            terminal.line(f"Read it at {address}   (press Ctrl-C to stop)", "bold")
            _serve(site, address)
        finally:
            site.close()


def _install(group: str) -> None:
    """Installs the group's system packages and Sphinx at the same time."""
    sphinx: Future[None] = Future()

    def install_sphinx() -> None:
        try:
            python_packages.ensure(python_packages.SITE, terminal.Quiet)
        except Exception as error:
            sphinx.set_exception(error)
        else:
            sphinx.set_result(None)

    threading.Thread(target=install_sphinx, daemon=True).start()
    install.ensure(group)
    if python_packages.missing(python_packages.SITE):
        with terminal.Step("Installing Sphinx"):
            sphinx.result()
    sphinx.result()


def _serve(site: LiveSite, address: str) -> None:
    """Installs and builds what the pages can do without, then waits for Ctrl-C."""
    try:
        if not site.opened:
            terminal.line(
                "The front page, the introduction, the tutorial's first step and the chapter on "
                "stepWithWaitOption are ready. The other pages follow."
            )
            site.build_text()
        if not site.complete:
            terminal.line("All chapters and docs are ready. The rest is built while you read.")
        site.maker.start(_install_toolchain())
        site.start_rebuilding()
        for name, title in IN_BACKGROUND.items() if site.maker.available else ():
            *_, result = site.maker.request(name)
            if "error" in result:
                terminal.warn(f"{title} could not be built: {result['error']}")
            else:
                terminal.good(f"{title}: ready")
        terminal.line(f"Serving {address}; saved changes appear in the browser.")
        threading.Event().wait()
    except KeyboardInterrupt:
        terminal.line()


def _install_toolchain() -> str:
    """Returns the reason why nothing can be compiled for the pages, or an empty string."""
    try:
        install.ensure("read")
    except Refusal as refusal:
        terminal.warn(f"scenes can only replay their recordings: {refusal}")
        return str(refusal)
    return core.absent()
