"""Connects each API page with the rest of the book: links to the header's chapters and source, a
list of its symbols, and links on the files and issues that its comments name."""

import posixpath
import re
import tomllib
from collections.abc import Callable
from functools import cache, partial
from html import escape
from pathlib import Path

from docutils import nodes
from sphinx.application import Sphinx

from bookext import symbols, text_only
from bookext.nodes import raw
from weave.etcd import links as etcd_links
from weave.files import GENERATED
from weave.pages import coverage
from weave.sphinx_ext import base, roles
from weave.sphinx_ext.source import SHOWN

ETCD_FILES = Path(__file__).with_name("etcd_files.toml")
MENTION = re.compile(r"\b(?:(?:etcd|raft)#\d+|\w[\w/.]*\.(?:go|proto|[ch]pp))\b")
KUBERNETES = "pkg/storage/"  # etcd has a folder pkg too
CLASSES = ("class", "struct", "union")
OTHER_KINDS = {
    "Functions": ("function",),
    "Types": ("enum", "enum-class", "enum-struct", "type"),
    "Constants and macros": ("var", "member", "macro"),
}


@cache
def _etcd_files() -> dict[tuple[str, str], str]:
    return {
        (module, name): posixpath.join(folder, name)
        for module, folders in tomllib.loads(ETCD_FILES.read_text(encoding="utf-8")).items()
        for folder, names in folders.items()
        for name in names
    }


def etcd_url(header: str, mention: str) -> str:
    """Returns the address of the issue or file of etcd that `header` names, or "" if unknown."""
    if "#" in mention:
        return roles.issue_url(mention)
    if mention.startswith(etcd_links.ETCD_FOLDERS) and not mention.startswith(KUBERNETES):
        return etcd_links.parse(mention).url
    path = _etcd_files().get((header.partition("/")[0], mention))
    return etcd_links.parse(path).url if path else ""


def link_mentions(page: nodes.Element, url_of: Callable[[str], str]) -> None:
    """Turns each file or issue in the page's prose into a link, if `url_of` knows its address."""
    for text in list(page.findall(nodes.Text)):
        if not isinstance(text.parent, nodes.paragraph):
            continue
        parts: list[nodes.Node] = []
        done = 0
        for found in MENTION.finditer(text):
            if url := url_of(found[0]):
                parts.append(nodes.Text(text[done : found.start()]))
                parts.append(nodes.reference("", found[0], refuri=url))
                done = found.end()
        if parts:
            text.parent.replace(text, [*parts, nodes.Text(text[done:])])


def contents(found: list[symbols.Symbol]) -> str:
    """Returns the page's list of symbols: each class with its methods, then the other kinds."""

    def links(listed: list[symbols.Symbol]) -> str:
        return ", ".join(f'<a href="#{s.anchor}"><code>{escape(s.name)}</code></a>' for s in listed)

    rows = []
    for symbol in (s for s in found if s.kind in CLASSES):
        methods = [member for member in symbol.named_members if member.kind == "function"]
        name = f"<b>{symbol.kind}</b> {links([symbol])}"
        rows.append(f"{name}: {links(methods)}" if methods else name)
    for label, kinds in OTHER_KINDS.items():
        if listed := [s for s in found if s.kind in kinds]:
            rows.append(f"<b>{label}</b>: {links(listed)}")
    items = "".join(f"<li>{row}</li>" for row in rows)
    return f'<nav class="api-contents" aria-label="Contents"><ul>{items}</ul></nav>'


def _source_url(app: Sphinx, file: str) -> str:
    history = base.history()
    if not file.endswith(SHOWN) or not history.text(history.story.last, file):
        return ""
    return base.stage_uri(app.builder, app.env.docname, history.story.last, file)


def _url(app: Sphinx, header: str, mention: str) -> str:
    if mention.endswith(SHOWN):
        sibling = posixpath.join("code", posixpath.dirname(header), mention)
        return _source_url(app, f"code/{mention}") or _source_url(app, sibling)
    return etcd_url(header, mention)


def _header_links(app: Sphinx, header: str) -> str:
    """Returns the links to the chapters that add or change the header, and to its source."""
    history, file = base.history(), f"code/{header}"
    changing = [
        chapter
        for stage in history.story.stages
        if history.text(stage, file) != history.text(history.previous(stage), file)
        for chapter in coverage.chapters_showing(history, stage, file)
    ]
    first, *later = dict.fromkeys(changing)
    uri = partial(app.builder.get_relative_uri, app.env.docname)
    title = escape(f"{first.number}. {first.title}")
    facts = {"Chapter": f'<a href="{uri(f"chapters/{first.slug}")}">{title}</a>'}
    if later:
        facts["Changed in chapters" if len(later) > 1 else "Changed in chapter"] = ", ".join(
            f'<a href="{uri(f"chapters/{c.slug}")}" title="{escape(c.title)}">{c.number}</a>'
            for c in later
        )
    sources = {name: _source_url(app, name) for name in (file, file.removesuffix("hpp") + "cpp")}
    facts["Source"] = ", ".join(
        f'<a href="{url}">{posixpath.basename(name)}</a>' for name, url in sources.items() if url
    )
    base.note_files(app.env, file)
    inner = "".join(f"<div><dt>{name}</dt> <dd>{value}</dd></div>" for name, value in facts.items())
    return f'<dl class="b-strip api-strip">{inner}</dl>'


def _connect_page(app: Sphinx, doctree: nodes.document) -> None:
    if text_only.active() or not app.env.docname.startswith(f"{GENERATED}/"):
        return
    page = doctree.next_node(nodes.section)
    header = page[0].astext()
    if not header.endswith(".hpp"):
        return
    link_mentions(page, partial(_url, app, header))
    found = symbols.described(page)
    page[1:1] = [raw(_header_links(app, header)), *([raw(contents(found))] if found else [])]


def setup(app: Sphinx) -> None:
    app.connect("doctree-read", _connect_page)
