"""Which other files Doxygen must read to describe the symbols of a file correctly.

Doxygen merges a declaration with its definition. The definition takes its access and its default
arguments from the declaration, and a declared variable is reported where it is defined. Two files
are therefore *partners* if one includes the other, directly or not, and both declare the same name
at namespace scope. The definition `void Log::append()` counts as declaring `Log`.

The names are found by regular expressions, which rely on clang-format starting every declaration
at namespace scope in the first column. A false match only makes Doxygen read one more file.
"""

import posixpath
import re
from collections.abc import Iterable
from functools import lru_cache

INCLUDE = re.compile(r'^[ \t]*#[ \t]*include[ \t]*"([^"]+)"', re.MULTILINE)
# A declaration at namespace scope, up to its parameters, initializer, body or end.
HEAD = re.compile(r"^(?!namespace\b|using\b|static_assert\b)[A-Za-z_\[][^;={}]*", re.MULTILINE)
TEMPLATE_ARGUMENTS = re.compile(r"<[^<>]*>")
TEMPLATE_HEAD = re.compile(r"^template\s*<.*>", re.MULTILINE)
NOT_THE_NAME = re.compile(r"//.*|\[\[.*?\]\]|\bfinal\b")
END_OF_NAME = re.compile(r"[(\[]|(?<!:):(?!:)|(?<=\boperator)\b")
NAME = re.compile(r"[\w:~]+(?=\s*$)")


class Relations:
    """The includes and the partners of the files of one tree."""

    def __init__(self, files: dict[str, str]) -> None:
        self._files = files
        self._includes = {
            path: [header for header in _includes(path, text) if header in files]
            for path, text in files.items()
        }
        self.partners: dict[str, set[str]] = {path: set() for path in files}
        headers: dict[str, set[str]] = {}
        for header in {header for included in self._includes.values() for header in included}:
            for name in _names(files[header]):
                headers.setdefault(name, set()).add(header)
        for path, text in files.items():
            candidates = {h for name in _names(text) for h in headers.get(name, ()) if h != path}
            if not candidates.issubset(self._includes[path]):
                candidates &= with_includes(files, [path])
            for header in candidates:
                self.partners[path].add(header)
                self.partners[header].add(path)

    def context(self, paths: list[str]) -> set[str]:
        """These files, their partners, and every header that any of them includes."""
        return with_includes(
            self._files, set(paths).union(*(self.partners[path] for path in paths))
        )


def with_includes(files: dict[str, str], paths: Iterable[str]) -> set[str]:
    """These paths, and every one of `files` that they include, directly or not."""
    found = set(paths)
    pending = list(found)
    while pending:
        path = pending.pop()
        for header in _includes(path, files[path]):
            if header in files and header not in found:
                found.add(header)
                pending.append(header)
    return found


@lru_cache(maxsize=4096)
def _includes(path: str, text: str) -> tuple[str, ...]:
    """The paths that the file's includes can mean: below code/, or relative to the file."""
    return tuple(
        posixpath.normpath(f"{folder}/{name}")
        for name in INCLUDE.findall(text)
        for folder in ("code", posixpath.dirname(path))
    )


@lru_cache(maxsize=4096)
def _names(text: str) -> frozenset[str]:
    """The names that the text declares at namespace scope, and the qualifiers of those names."""
    names: set[str] = set()
    for head in HEAD.findall(TEMPLATE_HEAD.sub(_without_defaults, text)):
        head, replaced = NOT_THE_NAME.sub("", head), 1
        while replaced:
            head, replaced = TEMPLATE_ARGUMENTS.subn("", head)
        if name := NAME.search(END_OF_NAME.split(head, maxsplit=1)[0]):
            names.update(part for part in name[0].split("::") if part)
    return frozenset(names)


def _without_defaults(template_head: re.Match[str]) -> str:
    """Removes the `=` of default template arguments, at which `HEAD` would stop."""
    return template_head[0].replace("=", " ")
