"""Writes the search page and searchindex.js, in place of Sphinx's own search.

The index is a list of records: one for each page, glossary entry and API symbol. The scripts in
tools/site/static/search rank them in the browser. Each page's records are also stored beside its
doctree, so that an incremental build extracts only the pages that it writes.
"""

import json
from collections.abc import Iterator
from pathlib import Path
from typing import Any
from urllib.parse import urljoin

from docutils import nodes
from sphinx import addnodes
from sphinx.application import Sphinx
from sphinx.util.docutils import SphinxDirective

from bookext import etcd_mentions, functions, symbols, symptoms
from bookext.subheadings import divided
from weave.etcd import links, origins
from weave.files import GENERATED, write_if_changed
from weave.pages.words import _
from weave.sphinx_ext import base
from weave.sphinx_ext.page import search_terms

Record = dict[str, Any]

SYNONYMS = Path(__file__).parents[2] / "static" / "search" / "synonyms.txt"
# Node types whose text is not indexed as part of the page. Glossary entries and symbols have their
# own records.
SKIPPED = (
    nodes.raw,
    nodes.comment,
    nodes.system_message,
    nodes.substitution_definition,
    nodes.section,
    addnodes.glossary,
    addnodes.desc,
)
# A result must not reveal an answer, and lists of links do not describe the page itself.
SKIPPED_CLASSES = {
    *("answer", "hint", "solution", "for-teachers", "on-slide"),
    *("toctree-wrapper", "api-index", "api-contents", "chapter-needs", "our-servers"),
    *("function-place", "function-branches", "branch-links", "function-paths"),
}
PASSAGES = (nodes.paragraph, nodes.literal_block, nodes.row, nodes.definition_list_item)
# The pages outside the chapters that teach Raft.
LESSONS = ("docs/what-raft-is-for", "docs/alternatives", "docs/evening/")
# The manual of our servers: the pages in this folder that have search terms, and two others.
MANUAL, MANUAL_WITHOUT_TERMS = "docs/reference", ("kubernetes", "mixed-clusters")
MAX_SUMMARY = 160  # characters of a symbol's comment


class SearchTerms(SphinxDirective):
    """Lists the tasks that a page of the docs answers, in the words that readers type."""

    required_arguments = 1
    final_argument_whitespace = True

    def run(self) -> list[nodes.Node]:
        self.env.metadata[self.env.docname]["tasks"] = search_terms(self.arguments[0])
        return []


def _is_exercise(node: nodes.Node) -> bool:
    return isinstance(node, nodes.Element) and node.get("attrs", {}).get("class") == "exercise"


def _fragments(node: nodes.Node, in_passage: bool = False) -> Iterator[str]:
    if isinstance(node, nodes.Text):
        yield node.astext().replace("\n", " ")
        return
    classes = {*node["classes"], *node.get("attrs", {}).get("class", "").split()}
    if isinstance(node, SKIPPED) or classes & SKIPPED_CLASSES or _is_exercise(node):
        return
    has_text = any(isinstance(child, nodes.Text) for child in node.children)
    is_passage = has_text or isinstance(node, PASSAGES) or bool(classes & {"question", "symptom"})
    for child in node.children:
        yield from _fragments(child, in_passage or is_passage)
    if not in_passage:
        yield "\n"
    elif isinstance(node, nodes.field_name):
        yield ": "
    elif not isinstance(node, nodes.Inline):
        yield " · " if isinstance(node, nodes.entry) else " "


def _text(children: list[nodes.Node]) -> str:
    """Returns one line for each passage. A result quotes one passage, and its link leads there."""
    lines = "".join(part for child in children for part in _fragments(child)).split("\n")
    return "\n".join(" ".join(line.split()) for line in lines if line.strip())


def _sections(doctree: nodes.document) -> Iterator[dict[str, str]]:
    """Yields the own text of each section and exercise. The first section is the page's top."""
    parts = (part for section in doctree.findall(nodes.section) for part in divided(section))
    for number, (anchors, heading, content) in enumerate(parts):
        text = _text(content)
        if number == 0:
            yield {"heading": "", "text": text}
        else:
            # On a page about a type, each field that a section explains is one of its anchors.
            fields = " ".join(anchor for anchor in anchors[1:] if "." in anchor)
            record = {"heading": heading, "anchor": anchors[0], "text": text}
            yield record | {"fields": fields} if fields else record
    for exercise in doctree.findall(nodes.Element):
        if _is_exercise(exercise):
            title, *content = (one for one in exercise.children if one.astext())
            anchor = exercise["attrs"]["id"]
            yield {"heading": title.astext(), "anchor": anchor, "text": _text(content)}


def _page(docname: str, title: str, url: str, doctree: nodes.document) -> Record:
    record = {"kind": "doc", "title": title, "url": url, "sections": list(_sections(doctree))}
    if chapter := base.chapter_of(docname):
        terms = [term for box in doctree.findall(nodes.container) for term in box.get("terms", ())]
        label = _("chapter {number}", number=chapter.number)
        return record | {"kind": "chapter", "terms": terms, "label": label}
    if docname.startswith(LESSONS):
        return record | {"kind": "lesson"}
    return record | {"kind": "header"} if docname.startswith(f"{GENERATED}/") else record


def _teaching_chapter(definition: nodes.Element, url: str) -> str:
    """Returns the address of the first chapter that a glossary entry at `url` links to."""
    for link in definition.findall(nodes.reference):
        if "chapters/" in link.get("refuri", ""):
            return urljoin(url, link["refuri"])
    return ""


