"""The directive `supporting`: a table of the files that a chapter adds but does not teach."""

from docutils import nodes

from weave.pages import supporting
from weave.pages.words import _
from weave.sphinx_ext import base
from weave.story import Stage


class SupportingDirective(base.WeaveDirective):
    has_content = True

    def make(self) -> list[nodes.Node]:
        cells = []
        for row in supporting.rows(list(self.content), base.history(), self.stages):
            base.note_files(self.env, *row.files)
            files = [self._link(file, stage) for file, stage in row.files.items()]
            cells.append([base.joined(files), self.inline(row.text, "what supporting code does")])
        return [base.table([_("Supporting code"), _("What it does")], cells, "b-supporting")]

    def _link(self, file: str, stage: Stage) -> nodes.Node:
        name = nodes.literal("", file.removeprefix("code/"))
        uri = self.source_uri(stage, file) if base.history().alive(stage, file) else ""
        return nodes.reference("", "", name, refuri=uri, internal=True) if uri else name
