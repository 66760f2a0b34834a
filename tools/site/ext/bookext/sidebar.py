"""Builds the sidebar's navigation tree once per folder, instead of once per page.

Sphinx and Furo rebuild the tree for every page, which takes a fifth of the build time. The trees of
two pages in one folder differ only in which entries are marked as current.
"""

import re
from functools import lru_cache
from posixpath import basename, dirname, join, normpath

from bs4 import BeautifulSoup  # a dependency of Furo

from bookext import functions
from weave.files import GENERATED

NO_PAGE = "no-such-page"  # the tree for this name has no entry that is marked as current
BRANCH = re.compile(r"<(/?)(ul|li)\b([^>]*)>")
BOX = re.compile(r'<input (?=[^>]*class="toctree-checkbox")')


def marked(tree, uri):
    """Marks the page at `uri` and its ancestors as current, as Sphinx and Furo do."""
    link = f'<a class="reference internal" href="{uri}"'
    position = tree.find(link)
    if position < 0:
        return tree
    tree = tree.replace(link, '<a class="current reference internal" href="#"', 1)
    branches: list[re.Match] = []
    for found in BRANCH.finditer(tree, 0, position):
        if found[1]:
            branches.pop()
        else:
            branches.append(found)
    out, end = [], 0
    for found in branches:
        out += [tree[end : found.start()], _current(found, last=found is branches[-1])]
        end = found.end()
        if found[2] == "li" and (box := BOX.search(tree, end)) and "has-children" in found[3]:
            out += [tree[end : box.end()], 'checked="" ']
            end = box.end()
    return "".join(out) + tree[end:]


def marked_below(tree: str, subpage: str) -> str:
    """Marks the overview as current on a function page, which has no entry. The link stays."""
    uri = f"{basename(functions.OVERVIEW)}.html"
    found: str = marked(tree, uri)
    return found.replace(' href="#"', f' href="{uri}" data-subpage="{subpage}"', 1)


def _current(found, last):
    names = re.findall(r'class="([^"]*)"', found[3])
    first, *others = names[0].split() if names else [""]
    classes = [first, "current", *others, *(["current-page"] if last else [])]
    return f'<{found[2]} class="{" ".join(filter(None, classes))}">'


def without_api_pages(tree: str, folder: str) -> str:
    """Removes the hundreds of API pages from the tree of `folder`, unless it is their own."""
    if folder == GENERATED or f"{basename(GENERATED)}/" not in tree:
        return tree
    soup = BeautifulSoup(tree, "html.parser")
    for link in soup.select("li > a"):
        if normpath(join(folder, str(link["href"]))).startswith(f"{GENERATED}/") and link.parent:
            link.parent.extract()
    for empty in soup.select("ul:not(:has(li))"):
        empty.extract()
    return str(soup)


def setup(app):
    @lru_cache
    def folder_tree(folder):
        tree = app.builder._get_local_toctree(
            join(folder, NO_PAGE), collapse=False, titles_only=True, maxdepth=-1, includehidden=True
        )
        return without_api_pages(tree, folder)

    def resolved(app, doctree, docname):
        folder_tree(dirname(docname))  # fills the cache before Sphinx forks its writers

    def unmarked(app, pagename, templatename, context, doctree):
        context["toctree"] = lambda **options: folder_tree(dirname(pagename))

    def mark(app, pagename, templatename, context, doctree):
        if tree := context.get("furo_navigation_tree"):
            uri = app.builder.get_relative_uri(join(dirname(pagename), NO_PAGE), pagename)
            context["furo_navigation_tree"] = marked(tree, uri)
            if functions.of_page(app.env, pagename):
                context["furo_navigation_tree"] = marked_below(tree, basename(pagename))

    app.connect("doctree-resolved", resolved)
    # Between these two handlers, Furo reads `toctree` and sets `furo_navigation_tree`.
    app.connect("html-page-context", unmarked, priority=100)
    app.connect("html-page-context", mark, priority=900)
