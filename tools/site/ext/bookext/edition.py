"""Builds a translated edition. BOOK_LANGUAGE selects its folder in locale/.

The edition is written into a subfolder of the English site, which must be built first, and contains
only the translated pages. It links to the English site for everything else: the other pages, the
API reference, the source, scripts, styles and the compiler. For an untranslated page, Sphinx reads
only the title, which the navigation needs.
"""

import json
import os
import posixpath
import re
import shutil
from functools import cache, partial
from pathlib import Path
from typing import Any

from docutils import nodes
from sphinx.application import Sphinx
from sphinx.builders.dummy import DummyBuilder
from sphinx.builders.html import StandaloneHTMLBuilder
from sphinx.config import Config
from sphinx.errors import ExtensionError
from sphinx.util.docutils import SphinxDirective
from sphinx.util.inventory import InventoryFile
from sphinx.util.osutil import relative_uri

from book.common.refusal import Refusal
from book.translation import catalogues, editions, switch
from book.translation.editions import INTERFACE, SCENES, SCRIPTS, TITLES, Edition
from book.translation.voice import CatalogueTranslator
from bookext import (
    build,
    chinese,
    etcd_pane,
    glossary,
    path_rows,
    play,
    reference,
    slides,
    theme_words,
    translating,
)
from bookext.titles import title_alone
from weave.digests import digest_of_files
from weave.files import GENERATED
from weave.pages import words
from weave.pages.words import _
from weave.sphinx_ext import base

IN_NAVIGATION = re.compile(r"chapters/.*|docs/(?:reference/)?[^/]+|docs/[^/]+/index")
ADDRESS = re.compile(r'(<(a|link|script|img)\b[^<>]*? (?:href|src)=")(?![a-z]+:|[#/])([^"#?]+)')
API_PAGES = re.compile(r"^ +api/\S+\n", re.MULTILINE)  # in a toctree
# The files in _static that differ from the English site's.
EDITION_FILES = (
    "documentation_options.js",
    "language_data.js",
    "translations.js",
    "words.js",
    *glossary.SCRIPTS.values(),
    etcd_pane.NOTES,
    path_rows.SCRIPT,
)
# The copy button's script loads them from the edition's _static.
ICONS = ("copy-button.svg", "check-solid.svg")
# The style sheets keep the phrases of these elements whole. WebKit then breaks a line only at a
# space, so it needs a <wbr> after each full-width punctuation mark.
KEPT_WHOLE = re.compile(r"<(h1|th)\b.*?</\1>", re.DOTALL)
AFTER_PUNCTUATION = re.compile(r"(?<=[：，、；？])(?![^<]*>|<)")


@cache
def edition(root: str) -> Edition:
    return editions.named(os.environ["BOOK_LANGUAGE"], Path(root))


def _edition_of(app: Sphinx) -> Edition:
    return edition(str(app.srcdir))


def catalogue_of(app: Sphinx, docname: str) -> str:
    return docname if docname in _edition_of(app).pages else TITLES


def configure(app: Sphinx, config: Config) -> None:
    try:
        current = _edition_of(app)
        translating.set_translator(CatalogueTranslator(current))
        config.book_words = {
            **catalogues.table(current.catalogue(SCENES)),
            **catalogues.table(current.catalogue(SCRIPTS)),
        }
    except Refusal as refusal:
        raise ExtensionError(str(refusal)) from None
    common = [current.directory / editions.FILE, current.catalogue(INTERFACE)]
    config.book_edition = digest_of_files(
        [path for path in common if path.exists()], current.directory
    )
    config.language = current.language
    if config.html_baseurl:
        config.html_baseurl = posixpath.join(config.html_baseurl, current.folder)
    # Translators: the site's name, in the sidebar and in every page's title for search engines
    config.html_title = _("Raft, Step by Step")
    config.copyright = _("the authors of Raft, Step by Step. Text CC BY 4.0, code Apache-2.0")
    config.locale_dirs = []  # disables Sphinx's own translation, which translating.py replaces
    config.exclude_patterns = [*config.exclude_patterns, GENERATED]
    config.html_additional_pages = {}
    config.weave_source_pages = False
    config.book_english = ".."


