"""The directives of a function page, which fill the record of functions.py.

The doctree has none of etcd's code; function_pages.py adds that when the page is written.
Tested by tests/test_functions.py and tests/test_function_forms.py.
"""

import re
from typing import ClassVar

from docutils import nodes
from docutils.parsers.rst import directives
from sphinx.application import Sphinx

from bookext import function_fields
from bookext.functions import Branch, Function, boxes, of_page
from bookext.nodes import make, summary
from weave.errors import WeaveError
from weave.etcd import facts, links, listing, releases
from weave.etcd.links import Link
from weave.pages import excerpts, render, words
from weave.pages.words import N_, _
from weave.sphinx_ext import base

NOTES = (N_("Hazard"), N_("Old bug"), N_("In operation"), N_("Releases"))
MAX_NOTES = 2  # under one branch


class _Explaining(base.WeaveDirective):
    """A directive that can have the options `ours` and `differs`."""

    @property
    def ours(self) -> list[str]:
        return [name.partition("@")[0] for name in self.options.get("ours", "").split()]

    def option(self, name: str, what: str, css_class: str) -> nodes.paragraph:
        inline = self.inline(" ".join(self.options[name].split()), what)
        return nodes.paragraph("", "", *inline, classes=[css_class])

    def fold(self, function: Function) -> list[nodes.Node]:
        """Returns the one fold for the book's C++, if the options say anything about it."""
        content: list[nodes.Node] = []
        if "differs" in self.options:
            hint = "how our C++ differs from etcd"
            content.append(self.option("differs", hint, "branch-differs"))
        content += [self._listing(name, function) for name in self.options.get("ours", "").split()]
        if not content:
            return []
        names = ", ".join(dict.fromkeys("::".join(name.split("::")[-2:]) for name in self.ours))
        title = _("The book’s C++: {names}", names=names)
        heading = summary(title if names else _("How the book’s C++ differs"))
        return [make("details", heading, *content, class_="x-fold")]

    def _listing(self, name: str, function: Function) -> nodes.raw:
        history = base.history()
        excerpt = excerpts.build(history, "recall", name, self.stage)
        base.note_files(self.env, excerpt.file)
        shown = {row.new for row in excerpt.rows}
        function.listed |= {  # a class may define methods
            one.qualified
            for one in history.index(self.stage).symbols
            if one.file == excerpt.file and one.defined and one.line in shown
        }
        # A page can list the same code for several branches, and for lines of several files.
        branch = function.branches[-1] if function.branches else None
        ident = f"{excerpt.ident}-{branch.link.first if branch else 0}"
        if position := len(of_page(self.env, function.page)) - 1:
            ident += f"-{position}"
        uri = self.source_uri(self.stage, excerpt.file)
        return base.raw(render.figure(excerpt, history, ident, uri))


class DeclarationDirective(_Explaining):
    """`etcd-function` and `etcd-type`."""

    required_arguments = 2
    option_spec: ClassVar = dict.fromkeys(("ours", "differs"), directives.unchanged_required)

    def make(self) -> list[nodes.Node]:
        name, link = self.arguments[0], links.parse(self.arguments[1])
        base.note_files(self.env, releases.RECORD)
        metadata, is_type = self.env.metadata[self.env.docname], self.name == "etcd-type"
        # The overview and the paths lead to the page, so it stays out of the sidebar.
        metadata |= dict.fromkeys(("orphan", "hide-toc", "links_symptoms"), "")
        function = Function(self.env.docname, name, link, is_type, self.ours)
        metadata.setdefault("functions", []).append(function)
        if self.options and not is_type:  # "Write it yourself" closes a function by its branches
            raise WeaveError("", None, "etcd-function has no options", "move them to a branch")
        place = nodes.reference("", link.location, refuri=link.url)
        # With a class, the paragraph does not become the page's description.
        location = nodes.paragraph("", "", place, classes=["function-location"])
        found: list[nodes.Node] = [nodes.container("", location, classes=["function-place"])]
        if fold := self.fold(function):
            found.append(nodes.container("", *fold, classes=["branch-code"]))
        return found


