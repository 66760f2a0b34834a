"""Looks up translations in an edition's catalogues while pages are being written."""

from __future__ import annotations

from book.translation import catalogues
from book.translation.catalogues import Entry, has_words, one_line
from book.translation.editions import INTERFACE, Edition


class Voice:
    """The translator for weave.pages.words. It records the plain texts that each page requests."""

    def __init__(self, edition: Edition) -> None:
        self.edition = edition
        self.own = catalogues.table(edition.catalogue(INTERFACE))
        self.known: list[Entry] = []
        self.page: dict[str, str] = {}
        self.asked: list[Entry] = []

    def turn_to(self, catalogue: str) -> None:
        self.known = catalogues.read(self.edition.catalogue(catalogue))
        self.page, self.asked = catalogues.by_english(self.known), []

    def interface(self, english: str) -> str:
        return self.own.get(english, english)

    def text(self, english: str, what: str) -> str:
        """Translates a plain text. Fuzzy translations are not used, because they cannot be
        marked."""
        line = one_line(english)
        if has_words(line):
            self.asked.append(Entry(line, what, plain=True))
        return self.page.get(line, english)
