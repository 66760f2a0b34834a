"""The directive `flag-list`: a table of etcd's flags, generated from the programs' flag table."""

import re
from typing import Any

from docutils import nodes
from sphinx.util.docutils import SphinxDirective

from book.common.paths import ROOT
from weave.pages import flags, words
from weave.pages.words import _
from weave.sphinx_ext import base

# ASCII, because Chinese text follows a flag or a URL without a space.
CODE = re.compile(r"(`[^`]+`|(?<![\w-])--[a-z][a-z0-9-]*|\w+://[!-~]*\w|https?://)", re.ASCII)


def inline(text: str) -> list[nodes.Node]:
    """Sets flags, URLs and quoted commands as code."""
    return [
        nodes.literal("", part.strip("`")) if number % 2 else nodes.Text(part)
        for number, part in enumerate(CODE.split(text))
    ]


def explanation(flag: flags.Flag) -> str:
    """The flag's meaning, or the reason why it is not implemented, in the page's language."""
    sentences = [part for part in (flag.text, flag.remedy) if part]
    if flag.status != "implemented":
        sentences = [
            f"{part if part.startswith('etcd') else part[0].upper() + part[1:]}."
            for part in sentences
        ]
    if flag.satisfied:
        values = ", ".join(f"`{value}`" for value in flag.satisfied)
        sentences.append(f"Accepted without a message: {values}.")
    return words.text(" ".join(sentences), f"explanation of --{flag.name}")


class FlagList(SphinxDirective):
    """Lists the flags whose status is the argument: implemented, ignored or rejected."""

    required_arguments = 1

    def run(self) -> list[nodes.Node]:
        for path in flags.sources(ROOT):
            self.env.note_dependency(str(path))
        rows = [
            [inline(f"`--{flag.name}` `{flag.variable}`"), inline(explanation(flag))]
            for flag in flags.flags(ROOT)
            if flag.status == self.arguments[0]
        ]
        if not rows:
            raise self.error("no flag has this status; write implemented, ignored or rejected")
        heading = _("Meaning") if self.arguments[0] == "implemented" else _("Reason")
        return [base.table([_("Flag and variable"), heading], rows)]


def setup(app: Any) -> None:
    app.add_directive("flag-list", FlagList)
