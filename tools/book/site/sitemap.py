"""Writes sitemap.xml from the canonical links of a built site, including its editions.

sphinx-sitemap does not fit: it lists only the pages that one run of Sphinx has written.
"""

from pathlib import Path

from book.translation.switch import CANONICAL


def write(site: Path) -> None:
    """A site that was built without BOOK_URL has no canonical links, and gets no sitemap."""
    file = site / "sitemap.xml"
    if not _address(site / "index.html"):
        file.unlink(missing_ok=True)
        return
    addresses = sorted(set(filter(None, map(_address, site.rglob("*.html")))))
    rows = "".join(f"<url><loc>{address}</loc></url>\n" for address in addresses)
    text = f'<urlset xmlns="http://www.sitemaps.org/schemas/sitemap/0.9">\n{rows}</urlset>\n'
    file.write_text(text, encoding="utf-8")


def _address(page: Path) -> str:
    found = CANONICAL.search(page.read_text(encoding="utf-8")) if page.exists() else None
    return found[1] if found else ""
