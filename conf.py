"""The book, for Sphinx: `./book read` builds it, and so does `sphinx-build . build/site`."""

import gc
import os
import sys
from pathlib import Path
from urllib.parse import urlsplit

# Sphinx keeps millions of objects alive. At Python's default threshold the garbage collector scans
# them so often that it takes a quarter of the build time.
gc.set_threshold(200_000, 50, 1000)

ROOT = Path(__file__).parent
sys.path[:0] = [str(ROOT / "tools"), str(ROOT / "tools" / "site" / "ext")]

from bookext import theme  # noqa: E402  (the path must stand first)

project = "Raft, Step by Step"
author = "the authors of Raft, Step by Step"
copyright = "the authors of Raft, Step by Step. Text CC BY 4.0, code Apache-2.0"
language = "en"

extensions = ["breathe", "sphinx_copybutton", "weave.sphinx_ext"]
if os.environ.get("BOOK_COURSE"):
    extensions.append("bookext.course")
else:
    extensions.append("bookext.edition" if os.environ.get("BOOK_LANGUAGE") else "bookext.build")
include_patterns = [
    "index.rst",
    "chapters/*.rst",
    "docs/*.rst",
    "docs/evening/*.rst",
    "docs/functions/*.rst",
    "docs/parts/*.rst",
    "docs/reference/**",
    "docs/teaching/**",
    "docs/contributing/**",
]
exclude_patterns = ["**/__pycache__", "**.md", "docs/contributing/templates"]
exclude_patterns += ["build", "node_modules", "practice", ".git"]  # large, and nothing is in them
exclude_patterns += ["docs/reference/api-intros"]  # the generated API pages include these files
nitpicky = False
smartquotes = True
highlight_language = "none"
primary_domain = "cpp"

breathe_default_members = ("members",)
breathe_domain_by_extension = {"hpp": "cpp"}
breathe_show_include = False

html_theme = "furo"
html_title = project
html_static_path = ["tools/site/static"]
html_favicon = "tools/site/static/favicon.svg"
templates_path = ["tools/site/templates"]
html_additional_pages = {"404": "404.html"}
html_css_files = ["fonts.css", "book.css", "opening.css", "picture.css", "print.css"]
html_js_files = [(name, {"defer": "defer"}) for name in ("book.js", "old_browser.js")]
html_theme_options = theme.furo_options()
pygments_style = "bookext.code_style.Light"
pygments_dark_style = "bookext.code_style.Dark"
html_copy_source = False
html_show_sourcelink = False
html_use_index = False
html_domain_indices = False
html_permalinks_icon = "§"

copybutton_selector = "div[class*=highlight-] > div.highlight pre:not(.b-session)"
copybutton_prompt_text = "$ "
copybutton_line_continuation_character = "\\"
# Where mistakes are reported, as https://github.com/OWNER/NAME; empty where nobody knows.
book_repository = os.environ.get("BOOK_REPOSITORY", "")
# The address of the published site, for search engines and link previews.
book_url = html_baseurl = os.environ.get("BOOK_URL", "").strip()
# The site's path on its server, which the page for missing addresses needs for its links.
_base = os.environ.get("BOOK_BASE", "").strip() or urlsplit(book_url).path
html_context = {"book_base": _base.rstrip("/") + "/"}
