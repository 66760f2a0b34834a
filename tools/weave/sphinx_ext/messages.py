"""Lines of inline markup that a directive shows: its author's, and its own.

An author's line is translated when the whole page has been read, like a paragraph. Until then a
`said` keeps it together; in English there is none.
"""

from __future__ import annotations

from typing import Any

from docutils import nodes

from weave.pages import markup, words


class said(nodes.Inline, nodes.TextElement):
    """Its rawsource is the line, its `what` tells a translator where it stands."""


def authors(state: Any, text: str, lineno: int, what: str = "") -> list[nodes.Node]:
    parsed, warnings = state.inline_text(text, lineno)
    if words.translating():
        parsed = [said(text, "", *parsed, what=what)]
    return [*parsed, *warnings]


def own(state: Any, text: str, lineno: int) -> list[nodes.Node]:
    """What has no words, or has been through `words._`."""
    parsed, warnings = state.inline_text(
        markup.set_apart(text) if words.translating() else text, lineno
    )
    return [*parsed, *warnings]
