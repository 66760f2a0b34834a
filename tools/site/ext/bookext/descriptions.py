"""Gives every page its title, description and tags for search engines and link previews."""

import re
import shutil
from html import escape, unescape
from pathlib import Path
from typing import Any

from sphinx.application import Sphinx
from sphinx.config import Config
from sphinx.errors import ConfigError

from weave.pages.words import N_, _

MAX_LENGTH = 300  # characters
MIN_LENGTH = 40  # bytes of UTF-8; a shorter paragraph, such as a label, does not describe a page
DEFAULT = N_("A book that rebuilds etcd's Raft library and server in C++, step by step.")
TITLE = N_("Raft, Step by Step: etcd's consensus engine, rebuilt and explained in C++")
SCREENSHOT = Path(__file__).parents[2] / "readme-screenshot.png"
IMAGE = "_static/preview.png"  # the screenshot's address in the English site
NOINDEX = '<meta name="robots" content="noindex">\n'
UNLISTED = ("404", "search")
META = re.compile(r'<meta (?=[^>]*name="description")[^>]*?content="([^"]*)"[^>]*>\n?')
PROMISE = re.compile(r'<p class="chapter-promise[^>]*>(.*?)</p>', re.DOTALL)
# The first alternative skips the paragraphs in a table's cells.
PARAGRAPH = re.compile(
    r'<table\b.*?</table>|<p(?: class="(?:older|untranslated)"[^>]*)?>(.*?)</p>', re.DOTALL
)


def _plain(html: str) -> str:
    return " ".join(unescape(re.sub(r"<[^>]*>", "", html)).split())


def _shortened(text: str) -> str:
    """Cuts a long text after a sentence, or else after a word."""
    if len(text) <= MAX_LENGTH:
        return text
    sentences = re.match(r".+(?:[.?!](?= )|。)", text[:MAX_LENGTH])
    return sentences[0] if sentences else text[: MAX_LENGTH - 1].rsplit(" ", 1)[0] + "…"


def description(body: str, metatags: str = "") -> str:
    """Returns the page's `meta` description, else its `:promise:`, else its first paragraph that
    does not merely lead into a listing or a picture."""
    if stated := META.search(metatags) or PROMISE.search(body):
        return _shortened(_plain(stated[1]))
    paragraphs = (_plain(found[1]) for found in PARAGRAPH.finditer(body) if found[1])
    long_enough = (text for text in paragraphs if len(text.encode()) >= MIN_LENGTH)
    complete = (text for text in long_enough if not text.endswith((":", "：")))
    return _shortened(next(complete, _(DEFAULT)))


def tags(title: str, text: str, site: str, url: str = "") -> str:
    """A preview image needs an absolute address, so it is omitted without the site's `url`."""
    values = [
        ("name", "description", text),
        ("property", "og:type", "website"),
        ("property", "og:site_name", site),
        ("property", "og:title", title),
        ("property", "og:description", text),
        ("name", "twitter:card", "summary_large_image" if url else "summary"),
    ]
    if url:
        values.append(("property", "og:image", f"{url.rstrip('/')}/{IMAGE}"))
    return "".join(
        f'<meta {key}="{name}" content="{escape(value)}">\n' for key, name, value in values
    )


def _add_tags(
    app: Sphinx, pagename: str, templatename: str, context: dict[str, Any], doctree: Any
) -> None:
    metatags, site = context.get("metatags", ""), app.config.html_title
    if pagename == app.config.root_doc:  # its first paragraph is the caption of a picture
        title = context["full_title"] = site if "bookext.course" in app.extensions else _(TITLE)
        text = description("", metatags)
    else:
        title = _plain(context.get("title", ""))
        text = description(context.get("body", ""), metatags)
        is_walkthrough = pagename.startswith(("chapters/", "docs/functions/"))
        if is_walkthrough and not re.search("(?<![a-z])etcd", title + site):
            context["full_title"] = _("{title} - etcd internals - {site}", title=title, site=site)
    added = tags(title or site, text, site, app.config.book_url)
    if pagename in UNLISTED:
        context["pageurl"] = None  # Sphinx's canonical address, from which the sitemap is made
        added += NOINDEX
    elif context.get("pageurl"):
        added += f'<meta property="og:url" content="{escape(context["pageurl"])}">\n'
    context["metatags"] = META.sub("", metatags) + added


def _copy_image(app: Sphinx, exception: Exception | None) -> None:
    if app.config.book_url and app.builder.format == "html" and exception is None:
        shutil.copyfile(SCREENSHOT, Path(app.outdir, IMAGE))


def _check_address(app: Sphinx, config: Config) -> None:
    if config.book_url and not config.book_url.startswith(("http://", "https://")):
        raise ConfigError("BOOK_URL is not a complete address — start it with https://")


def setup(app: Sphinx) -> None:
    app.connect("config-inited", _check_address)
    app.add_config_value("book_url", "", "html")
    app.connect("build-finished", _copy_image)
    app.connect("html-page-context", _add_tags)