class BranchDirective(_Explaining):
    required_arguments = 1
    has_content = True
    option_spec: ClassVar = {"main": directives.flag} | dict.fromkeys(
        ("when", "fields", "deciding", "step", "run", "ours", "differs"),
        directives.unchanged_required,
    )

    def make(self) -> list[nodes.Node]:
        if not (declared := of_page(self.env, self.env.docname)):
            remedy = "add `.. etcd-function::` or `.. etcd-type::`"
            raise WeaveError("", None, "the page has no declaration", remedy)
        self._record(declared[-1])
        text = self.nested(nodes.container(classes=["branch-text"]))
        if not text.children or not isinstance(text[0], nodes.paragraph):
            raise WeaveError("", None, "the branch is incomplete", "begin it with a paragraph")
        _shape_notes(text)
        for label in text.findall(nodes.field_name):
            label[:] = [nodes.Text(words.text(label.astext(), "a label in a box of facts"))]
        if "when" in self.options:
            hint = "the condition of a branch, also in a table"
            text.insert(0, self.option("when", hint, "branch-when"))
        code = nodes.container("", nodes.container(classes=["b-etcd"]), classes=["branch-code"])
        for box in [one for one in text.children if isinstance(one, nodes.field_list)]:
            text.remove(box)
            code += box
        if fields := declared[-1].branches[-1].fields:
            function_fields.add_assignments(self.env, declared[-1], fields, code)
        code += self.fold(declared[-1])
        return [nodes.container("", text, code, classes=["b-branch"])]

    def _record(self, function: Function) -> None:
        options, lines = self.options, listing.numbers_in(self.arguments[0])
        if min(lines, default=0) != function.next_line or max(lines) > function.link.last:
            remedy = f"start at line {function.next_line}, and end by line {function.link.last}"
            raise WeaveError("", None, f"{self.arguments[0]} is not the next range", remedy)
        deciding = [listing.numbers_in(word) for word in options.get("deciding", "").split()]
        branch = Branch(
            Link(function.link.path, min(lines), max(lines)),
            set().union(*deciding),
            options.get("step", ""),
            options.get("run", ""),
            self.ours,
            options.get("fields", "").split(),
            "main" in options,
        )
        function.branches.append(branch)  # so that one error does not spread to the next branch
        if not all(numbers and numbers <= lines for numbers in deciding):
            raise WeaveError("", None, "a deciding line is outside the branch", "correct it")
        if branch.fields and not function.is_type:
            raise WeaveError("", None, "a function has no fields", "remove :fields:")
        if not (function.is_type or branch.link == function.link or "when" in options):
            raise WeaveError("", None, "the branch is incomplete", "give it :when:")


def _shape_notes(text: nodes.Element) -> None:
    """Turns a branch's admonitions into notes, whose titles are translated once for all pages."""
    notes = list(text.findall(nodes.Admonition))
    if len(notes) > MAX_NOTES:
        problem = f"the branch has more than {MAX_NOTES} notes"
        raise WeaveError("", None, problem, "join two notes, or divide the branch")
    for note in notes:
        title = note[0].astext() if isinstance(note, nodes.admonition) else note.tagname
        if title not in NOTES:
            remedy = f"write `.. admonition::` with one of the titles {', '.join(NOTES)}"
            raise WeaveError("", None, f"`{title}` is not a kind of note", remedy)
        label = base.raw(f'<b class="note-title">{_(title)}</b>')
        classes = ["branch-note", f"note-{nodes.make_id(title)}"]
        note.parent.replace(note, nodes.container("", label, *note[1:], classes=classes))


