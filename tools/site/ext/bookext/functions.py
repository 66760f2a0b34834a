"""The directives of a function page, and the record that the rest of the site reads from them.

A function page shows one function of etcd whole, cut into branches. Its doctree has none of etcd's
code; function_pages.py adds that when the page is written. Tested by tests/test_functions.py.
"""

from collections.abc import Iterator
from dataclasses import dataclass, field
from html import escape
from typing import Any, ClassVar

from docutils import nodes
from docutils.parsers.rst import directives
from sphinx.application import Sphinx

from weave.errors import WeaveError
from weave.etcd import links, listing, releases
from weave.etcd.links import Link
from weave.pages import excerpts, render
from weave.pages.words import _
from weave.sphinx_ext import base

OVERVIEW = "docs/functions/index"


@dataclass
class Branch:
    link: Link
    deciding: set[int]
    step: str  # CHAPTER#ANCHOR of the section that explains the lines
    run: str  # CHAPTER#ANCHOR of a failing attempt or of a scene
    ours: list[str]  # the qualified names of our functions
    # These three are in the edition's language. In `text`, backquotes enclose code.
    anchor: str = ""
    heading: str = ""
    text: str = ""


@dataclass
class Function:
    page: str
    name: str
    link: Link
    branches: list[Branch] = field(default_factory=list)

    @property
    def next_line(self) -> int:
        """The first line that no branch covers."""
        return self.branches[-1].link.last + 1 if self.branches else self.link.first


def of_page(env: Any, page: str) -> Function | None:
    function: Function | None = env.metadata.get(page, {}).get("function")
    return function


def explained(env: Any) -> Iterator[Function]:
    """Yields the functions whose pages this build has read."""
    return filter(None, (of_page(env, page) for page in sorted(env.metadata)))


def find(env: Any, path: str, name: str) -> Function | None:
    return next((one for one in explained(env) if (one.link.path, one.name) == (path, name)), None)


def lines_link(link: Link) -> nodes.reference:
    if link.first == link.last:
        text = _("line {first}", first=link.first)
    else:
        text = _("lines {first}–{last}", first=link.first, last=link.last)
    return nodes.reference("", text, refuri=link.url, classes=["branch-range"])


class FunctionDirective(base.WeaveDirective):
    required_arguments = 2

    def make(self) -> list[nodes.Node]:
        name, link = self.arguments[0], links.parse(self.arguments[1])
        base.note_files(self.env, releases.RECORD)
        # The overview and the paths lead to the page, so it stays out of the sidebar.
        flags = dict.fromkeys(("orphan", "hide-toc", "links_symptoms"), "")
        function = Function(self.env.docname, name, link)
        self.env.metadata[self.env.docname] |= {"function": function, **flags}
        place = nodes.reference("", link.location, refuri=link.url)
        # With a class, the paragraph does not become the page's description.
        location = nodes.paragraph("", "", place, classes=["function-location"])
        return [nodes.container("", location, classes=["function-place"])]


class BranchDirective(base.WeaveDirective):
    required_arguments = 1
    has_content = True
    option_spec: ClassVar = dict.fromkeys(
        ("when", "deciding", "step", "run", "ours", "differs"), directives.unchanged_required
    )

    def make(self) -> list[nodes.Node]:
        branch = self._record()
        when = self._option("when", "the condition of a branch, also in a table", "branch-when")
        text = self.nested(nodes.container("", when, classes=["branch-text"]))
        code = nodes.container("", nodes.container(classes=["b-etcd"]), classes=["branch-code"])
        if "differs" in self.options:
            code += self._option("differs", "how our C++ differs from etcd", "branch-differs")
        code += [self._listing(name, branch) for name in self.options.get("ours", "").split()]
        return [nodes.container("", text, code, classes=["b-branch"])]

    def _record(self) -> Branch:
        function, options = of_page(self.env, self.env.docname), self.options
        if not function:
            raise WeaveError("", None, "the page has no function", "add `.. etcd-function::`")
        lines = listing.numbers_in(self.arguments[0])
        if min(lines, default=0) != function.next_line or max(lines) > function.link.last:
            remedy = f"start at line {function.next_line}, and end by line {function.link.last}"
            raise WeaveError("", None, f"{self.arguments[0]} is not the next range", remedy)
        deciding = [listing.numbers_in(word) for word in options.get("deciding", "").split()]
        branch = Branch(
            Link(function.link.path, min(lines), max(lines)),
            set().union(*deciding),
            options.get("step", ""),
            options.get("run", ""),
            [name.partition("@")[0] for name in options.get("ours", "").split()],
        )
        function.branches.append(branch)  # so that one error does not spread to the next branch
        if not all(numbers and numbers <= lines for numbers in deciding):
            raise WeaveError("", None, "a deciding line is outside the branch", "correct it")
        has_ours = "ours" in options or "differs" in options
        if not (self.content and "when" in options and branch.step and has_ours):
            remedy = "give it a text, :when:, :step:, and :ours: or :differs:"
            raise WeaveError("", None, "the branch is incomplete", remedy)
        return branch

    def _option(self, name: str, what: str, css_class: str) -> nodes.paragraph:
        words = self.inline(" ".join(self.options[name].split()), what)
        return nodes.paragraph("", "", *words, classes=[css_class])

    def _listing(self, name: str, branch: Branch) -> nodes.raw:
        short = "::".join(name.partition("@")[0].split("::")[-2:])
        title = _("Our C++: {name}", name=escape(short))
        excerpt = excerpts.build(base.history(), "recall", name, self.stage, fold=title)
        base.note_files(self.env, excerpt.file)
        uri = self.source_uri(self.stage, excerpt.file)
        ident = f"{excerpt.ident}-{branch.link.first}"
        return base.raw(render.figure(excerpt, base.history(), ident, uri))


def boxes(doctree: nodes.Element, css_class: str) -> list[nodes.Element]:
    return [one for one in doctree.findall(nodes.Element) if css_class in one["classes"]]


def _marked_text(paragraph: nodes.Element) -> str:
    parts = (
        f"`{node.astext()}`" if isinstance(node.parent, nodes.literal) else node.astext()
        for node in paragraph.findall(nodes.Text)
    )
    return " ".join("".join(parts).split())


def _collect(app: Sphinx, doctree: nodes.document) -> None:
    """Completes a page's record with its translated texts."""
    function = of_page(app.env, app.env.docname)
    if not function or boxes(doctree, "excerpt-error"):
        return
    for branch, box in zip(function.branches, boxes(doctree, "b-branch"), strict=True):
        branch.anchor, branch.heading = box.parent["ids"][0], box.parent[0].astext()
        branch.text = " ".join(map(_marked_text, boxes(box, "branch-text")[0].children[1:]))
    if function.next_line <= function.link.last:
        problem = f"no branch covers line {function.next_line}"
        base.refuse(app.env, WeaveError(f"{function.page}.rst", None, problem, "add a branch"))


def setup(app: Sphinx) -> None:
    app.add_directive("etcd-function", FunctionDirective)
    app.add_directive("branch", BranchDirective)
    app.connect("doctree-read", _collect)
