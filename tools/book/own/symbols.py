"""Resolves a name that the reader typed to functions in the reader's tree and in the book."""

import re
from dataclasses import dataclass
from pathlib import Path

from book.common.paths import shown
from book.common.refusal import Refusal
from book.own import bodies, stubbing
from book.own.bodies import Function, by_name
from book.own.folder import Folder
from weave.cpp.symbols import Symbol, SymbolIndex
from weave.errors import WeaveError

LINE = re.compile(r":(\d+)$")  # the end of FILE:LINE


@dataclass(frozen=True)
class Pair:
    """The book's and the reader's version of one function."""

    path: str
    name: str
    book: Function
    yours: Function


def file(folder: Folder, name: str, known: dict[str, str]) -> str:
    """Resolves `name` to a path in the tree. The name may be relative to the current directory or
    to the tree, or be a unique file name. Returns an empty string if it names no file."""
    resolved = Path(name).resolve()
    if name and resolved.is_relative_to(folder.path.resolve()):
        name = resolved.relative_to(folder.path.resolve()).as_posix()
    matches = [name] if name in known else [path for path in known if path.endswith(f"/{name}")]
    if len(matches) > 1 and "." in name:
        raise Refusal(f"several files are called {name}", "name one of " + ", ".join(matches[:4]))
    return matches[0] if len(matches) == 1 else ""


def find(folder: Folder, name: str) -> list[Pair]:
    """Returns the functions with this name, or all functions of a class. The name is written as in
    an excerpt directive, or as the FILE:LINE that `./book own status` prints."""
    tree = folder.book()
    location = LINE.search(name)
    if location and (path := file(folder, LINE.sub("", name), tree)):
        return [_at(folder, path, int(location[1]))]
    symbols = [
        Symbol("function", one.name, path, one.line, one.line, one.line, args=one.arguments)
        for path, text in tree.items()
        if stubbing.is_to_write(path)
        for one in bodies.functions(text)
    ]
    found = _class_members(name, symbols) or _named(name, SymbolIndex(folder.stage.name, symbols))
    return [_pair(folder, symbol, tree) for symbol in found]


def _named(name: str, index: SymbolIndex) -> list[Symbol]:
    """Returns all overloads with this name, unless the name selects one."""
    name = re.sub(r"\)[^()\[\]@]*$", ")", name)  # removes a trailing `const`
    try:
        same = index.matches(name)
        if "[" not in name and len({symbol.qualified for symbol in same}) == 1:
            return same
        return index.find_all(name)
    except WeaveError as error:
        raise Refusal(error.message, error.mend) from None


def _class_members(name: str, symbols: list[Symbol]) -> list[Symbol]:
    if not re.fullmatch(r"(?:\w+::)*[A-Z]\w*", name):
        return []
    scopes = {symbol.qualified: symbol.qualified.rpartition("::")[0] for symbol in symbols}
    classes = {each for each in scopes.values() if f"::{each}".endswith(f"::{name}")}
    if len(classes) > 1:
        raise Refusal(f"several classes are called {name}", "write " + " or ".join(sorted(classes)))
    return [symbol for symbol in symbols if scopes[symbol.qualified] in classes]


def _at(folder: Folder, path: str, line: int) -> Pair:
    text = folder.text(path) or ""
    for pair in pairs(folder, path, folder.book()[path]):
        if pair.yours.line <= line <= text.count("\n", 0, pair.yours.end) + 1:
            return pair
    raise Refusal(
        f"there is no function of the book at {path}:{line}", "./book own status lists them"
    )


def _pair(folder: Folder, symbol: Symbol, tree: dict[str, str]) -> Pair:
    for pair in pairs(folder, symbol.file, tree[symbol.file]):
        if pair.book.line == symbol.line:
            return pair
    raise Refusal(
        f"{shown(folder.path / symbol.file)} has no {symbol.qualified}",
        f"declare it there again, or restore the whole file with ./book own give {symbol.file}",
    )


def pairs(folder: Folder, path: str, book: str) -> list[Pair]:
    """Returns the functions that are both in the reader's file and in `book`."""
    text = folder.text(path)
    try:
        books, written = by_name([book, text or ""])
    except ValueError as error:
        raise Refusal(
            f"{shown(folder.path / path)} can't be read: {error}", "fix the file"
        ) from None
    return [Pair(path, name, one, written[name]) for name, one in books.items() if name in written]
