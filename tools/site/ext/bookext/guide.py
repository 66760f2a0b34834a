"""Adds the reading routes and the reader's progress to the pages.

A reading route is an ordered selection of pages; see routes.py. The generated HTML always lists the
pages in the book's own order. The scripts in tools/site/static/guide then apply the chosen route
and the saved progress from the browser's storage. They take the routes and the exercises from
_static/outline.js, which all editions share, and the titles and addresses from the sidebar.
"""

import json
import posixpath
import re
from functools import lru_cache
from html import escape
from pathlib import Path
from typing import Any

from docutils import nodes
from sphinx.application import Sphinx
from sphinx.util.docutils import SphinxDirective

from book.exercises import model, steps
from bookext.nodes import make, own, raw
from bookext.routes import FORK, Route, part_page, routes
from weave.pages.words import _
from weave.sphinx_ext import base
from weave.story import STORY, load

OUTLINE = "outline.js"
FIRST_STEP = "step-1-a-store-on-one-node"
TUTORIAL_LIST = re.compile(r'href="([^"]+)" data-page="docs/evening/store".*?<ul>')
SIDEBAR_LINK = re.compile(r'<a class="reference internal" href="([^"#]+)\.html"')


def _routes() -> tuple[Route, ...]:
    return routes(load())


def _cards(starts: list[tuple[Route, str, str]]) -> str:
    """Returns a card for each (route, address, description). A click on it chooses the route."""
    items = "".join(
        f'<li><a href="{escape(address)}" data-route="{route.name}">{_(route.title)}</a>'
        f"<p>{escape(description)}</p></li>"
        for route, address, description in starts
    )
    return f'<div class="ways"><ul>{items}</ul></div>'


class RouteCards(SphinxDirective):
    """The front page's choice of routes, and its link to continue reading."""

    def run(self) -> list[nodes.Node]:
        self.env.note_dependency(str(Path(__file__).with_name("routes.py")))
        starts = [(route, f"{route.pages[0]}.html", _(route.summary)) for route in _routes()]
        resume = (
            f'<div class="resume"><p><b>{_("Continue reading:")}</b> <a></a></p>'
            f'<p><span></span> <button type="button">{_("Forget my progress")}</button></p></div>'
        )
        return [raw(resume + _cards(starts))]


class RoutePages(SphinxDirective):
    """The numbered pages of the named route."""

    required_arguments = 1

    def run(self) -> list[nodes.Node]:
        self.env.note_dependency(str(Path(__file__).with_name("routes.py")))
        base.note_files(self.env, STORY)
        known = {route.name: route for route in _routes()}
        if self.arguments[0] not in known:
            raise self.error(f"there is no route {self.arguments[0]} — use {', '.join(known)}")
        pages = known[self.arguments[0]].pages
        links = [own(self.state, f":doc:`/{page}`", self.lineno) for page in pages]
        return [make("ol", *(make("li", *link) for link in links), class_="route-pages")]


def outline(root: Path) -> dict[str, Any]:
    """Returns the pages of each route, and the IDs of each page's exercises."""
    exercises: dict[str, list[str]] = {}
    for exercise in model.load_all(root / "exercises"):
        page = (
            steps.page_of(exercise) if exercise.kind == "step" else f"chapters/{exercise.chapter}"
        )
        exercises.setdefault(page, []).append(exercise.id)
    return {"routes": {route.name: route.pages for route in _routes()}, "exercises": exercises}


def _write_outline(app: Sphinx) -> None:
    if app.builder.format == "html":
        file = Path(app.outdir, "_static", OUTLINE)
        file.parent.mkdir(parents=True, exist_ok=True)
        data = json.dumps(outline(Path(app.srcdir)))
        file.write_text(f"globalThis.BOOK_OUTLINE = {data};\n", encoding="utf-8")


@lru_cache
def labelled(tree: str, folder: str) -> str:
    """Adds the page's name, and a chapter's number, to each sidebar link that is on a route."""
    on_a_route = {page for route in _routes() for page in route.pages}
    numbers = {f"chapters/{c.slug}": c.number for c in load().chapters}

    def label(link: re.Match[str]) -> str:
        page = posixpath.normpath(posixpath.join(folder, link[1]))
        name = f' data-page="{page}"' if page in on_a_route else ""
        return link[0] + name + (f' data-number="{numbers[page]}"' if page in numbers else "")

    return SIDEBAR_LINK.sub(label, tree)


def with_first_step(tree: str) -> str:
    """Lists the tutorial's step 1, which is a section of the page above the other steps."""
    title = _("Step 1: A store on one node")
    link = rf'<a class="reference internal first-step" href="\1#{FIRST_STEP}">{title}</a>'
    return TUTORIAL_LIST.sub(rf'\g<0><li class="toctree-l2">{link}</li>', tree)


def _on_page_context(
    app: Sphinx, pagename: str, templatename: str, context: dict[str, Any], doctree: Any
) -> None:
    """Labels the sidebar's links, and passes the routes to the page template."""
    if tree := context.get("furo_navigation_tree"):
        tree = labelled(tree, posixpath.dirname(pagename))
        context["furo_navigation_tree"] = with_first_step(tree)
    all_routes = _routes()
    context["routes"] = [(route.name, _(route.title)) for route in all_routes]
    context["is_on_a_route"] = any(pagename in route.pages for route in all_routes)
    context["opens_a_part"] = any(pagename == part_page(part.number) for part in load().parts)
    if pagename == FORK:
        starts = []
        for route in all_routes:
            page = route.pages[route.pages.index(FORK) + 1]
            title = app.env.titles[page].astext() if page in app.env.titles else ""
            starts.append((route, app.builder.get_relative_uri(pagename, page), title))
        context["route_choice"] = _cards(starts)


def setup(app: Sphinx) -> None:
    app.add_directive("route-cards", RouteCards)
    app.add_directive("route-pages", RoutePages)
    app.add_css_file("guide/guide.css")
    for script in (OUTLINE, "guide/navigation.js", "guide/tracking.js"):
        app.add_js_file(script, defer="defer")
    app.connect("builder-inited", _write_outline)
    # After Furo has made the tree, and before sidebar.py marks the current page in it.
    app.connect("html-page-context", _on_page_context, priority=800)
