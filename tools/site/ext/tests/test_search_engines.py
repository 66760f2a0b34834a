"""Canonical links, language links, titles and the sitemap, in a small site with an edition."""

import re
import subprocess
import sys
from pathlib import Path

from book.common.paths import EXTENSIONS, ROOT
from book.site import sitemap
from book.translation import editions, switch
from bookext import descriptions, slides

URL = "https://example.org/raft"
CONF = f"""
import sys
sys.path[:0] = [{str(EXTENSIONS)!r}, {str(ROOT / "tools")!r}]
extensions = ["bookext.descriptions"]
html_theme, html_title, html_use_index = "furo", "Book", False
templates_path = ["templates"]
book_url = html_baseurl = {URL!r}
"""


def test_a_published_site_names_each_page_and_its_translation(tmp_path: Path) -> None:
    for name, text in {
        "conf.py": CONF,
        "templates/page.html": (ROOT / "tools/site/templates/page.html").read_text("utf-8"),
        "templates/page-end.html": "",
        "index.rst": "Front\n=====\n\n.. toctree::\n\n   chapters/wal\n",
        "chapters/wal.rst": "WAL\n===\n",
    }.items():
        (tmp_path / name).parent.mkdir(exist_ok=True)
        (tmp_path / name).write_text(text, "utf-8")
    site, name, edition = tmp_path / "site", "chapters/wal.html", editions.named("zh")
    subprocess.run([sys.executable, "-m", "sphinx", "-q", tmp_path, site], check=True)
    english = (site / name).read_text("utf-8")
    assert "<title>WAL - etcd internals - Book</title>" in english
    assert f'"og:url" content="{URL}/{name}"' in english

    chinese = switch.with_alternates(english.replace(URL, f"{URL}/zh"), f"zh/{name}", edition)
    (site / "zh/chapters").mkdir(parents=True)
    (site / "zh" / name).write_text(chinese, "utf-8")
    for _build in range(2):
        switch.link_english(site, edition, exists=True)
    for page in (chinese, (site / name).read_text("utf-8")):
        found = re.findall(r'"alternate" hreflang="(.*?)" href="(.*?)"', page)
        assert found == [("en", f"{URL}/{name}"), ("zh-CN", f"{URL}/zh/{name}")]
    assert '"alternate"' not in (site / "index.html").read_text("utf-8")
    switch.link_english(site, edition, exists=False)
    assert (site / name).read_text("utf-8") == english

    sitemap.write(site)
    listed = re.findall(f"<loc>{URL}/(.*?)</loc>", (site / "sitemap.xml").read_text("utf-8"))
    assert listed == [name, "index.html", f"zh/{name}"]
    (site / "index.html").write_text("Built without an address.")
    sitemap.write(site)
    assert not (site / "sitemap.xml").exists()


def test_slides_are_not_indexed() -> None:
    assert descriptions.NOINDEX in slides.page("WAL", "", "", "en", ())
