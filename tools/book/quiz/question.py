"""The representation of a quiz question, and its formatting as HTML."""

import re
from dataclasses import dataclass
from html import escape


@dataclass(frozen=True)
class Question:
    """`answer` is the book's explanation, shown as feedback. `blanks` holds the expected text of
    each numbered blank, for automatic grading. A question without blanks is an essay question."""

    name: str
    text: str
    answer: str
    blanks: tuple[str, ...] = ()


def paragraphs(text: str) -> str:
    """Converts plain text to HTML paragraphs and lists. Empty lines separate the blocks."""
    return "".join(map(_block, text.strip().split("\n\n")))


def _block(text: str) -> str:
    first, *items = re.split(r"^- ", text, flags=re.MULTILINE)
    if not items:
        return f"<p>{_line(first)}</p>"
    return f"<ul>{''.join(f'<li>{_line(item)}</li>' for item in items)}</ul>"


def _line(text: str) -> str:
    plain = escape(" ".join(text.split()), quote=False)
    return re.sub(r"\*(\w[^*]*)\*", r"<em>\1</em>", plain)


def listing(text: str) -> str:
    return f"<pre>{escape(text.strip(chr(10)), quote=False)}</pre>"
