"""The directive `reading-path`: a table of chapters with their reading times and prerequisites."""

from docutils import nodes
from sphinx.util.docutils import SphinxDirective

from bookext.nodes import own, words
from weave import story
from weave.pages import rst, times
from weave.pages.words import _
from weave.sphinx_ext import base


class ReadingPath(SphinxDirective):
    """Lists all chapters."""

    def run(self):
        chapters = story.load().chapters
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
        return [base.table([_("Page"), _("To read"), _("Prerequisites")], rows, "reading-path")]

    def opening(self, chapter):
        history = base.history()
        effort = times.effort(history, chapter)
        base.note_files(self.env, chapter.page, *effort.files)
        directives = rst.read(history.root / chapter.page, history.root).directives
        needs = next(d for d in directives if d.name == "chapter").options.get("needs", "")
        return {"read": effort.minutes_to_read, "needs": " ".join(needs.split())}

    def own(self, text):
        return own(self.state, text, self.lineno)


def setup(app):
    app.add_directive("reading-path", ReadingPath)
