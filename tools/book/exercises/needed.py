"""Finds the sources of a stage that one program must be linked with, without compiling anything.

A program needs the sources that implement the headers it includes, and then the sources that
implement the headers which those include.
"""

import posixpath
import re
from collections import defaultdict
from functools import cache

INCLUDE = re.compile(r'^[ \t]*#[ \t]*include[ \t]*["<]([^">\n]+)[">]', re.MULTILINE)
# At the start of a line: the class of a member function, or else the name of a free function.
FUNCTION = re.compile(r"^(?:[^\s/#][^(\n]*?[ *&])?(\w+)(?:::~?\w+)*\(", re.MULTILINE)
CLASS = re.compile(r"^(?:class|struct) (\w+)[^;\n]*\{", re.MULTILINE)
NOT_IN_A_LIBRARY = re.compile(r"_(test|main|fuzz|bench)\.cpp$|^code/explore/page/")
EXPLORER = "code/explore/"
# Includes to ignore, as {including header: included header}. Each is needed only for a type, and
# following it would add much of the server's sources.
NOT_FOLLOWED = {
    "code/etcdserver/tokens/tokens.hpp": "code/raftdaemon/flags.hpp",
    "code/raftdaemon/log_lines.hpp": "code/server/membership/cluster.hpp",
}


def is_in_a_library(path: str) -> bool:
    return path.startswith("code/") and path.endswith(".cpp") and not NOT_IN_A_LIBRARY.search(path)


def sources(tree: dict[str, str], main: str) -> set[str]:
    """The source `main`, and every library source of the tree that it may call."""
    library = list(filter(is_in_a_library, tree))
    implementations: dict[str, list[str]] = defaultdict(list)
    for path in library:
        for header in _implemented(tree, path):
            implementations[header].append(path)
    seen = {main}
    # The explorer replaces functions such as operator new, so following includes does not find all
    # of its sources.
    if any(header.startswith(EXPLORER) for header in _included(tree, main)):
        seen.update(path for path in library if path.startswith(EXPLORER))
    pending = list(seen)
    while pending:
        path = pending.pop()
        reached = {*_included(tree, path), *implementations[path]} - seen
        reached.discard(NOT_FOLLOWED.get(path, ""))
        seen |= reached
        pending += reached
    return {path for path in seen if path.endswith(".cpp")}


def _implemented(tree: dict[str, str], source: str) -> set[str]:
    """The header with the source's name, and the headers of its module that declare a class or a
    function which the source defines."""
    module, defined = source.split("/")[1], _names(tree[source])
    reached = [source]
    for path in reached:  # the list grows during the loop
        reached += [new for new in _included(tree, path) - {*reached} if f"/{module}/" in new]
    found = {header for header in reached[1:] if defined & _names(tree[header])}
    found |= {source.removesuffix(".cpp") + ".hpp"} & tree.keys()
    return found or set(reached[1:])


def _included(tree: dict[str, str], path: str) -> set[str]:
    folders = (posixpath.dirname(path), "code")
    names = _include_names(tree[path])
    candidates = {posixpath.normpath(f"{folder}/{name}") for name in names for folder in folders}
    return candidates & tree.keys()


@cache
def _include_names(text: str) -> list[str]:
    return INCLUDE.findall(text)


@cache
def _names(text: str) -> set[str]:
    return {*FUNCTION.findall(text), *CLASS.findall(text)}
