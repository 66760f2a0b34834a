"""Ways through the book: pages in an order, how long each takes to read, and what it needs. Both
stand in the opening of each chapter.
"""

from docutils import nodes
from sphinx.util.docutils import SphinxDirective

from bookext.nodes import own, words
from weave import story
from weave.errors import WeaveError
from weave.pages import rst
from weave.pages.words import _
from weave.sphinx_ext import base

FIRST = "\n.. scene::"  # behind the opening; what follows it need not be read


class ReadingPath(SphinxDirective):
    """The named chapters, or all."""

    optional_arguments = 1
    final_argument_whitespace = True

    def run(self):
        told = story.load()
        named = self.arguments[0].split() if self.arguments else [c.slug for c in told.chapters]
        try:
            chapters = [told.chapter(slug) for slug in named]
        except WeaveError as error:
            raise self.error(f"{error.message} — {error.mend}") from None
        openings = [self.opening(chapter) for chapter in chapters]
        rows = [
            [
                self.own(f":chapter-number:`{chapter.slug}` :doc:`/chapters/{chapter.slug}`"),
                [
                    nodes.Text(
                        _("{count} min", count=options["read"]).replace(" ", "\N{NO-BREAK SPACE}")
                    )
                ],
                words(self.state, options["needs"], self.lineno, "what a chapter needs"),
            ]
            for chapter, options in zip(chapters, openings)
        ]
        found = [base.table([_("Page"), _("To read"), _("What it needs")], rows, "reading-path")]
        if self.arguments:
            minutes = sum(int(options["read"]) for options in openings)
            found.append(
                nodes.paragraph(
                    "", _("Together that is {count} minutes of reading.", count=minutes)
                )
            )
        return found

    def opening(self, chapter):
        base.note_files(self.env, chapter.page)
        text = (base.history().root / chapter.page).read_text(encoding="utf-8").partition(FIRST)[0]
        found = next(d for d in rst.parse(text, chapter.page).directives if d.name == "chapter")
        return {name: " ".join(found.options.get(name, "").split()) for name in ("read", "needs")}

    def own(self, text):
        return own(self.state, text, self.lineno)


def setup(app):
    app.add_directive("reading-path", ReadingPath)
