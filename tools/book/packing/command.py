"""`./book package`."""

import tempfile
from pathlib import Path

from book.common import process, terminal
from book.common.paths import BUILD, ROOT, SITE, shown
from book.common.refusal import Refusal
from book.etcd_source import checkouts
from book.packing import install_tests, machines, packages
from book.serving import browsers
from book.setup import install
from book.site import build

FROM_DISK = ROOT / "tools" / "site" / "pages_test" / "disk.mjs"


def package(tried: bool) -> None:
    if tried:
        machines.require_root()
    for group in ("read", "package", *["bare"] * tried):
        install.ensure(group)
    checkouts.download_for_site()
    build.build_site()
    with terminal.Step("Compiling and packing") as step:
        built = packages.make(SITE, on_progress=step.at)
    if tried:
        _test_on_minimal_debian(built)
    terminal.line(f"Wrote {shown(built.deb)} and {shown(built.tarball)}.")


def _test_on_minimal_debian(built: packages.Packages) -> None:
    with tempfile.TemporaryDirectory(dir=BUILD) as folder:
        with terminal.Step("Creating a minimal Debian 12 system"):
            machine = machines.MinimalDebian(Path(folder) / "debian")
        for name, test in install_tests.all_tests(machine, built, browse).items():
            with terminal.Step(f"Testing {name} on that system"):
                test()


def browse(book: Path) -> None:
    """Checks in a browser that the interactive pages of `book` work when opened from the disk."""
    done = process.run(["node", FROM_DISK, book], cwd=ROOT, env=browsers.environment(), timeout=900)
    if not done.ok:
        raise Refusal(f"the book's interactive pages do not work from {book}:\n{done.tail(20)}")
