"""The directive `rules`: a table of how a node handles each message."""

from typing import Any

from docutils import nodes

from weave.errors import WeaveError
from weave.pages import rules
from weave.pages.rules import Rule
from weave.pages.words import N_, _
from weave.sphinx_ext import base
from weave.story import Stage

SECTION_LABELS = {
    "later": N_("from a later term"),
    "over": N_("from an earlier term"),
    "everybody": N_("any node"),
    "follower": N_("follower"),
    "precandidate": N_("pre-candidate"),
    "candidate": N_("candidate"),
    "leader": N_("leader"),
}


class RulesDirective(base.WeaveDirective):
    """Shows the section that the argument names, or else the rules that this chapter adds."""

    optional_arguments = 1
    has_content = False

    def make(self) -> list[nodes.Node]:
        base.note_files(self.env, rules.DESCRIPTIONS, *self._files())
        head = [_("Message"), _("What the node does")]
        if self.arguments:
            found = rules.rules(base.history(), self.arguments[0])
            rows = [[self._name(rule), self._description(rule, True)] for rule in found]
            return [base.table(head, rows, "b-rules")]
        found = rules.new_rules(base.history(), self.stages)
        if not found:
            raise WeaveError("", None, "this chapter adds no rule", "take the directive out")
        rows = [
            [self._name(rule, _(SECTION_LABELS[rule.part])), self._description(rule, False)]
            for rule in found
        ]
        rest = nodes.paragraph(
            "", "", *self.own(_("For all rules, see :doc:`/docs/reference/rules`."))
        )
        return [base.table(head, rows, "b-rules"), rest]

    def _files(self) -> list[str]:
        """Returns the sources with the `switch` statements, on which the page depends."""
        alive = base.history().story.files_alive()
        return [file for file in alive if file.startswith("code/raft/raft") and "_test" not in file]

    def _name(self, rule: Rule, section: str = "") -> list[nodes.Node]:
        """Returns the first cell: the message types, the section, and a link to the handler."""
        names = [nodes.literal("", message) for message in rule.messages if message != rules.OTHERS]
        out = base.joined([*names] or [nodes.Text(_("all others"))])
        if section:
            out.append(nodes.inline("", section, classes=["b-rule-who"]))
        if rule.handler:
            last = [base.history().story.last]
            link = base.symbol_xref(self.env, f"raft::Raft::{rule.handler}", rule.handler, last)
            out.append(nodes.inline("", "", link, classes=["b-rule-does"]))
        return out

    def _description(self, rule: Rule, with_chapters: bool) -> list[nodes.Node]:
        """Returns the sentence that each stage adds, optionally followed by its chapter's
        number."""
        out: list[nodes.Node] = []
        for stage, text in rule.sentences:
            out += [nodes.Text(" ")] if out else []
            out += self.inline(text, "what a node does with a message")
            if with_chapters:
                out += self._chapter(stage)
        return out

    def _chapter(self, stage: Stage) -> list[nodes.Node]:
        return [nodes.Text(" "), *self.own(f":chapter-number:`{stage.chapter}`")]


def setup(app: Any) -> None:
    app.add_directive("rules", RulesDirective)
