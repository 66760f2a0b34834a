"""Parses the inline markup that a directive shows, so that it can be translated.

An author's text is translated after the whole page has been read, like a paragraph. Until then, a
`translatable` node wraps the text. The English edition has no such nodes.
"""

from typing import Any

from docutils import nodes

from weave.pages import markup, words


class translatable(nodes.Inline, nodes.TextElement):
    """`rawsource` is the English text, and `what` tells the translator where the text appears."""


def parse_translatable(state: Any, text: str, lineno: int, hint: str = "") -> list[nodes.Node]:
    parsed, warnings = state.inline_text(text, lineno)
    if words.translating():
        parsed = [translatable(text, "", *parsed, what=hint)]
    return [*parsed, *warnings]


def own(state: Any, text: str, lineno: int) -> list[nodes.Node]:
    """Parses text that needs no translation, or that `words._` has already translated."""
    parsed, warnings = state.inline_text(
        markup.with_escaped_spaces(text) if words.translating() else text, lineno
    )
    return [*parsed, *warnings]
