"""Inserts a probe at the start of each function of the reader, in the build's copy of the tree.

A probe does nothing in an ordinary run. When suspects.py repeats a failed test, the probe records
that the function was called, and can run the book's body instead of the reader's. One build
therefore serves all experiments. A probe adds no line, so messages keep the reader's line numbers.
"""

import re
from collections.abc import Iterator
from dataclasses import dataclass, replace
from functools import partial
from pathlib import Path

from book.own import layout, stubbing, variables
from book.own.bodies import Function, by_name, functions
from book.own.folder import Folder
from weave.digests import digest

HEADER_TEXT = Path(__file__).with_name("probes.hpp").read_text(encoding="utf-8")
INSERTED = re.compile(r"/\*probe\*/.*?/\*end\*/")
LITERAL_OR_COMMENT = re.compile(r"""("(?:[^"\\\n]|\\.)*"|'(?:[^'\\\n]|\\.)')|//.*""")
NEEDS_LINE_BREAKS = re.compile(r'^\s*#|\bR"\w*\((?!.*\)\w*")', re.MULTILINE)


@dataclass(frozen=True)
class Probe:
    """A function whose body is not the book's."""

    id: str
    path: str
    line: int  # of the body's opening brace
    yours: Function
    book: Function | None  # None if the reader added the function
    replacement: str  # the book's body on one line, or empty if that body cannot be used

    @property
    def is_stub(self) -> bool:
        return stubbing.is_unedited_stub(self.yours.body)


def find(own: Folder, sources: dict[str, str]) -> Iterator[Probe]:
    recorded, current = own.book(), own.checkout.tree(own.stage)
    for path, text in sources.items():
        versions = [recorded.get(path, ""), current.get(path, "")]
        if text in versions or not stubbing.is_to_write(path):
            continue
        try:
            written, *books = by_name([text, *versions])
        except ValueError:
            continue  # the compiler will report the unmatched bracket
        books = [variables.keyed_like(book, written) for book in books]
        for key, yours in written.items():
            known = [book[key] for book in books if key in book]
            qualified = partial(_qualified, recorded, yours)
            texts = [variables.with_parameters_of(yours, one, qualified) for one in known]
            if any(layout.equal_ignoring_whitespace(yours.body, each) for each in texts):
                continue
            name, book = digest(path, key)[:12], known[0] if known else None
            above = text[: yours.begin].split("\n")
            signature = " ".join(above[yours.line - 1 :])
            body = _on_one_line(replace(book, body=texts[0]), signature) if book else ""
            yield Probe(name, path, len(above), yours, book, body)


def _qualified(book: dict[str, str], caller: Function, name: str) -> str:
    """Returns how `caller` can refer to a member or a free function although a parameter has the
    same name."""
    texts = (text for path, text in book.items() if stubbing.is_to_write(path) and name in text)
    defined = {one.name for text in texts for one in functions(text)}
    scopes = caller.name.split("::")[:-1]
    if len(scopes) > 1 and "::".join([*scopes, name]) in defined:
        return f"this->{name}"
    free = (f"{namespace}::{name}" for namespace in (*scopes[:1], "base", "raftpb"))
    return next((f"::{each}" for each in free if each in defined), f"this->{name}")


def _on_one_line(book: Function, signature: str) -> str:
    if NEEDS_LINE_BREAKS.search(book.body):
        return ""
    code = LITERAL_OR_COMMENT.sub(lambda found: found[1] or "", book.body)
    is_void = re.search(r"\bvoid\s+\w", signature) or re.search(r"\b(\w+)::~?\1$", book.name)
    return re.sub(r"\n\s*", " ", code) + (" return;" if is_void else "")


def inserted(files: dict[str, str], probes: list[Probe]) -> dict[str, str]:
    """Returns `files` with the code of the probes."""
    files = dict(files)
    for probe in sorted(probes, key=lambda one: -one.yours.begin):
        text, at = files[probe.path], probe.yours.begin
        switch = f"!__builtin_is_constant_evaluated() && yoursIsReplaced<0x{probe.id}>()"
        code = f"/*probe*/ if ({switch}) {{{probe.replacement}}} /*end*/"
        files[probe.path] = text[:at] + code + text[at:]
    return files


def surroundings(files: dict[str, str], probes: list[Probe]) -> str:
    """Returns a digest of everything that decides whether the book's bodies compile in `files`."""
    files = dict(files)
    for probe in sorted(probes, key=lambda one: -one.yours.begin):
        text, yours = files[probe.path], probe.yours
        files[probe.path] = text[: yours.begin] + probe.replacement + text[yours.end :]
    return digest(*files.values())


def incompatible_in(errors: str, probes: list[Probe]) -> set[str]:
    """Returns the IDs of the probes that may have broken a build. The book's body does not compile
    if the reader has, for example, renamed a field or removed a helper."""
    missing = re.findall(r"undefined (?:reference to|symbol:) .*?(\w+)(?:[<\[(]|'?$)", errors, re.M)
    usable = [one for one in probes if one.replacement]
    certain = {
        one.id
        for one in usable
        if re.search(rf"{re.escape(one.path)}:{one.line}:[\d:]* error", errors)
        or set(missing) & set(re.findall(r"\w+", one.replacement))
    }
    # An error inside a template or a macro mentions the probe's line only in a note.
    return certain or {one.id for one in usable if f"{one.path}:{one.line}:" in errors}