def begin_page(app: Sphinx, docname: str, source: list[str]) -> None:
    name = catalogue_of(app, docname)
    try:
        translating.translator().select_catalogue(name)
    except Refusal as refusal:
        raise ExtensionError(str(refusal)) from None
    app.env.note_dependency(str(_edition_of(app).catalogue(name)))
    if name == TITLES:
        source[0] = title_alone(source[0])
    else:
        source[0] = API_PAGES.sub("", source[0])


class ApiIndexLink(SphinxDirective):
    """Replaces the table of headers, because only the English site has the API reference."""

    def run(self) -> list[nodes.Node]:
        page = f"{self.env.docname}.html"
        address = relative_uri(f"{_edition_of(self.env.app).folder}/{page}", page)
        text = _("The list of headers is in the English edition.")
        return [nodes.paragraph("", "", nodes.reference("", text, refuri=address))]


def resolve_in_english(app: Sphinx, env: Any, node: Any, contnode: nodes.Node) -> nodes.Node | None:
    """Resolves a reference to an untranslated page through the English site's inventory."""
    known = _inventory(Path(app.outdir, app.config.book_english, "objects.inv"))
    found = known.get((node.get("refdomain"), node["reftarget"]))
    if not found:
        return None
    address, title = found
    if node["reftype"] == "ref" and not node.get("refexplicit"):
        contnode = nodes.inline("", title)
    page_uri = app.builder.get_target_uri(node["refdoc"])
    page, _mark, anchor = address.partition("#")
    uri = f"{relative_uri(page_uri, page)}#{anchor}"
    return nodes.reference("", "", contnode, refuri=uri, internal=True)


@cache
def _inventory(file: Path) -> dict[tuple[str, str], tuple[str, str]]:
    """Returns the address and the title of each object, keyed by its domain and name."""
    if not file.exists():
        raise ExtensionError(f"{file} is missing — build the English pages first, a folder above")
    with file.open("rb") as stream:
        kinds = InventoryFile.load(stream, "", posixpath.join)
    return {
        (kind.partition(":")[0], name): (
            (item[2], item[3]) if isinstance(item, tuple) else (item.uri, item.display_name)
        )
        for kind, items in kinds.items()
        for name, item in items.items()
    }


def localize_page(page: str, pagename: str, current: Edition) -> str:
    """Points links to untranslated files at the English site, and translates the theme's labels."""
    local_files = {f"{name}.html" for name in (*current.pages, "search")}
    local_files |= {f"{deck}.html" for deck in map(slides.deck_of, current.pages) if deck}
    local_files |= {"searchindex.js", *(f"_static/{name}" for name in EDITION_FILES)}
    folder = posixpath.dirname(pagename)

    def redirect(found: re.Match[str]) -> str:
        path = posixpath.normpath(posixpath.join(folder, found[3]))
        if path in local_files:
            return found[0]
        begin = found[1].replace("<a ", '<a hreflang="en" ', 1)
        return begin + posixpath.relpath(f"/{path}", f"/{current.folder}/{folder}")

    page = ADDRESS.sub(redirect, page)
    page = theme_words.translated(page)
    page = KEPT_WHOLE.sub(lambda found: AFTER_PUNCTUATION.sub("<wbr>", found[0]), page)
    english = posixpath.relpath(f"/{pagename}.html", f"/{current.folder}/{folder}")
    page = switch.with_alternates(page, f"{current.folder}/{pagename}.html", current)
    return switch.linked(page, english, "en", "English")


class Pages(StandaloneHTMLBuilder):
    """Writes only the translated pages."""

    def init_templates(self) -> None:
        super().init_templates()
        render, current = self.templates.render, edition(str(self.srcdir))
        self.templates.render = lambda template, context: (
            localize_page(render(template, context), context["pagename"], current)
            if "pagename" in context
            else render(template, context)
        )

    def get_outdated_docs(self) -> list[str]:
        return [name for name in super().get_outdated_docs() if self.writes(name)]

    def writes(self, docname: str) -> bool:
        return docname in edition(str(self.srcdir)).pages

    def write_doc(self, docname: str, doctree: nodes.document) -> None:
        if self.writes(docname):
            super().write_doc(docname, doctree)

    def write_doc_serialized(self, docname: str, doctree: nodes.document) -> None:
        if self.writes(docname):
            super().write_doc_serialized(docname, doctree)