def _names(term: nodes.Element) -> list[str]:
    """Returns a headword's names. A translated headword also has its English original."""
    shown, english = term.astext().strip(), term.get("english", "")
    translated = shown.removesuffix(f" {english}")
    return [shown] if translated == shown else [translated, english]


def _glossary_entries(url: str, doctree: nodes.document) -> Iterator[Record]:
    for glossary in doctree.findall(addnodes.glossary):
        for entry in glossary.findall(nodes.definition_list_item):
            *terms, definition = entry.children
            title = terms[0].astext()
            yield {
                "kind": "term",
                "title": title,
                "url": f"{url}#{terms[0]['ids'][0]}",
                "terms": [name for term in terms for name in _names(term) if name != title],
                "chapter": _teaching_chapter(definition, url),
                "sections": [{"heading": "", "text": _text([definition])}],
            }


def _symbols(header: str, url: str, doctree: nodes.document) -> Iterator[Record]:
    for symbol in symbols.described(doctree):
        for each in (symbol, *symbol.named_members):
            record: Record = {"kind": "symbol", "title": each.qualified, "label": header}
            if each.summary:
                record["sections"] = [{"heading": "", "text": each.summary[:MAX_SUMMARY]}]
            yield record | {"url": f"{url}#{each.anchor}"}


def records(docname: str, title: str, url: str, doctree: nodes.document) -> list[Record]:
    """Returns the records of a page, of its glossary entries and of its symbols."""
    return [
        _page(docname, title, url, doctree),
        *_glossary_entries(url, doctree),
        *_symbols(title, url, doctree),
    ]


def synonyms(app: Sphinx) -> list[list[str]]:
    """Returns the groups of synonyms for English and for the edition that is being built."""
    files = (SYNONYMS, Path(app.srcdir, "locale", app.config.language, SYNONYMS.name))
    lines = [line for f in files if f.exists() for line in f.read_text("utf-8").splitlines()]
    return [line.split(", ") for line in lines if line and not line.startswith("#")]


def names(app: Sphinx) -> Iterator[Record]:
    """Yields the index of etcd for names.js. Of equal names, the most widely used comes first."""
    entries = etcd_mentions.entries(app.env, all_flags=True)
    for name, sections in sorted(entries.items(), key=lambda entry: -len(entry[1])):
        record = {"places": [f"{app.builder.get_target_uri(p.page)}#{p.anchor}" for p in sections]}
        if name.kind == "message":
            yield record | {"parts": origins.fixed_parts(name.short)}
        else:
            yield record | {"names": sorted({name.text, name.short})}


def pasted(app: Sphinx) -> Iterator[Record]:
    """Yields the entries of Symptoms for pasted.js."""
    for entry in symptoms.entries(app.env):
        yield {
            "place": f"{app.builder.get_target_uri(entry.page)}#{entry.anchor}",
            "audience": entry.audience,
            "heading": "".join(entry.title),
            "text": entry.cause,
            "messages": [origins.fixed_parts(message) for message in entry.messages],
        }


def is_written(app: Sphinx, docname: str) -> bool:
    """A translated edition reads every page's title, but writes only some of the pages."""
    return app.builder.format == "html" and getattr(app.builder, "writes", bool)(docname)


def _stored(app: Sphinx, docname: str) -> Path:
    return Path(app.doctreedir, "search", f"{docname}.json")


def _store(app: Sphinx, doctree: nodes.document, docname: str) -> None:
    if is_written(app, docname):
        url = app.builder.get_target_uri(docname)
        found = records(docname, app.env.titles[docname].astext(), url, doctree)
        if tasks := app.env.metadata[docname].get("tasks"):
            found[0].update(kind="manual", terms=tasks)
        if functions.of_page(app.env, docname):
            found[0].update(isFunction=True, label=_("whole function"))
        folder, _slash, name = docname.rpartition("/")
        if folder == MANUAL and (tasks or name in MANUAL_WITHOUT_TERMS):
            found[0].update(ours=True, label=_("this book’s servers, not etcd"))
        lines = (json.dumps(one, ensure_ascii=False, separators=(",", ":")) for one in found)
        write_if_changed(_stored(app, docname), ",\n".join(lines))


def _write_index(app: Sphinx, exception: Exception | None) -> None:
    if exception is not None or app.builder.format != "html":
        return
    files = [_stored(app, name) for name in sorted(app.env.found_docs) if is_written(app, name)]
    listed = ",\n".join(file.read_text(encoding="utf-8") for file in files if file.exists())
    lists = {"synonyms": synonyms(app), "names": list(names(app)), "symptoms": list(pasted(app))}
    head = json.dumps(lists, ensure_ascii=False, separators=(",", ":")).removesuffix("}")
    index = f'{head},"records":[\n{listed}\n]}}'
    write_if_changed(Path(app.outdir, "searchindex.js"), f"globalThis.SEARCH_INDEX = {index};\n")


def _disable_sphinx_search(app: Sphinx) -> None:
    app.builder.search = False


def _search_page(app: Sphinx) -> Iterator[tuple[str, dict[str, Any], str]]:
    releases = {key: repository.tag for key, repository in links.PINNED.items()}
    note = _("Line numbers are those of etcd {etcd} and of its Raft library {raft}.", **releases)
    yield "search", {"title": _("Search"), "line_note": note}, "search.html"


def setup(app: Sphinx) -> None:
    app.add_directive("search-terms", SearchTerms)
    app.add_css_file("search.css")
    app.add_js_file("search/landing.js", defer="defer", priority=499)  # before guide/tracking.js
    app.connect("builder-inited", _disable_sphinx_search)
    app.connect("doctree-resolved", _store)
    app.connect("html-collect-pages", _search_page)
    app.connect("build-finished", _write_index)
