"""The directive `slide-of`: a lecture's slide that shows a figure or an experiment of another page.

docs/contributing/directives.rst describes the directive, and lecture.py selects the slides.
"""

from docutils import nodes
from docutils.parsers.rst import directives
from sphinx import addnodes
from sphinx.environment import BuildEnvironment
from sphinx.util import logging
from sphinx.util.docutils import SphinxDirective

from bookext import deck, deck_points
from bookext.deck import Slide
from bookext.deck_text import as_lead, as_paragraph, sentences
from bookext.nodes import make, own, raw
from weave.pages.words import _

logger = logging.getLogger(__name__)


class SlideOf(SphinxDirective):
    """On the lecture's page, a link to the other page. The deck replaces it with `slide`."""

    required_arguments = 2
    option_spec = {"answer": directives.flag}

    def run(self) -> list[nodes.Node]:
        page, name = self.arguments
        self.env.note_dependency(str(self.env.doc2path(page)))
        text = _("This slide is from {page}.", page=f":doc:`/{page}`")
        link = nodes.paragraph("", "", *own(self.state, text, self.lineno))
        link["slide_of"] = page, name, "answer" in self.options
        self.set_source_info(link)
        return [link]


def slide(env: BuildEnvironment, link: nodes.Element, lecture: str) -> Slide:
    """Returns the lead and the content for a `slide-of` of the page `lecture`."""
    page, name, is_answer = link["slide_of"]
    tree = env.get_doctree(page) if page in env.all_docs else nodes.Element()
    deck_points.attach_cues(None, tree, page)
    for part in list(tree.findall(nodes.Element)):
        if isinstance(part, nodes.reference | addnodes.pending_xref):  # relative to the other page
            part.parent.replace(part, part.children)
    for part in tree.findall(nodes.Element):
        if name in (part.get("figure"), part.get("scene")):
            return deck.of_figure(part)[-1]
        if name in part["ids"] and (asked := part.next_node(deck.is_question)):
            address = "../" * lecture.count("/") + f"{page}.html#{name}"
            return _experiment(part, asked, address, is_answer)
    logger.warning("slide-of: %s has no figure or experiment %s", page, name, location=link)
    return Slide("lecture")


def _experiment(
    section: nodes.Element, question: nodes.Element, address: str, is_answer: bool
) -> Slide:
    """Returns the commands before the section's question with that question, or those after it."""
    text = _("Run it live")
    live = make("p", raw(f'<a href="{address}" target="_blank">{text}</a>'), class_="s-live")
    parts = question[1] if is_answer else section
    shown = [part for part in parts if "b-shell" in part["classes"]]
    if is_answer:
        return Slide("lecture", shown=[*shown, live])
    asked = as_paragraph(question[0].children)
    box = nodes.container("", asked, classes=["lecture-box", "ask"])
    lead = as_lead(list(sentences(section.next_node(nodes.paragraph))))
    return Slide("lecture", shown=[*shown, box, live], lead=lead)