class Messages(DummyBuilder):
    """Writes the translatable messages to messages.json, instead of writing pages."""

    name = "messages"
    epilog = ""

    def write(self, *_arguments: Any, **_options: Any) -> None:
        current = edition(str(self.srcdir))
        found: dict[str, list[Any]] = {}
        scenes: list[str] = []
        for docname in [*current.pages, *sorted(self.env.found_docs - set(current.pages))]:
            metadata = self.env.metadata[docname]
            if docname in current.pages or IN_NAVIGATION.fullmatch(docname):
                name = docname if docname in current.pages else TITLES
                found.setdefault(name, []).extend(metadata["messages"])
                scenes += metadata["scenes"]
        text = json.dumps({"catalogues": found, "scenes": list(dict.fromkeys(scenes))})
        (Path(self.outdir) / "messages.json").write_text(text, encoding="utf-8")


def add_edition_note(
    app: Sphinx, pagename: str, templatename: str, context: dict[str, Any], doctree: Any
) -> None:
    """Adds the note about the translation below the title, and gives the templates `_`."""
    context["_"] = _
    note = _(
        "This edition was translated by a language model and read again by one; no person has "
        "checked it. Where it differs from the English edition, the English edition is "
        "authoritative."
    )
    note += f'<a href="{context["report_mistake"]}">{_("Please tell us what to correct.")}</a>'
    if doctree is None:
        note += _("Only the translated pages are searched here.")
        context["edition_note"] = f'<p class="edition-note">{note}</p>'
        return
    share = app.env.metadata[pagename]["translated"]
    note += _("{share} % of this page is translated.", share=share)
    if share < 100:
        note += _("A line in the margin marks untranslated and outdated paragraphs.")
    note = f'<p class="edition-note" data-translated="{share}">{note}</p>'
    # On the front page, the note follows the animated cluster.
    has_cluster = pagename == app.config.root_doc and "</front-stage>" in context["body"]
    end = "</front-stage>" if has_cluster else "</h1>"
    context["body"] = context["body"].replace(end, end + note, 1)


def write_deck(app: Sphinx, pagename: str, template: str, context: Any, doctree: Any) -> None:
    localize = partial(localize_page, current=_edition_of(app))
    slides.write(app, pagename, template, context, doctree, localize)


def finish_static_files(app: Sphinx, exception: Exception | None) -> None:
    """Deletes the static files that the English site provides, and writes words.js."""
    if exception is not None or app.builder.format != "html":
        return
    static = Path(app.outdir) / "_static"
    for path in static.iterdir():
        if path.name not in EDITION_FILES + ICONS:
            shutil.rmtree(path) if path.is_dir() else path.unlink()
    titles = {
        chapter.title: app.env.titles[f"chapters/{chapter.slug}"].astext()
        for chapter in base.history().story.chapters
        if f"chapters/{chapter.slug}" in app.env.titles
    }
    variables = {"BOOK_WORDS": titles | app.config.book_words, "BOOK_PAGES": _edition_of(app).pages}
    lines = [
        f"globalThis.{k} = {json.dumps(v, ensure_ascii=False)};\n" for k, v in variables.items()
    ]
    (static / "words.js").write_text("".join(lines), encoding="utf-8")


def setup(app: Sphinx) -> dict[str, Any]:
    for module in build.MODULES:
        if module not in (reference, slides):
            module.setup(app)
    for listener in list(app.events.listeners["builder-inited"]):
        if listener.handler is play.place:
            app.disconnect(listener.id)  # the English site has the scripts
    chinese.setup(app)
    app.add_config_value("book_edition", "", "env")
    app.add_directive("api-index", ApiIndexLink)
    app.add_builder(Pages, override=True)
    app.add_builder(Messages)
    app.add_transform(translating.Translate)
    app.add_css_file("edition.css", priority=900)
    app.add_js_file("words.js", priority=100)
    app.connect("config-inited", configure, priority=100)
    app.connect("source-read", begin_page)
    # Before the fallback to source links.
    app.connect("missing-reference", resolve_in_english, priority=400)
    app.add_config_value("book_slides", slides.offered(app.srcdir), "env")
    app.connect("html-page-context", write_deck)
    app.connect("html-page-context", add_edition_note, priority=600)
    app.connect("build-finished", finish_static_files, priority=900)
    app.connect("build-finished", lambda *_arguments: words.set_translator(None), priority=950)
    return {"version": "1", "parallel_read_safe": True, "parallel_write_safe": True}
