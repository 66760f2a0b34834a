"""Finds and hashes the inputs of a Python module: its source, its transitive imports, and the data
files in their folders."""

from __future__ import annotations

from collections.abc import Iterable
from functools import cache
from pathlib import Path

from book.common.paths import ROOT
from weave.digests import digest_of_files
from weave.lint import imports


@cache
def _known() -> dict[str, imports.Module]:
    return imports.read(ROOT)


def dependencies(name: str) -> set[str]:
    """Returns the names of a module, its transitive imports, and their parent packages."""
    found: set[str] = set()
    waiting = [name]
    while waiting:
        module = waiting.pop()
        if module not in found and module in _known():
            found.add(module)
            waiting += [*_known()[module].imports, module.rpartition(".")[0]]
    return found


def dependency_files(names: Iterable[str]) -> set[Path]:
    """Returns the Python files of these modules and of everything that they import."""
    return {ROOT / _known()[module].file for name in names for module in dependencies(name)}


@cache
def digest_of(name: str) -> str:
    paths = dependency_files([name])
    # Include configuration files, and scripts in other languages.
    for folder in {path.parent for path in paths}:
        paths |= {file for file in folder.iterdir() if file.is_file() and file.suffix != ".py"}
    return digest_of_files(sorted(paths), ROOT)