class TestsDirective(base.WeaveDirective):
    """Names etcd's tests of the page's subject, as the command that runs them."""

    required_arguments = 2
    final_argument_whitespace = True

    def make(self) -> list[nodes.Node]:
        folder, names = facts.tests_in(" ".join(self.arguments))
        repository = links.PINNED[Link(f"{folder}/").repository].name
        pattern = names[0] if len(names) == 1 else f"({'|'.join(names)})"
        command = f"go test -run '^{pattern}$'"
        if folder != ".":  # etcd has several modules, so a package is tested from its own folder
            command = f"go test -C {folder} -run '^{pattern}$'"
        label = _("etcd’s own tests, in a checkout of {repository}:", repository=repository)
        code = nodes.literal()
        for piece in re.split(r"(?<=\|)", command):  # a line may break between two names
            code += [nodes.Text(piece), base.raw("<wbr>")]
        parts = nodes.Text(f"{label} "), code
        return [nodes.container("", nodes.inline("", "", *parts), classes=["function-tests"])]


def _marked_text(paragraph: nodes.Element) -> str:
    def is_code(node: nodes.Element) -> bool:  # an unresolved link to a symptom is a literal too
        return isinstance(node, nodes.literal) and "xref" not in node["classes"]

    parts = (
        f"`{node.astext()}`" if is_code(node.parent) else node.astext()
        for node in paragraph.findall(nodes.Text)
    )
    return " ".join("".join(parts).split())


def _paragraphs(parent: nodes.Element) -> list[str]:
    found = (one for one in parent.children if isinstance(one, nodes.paragraph))
    return [_marked_text(one) for one in found if "branch-when" not in one["classes"]]


def _add_anchors(section: nodes.Element, names: list[str]) -> None:
    """A name is its own anchor, so that a link outlives a change of the heading. Unlike a
    heading's anchor, it keeps its case, which tells `Node` from `node`."""
    for name in names:
        if section.document.ids.setdefault(name, section) is not section:
            problem = f"two headings have the anchor {name}"
            raise WeaveError("", None, problem, "reword a heading, or use two pages")
    section["ids"] = list(dict.fromkeys([*names, *section["ids"]]))


def _complete(function: Function, section: nodes.Element, shown: list[nodes.Element]) -> None:
    """Adds the anchors and the translated texts to a declaration's record."""
    if function.next_line <= function.link.last:
        problem = f"no branch covers line {function.next_line} of {function.link.path}"
        raise WeaveError("", None, problem, "add a branch")
    for branch, box in zip(function.branches, shown, strict=True):
        _add_anchors(box.parent, [f"{function.name}.{name}" for name in branch.fields])
    if isinstance(section.parent, nodes.section):
        _add_anchors(section, [function.name])
        function.anchor = function.name
    for branch, box in zip(function.branches, shown, strict=True):
        branch.anchor, branch.heading = box.parent["ids"][0], box.parent[0].astext()
        branch.text = _paragraphs(box[0])[0]
    # An opening may begin with the problem, which does not say what the declaration is.
    opening = _paragraphs(section)
    naming = (text for text in opening if f"{function.name.rpartition('.')[2]}`" in text)
    function.heading = section[0].astext()
    function.text = next(naming, opening[0] if opening else function.branches[0].text)


def _collect(app: Sphinx, doctree: nodes.document) -> None:
    declared = of_page(app.env, app.env.docname)
    if not declared or boxes(doctree, "excerpt-error"):
        return
    places, shown = boxes(doctree, "function-place"), boxes(doctree, "b-branch")
    try:
        for group in (places, shown):
            if len({id(box.parent) for box in group}) < len(group):
                problem = "two declarations or two branches share a heading"
                raise WeaveError("", None, problem, "give each its own heading")
        for function, place in zip(declared, places, strict=True):
            count = len(function.branches)
            _complete(function, place.parent, shown[:count])
            del shown[:count]
    except WeaveError as error:
        base.refuse(app.env, error.at(f"{app.env.docname}.rst", None))


def setup(app: Sphinx) -> None:
    app.add_directive("etcd-function", DeclarationDirective)
    app.add_directive("etcd-type", DeclarationDirective)
    app.add_directive("branch", BranchDirective)
    app.add_directive("etcd-tests", TestsDirective)
    app.connect("doctree-read", _collect, priority=100)  # before Sphinx records the anchors
