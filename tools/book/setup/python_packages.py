"""Installs the Python packages of a command, in the versions that requirements.txt pins.

The file `book` installs the few packages that every command imports.
Tested by tests/setup/test_python_packages.py.
"""

import importlib
import re
import sys
import sysconfig
from collections.abc import Collection, Iterable
from pathlib import Path

from book.common import process, terminal
from book.common.paths import ROOT
from book.common.refusal import Refusal
from weave.files import write_if_changed
from weave.locks import exclusive

REQUIREMENTS = ROOT / "requirements.txt"
# Lists a package only after a complete installation, so that an interrupted one is repeated.
ADDED = Path(sys.prefix, "added")
SITE = ("Sphinx", "breathe", "furo", "sphinx-copybutton", "babel")
PAPER = ("lxml", "cssselect2", "pikepdf")
# What a command needs besides SITE. `./book test` needs every package.
EXTRA = {
    "pdf": PAPER,
    "epub": PAPER,
    "conformance": ("grpcio",),
    "kubernetes": ("hpack", "hyperframe"),
    "mutants": ("tree-sitter", "tree-sitter-cpp"),
}
# No command imports the packages' tests, and pip writes its own bytecode.
NOT_COMPILED = r"/site-packages/(pip|.*/tests?)/"


def of_command(name: str) -> tuple[str, ...]:
    """Returns the packages that `./book NAME` needs."""
    if name == "test":
        return tuple(re.findall(r"^([\w.-]+)==", REQUIREMENTS.read_text("utf-8"), re.MULTILINE))
    return SITE + EXTRA.get(name, ())


def missing(packages: Iterable[str]) -> list[str]:
    """Returns the packages to install: none in an environment that ./book has not created."""
    is_ours = ADDED.with_name("installed").exists()  # written by the file `book`
    return sorted(set(packages).difference(_added())) if is_ours else []


def ensure(packages: Collection[str], step_kind: type[terminal.Step]) -> None:
    """Installs the missing packages, or raises Refusal."""
    if not missing(packages):
        return
    with exclusive(ADDED.with_suffix(".lock")):
        if absent := missing(packages):  # another command may have installed them meanwhile
            with step_kind(f"Installing {len(absent)} Python packages"):
                _install(absent)
            write_if_changed(ADDED, "\n".join([*_added(), *absent]))
    importlib.invalidate_caches()


def _added() -> list[str]:
    return ADDED.read_text("utf-8").split() if ADDED.exists() else []


def _install(packages: list[str]) -> None:
    pip = [sys.executable, "-m", "pip", "install", "--quiet", "--disable-pip-version-check"]
    done = process.run([*pip, "--no-compile", "--constraint", REQUIREMENTS, *packages])
    if not done.ok:
        raise Refusal(
            f"pip could not install {' '.join(packages)}:\n{done.tail(8)}",
            "fix that error, then run the command again",
        )
    # The commands write no bytecode. Unlike pip, compileall uses every core.
    compile_all = [sys.executable, "-m", "compileall", "-qq", "-j", "0", "-x", NOT_COMPILED]
    process.run([*compile_all, sysconfig.get_path("purelib")])
