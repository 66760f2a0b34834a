"""Indexes the symbols of a stage, with the range of lines that each symbol occupies.

Doxygen reads the stage's clean code/, without tests and benchmarks, and reports where each symbol
is declared and defined. The source text then gives the symbol's range, from its leading comment and
template<> line to its closing brace or semicolon.

Symbols are cached under build/weave/, one entry for each version of a file. The key covers the file
and its partners (see `weave.cpp.relations`), because Doxygen merges a declaration with its
definition. Doxygen reads only the files without an entry, their partners, and the headers that
those files include. The check `symbols` verifies that the result equals a run over the whole tree.
"""

import os
from collections.abc import Callable, Iterable
from concurrent.futures import ThreadPoolExecutor, as_completed
from dataclasses import dataclass
from functools import lru_cache
from pathlib import Path

from weave import disk_cache
from weave.cpp import doxygen
from weave.cpp.relations import Relations
from weave.cpp.symbols import Symbol, SymbolIndex
from weave.digests import digest
from weave.locks import exclusive
from weave.story import PROOFS, Stage, Story, load
from weave.trees.emit import SOURCES, tree

FORMAT = "7"  # the version of the cache entries; increment it to invalidate them
LOCK = "build/weave/symbols.lock"  # held by the one process that is filling the cache

Progress = Callable[[int, int], None]

# The cache entries that this process has loaded. Stages share the symbols of unchanged files.
_loaded: dict[Path, list[Symbol]] = {}


@dataclass(frozen=True)
class _Code:
    """The files that Doxygen may read at one stage, and the cache entry of each."""

    files: dict[str, str]
    relations: Relations
    entries: dict[str, Path]


def index(
    stage: str | Stage | None, root: Path | str | None = None, story: Story | None = None
) -> SymbolIndex:
    """Returns the symbols of a stage. Files that have not changed are read from the cache."""
    story = story or load(root)
    return of(story.stage(stage), tree(stage, story), story)


def of(stage: Stage, whole: dict[str, str], story: Story, cache: Path | None = None) -> SymbolIndex:
    """Like `index`, for a tree in memory. `cache` replaces the book's root as the cache's root."""
    root = cache or story.root
    code = _code(whole, root)
    _fill([code], root)
    return SymbolIndex(stage.name, (s for entry in code.entries.values() for s in _loaded[entry]))


def prepare(story: Story, progress: Progress | None = None) -> None:
    """Fills the cache for all stages, with one Doxygen process per core.

    Calls `progress(done, total)` in the calling thread after each Doxygen run; there is no call
    if the cache is complete.
    """
    sources: dict[str, str] = {}
    stages = [_code(tree(stage, story, sources), story.root) for stage in story.stages]
    _fill(stages, story.root, progress)


def _code(whole: dict[str, str], root: Path) -> _Code:
    files = {path: text for path, text in whole.items() if documented(path)}
    relations = Relations(files)
    entries = {
        path: _entry(root, tuple((p, files[p]) for p in (path, *sorted(relations.partners[path]))))
        for path in files
    }
    return _Code(files, relations, entries)


@lru_cache(maxsize=8192)
def _entry(root: Path, files: tuple[tuple[str, str], ...]) -> Path:
    return disk_cache.entry(
        root, "symbols", (FORMAT, doxygen.version(), *(digest(*f) for f in files))
    )


def _fill(stages: list[_Code], root: Path, progress: Progress | None = None) -> None:
    """Loads every entry of these stages, and runs Doxygen for the entries that are missing."""
    if not _missing(stages):
        return
    with exclusive(root / LOCK):
        runs = _missing(stages)  # another process may have written entries while this one waited
        pool = ThreadPoolExecutor(os.cpu_count())
        try:
            started = [pool.submit(_read, code, paths) for code, paths in runs]
            for done, run in enumerate(as_completed(started), 1):
                run.result()
                if progress:
                    progress(done, len(runs))
        finally:
            pool.shutdown(cancel_futures=True)


def _missing(stages: Iterable[_Code]) -> list[tuple[_Code, list[str]]]:
    """The files without a cache entry, each at the first stage that needs the entry."""
    runs = []
    seen: set[Path] = set()
    for code in stages:
        paths = [p for p, entry in code.entries.items() if entry not in seen and not _load(entry)]
        seen.update(code.entries.values())
        if paths:
            runs.append((code, paths))
    return runs


def _load(entry: Path) -> bool:
    """Loads an entry into `_loaded`. Returns False if the entry is missing or damaged."""
    if entry not in _loaded:
        try:
            _loaded[entry] = [Symbol(*row) for row in disk_cache.read(entry)]
        except KeyError, TypeError:
            return False
    return True


def _read(code: _Code, paths: list[str]) -> None:
    """Runs Doxygen once and stores the symbols of `paths`."""
    context = {path: code.files[path] for path in code.relations.context(paths)}
    found: dict[str, list[Symbol]] = {path: [] for path in paths}
    for symbol in doxygen.symbols(context, paths):
        found[symbol.file].append(symbol)
    for path, symbols in found.items():
        disk_cache.write(code.entries[path], [list(vars(symbol).values()) for symbol in symbols])
        _loaded[code.entries[path]] = symbols


def documented(path: str) -> bool:
    """Returns whether Doxygen reads this file.

    code/explore/machine/ is excluded because it declares the same names as another header: it has
    the explorer's replacements for the standard atomics, mutexes and threads.
    """
    return (
        path.startswith("code/")
        and path.endswith(SOURCES)
        and not path.endswith(PROOFS)
        and not path.startswith("code/explore/machine/")
    )
