"""Gives the page template the next chapter's `:promise:`, for the preview at a chapter's end."""

from bookext.deck import promise


def _on_page_context(app, pagename, templatename, context, doctree):
    """Passes the next chapter's opening paragraph to the page template."""
    _, _, following = app.builder.relations.get(pagename) or (None, None, None)
    if following and pagename.startswith("chapters/"):
        found = promise(app.env.get_doctree(following))
        # "onward" is the template's variable for the text of the preview.
        context["onward"] = found[0].astext() if found else ""


def setup(app):
    app.connect("html-page-context", _on_page_context)
