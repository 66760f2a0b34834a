"""Installs the current Sphinx, Breathe and Furo from PyPI into a virtual environment."""

from __future__ import annotations

import re
import shutil
import sys

from book.checks.outcome import Context, Outcome, broken
from book.common import process
from book.common.paths import BUILD, ROOT

VENV_DIR = BUILD / "venv-pypi"
STAMP = VENV_DIR / "requirements.txt"
UNREACHABLE = re.compile(
    "Temporary failure|NewConnectionError|timed out|ProxyError|"
    "SSLError|Max retries|Could not fetch URL"
)


def check(_: Context) -> Outcome:
    """Checks that the packages can be installed, and that `./book` runs with PyPI's Typer."""
    if not _up_to_date() and (outcome := _install()):
        return outcome
    done = process.run(
        [python(), "-m", "book", "xyzzy"], timeout=60, env={"PYTHONPATH": str(ROOT / "tools")}
    )
    if done.code == 2 and "No such command 'xyzzy' — run ./book --help" in done.output:
        return Outcome(1, 0, done.output)
    return broken("$ ./book xyzzy\n" + done.output)


def python() -> str:
    """Returns the virtual environment's Python, or the current one if the installation failed."""
    return str(VENV_DIR / "bin" / "python") if _up_to_date() else sys.executable


def _requirements() -> str:
    return (ROOT / "requirements.txt").read_text(encoding="utf-8")


def _up_to_date() -> bool:
    return STAMP.exists() and STAMP.read_text(encoding="utf-8") == _requirements()


def _install() -> Outcome | None:
    """Creates the virtual environment. Returns None on success, and otherwise the outcome."""
    shutil.rmtree(VENV_DIR, ignore_errors=True)
    done = process.run([sys.executable, "-m", "venv", VENV_DIR], timeout=300)
    if not done.ok:
        return Outcome(
            skipped="Python's venv module is not installed (python3-venv)", log=done.output
        )
    options = "install --quiet --retries 1 --disable-pip-version-check -r requirements.txt"
    pip = str(VENV_DIR / "bin" / "pip")
    done = process.run([pip, *options.split()], cwd=ROOT, timeout=900)
    if done.ok:
        STAMP.write_text(_requirements(), encoding="utf-8")
        return None
    if UNREACHABLE.search(done.output):
        return Outcome(skipped="PyPI can't be reached", log=done.output)
    return broken("pip could not install requirements.txt:\n" + done.output)
