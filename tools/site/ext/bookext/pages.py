"""Last touches on pages that others made: the chapter's opening, the drawn map, long names."""

import re
from pathlib import Path

from docutils import nodes

from bookext import member_map, pictures, roommap
from bookext.front import part_number
from bookext.nodes import raw
from weave.digests import digest_of_files
from weave.sphinx_ext import base

LONG = re.compile(
    r'(?<=<span class="pre">)(?:[A-Z]\w+\.[A-Z]\w+|Test[A-Z]\w+|[\w.-]+/[\w./-]+)(?=</span>)'
)  # the name of a test; a path
WORD = re.compile(r"(?<=[a-z\d.])(?=[A-Z])|(?<=[/_])(?=\w)")


def chapter_opening(app, doctree):
    """The number stands before the title, large, with its part in Roman figures."""
    for opening in [
        n for n in doctree.findall(nodes.container) if "chapter-opening" in n["classes"]
    ]:
        number = next(
            (
                n
                for n in opening.children
                if isinstance(n, nodes.raw) and "chapter-number" in n.astext()
            ),
            None,
        )
        section = opening.parent
        if number is None or not isinstance(section, nodes.section):
            continue
        [(part, chapter)] = re.findall(r"Part (\d+).*?>(\d+)<", number.astext())
        opening.remove(number)
        section.insert(
            0,
            raw(
                f'<p class="chapter-number"><span class="chapter-n">{chapter}</span> '
                f'<span class="chapter-part">{part_number(int(part))}</span></p>'
            ),
        )


def drawn_map(app, doctree):
    """Replaces the list of modules with a picture: of the node with the same modules highlighted,
    or in the chapters about the server, of a whole member."""
    chapter = base.chapter_of(app.env.docname)
    for count, listing in enumerate(
        n for n in list(doctree.findall(nodes.raw)) if n.astext().startswith('<ol class="b-rooms"')
    ):
        if chapter and chapter.part >= member_map.FIRST_PART:
            slugs = [c.slug for c in base.history().story.chapters if c.number <= chapter.number]
            listing.parent.replace(listing, member_map.figure(slugs, f"member-{count + 1}"))
            continue
        found = re.findall(r'<li class="([\w-]+)">(\w+)/', listing.astext())
        lit = {name for class_, name in found if class_ == "b-lit"}
        there = {name for _, name in found}
        listing.parent.replace(
            listing,
            raw(roommap.svg(pictures.gallery(str(app.srcdir)), lit, there, f"rooms-{count + 1}")),
        )


def breakable(app, pagename, templatename, context, doctree):
    """The name of a test, and a path, may go on in the next line, at a word."""
    if "body" in context:
        context["body"] = LONG.sub(lambda name: WORD.sub("<wbr>", name[0]), context["body"])


def navigation(app, pagename, templatename, context, doctree):
    """The captions of the navigation are headings; a heading has a level."""
    tree = context.get("furo_navigation_tree")
    if tree:
        context["furo_navigation_tree"] = re.sub(
            r'role="heading"(?! aria-level)', 'role="heading" aria-level="2"', tree
        )


def setup(app):
    # A page is written anew when a style sheet or script changes: only then are those copied.
    tools = Path(app.srcdir) / "tools"
    copied = sorted(
        [*(tools / "site" / "static").rglob("*.*"), *(tools / "weave" / "static").glob("*.*")]
    )
    app.add_config_value("book_static", digest_of_files(copied, tools), "html")
    app.connect("doctree-read", chapter_opening)
    app.connect("doctree-read", drawn_map)
    app.connect("html-page-context", breakable)
    app.connect("html-page-context", navigation, priority=900)
