"""Automatic checks of a translation. It must keep the links and placeholders of the English text,
use full-width punctuation, and avoid the words that the edition's terminology forbids."""

import re
from collections import Counter
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass

from book.common.refusal import Refusal
from book.translation.catalogues import PLACEHOLDER, Entry
from book.translation.editions import Edition
from weave.pages import markup

TERMS = "terms.tsv"
HAN = "\u3400-\u9fff"
# Half-width brackets may enclose a formula next to Chinese text, but not Chinese text itself.
HALF_WIDTH = re.compile(rf'[{HAN}](?:[,;:?!()"]|\.(?!\w))|(?:[,;:?!] ?|[("])[{HAN}]')
NUMBER = re.compile(r"(?<![A-Za-z\d.])\d+(?:[.,]\d+)*(?![A-Za-z\d])")
QUOTED = re.compile(r"``?([^`]+)``?")  # code, where there is no other markup
STRAY_MARKUP = re.compile(r"`|(?<! )\*|\*(?! )|[A-Za-z\d]_(?![A-Za-z\d_])")
LINE_BREAK = re.compile(r"\\[nl]")  # in a label of a Graphviz picture
TAG = re.compile(r"</?[a-z]+(?: [^<>]*)?>")


@dataclass(frozen=True)
class Term:
    english: str
    words: tuple[str, ...]  # one of them is expected
    never: tuple[str, ...]

    def is_in(self, prose: str) -> bool:
        return bool(re.search(rf"(?<![\w-]){re.escape(self.english)}s?(?![\w-])", prose, re.I))


def terms(edition: Edition) -> list[Term]:
    file, found = edition.directory / TERMS, []
    lines = file.read_text(encoding="utf-8").splitlines() if file.exists() else []
    for number, line in enumerate(lines[1:], 2):
        english, *cells = line.split("\t")
        if not cells:
            raise Refusal(f"{file}:{number}: has one column", "separate the columns with tabs")
        words, never = (tuple(filter(None, cell.split("、"))) for cell in [*cells, ""][:2])
        found.append(Term(english, words, never))
    return found


def _prose(entry: Entry, text: str) -> str:
    shown = QUOTED.sub("□", LINE_BREAK.sub(" ", text)) if entry.plain else markup.prose(text)
    return PLACEHOLDER.sub("□", shown)


def _invariant_parts(entry: Entry, text: str) -> dict[str, Counter[str]]:
    placeholders = Counter(set(PLACEHOLDER.findall(text)))
    if entry.plain:
        return {"placeholders": placeholders, "tags": Counter(TAG.findall(text))}
    return {"links": markup.targets(text), "placeholders": placeholders}


def _differences(kind: str, expected: Iterable[str], found: Iterable[str]) -> Iterator[str]:
    # Compare sets, because a translation may mention a name more or less often.
    if lost := sorted(set(expected) - set(found)):
        yield f"{kind}: lost {', '.join(lost)}"
    if new := sorted(set(found) - set(expected)):
        yield f"{kind}: the English has no {', '.join(new)}"


def faults(entry: Entry, known: Sequence[Term]) -> Iterator[str]:
    """Yields the errors in a translated entry, all of which must be fixed."""
    if entry.same:
        return
    ours = _invariant_parts(entry, entry.translation)
    for kind, expected in _invariant_parts(entry, entry.plural or entry.english).items():
        yield from _differences(kind, expected, ours[kind])
    english, chinese = _prose(entry, entry.english), _prose(entry, entry.translation)
    if not entry.plain and len(STRAY_MARKUP.findall(chinese)) > len(STRAY_MARKUP.findall(english)):
        yield "markup: a *, ` or _ stands alone; close it, or write \\ before it"
    for found in HALF_WIDTH.findall(TAG.sub("", chinese)):
        yield f"a half-width mark: {found}"
    for term in known:
        for word in term.never:
            if word in chinese and term.is_in(english):
                yield f"term: {term.english} is {'、'.join(term.words)}, never {word}"


def warnings(entry: Entry, known: Sequence[Term]) -> Iterator[str]:
    """Yields differences that a good translation can have: it may write 10 million in words, quote
    a picture's translated label, or name an identifier, and most terms have other meanings."""
    if entry.same:
        return

    def code(text: str) -> Iterable[str]:
        return QUOTED.findall(text) if entry.plain else markup.code(text)

    yield from _differences("code", code(entry.plural or entry.english), code(entry.translation))
    english, chinese = _prose(entry, entry.english), _prose(entry, entry.translation)
    if lost := sorted(set(NUMBER.findall(english)) - set(re.findall(r"\d+(?:[.,]\d+)*", chinese))):
        yield f"numbers: lost {', '.join(lost)}"
    lower = english.lower()
    for term in known:
        if term.english.lower() in lower and term.is_in(english):
            if not any(word.lower() in entry.translation.lower() for word in term.words):
                yield f"{term.english} is {'、'.join(term.words)}"
