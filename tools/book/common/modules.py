"""Finds and hashes the inputs of a Python module: its source, its transitive imports, and the data
files that those sources name."""

from collections.abc import Collection, Iterable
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


def data_files(sources: Collection[Path]) -> set[Path]:
    """Returns the files beside these sources, such as tables and scripts in other languages, whose
    full names one of the sources mentions."""
    text = "\n".join(path.read_text(encoding="utf-8") for path in sources)
    beside = (file for folder in {path.parent for path in sources} for file in folder.iterdir())
    return {
        file for file in beside if file.suffix != ".py" and file.is_file() and file.name in text
    }


@cache
def digest_of(name: str) -> str:
    paths = dependency_files([name])
    return digest_of_files(sorted(paths | data_files(paths)), ROOT)
