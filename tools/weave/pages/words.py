"""What the tools say on a page, in the language of the edition that is being built.

`_` is for the tools' own words, which are found in their source and so have to be literals; `text`
is for an author's plain words, which are found when a page is read. In English both change nothing.
"""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import contextmanager
from typing import Protocol


class Voice(Protocol):
    """A language other than English. What it can't say, it leaves as it is."""

    def interface(self, english: str) -> str: ...

    def text(self, english: str, what: str) -> str: ...


_voices: list[Voice] = []


def speak(voice: Voice | None) -> None:
    """From now on; none is English."""
    _voices[:] = [voice] if voice else []


@contextmanager
def spoken(voice: Voice | None) -> Iterator[None]:
    before = _voices[0] if _voices else None
    speak(voice)
    try:
        yield
    finally:
        speak(before)


def translating() -> bool:
    return bool(_voices)


def _(english: str, **values: object) -> str:
    """With the values in the places of their {names}."""
    said = _voices[0].interface(english) if _voices else english
    return said.format(**values) if values else said


def N_(english: str) -> str:
    """Marks words in a table, which `_` gets when they are used."""
    return english


def text(english: str, what: str) -> str:
    """`what` tells a translator where it stands."""
    return _voices[0].text(english, what) if _voices and english else english
