"""tree-sitter's C++ parser, installed from PyPI into build/ when it is first needed."""

from __future__ import annotations

import re
import shutil
import sys
from functools import cache
from importlib import import_module
from pathlib import Path
from typing import Any

from book.common import process
from book.common.paths import BUILD
from book.common.refusal import Refusal
from weave.locks import exclusive

Node = Any  # tree_sitter.Node, which cannot be imported before it is installed
REQUIREMENTS = Path(__file__).with_name("requirements.txt")
VENV = BUILD / "mutants" / "venv"
# tree-sitter does not expand macros, and these macros appear where its grammar allows no call.
MACROS = re.compile(
    rb"\bRAFT_(?:ANNOTATE|(?:PT_)?GUARDED_BY|REQUIRES|EXCLUDES|ACQUIRE|RELEASE)"
    rb"\((?:[^()]|\([^()]*\))*\)|\bRAFT_NO_THREAD_SAFETY_ANALYSIS\b"
)


def _install() -> Path:
    """Installs the pinned packages unless they are present, and returns their directory."""
    packages = VENV / "lib" / f"python3.{sys.version_info.minor}" / "site-packages"
    stamp = packages / REQUIREMENTS.name
    with exclusive(VENV.with_suffix(".lock")):
        if stamp.exists() and stamp.read_bytes() == REQUIREMENTS.read_bytes():
            return packages
        shutil.rmtree(VENV, ignore_errors=True)
        done = process.run([sys.executable, "-m", "venv", VENV], timeout=300)
        if done.ok:
            options = "install --quiet --retries 1 --disable-pip-version-check -r".split()
            done = process.run([VENV / "bin" / "pip", *options, REQUIREMENTS], timeout=600)
        if not done.ok:
            raise Refusal(
                f"cannot install tree-sitter: {done.tail(1)}",
                "check that python3-venv is installed and that PyPI can be reached",
            )
        shutil.copy(REQUIREMENTS, stamp)
    return packages


@cache
def _parser() -> Any:
    sys.path.append(str(_install()))
    library = import_module("tree_sitter")
    return library.Parser(library.Language(import_module("tree_sitter_cpp").language()))


def parse(source: bytes) -> Node:
    """Returns the root of the syntax tree. Its byte offsets are offsets into `source`."""
    return _parser().parse(MACROS.sub(lambda m: re.sub(rb"\S", b" ", m[0]), source)).root_node
