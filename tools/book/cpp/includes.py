"""Finds the modules that each source file of a tree includes, directly or through headers.

code/CMakeLists.txt links every target with all lower modules, so building one program compiles
modules that it never uses. switches.cmake reads the table written here and drops those modules.
"""

import os
import re
from collections.abc import Iterable
from functools import cache
from pathlib import Path

from weave.files import write_if_changed

TABLE = "includes.cmake"  # in the build directory; switches.cmake uses the same name
INCLUDE = re.compile(r'^[ \t]*#[ \t]*include[ \t]*(?:"([^"\n]+)"|<([^>\n]+)>|\S)', re.MULTILINE)


def modules_by_source(tree: Path, extra: Iterable[Path] = ()) -> dict[Path, set[str]]:
    """Maps the tree's sources, and the `extra` sources outside it, to the folders of code/ that
    they include. Conditional includes always count.

    A source is omitted if it reaches an include that cannot be resolved, such as a generated header
    or a macro. Its target then keeps all lower modules."""
    code = f"{tree}/code/"

    @cache
    def included_by(file: str) -> tuple[str, ...] | None:
        found = []
        for quoted, angled in INCLUDE.findall(Path(file).read_text("utf-8", "replace")):
            folders = (str(Path(file).parent), code) if quoted else (code,)
            candidates = (os.path.normpath(f"{folder}/{quoted or angled}") for folder in folders)
            if header := next(filter(os.path.isfile, candidates), None):
                found.append(header)
            elif not angled:
                return None
        return tuple(found)

    def modules_of(source: Path) -> set[str] | None:
        seen, pending = {str(source)}, [str(source)]
        while pending:
            headers = included_by(pending.pop())
            if headers is None:
                return None
            pending += set(headers) - seen
            seen.update(headers)
        return {file.removeprefix(code).split("/")[0] for file in seen if file.startswith(code)}

    sources = [*tree.glob("code/**/*.cpp"), *tree.glob("diagrams/**/*.cpp"), *extra]
    return {
        source: modules
        for source in sorted(sources)
        if source.is_file() and (modules := modules_of(source)) is not None
    }


def write_table(tree: Path, build: Path, extra: Iterable[Path] = ()) -> None:
    """Writes the table for switches.cmake. Ninja runs CMake again whenever the table changes."""
    lines = [
        f'set_property(GLOBAL PROPERTY [=[includes {source}]=] "{";".join(sorted(modules))}")\n'
        for source, modules in modules_by_source(tree, extra).items()
        if modules
    ]
    write_if_changed(build / TABLE, "".join(lines))
