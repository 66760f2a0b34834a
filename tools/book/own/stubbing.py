"""Replaces the body of each new function of a stage with a stub, and recognizes such stubs."""

import re
from collections.abc import Callable, Iterable, Iterator

from book.own import overloads
from book.own.bodies import Function, by_name
from book.own.checkouts import Checkout
from weave.pages.coverage import exempt
from weave.trees.emit import SOURCES

# The header that defines `yoursToWrite`. The book's CMakeLists.txt includes it in every source.
STUB_HEADER = "code/yours.hpp"
CALL = re.compile(r'\byoursToWrite\(\s*"(?P<chapter>[^"\n]*)",\s*"(?P<name>[^"\n]*)"\s*\)')
SEE = "// See chapter"
# A stub's comment begins with SEE, or in trees of earlier releases with the second text.
OPENING = f"{SEE}|// Where it must stop, a test looks for these words:"
UNEDITED_STUB = re.compile(rf"\s*(?:(?={OPENING})(?://[^\n]*\n\s*)+)?{CALL.pattern};\s*")


def stub_header(checkout: Checkout) -> str:
    """Returns the text of STUB_HEADER."""
    names = ("yours.hpp", "printers.hpp")
    return "\n".join(checkout.text(f"tools/book/own/{name}") for name in names)


def is_to_write(path: str) -> bool:
    """Whether the reader writes this file's functions, which is so if a chapter shows the file.
    Programs' main files, tests, benchmarks and the explorer are supplied complete."""
    return path.endswith(SOURCES) and not exempt(path) and not path.endswith("_main.cpp")


def new_names(path: str, text: str, before: str) -> set[str]:
    """Returns the functions of `text` that the reader must write because `before` lacks them."""
    return set(new_functions(path, text, before))


def new_functions(path: str, text: str, before: str) -> dict[str, Function]:
    return {name: one for name, one in _new(path, text, before) if not one.keeps_body}


def supplied_functions(path: str, text: str, before: str) -> list[str]:
    """Returns the new functions that get no stub, because the compiler needs their bodies."""
    return [one.name for _, one in _new(path, text, before) if one.keeps_body and "\n" in one.body]


def _new(path: str, text: str, before: str) -> list[tuple[str, Function]]:
    if not is_to_write(path) or text == before:
        return []
    new, old = by_name([text, before])
    former = overloads.former_keys(old, new)
    return [(name, one) for name, one in new.items() if former.get(name, name) not in old]


def with_stubs(
    text: str,
    names: set[str],
    chapter: str,
    notes: Callable[[Function], list[str]] = lambda _: [],
) -> str:
    """Returns `text` with stubs in the functions `names`. `notes` returns the comment lines with
    which a function's stub begins."""
    (found,) = by_name([text])
    for name, one in sorted(found.items(), key=lambda pair: -pair[1].begin):
        if name in names:
            text = text[: one.begin] + stub_body(one, chapter, notes(one)) + text[one.end :]
    return text


def stub_body(function: Function, chapter: str, notes: Iterable[str] = ()) -> str:
    """Returns the stub for a function: the text between its braces."""
    indent = function.body.rpartition("\n")[2]
    indent = indent if not indent.strip() else ""
    call = f'yoursToWrite("{chapter}", "{function.name}");'
    lines = [*notes, call]
    return "".join(f"\n{indent}  {line}" for line in lines) + f"\n{indent}"


def is_unedited_stub(body: str) -> bool:
    """Whether `body` is still an unedited stub."""
    return bool(UNEDITED_STUB.fullmatch(body))


def filled(text: str, book: str, write: Callable[[str], str] = str) -> str:
    """Returns `text` with each unedited stub replaced by `write(body)`, where `body` is the
    book's."""
    written, books = by_name([text, book])
    for name, one in sorted(written.items(), key=lambda pair: -pair[1].begin):
        if name in books and is_unedited_stub(one.body):
            text = text[: one.begin] + write(books[name].body) + text[one.end :]
    return text


def find_stubs(text: str) -> Iterator[tuple[int, str]]:
    """Yields the line number and the function name of each stub in a file."""
    for found in CALL.finditer(text):
        yield text.count("\n", 0, found.start()) + 1, found["name"]
