"""Builds the link for reporting a mistake, which is in the footer of each page.

The link opens a new issue that names the page and the commit of the build. If no repository is
configured, it leads to the errata page.
"""

from urllib.parse import urlencode

from book.common import process

ERRATA = "docs/errata"
BODY = """Page: {page}
Commit: {commit}

What is wrong:

What is right, and how you know:
"""


def link(repository, page, commit):
    """The address of a new issue about a page."""
    query = {"title": f"{page}: ", "body": BODY.format(page=page, commit=commit or "not known")}
    return f"{repository}/issues/new?{urlencode(query)}"


def commit(root):
    """Returns the abbreviated HEAD commit, or "" without git or outside a repository."""
    done = process.run(["git", "rev-parse", "--short=12", "HEAD"], cwd=root, errors_too=False)
    return done.output.strip() if done.ok else ""


def _note_commit(app):
    app.env.book_commit = commit(app.srcdir) if app.config.book_repository else ""


def _on_page_context(app, pagename, templatename, context, doctree):
    """Passes the link for reporting a mistake to the page template."""
    repository = app.config.book_repository.rstrip("/")
    context["report_mistake"] = (
        link(repository, pagename, app.env.book_commit) if repository else context["pathto"](ERRATA)
    )


def setup(app):
    app.add_config_value("book_repository", "", "html")
    app.connect("builder-inited", _note_commit)
    app.connect("html-page-context", _on_page_context)
