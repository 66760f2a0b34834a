"""Checks sources for errors and warnings with -fsyntax-only, which takes at most half the time of
compiling them. ccache caches the diagnostics, as it does object files, so a source that a build has
compiled costs only a cache lookup."""

import json
import re
import shlex
import shutil
import tempfile
from collections.abc import Iterable, Iterator
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from book.common import process
from book.cpp import cmake
from weave.digests import digest

Entry = dict[str, str]  # an entry of compile_commands.json
INCLUDED = re.compile(r'^#include "(.+)"', re.MULTILINE)
_passed: set[str] = set()  # digests of sources that passed; stages share most of them


def entries(build: Path, pattern: str, folder: str = "") -> list[Entry]:
    """Returns the compile commands of the targets that match `pattern`, optionally in one
    folder."""
    every = json.loads((build / "compile_commands.json").read_text(encoding="utf-8"))
    target = re.compile(rf"{folder}/CMakeFiles/(?:{pattern})\.dir/")
    return [entry for entry in every if target.search(entry["command"])]


def compiled_entries(build: Path) -> list[Entry]:
    """Returns the compile commands whose object files exist."""
    return [entry for entry in entries(build, r"\w+") if _object_file(entry).exists()]


def _object_file(entry: Entry) -> Path:
    words = shlex.split(entry["command"])
    return Path(entry["directory"], words[words.index("-o") + 1])


def diagnostics(tree: Path, sources: Iterable[Entry]) -> list[str]:
    """Returns the compiler's diagnostics for each source that has errors or warnings."""

    def read(entry: Entry) -> str:
        # So that other stages get the same digest.
        command = entry["command"].replace(f"{tree}/", "")
        known = digest(command, *_source_texts(tree, entry))
        output = "" if known in _passed else _check_source(entry)
        if not output:
            _passed.add(known)
        return output

    with ThreadPoolExecutor(cmake.JOBS) as pool:
        return [output for output in pool.map(read, sources) if output]


def _source_texts(tree: Path, entry: Entry) -> Iterator[str]:
    """Yields the text of a source, and of every file of the tree that it includes."""
    found, seen = [Path(entry["file"])], set()
    while found:
        text = found.pop().read_text(encoding="utf-8")
        yield text
        for name in INCLUDED.findall(text):
            path = tree / "code" / name
            if path not in seen and path.exists():
                seen.add(path)
                found.append(path)


def _check_source(entry: Entry) -> str:
    """Returns the compiler's diagnostics for one source, or "" if there are none."""
    # Compile_commands.json omits the launcher.
    cached = ["ccache"] if shutil.which("ccache") else []
    command = [*cached, *shlex.split(entry["command"])]
    with tempfile.TemporaryDirectory(prefix="book-") as scratch:
        # With Ninja's options in Ninja's order, ccache repeats the warnings of an earlier build.
        at, output = command.index("-o"), f"{scratch}/source.o"
        command[at : at + 2] = ["-MD", "-MT", output, "-MF", f"{output}.d", "-o", output]
        if not (cached and _object_file(entry).exists()):
            command.append("-fsyntax-only")
        done = process.run(
            command, cwd=Path(entry["directory"]), env=cmake.cache_env(), timeout=600
        )
    return "" if done.ok and not done.output else done.output or f"{command[0]} failed"
