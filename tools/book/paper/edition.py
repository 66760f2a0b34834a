"""Reads one language's built pages, and the book's title, parts and colours from them."""

import re
from dataclasses import dataclass
from functools import cached_property
from pathlib import Path

from book.common.paths import shown
from book.common.refusal import Refusal
from book.paper import tree
from book.paper.tree import Element
from book.translation import editions
from book.translation.voice import CatalogueTranslator
from weave.pages.words import _, use_translator

ENGLISH = "en"
SHELF = "paper"  # the folder of the volumes, below the site


@dataclass(frozen=True)
class Edition:
    site: Path
    translation: editions.Edition | None = None

    @property
    def language(self) -> str:
        return self.translation.folder if self.translation else ENGLISH

    @property
    def folder(self) -> Path:
        return self.site / self.language if self.translation else self.site

    def has(self, name: str) -> bool:
        return (self.folder / f"{name}.html").exists()

    def page(self, name: str) -> Element:
        if not self.has(name):
            raise Refusal(f"{shown(self.folder / name)}.html is missing", build_hint(self.language))
        return tree.read(self.folder / f"{name}.html")

    def static(self, name: str) -> Path:
        """Returns the path of a static file. All languages share the styles and fonts."""
        return self.site / "_static" / name

    def translate(self, message: str, **values: object) -> str:
        with use_translator(self._translator):
            return _(message, **values)

    def on_front_page(self, selector: str) -> str:
        return tree.text(tree.select(self._front, selector)[0])

    @property
    def tag(self) -> str:
        """The language tag for HTML and EPUB."""
        return self.translation.tag if self.translation else ENGLISH

    @property
    def title(self) -> str:
        return self.on_front_page("span.sidebar-brand-text")

    @property
    def origin(self) -> str:
        """The translator's credit: the text of the front page's edition note, without its link."""
        return "".join(note.text for note in tree.select(self._front, "p.edition-note")).strip()

    def part(self, number: int) -> tuple[str, str, str]:
        """Returns a part's label (such as "Part II"), title and one-line summary."""
        section = tree.select(self._front, "section.plan-room")[number - 1]
        label = tree.text(tree.select(section, ".part-number")[0])
        title = tree.text(section.find("h3")).removeprefix(label).strip()
        return label, title, tree.text(tree.select(section, ".part-promise")[0])

    @cached_property
    def colours(self) -> dict[str, str]:
        """The light theme's variables, which come first in a page."""
        style = "".join(found.text or "" for found in self._front.iter("style"))
        return dict(reversed(re.findall(r"--([\w-]+):\s*([^;]+);", style)))

    @cached_property
    def _front(self) -> Element:
        return self.page("index")

    @cached_property
    def _translator(self) -> CatalogueTranslator | None:
        return CatalogueTranslator(self.translation) if self.translation else None


def build_hint(language: str | None) -> str:
    option = f" --language {language}" if language not in (None, ENGLISH) else ""
    return f"./book read --no-serve{option} builds the pages"


def built(site: Path) -> list[Edition]:
    every = [Edition(site, translation) for translation in (None, *editions.every())]
    return [edition for edition in every if edition.has("index")]
