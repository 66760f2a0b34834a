"""Installs the packages of package-lock.json into node_modules."""

import shutil

from book.common import process, terminal
from book.common.paths import BUILD, ROOT
from book.setup.needs import IN_PAGE
from weave.digests import digest

LOGS = BUILD / "setup"
# The options of `npm ci` for each dependency group.
OPTIONS: dict[str, list[str]] = {
    "read": ["--omit=dev"],
    "prompt": ["--omit=dev"],
    "test": [],
    "deep": [],
    "bare": [],
}
# The groups of checks that need the packages although they compile nothing for the pages.
FOR_CHECKS = {"site", "lint", "published"}


def install(options: list[str]) -> None:
    """Runs `npm ci` with the options `options`, unless the packages are already installed."""
    lock = digest((ROOT / "package-lock.json").read_bytes())
    stamp = ROOT / "node_modules" / ".book"
    wanted = " ".join([lock, *options])
    if stamp.exists() and stamp.read_text() in (lock, wanted):
        return
    if not shutil.which("npm"):
        return
    LOGS.mkdir(parents=True, exist_ok=True)
    arguments = ["ci", "--ignore-scripts", "--no-audit", "--no-fund", "--omit=optional", *options]
    with terminal.Step("Fetching the npm packages") as step:
        done = process.run(["npm", *arguments], cwd=ROOT, timeout=600)
        (LOGS / "npm.log").write_text(done.output)
        if done.ok:
            stamp.write_text(wanted)
        else:
            step.ok = False
            step.note = f"failed: {IN_PAGE}, and pages are not tested; see build/setup/npm.log"
            if done.timed_out:
                step.note += "; on a slow network, choose a mirror with `npm config set registry`"
