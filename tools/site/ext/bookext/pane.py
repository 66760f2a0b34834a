"""Adds the two-column layout of tools/site/static/pane to a page."""

from typing import Any

from sphinx.application import Sphinx


def add_to_page(app: Sphinx, context: dict[str, Any]) -> None:
    """Adds the files once per page. Call this before adding a script that uses the pane."""
    if not context.get("has_pane"):
        context["has_pane"] = True
        app.add_js_file("pane/pane.js", defer="defer")
        app.add_css_file("pane/pane.css", priority=900)
