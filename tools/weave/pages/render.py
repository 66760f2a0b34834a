"""An excerpt as HTML: one list of lines, four views of it.

Every line carries its number before and after; which lines a view hides, and how it marks the
others, is the style sheet's business (static/weave.css). Without scripts the build view stands.
"""

from __future__ import annotations

from functools import lru_cache
from html import escape
from itertools import starmap
from typing import Any

import pygments
from pygments.lexer import Lexer, inherit
from pygments.lexers import CppLexer
from pygments.token import STANDARD_TYPES, Name, Operator, Punctuation, Whitespace

from weave.cpp.symbols import brief
from weave.disk_cache import cached
from weave.pages.excerpts import Excerpt
from weave.pages.folded_comments import has_code
from weave.pages.words import N_, _
from weave.story import ROOT
from weave.trees.diff import ADDED, ELIDED, KEPT, REMOVED, Row
from weave.trees.history import History

# Translators: four views of a change of code
VIEWS = (
    ("build", N_("Build")),
    ("diff", N_("Diff")),
    ("before", N_("Before")),
    ("after", N_("After")),
)
NEAR = 3  # context lines that the diff view keeps beside a change
PROSE = "<!--prose-->"  # stands in for the prose that follows each of an excerpt's `cuts`
MARKED = " x-marked"  # the class of a highlighted line
TAGS = {ADDED: ("ins", "x-add"), REMOVED: ("del", "x-del"), KEPT: ("span", "x-ctx")}


class FastCppLexer(CppLexer):
    """Yields the same tokens as CppLexer, which tries dozens of rules before the frequent ones."""

    FREQUENT = (
        (r"[(),\]]|\.(?!\d)", Punctuation),
        (r"(?<=\S) +", Whitespace),
        (r"[!&*+=:<>]", Operator),
        # A name in camel case is not a keyword. Only the first name of a line can be a label.
        (r"(?<=.)(?:std|[a-z]+[A-Z]\w*|[A-Z][a-z]\w*|[a-z]+_)(?=[ (),.:;<>&{])", Name),
    )
    tokens = {"statement": [*FREQUENT, inherit], "function": [*FREQUENT, inherit]}


@lru_cache(maxsize=512)
def highlighted(text: str) -> list[str]:
    """The lines of a C++ text as HTML spans in Pygments' classes."""
    lines: list[str] = cached(
        ROOT, "coloured", (pygments.__version__, text), lambda: coloured(text, FastCppLexer)
    )
    return lines


def coloured(text: str, lexer: type[Lexer]) -> list[str]:
    """Returns the lines of a text as escaped HTML, with spans in Pygments' classes."""
    tokens = lexer(stripnl=False, ensurenl=False).get_tokens(text)
    return "".join(starmap(_spans, tokens)).split("\n")


@lru_cache(maxsize=16384)
def _spans(kind: Any, value: str) -> str:
    """Returns a token as HTML, with one span for each of its lines."""
    css = ""
    while kind is not None and not css:
        css = STANDARD_TYPES.get(kind, "")
        kind = kind.parent
    return "\n".join(
        f'<span class="{css}">{piece}</span>' if css and piece.strip() else piece
        for piece in escape(value, quote=False).split("\n")
    )


def _line(row: Row, old: list[str], new: list[str], classes: str, fold_comment: bool) -> str:
    if row.kind == ELIDED:
        named, text = (" x-named", f" {escape(row.text)}") if row.text else ("", "")
        return f'<span class="x-line x-gap{named}">⋯{text}\n</span>'
    tag, css = TAGS[row.kind]
    html = new[row.new - 1] if row.new else old[row.old - 1] if row.old else ""
    numbers = (f' data-o="{row.old}"' if row.old else "") + (
        f' data-n="{row.new}"' if row.new else ""
    )
    css += classes
    if fold_comment and has_code(row):
        html = html.replace('<span class="c1">', '<span class="c1 x-comment">')
    elif fold_comment:
        css += " x-comment"
    return f'<{tag} class="x-line {css}"{numbers}>{html}\n</{tag}>'


def _value(row: Row, label: str, text: str) -> str:
    indent = len(row.text) - len(row.text.lstrip())
    label = escape(_("{label}: ", label=label)) if label else ""
    case = f"<span>{label}<b>{escape(text)}</b></span>"
    return f'<span class="x-value" style="--indent: {indent}">{case}</span>'


