"""Finds the mutants of an earlier sample in the current code, even if that code has moved.

An ID hashes the path and the function name that the code had when the sample was drawn. A sample
stores that path, and tools/package/moved.toml has the earlier names of functions, so the hash can
be computed again for each site of the current code.
"""

from collections.abc import Iterator, Mapping
from functools import lru_cache

from book.lab.mutation.sites import OPERATORS, Mutant, is_product, mutants_of
from weave import moved


@lru_cache(maxsize=1024)
def _sites(file: str, text: str) -> list[Mutant]:
    return mutants_of(file, text, OPERATORS)


def _spellings(qualified: str) -> list[str]:
    """Returns the names that a definition may use: "a::B::f", "B::f" and "f"."""
    parts = qualified.split("::")
    return ["::".join(parts[n:]) for n in range(len(parts))]


def _former_names(table: moved.Moved) -> dict[str, list[str]]:
    names: dict[str, list[str]] = {}
    for old, new in table.functions.items():
        for spelling in _spellings(new):
            names.setdefault(spelling, []).extend(_spellings(old))
    return names


def _candidates(path: str, files: Mapping[str, str]) -> Iterator[Mutant]:
    """Yields the sites of a file, and then those of the functions that may have left the file for
    another one of the same module."""
    sites = _sites(path, files.get(path, ""))
    yield from sites
    functions = {site.function for site in sites}
    module = "/".join(path.split("/")[:2]) + "/"
    for file in sorted(files):
        if file.startswith(module) and is_product(file):
            yield from (s for s in _sites(file, files[file]) if s.function not in functions)


def current_sites(drawn: Mapping[str, str], files: Mapping[str, str]) -> dict[str, Mutant]:
    """`drawn` has the file of each ID at the time of the draw. Returns the current site of each ID,
    except for the mutants whose code has changed."""
    table = moved.load()
    former = _former_names(table)
    found = {}
    for name, file in drawn.items():
        for site in _candidates(file if file in files else table.paths.get(file, file), files):
            functions = (site.function, *former.get(site.function, ()))
            if any(site.id_in(file, function) == name for function in functions):
                found[name] = site
                break
    return found
