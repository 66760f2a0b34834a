"""Checks that a file includes the header of each `std::` name it uses, directly or indirectly.

The checks compile each module as a unity build that starts with the common headers, so the compiler
does not notice a missing include. A reader's build compiles each file separately, and would fail.
"""

import re
from collections.abc import Iterator
from functools import cache

from weave.cpp import lexer
from weave.errors import WeaveError
from weave.trees.emit import SOURCES
from weave.trees.history import History

# The names that each header provides. If several headers provide a name, any of them suffices.
PROVIDES = {
    "utility": "move forward exchange pair swap",
    "algorithm": "sort stable_sort min max clamp find_if any_of all_of none_of count_if "
    "lower_bound upper_bound ranges equal reverse fill copy",
    "array": "array",
    "atomic": "atomic",
    "charconv": "from_chars to_chars",
    "chrono": "chrono",
    "condition_variable": "condition_variable",
    "cstddef": "size_t byte ptrdiff_t",
    "cstdint": "uint64_t uint32_t uint16_t uint8_t int64_t int32_t",
    "cstdlib": "getenv exit abort",
    "cstring": "memcpy strerror",
    "deque": "deque",
    "filesystem": "filesystem",
    "fstream": "ifstream ofstream",
    "functional": "function",
    "iostream": "cout cerr",
    "limits": "numeric_limits",
    "map": "map multimap pair",
    "memory": "unique_ptr shared_ptr weak_ptr make_unique make_shared",
    "mutex": "mutex lock_guard unique_lock scoped_lock",
    "numeric": "accumulate",
    "optional": "optional nullopt",
    "set": "set multiset",
    "span": "span",
    "sstream": "ostringstream istringstream",
    "string": "string to_string size_t string_view",
    "string_view": "string_view",
    "system_error": "error_code",
    "thread": "thread",
    "tuple": "tuple tie",
    "unordered_map": "unordered_map",
    "variant": "variant get_if holds_alternative visit monostate",
    "vector": "vector size_t",
}
INCLUDE = re.compile(r'^\s*#\s*include\s*[<"]([^>"]+)[>"]', re.MULTILINE)
NAME = re.compile(r"\bstd::(\w+)")


@cache
def headers_of(name: str) -> list[str]:
    return [header for header, names in PROVIDES.items() if name in names.split()]


@cache  # most files are the same at many stages
def _used_names(text: str) -> dict[str, int]:
    """Maps each `std::` name in the text to the line of its first use."""
    found: dict[str, int] = {}
    for number, line in enumerate(lexer.blank(text), 1):
        for name in NAME.findall(line):
            found.setdefault(name, number)
    return found


@cache
def _included(text: str) -> tuple[str, ...]:
    return tuple(INCLUDE.findall(text))


def read_by(file: str, tree: dict[str, str], known: dict[str, set[str]]) -> set[str]:
    """Returns the external headers that a file includes, directly or through our headers.
    `known` holds the results for other files of the tree."""
    seen, external, pending = set(), set(), [file]
    while pending:
        path = pending.pop()
        if path in seen:
            continue
        seen.add(path)
        if path in known:
            external |= known[path]
            continue
        for name in _included(tree[path]):
            if f"code/{name}" in tree:
                pending.append(f"code/{name}")
            else:
                external.add(name)
    return external


def check(history: History) -> Iterator[WeaveError]:
    for stage in history.story.stages:
        tree = history.tree(stage)
        files = [path for path in tree if path.startswith("code/") and path.endswith(SOURCES)]
        known: dict[str, set[str]] = {}
        for file in sorted(files, key=lambda path: history.story.births[path].number):
            included = known[file] = read_by(file, tree, known)
            for name, line in _used_names(tree[file]).items():
                wanted = headers_of(name)
                if wanted and not included.intersection(wanted):
                    yield WeaveError(
                        file,
                        history.origins(stage, file)[line - 1],
                        f"std::{name} is used, but no included header provides it",
                        f"#include <{wanted[0]}>",
                    )
