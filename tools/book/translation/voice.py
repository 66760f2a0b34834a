"""Looks up translations in an edition's catalogues while pages are being written."""

from book.translation import catalogues
from book.translation.catalogues import Entry, has_words, one_line
from book.translation.editions import INTERFACE, Edition


class CatalogueTranslator:
    """The translator for weave.pages.words. It records the plain texts that each page requests."""

    def __init__(self, edition: Edition) -> None:
        self.edition = edition
        self.own = catalogues.table(edition.catalogue(INTERFACE))
        self.known: list[Entry] = []
        self.page: dict[str, str] = {}
        self.requested: list[Entry] = []

    def select_catalogue(self, catalogue: str) -> None:
        self.known = catalogues.read(self.edition.catalogue(catalogue))
        self.page, self.requested = catalogues.by_english(self.known), []

    def interface(self, english: str) -> str:
        return self.own.get(english, english)

    def text(self, english: str, hint: str) -> str:
        """Translates a plain text. Fuzzy translations are not used, because they cannot be
        marked."""
        line = one_line(english)
        if has_words(line):
            self.requested.append(Entry(line, hint, plain=True))
        return self.page.get(line, english)
