"""Translates Furo's own words in a rendered page, because Furo marks only some for translation.

Tested by tools/site/ext/tests/test_edition.py, which fails if Furo adds or rewords a label.
"""

import re

from weave.pages.words import N_, _

LABELS = (
    N_("Auto light/dark, in dark mode"),
    N_("Auto light/dark, in light mode"),
    N_("Back to top"),
    N_("Contents"),
    N_("Dark mode"),
    N_("Expand"),
    N_("Home"),
    N_("Light mode"),
    N_("Menu"),
    N_("Next"),
    N_("On this page"),
    N_("Previous"),
    N_("Search"),
    N_("Skip to content"),
    N_("Toggle Light / Dark / Auto color theme"),
    N_("Toggle site navigation sidebar"),
    N_("Toggle table of contents sidebar"),
)
ARTICLE = re.compile(r"(<article\b.*</article>)", re.DOTALL)
LABEL = re.compile(rf'(?:(?<=>)|(?<=aria-label="))\s*({"|".join(LABELS)})\s*(?=</|")')
FOLDER_SWITCH = re.compile(r'(?<=aria-label=")Toggle navigation of ([^"]*)')
PERMALINK = re.compile(r'(<a class="headerlink" [^<>]*title=")Link to this \w+')
COPYRIGHT = re.compile(r"Copyright &#169; (.*)")
CREDITS = re.compile(r"Made with (<a .*?</a>) and (<a .*?</a>)'s\s+(<a .*?</a>)")


def translated(page: str) -> str:
    """Leaves the page's own text, in which an identifier may be spelled like a label."""
    page = PERMALINK.sub(lambda found: found[1] + _("Link to this place"), page)
    page = page.replace('"admonition-title">Warning<', f'"admonition-title">{_("Warning")}<')
    parts = ARTICLE.split(page)
    parts[::2] = map(_translated_frame, parts[::2])
    return "".join(parts)


def _translated_frame(html: str) -> str:
    html = LABEL.sub(lambda found: _(found[1]), html)
    html = FOLDER_SWITCH.sub(lambda found: _("Toggle navigation of {title}", title=found[1]), html)
    html = COPYRIGHT.sub(lambda found: _("Copyright © {owner}", owner=found[1]), html)
    return CREDITS.sub(_credits, html)


def _credits(found: re.Match[str]) -> str:
    sphinx, author, furo = found.groups()
    return _("Made with {sphinx} and {author}’s {furo}", sphinx=sphinx, author=author, furo=furo)
