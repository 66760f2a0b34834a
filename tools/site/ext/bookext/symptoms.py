"""The entries of a chapter's *Symptoms*, the links to them, and the list of all entries."""

import re
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from docutils import nodes
from sphinx.application import Sphinx
from sphinx.roles import XRefRole
from sphinx.util.docutils import SphinxDirective
from sphinx.util.nodes import make_refnode

from bookext.directives import Boxed
from bookext.nodes import raw
from weave.etcd import links, symptoms
from weave.pages.words import N_, _
from weave.sphinx_ext import base

AUDIENCES = {
    "operators": N_("If you operate etcd"),
    "library": N_("If you use etcd’s Raft library"),
    "stage": N_("If you write this book’s code yourself"),
}
FIELDS = (N_("Cause"), N_("Remedy"))


@dataclass(frozen=True)
class Entry:
    name: str
    page: str
    audience: str
    messages: tuple[str, ...]
    title: tuple[str, ...] = ()  # prose and code alternate, in the edition's language
    cause: str = ""
    sources: tuple[links.Link, ...] = ()  # the lines of etcd to which the entry links

    @property
    def anchor(self) -> str:
        return f"symptom-{self.name}"

    def link(self, app: Sphinx, page: str, text: nodes.Node | None = None) -> nodes.reference:
        parts = enumerate(self.title)
        title = [nodes.literal("", part) if n % 2 else nodes.Text(part) for n, part in parts]
        return make_refnode(app.builder, page, self.page, self.anchor, text or title)


def _label(audience: str) -> nodes.rubric:
    return nodes.rubric("", _(AUDIENCES[audience]), classes=["symptom-audience"])


class Audience(SphinxDirective):
    """Labels the entries that follow."""

    required_arguments = 1

    def run(self) -> list[nodes.Node]:
        order, before = ["", *AUDIENCES], self.env.temp_data.get("audience", "")
        if self.arguments[0] not in order[order.index(before) + 1 :]:
            raise self.error(f"write each audience once, in this order: {', '.join(AUDIENCES)}")
        self.env.temp_data["audience"] = self.arguments[0]
        return [_label(self.arguments[0])]


class Symptom(Boxed):
    required_arguments, optional_arguments = 1, 0

    def run(self) -> list[nodes.Node]:
        name, audience = self.arguments[0], self.env.temp_data.get("audience")
        if not re.fullmatch(r"[a-z0-9]+(-[a-z0-9]+)*", name):
            raise self.error(f"`{name}` cannot name an entry; write a name like lease-not-found")
        if not audience:
            raise self.error("the entry has no audience; put `.. symptoms-for::` above it")
        *forms, fields = self.body() or [nodes.Element()]
        labels = [field[0] for field in fields.findall(nodes.field) if field[1].children]
        if not forms or tuple(label.astext() for label in labels) != FIELDS:
            raise self.error("an entry needs a title, an empty line, :Cause: and :Remedy:")
        for label in labels:
            label[:] = [nodes.Text(_(label.astext()))]
        forms[0]["classes"].append("symptom-title")
        entry = Entry(name, self.env.docname, audience, symptoms.messages(forms))
        box = nodes.container("", *forms, fields, classes=["symptom"], ids=[entry.anchor])
        box["symptom"] = vars(entry)
        return [box]


class SymptomList(SphinxDirective):
    """Marks the place of the list, which is filled in when all chapters have been read."""

    def run(self) -> list[nodes.Node]:
        self.env.metadata[self.env.docname]["links_symptoms"] = True
        return [nodes.container(classes=["symptom-list"])]


class SymptomRole(XRefRole):
    def process_link(self, env: Any, node: Any, explicit: bool, title: str, target: str) -> Any:
        env.metadata[env.docname]["links_symptoms"] = True
        return " ".join(title.split()), target


def _collect(app: Sphinx, doctree: nodes.document) -> None:
    found = app.env.metadata[app.env.docname]["symptoms"] = []
    for box in doctree.findall(nodes.container):
        if "symptom" in box:
            cause = " ".join(box.next_node(nodes.field_body).astext().split())
            linked = (links.from_url(one.get("refuri", "")) for one in box.findall(nodes.reference))
            read = {"title": symptoms.title(box[0]), "sources": tuple(filter(None, linked))}
            found.append(Entry(**box["symptom"] | read | {"cause": cause}))
            hint = _("Link to this entry")
            box[0] += raw(f'<a class="headerlink" href="#{box["ids"][0]}" title="{hint}">§</a>')


def entries(env: Any) -> list[Entry]:
    """The entries of the chapters that this build has read, in the book's order."""
    pages = [chapter.page.removesuffix(".rst") for chapter in base.history().story.chapters]
    return [entry for page in pages for entry in env.metadata.get(page, {}).get("symptoms", ())]


def _resolve(app: Sphinx, env: Any, node: Any, text: nodes.Element) -> nodes.Node | None:
    if node["reftype"] != "symptom":
        return None
    name, explicit = node["reftarget"], nodes.inline("", text.astext())
    if entry := next((entry for entry in entries(env) if entry.name == name), None):
        return entry.link(app, node["refdoc"], explicit if node["refexplicit"] else None)
    # A handout has only some of the chapters.
    candidates = symptoms.in_book(Path(app.srcdir), f".. symptom:: {name}")
    absent = next((entry for entry in candidates if entry.name == name), None)
    return absent and (explicit if node["refexplicit"] else nodes.inline("", f"“{absent.title}”"))


def _fill_list(app: Sphinx, doctree: nodes.document, page: str) -> None:
    for box in [b for b in doctree.findall(nodes.container) if "symptom-list" in b["classes"]]:
        for audience in AUDIENCES:
            chapters: dict[str, nodes.bullet_list] = {}
            for entry in (entry for entry in entries(app.env) if entry.audience == audience):
                item = nodes.list_item("", nodes.paragraph("", "", entry.link(app, page)))
                chapters.setdefault(entry.page, nodes.bullet_list()).append(item)
            box += [_label(audience)] if chapters else []
            for chapter, items in chapters.items():
                title = nodes.strong("", app.env.titles[chapter].astext())
                box += [nodes.paragraph("", "", title), items]


def _outdated(app: Sphinx, env: Any) -> list[str]:
    """Returns the pages to write again if an entry has changed since the last build."""
    before, env.symptoms = getattr(env, "symptoms", None), entries(env)
    linking = [page for page, known in env.metadata.items() if "links_symptoms" in known]
    return [] if env.symptoms == before else linking


def setup(app: Sphinx) -> None:
    app.add_directive("symptoms-for", Audience)
    app.add_directive("symptom", Symptom)
    app.add_directive("symptom-list", SymptomList)
    app.add_role("symptom", SymptomRole(warn_dangling=True))
    app.connect("doctree-read", _collect)
    app.connect("env-updated", _outdated)
    app.connect("missing-reference", _resolve)
    app.connect("doctree-resolved", _fill_list, priority=400)
