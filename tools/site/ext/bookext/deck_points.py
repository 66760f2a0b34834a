"""The directive `on-slide`: what a slide says in place of the page's prose. No page shows it.

A list or a picture is a slide of its own. A paragraph is a *cue*: it captions the slide of the next
block, and its options select that block's lines.
"""

from typing import Any, ClassVar

from docutils import nodes
from docutils.parsers.rst import directives
from sphinx.application import Sphinx
from sphinx.util import logging

from bookext.directives import Boxed
from bookext.nodes import make
from weave.etcd.listing import Listing, numbers_in

OPTIONS = ("show", "omit", "mark")

logger = logging.getLogger(__name__)


class on_slide(nodes.General, nodes.Element):
    """Its children are the slide's title and its content. Each option is a list of lines."""


class OnSlide(Boxed):
    """The argument is the slide's title, by default the title of the section."""

    option_spec: ClassVar = dict.fromkeys(OPTIONS, directives.unchanged_required) | {
        "idea": directives.flag
    }

    def run(self) -> list[nodes.Node]:
        body = self.body()
        kinds = nodes.paragraph | nodes.bullet_list
        if len(body) != 1 or not (isinstance(body[0], kinds) or body[0].get("tag")):
            raise self.error("on-slide needs one paragraph, bullet list or picture as its content")
        if self.options and not isinstance(body[0], nodes.paragraph):
            raise self.error("an on-slide with options needs a paragraph as its content")
        options = {name: self.options.get(name, "").splitlines() for name in OPTIONS}
        node = on_slide("", make("span", *self.title()), *body, classes=["on-slide"], **options)
        node["idea"] = "idea" in self.options
        self.set_source_info(node)
        return [node]


def attach_cues(app: Sphinx | None, doctree: nodes.Element, page: str) -> None:
    """Moves each cue out of the page, into the attribute `cue` of the block that it captions."""
    for cue in [n for n in doctree.findall(on_slide) if isinstance(n[1], nodes.paragraph)]:
        block = next(iter(cue.parent.children[cue.parent.index(cue) + 1 :]), cue.parent)
        block["cue"] = cue
        if "listing" in block:
            _check_lines(cue, block["listing"])
        cue.parent.remove(cue)


def _check_lines(cue: on_slide, shown: Listing) -> None:
    """Reports lines that etcd's listing lacks. A build without etcd's source can do that too."""
    for choice in (line for name in OPTIONS for line in cue[name]):
        named = numbers_in(choice)
        if not named or not {min(named), max(named)} <= shown.numbers:
            problem = "on-slide: “%s” must be the numbers of lines that %s shows"
            logger.warning(problem, choice, shown.link.location, location=cue)


def _omit(translator: Any, node: nodes.Node) -> None:
    raise nodes.SkipNode


def setup(app: Sphinx) -> None:
    omitted = (_omit, None)
    app.add_node(on_slide, html=omitted, latex=omitted, text=omitted)
    app.add_directive("on-slide", OnSlide)
    app.connect("doctree-resolved", attach_cues, priority=200)  # before etcd's listings move
