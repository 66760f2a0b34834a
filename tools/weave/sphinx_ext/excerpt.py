"""The directives that show our code, and `after`, which puts prose between an excerpt's lines."""

from collections.abc import Iterator
from dataclasses import replace
from pathlib import Path
from typing import ClassVar

from docutils import nodes
from docutils.parsers.rst import directives
from sphinx.application import Sphinx

from weave.errors import WeaveError
from weave.pages import coverage, excerpts, log_calls, render, rst, stories, withheld, words
from weave.sphinx_ext import base
from weave.trees.diff import Row

Prose = dict[Row, list[nodes.Node]]  # by the row that it follows


class annotated(nodes.General, nodes.Element):
    """An excerpt with values or prose. Its attribute `excerpt` is the HTML without them."""


class AfterDirective(base.WeaveDirective):
    required_arguments = 1
    final_argument_whitespace = True
    has_content = True

    def make(self) -> list[nodes.Node]:
        self.assert_has_content()
        rows = self.state_machine.node.get("rows")
        if rows is None:
            remedy = "indent it below newborn, grow, recall or retire"
            raise WeaveError("", None, "after is not directly inside an excerpt", remedy)
        row = excerpts.end_of_piece(rows, excerpts.row_with(rows, self.arguments[0]))
        return [self.nested(nodes.Element(row=row))]


class ExcerptDirective(base.WeaveDirective):
    """newborn, grow, recall and retire: the verb is the directive's name."""

    required_arguments = 1
    final_argument_whitespace = True
    has_content = True
    option_spec: ClassVar = {
        "stage": directives.unchanged,
        "fold": directives.unchanged_required,
        "fold-comments": directives.unchanged_required,
        "without": directives.unchanged,
        "only": directives.unchanged_required,
        "omit": directives.unchanged_required,
        "caption": directives.unchanged,
        "logs": directives.flag,
        "mark": directives.unchanged_required,
        "values": directives.unchanged_required,
    }

    def make(self) -> list[nodes.Node]:
        history, fold = base.history(), self.options.get("fold")
        excerpt = excerpts.build(
            history,
            self.name,
            self.arguments[0].replace("\n", " "),
            self.stage,
            without=self.options.get("without", "").replace("\n", " "),
            fold=fold and words.text(fold, "title of folded code"),
            caption=words.text(self.options.get("caption", ""), "caption of code"),
            fold_comments=self.options.get("fold-comments", ""),
            only=self.options.get("only", ""),
            omit=self.options.get("omit", ""),
        )
        base.note_files(self.env, excerpt.file)
        prose = self.prose(excerpt.rows)
        excerpt.values = self.values(excerpt.rows)
        excerpt.marked = frozenset(
            row
            for choice in self.options.get("mark", "").splitlines()
            for row in excerpts.rows_between(excerpt.rows, choice)
        )
        if "logs" not in self.options:
            needed = {*prose, *excerpt.values}
            excerpt.logs = log_calls.select(excerpt.rows, self.quotations(), needed)
        if self.name == "recall" and self.chapter:
            excerpt.recalled_from = coverage.recalled_from(history, excerpt, self.chapter)
            origin = excerpt.recalled_from and history.story.chapters[excerpt.recalled_from - 1]
            excerpt.was_open = not origin or coverage.shows_open(history, origin, excerpt)
        excerpt, tasks = withheld.redact(excerpt, history, self.config.weave_withheld or [])
        if not tasks:
            return [self.figure(excerpt, prose)]
        paragraphs = [node for group in prose.values() for node in group]
        if not excerpt.rows:
            whole = not excerpt.scopes or "frame" in excerpt.scopes
            name = excerpt.file if whole else render.scope(excerpt)
            return [*(self.yours(task, name) for task in tasks), *paragraphs]
        return [self.figure(excerpt, {}), *map(self.yours, tasks), *paragraphs]

    def quotations(self) -> Iterator[str]:
        """Yields the page's literals lazily, because most excerpts have no log call."""
        page = rst.read(Path(self.env.doc2path(self.env.docname)), base.history().root)
        yield from (literal.text for literal in page.literals)

    def prose(self, rows: list[Row]) -> Prose:
        found: Prose = {}
        for part in self.nested(nodes.Element(rows=rows)) if self.content else ():
            if "row" in part:
                found.setdefault(part["row"], []).extend(part.children)
            elif "excerpt-error" not in part["classes"]:
                problem = f"{self.name} takes no content except `after` directives"
                raise WeaveError("", None, problem, "indent the prose below `.. after:: CODE`")
        return found

    def values(self, rows: list[Row]) -> dict[Row, list[tuple[str, str]]]:
        found: dict[Row, list[tuple[str, str]]] = {}
        root, slug = base.history().root, self.env.docname.rpartition("/")[2]
        for name in self.options.get("values", "").split():
            self.env.note_dependency(str(stories.recording_path(root, slug)))
            recorded = stories.values(root, slug, name)
            found.setdefault(excerpts.row_with(rows, recorded.line), []).extend(
                (words.text(label, "label of a recorded value"), text)
                for label, text in recorded.cases
            )
        return found

    def figure(self, excerpt: excerpts.Excerpt, prose: Prose) -> nodes.Node:
        taken = self.env.temp_data.setdefault("weave_idents", set())
        ident, n = excerpt.ident, 1
        while ident in taken:
            n += 1
            ident = f"{excerpt.ident}-{n}"
        taken.add(ident)
        history = base.history()
        at = history.previous(excerpt.stage) if self.name == "retire" else excerpt.stage
        uri = self.source_uri(at, excerpt.file) if at else ""
        plain = render.figure(replace(excerpt, values={}), history, ident, uri)
        if not prose and not excerpt.values:
            return base.raw(plain)
        cuts = sorted(prose, key=excerpt.rows.index)
        html = render.figure(replace(excerpt, cuts=cuts), history, ident, uri)
        first, *pieces = map(base.raw, html.split(render.PROSE))
        box = annotated("", first, excerpt=plain)
        for row, piece in zip(cuts, pieces, strict=True):
            box += [*prose[row], piece]
        return box


def setup(app: Sphinx) -> None:
    content_only = (lambda *_: None, lambda *_: None)
    app.add_node(annotated, html=content_only, latex=content_only, text=content_only)
    app.add_directive("after", AfterDirective)
    for verb in excerpts.VERBS:
        app.add_directive(verb, ExcerptDirective)
