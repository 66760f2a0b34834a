"""Exports the statements of all invariants for the pop-ups of tools/site/static/terms.js."""

import json
from html import escape
from pathlib import Path

from docutils import nodes
from sphinx.application import Sphinx
from sphinx.environment import BuildEnvironment

from weave.files import write_if_changed

STATEMENTS = "invariants.js"
TAGS = {"paragraph": "p", "literal": "code", "strong": "b", "emphasis": "em", "superscript": "sup"}


def _html(node: nodes.Node) -> str:
    """Renders a statement without its links, which are not resolved while a page is read."""
    if isinstance(node, nodes.Text):
        return escape(node.astext(), quote=False)
    content, tag = "".join(map(_html, node.children)), TAGS.get(node.tagname)
    return f"<{tag}>{content}</{tag}>" if tag else content


def _collect(app: Sphinx, doctree: nodes.document) -> None:
    app.env.metadata[app.env.docname]["invariants"] = [
        {
            "anchors": box["ids"],
            "headword": box[0].astext(),
            "definition": "".join(map(_html, box[1:])),
        }
        for box in doctree.findall(nodes.container)
        if "b-invariant" in box["classes"]
    ]


def _write(app: Sphinx, env: BuildEnvironment) -> None:
    if app.builder.format == "html":
        pages = (env.metadata[name].get("invariants", ()) for name in sorted(env.found_docs))
        data = json.dumps([entry for page in pages for entry in page], ensure_ascii=False)
        script = f"globalThis.BOOK_INVARIANTS = {data};\n"
        write_if_changed(Path(app.outdir, "_static", STATEMENTS), script)


def setup(app: Sphinx) -> None:
    app.connect("doctree-read", _collect)
    app.connect("env-updated", _write)
