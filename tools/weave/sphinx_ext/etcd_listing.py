"""The directive `etcd-source`: shows lines of etcd inline, if the build has etcd's source.

A doctree holds only the range and the caption. The lines are inserted when the page is written, so
no page has to be read again when the download finishes.
"""

from html import escape
from pathlib import Path
from typing import ClassVar

from docutils import nodes
from docutils.parsers.rst import directives
from sphinx.application import Sphinx
from sphinx.util.osutil import relative_uri

from weave.errors import WeaveError
from weave.etcd import files, links, listing, releases
from weave.pages.words import _
from weave.sphinx_ext import base


class ListingDirective(base.WeaveDirective):
    required_arguments = 1
    final_argument_whitespace = True
    has_content = True
    option_spec: ClassVar = {"without": directives.unchanged_required}

    def make(self) -> list[nodes.Node]:
        shown = listing.parse(self.arguments[0], self.options.get("without", ""))
        box = nodes.container(classes=["b-etcd"], listing=shown)
        self.set_source_info(box)
        base.note_files(self.env, releases.RECORD)
        return [self.nested(box)]


def _row(number: int, html: str, is_gap: bool) -> str:
    if is_gap:
        indent = html[: len(html) - len(html.lstrip())]
        return f'<span class="x-line x-gap">{indent}⋯\n</span>'
    return f'<span class="x-line x-ctx" data-n="{number}">{html}\n</span>'


def figure(shown: listing.Listing, file: files.File, licence_uri: str, older: str = "") -> str:
    """Returns the HTML of a listing, in the markup of our own excerpts.

    `older` is the HTML that compares the function with older releases."""
    link = shown.link
    html = dict(enumerate(file.excerpt(link), link.first))
    source = file.text.split("\n")
    shown.check_gaps(source)
    rows = list(shown.rows(source))
    lines = "".join(_row(number, html[number], is_gap) for number, is_gap in rows)
    parts = [f'<span class="x-file"><a href="{link.url}">{link.path}</a></span>']
    parts += [f'<code class="x-scope">{escape(shown.function)}</code>'] if shown.function else []
    parts += [_("abridged")] if rows != [(number, False) for number in html] else []
    parts += [f'<small>{escape(file.credit)}, <a href="{licence_uri}">{files.LICENCE}</a></small>']
    where = '<span class="x-sep" aria-hidden="true"> · </span>'.join(parts)
    return (
        f'<figure class="excerpt x-etcd" data-view="build" data-file="{link.path}">'
        f'<figcaption><span class="x-where">{where}</span>{older}</figcaption>'
        f'<section class="x-code highlight"><pre tabindex="0" role="group" '
        f'aria-label="{link.location}"><code>{lines}</code></pre></section></figure>'
    )


def _fill(app: Sphinx, doctree: nodes.document, page: str) -> None:
    repositories = app.config.weave_etcd_source
    for box in [box for box in doctree.findall(nodes.container) if "listing" in box]:
        if not repositories:
            box.parent.remove(box)
            continue
        shown = box["listing"]
        licence = relative_uri(f"{page}.html", links.LICENCE_ADDRESS)
        verdicts = releases.verdicts(Path(app.srcdir), "function", shown.function, shown.link.path)
        older = releases.html(verdicts, _("The whole function in etcd"))
        try:
            file = files.read(repositories, shown.link.path)
            box.insert(0, base.raw(figure(shown, file, licence, older)))
        except WeaveError as error:
            base.logger.error("%s", error.at(f"{page}.rst", box.line), type="weave")
        _compare(box)


def _compare(box: nodes.Element) -> None:
    """If a table of branches follows etcd's listing, groups both.

    An excerpt of ours directly before the listing moves to the end of the group. All stay children
    of their section, because the slides look for them there.
    """
    after = box.next_node(descend=False, siblings=True)  # the theme wraps a table in a container
    if after and any("b-branches" in table["classes"] for table in after.findall(nodes.table)):
        at = box.parent.index(box)
        if box.parent[at - 1].astext().startswith('<figure class="excerpt'):
            box.parent.insert(at + 1, box.parent.pop(at - 1))
        box.parent.insert(at + 2, base.raw("</div>"))
        box.parent.insert(box.parent.index(box), base.raw('<div class="b-compare">'))


def setup(app: Sphinx) -> None:
    # The directory of each repository by its key in `links.PINNED`; empty without the source.
    app.add_config_value("weave_etcd_source", {}, "html")
    app.add_directive("etcd-source", ListingDirective)
    app.connect("doctree-resolved", _fill, priority=300)