def code(excerpt: Excerpt, history: History) -> str:
    """The lines of the excerpt."""
    before = history.previous(excerpt.stage)
    if excerpt.verb == "recall":
        before = excerpt.stage
    old = highlighted(history.text(before, excerpt.file))
    new = highlighted(history.text(excerpt.stage, excerpt.file))
    rows = excerpt.rows
    changes = [n for n, row in enumerate(rows) if row.kind in (ADDED, REMOVED)]
    near = {m for n in changes for m in range(n - NEAR, n + NEAR + 1)}
    logs = {row: " x-log-rest" for call in excerpt.logs for row in call}
    logs |= {call[0]: " x-log" for call in excerpt.logs}
    html: list[str] = []
    for n, row in enumerate(rows):
        is_far = (
            row.kind == KEPT and n not in near and row not in excerpt.values and not excerpt.cuts
        )
        classes = logs.get(row, "") + (" x-far" if is_far else "")
        classes += MARKED * (row in excerpt.marked)
        if html[-1:] == [PROSE] and not row.text.strip():
            classes += " x-blank"  # only Copy needs it
        html.append(_line(row, old, new, classes, row in excerpt.comments))
        html += [_value(row, *case) for case in excerpt.values.get(row, ())]
        if row in excerpt.cuts:
            html.append(PROSE)
    return "".join(html)


def scope(excerpt: Excerpt) -> str:
    names = brief([name for name in excerpt.scopes if name != "frame"])
    if "frame" in excerpt.scopes:
        names.insert(0, _("file skeleton"))
    if len(names) > 3:
        names = names[:2] + [_("{count} more", count=len(names) - 2)]
    return ", ".join(names)


def _caption(excerpt: Excerpt, source: str, tabs: str) -> str:
    file = excerpt.file.removeprefix("code/")
    link = f'<a href="{escape(source)}">{escape(file)}</a>' if source else escape(file)
    parts = [f'<span class="x-file">{link}</span>']
    if scope(excerpt):
        parts.append(f'<code class="x-scope">{escape(scope(excerpt))}</code>')
    line = '<span class="x-sep" aria-hidden="true"> · </span>'.join(parts)
    if excerpt.recalled_from:
        origin = _("Recalled from chapter {number}", number=excerpt.recalled_from)
        origin = origin if excerpt.was_open else _("Existing code")
        line = f'<span class="x-badge">{origin}</span> {line}'
    if excerpt.is_part:
        line = f'<span class="x-badge">{_("Other lines left out")}</span> {line}'
    words = f'<span class="x-words">{escape(excerpt.caption)}</span>' if excerpt.caption else ""
    return f'<figcaption>{words}<span class="x-where">{line}</span>{tabs}</figcaption>'


def _tabs(ident: str) -> str:
    tabs = "".join(
        f'<button type="button" role="tab" id="{ident}-{view}" data-view="{view}" '
        f'aria-controls="{ident}-code" aria-selected="{"true" if view == "build" else "false"}" '
        f'tabindex="{0 if view == "build" else -1}">{_(name)}</button>'
        for view, name in VIEWS
    )
    label = _("Views of this excerpt")
    return f'<div class="x-tabs" role="tablist" aria-label="{label}" hidden>{tabs}</div>'


def figure(excerpt: Excerpt, history: History, ident: str = "", source: str = "") -> str:
    """The whole excerpt; ident must be unique on its page."""
    ident = ident or excerpt.ident
    views = excerpt.verb == "grow"
    panel = f' role="tabpanel" aria-labelledby="{ident}-build"' if views else ""
    label = f"{excerpt.file} {scope(excerpt)}".strip()

    def section(lines: str, attributes: str = "") -> str:
        # The tabindex lets a keyboard scroll sideways.
        return lines and (
            f'<section class="x-code highlight"{attributes}><pre tabindex="0" '
            f'role="group" aria-label="{escape(label)}"><code>{lines}</code></pre></section>'
        )

    first, *pieces = code(excerpt, history).split(PROSE)
    body = section(first, f' id="{ident}-code"{panel}')
    body += "".join(f'<div class="x-prose">{PROSE}</div>{section(piece)}' for piece in pieces)
    tabs = _tabs(ident) if views else ""
    view = "after" if excerpt.verb == "newborn" else "build"  # wholly new code has no marks
    part = " data-part" * excerpt.is_part
    html = (
        f'<figure class="excerpt x-{excerpt.verb}" id="{ident}" data-view="{view}"{part} '
        f'data-stage="{excerpt.stage.name}" data-file="{escape(excerpt.file)}">'
        f"{_caption(excerpt, source, tabs)}{body}</figure>"
    )
    if excerpt.fold is not None:
        lines = _("{count} lines of {file}", count=excerpt.added, file=excerpt.file)
        title = escape(excerpt.fold or lines)
        html = f'<details class="x-fold"><summary>{title}</summary>{html}</details>'
    return html
