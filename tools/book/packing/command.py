"""`./book package`."""

from __future__ import annotations

import tempfile
from pathlib import Path

from book.common import process, terminal
from book.common.paths import BUILD, ROOT, SITE, shown
from book.common.refusal import Refusal
from book.packing import machines, packages, stories
from book.serving import browsers
from book.setup import install
from book.site import build

FROM_DISK = ROOT / "tools" / "site" / "pages_test" / "disk.mjs"


def package(tried: bool) -> None:
    if tried:
        machines.must_allow_a_bare_one()
    for group in ("read", "package", *["bare"] * tried):
        install.ensure(group)
    build.build_site()
    with terminal.Step("Compiling and packing") as step:
        made = packages.make(SITE, tell=step.at)
    if tried:
        _try(made)
    terminal.line(f"Wrote {shown(made.deb)} and {shown(made.tarball)}.")


def _try(made: packages.Packages) -> None:
    with tempfile.TemporaryDirectory(dir=BUILD) as folder:
        with terminal.Step("Creating a minimal Debian 12 system"):
            machine = machines.Bare(Path(folder) / "debian")
        for name, story in stories.every(machine, made, browse).items():
            with terminal.Step(f"Testing {name} on that system"):
                story()


def browse(book: Path) -> None:
    """Its scenes play from the disk, in this machine's browser."""
    done = process.run(["node", FROM_DISK, book], cwd=ROOT, env=browsers.environment(), timeout=900)
    if not done.ok:
        raise Refusal(f"the book's interactive pages do not work from {book}:\n{done.tail(20)}")
