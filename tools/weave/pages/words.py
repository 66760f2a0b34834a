"""Translates the text that the tools put on a page into the language of the current edition.

Use `_` for the tools' own strings, which must be literals because they are extracted from the
source. Use `text` for an author's plain text, which is extracted when a page is read. In the
English edition, both return the text untranslated.
"""

from collections.abc import Iterator
from contextlib import contextmanager
from typing import Protocol


class Translator(Protocol):
    """Translates from English. Text that has no translation is returned unchanged."""

    def interface(self, english: str) -> str: ...

    def text(self, english: str, hint: str) -> str: ...


_translators: list[Translator] = []


def set_translator(translator: Translator | None) -> None:
    """Sets the translator for all later calls. None selects English."""
    _translators[:] = [translator] if translator else []


@contextmanager
def use_translator(translator: Translator | None) -> Iterator[None]:
    previous = _translators[0] if _translators else None
    set_translator(translator)
    try:
        yield
    finally:
        set_translator(previous)


def translating() -> bool:
    return bool(_translators)


def _(english: str, **values: object) -> str:
    """Translates one of the tools' strings, and fills its {placeholders} with `values`."""
    template = _translators[0].interface(english) if _translators else english
    return template.format(**values) if values else template


def N_(english: str) -> str:
    """Marks a string for extraction without translating it. Pass it to `_` when it is used."""
    return english


def text(english: str, hint: str) -> str:
    """Translates an author's text. `hint` tells the translator where the text appears."""
    return _translators[0].text(english, hint) if _translators and english else english
