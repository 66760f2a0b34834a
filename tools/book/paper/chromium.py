"""Renders HTML to a PDF or a screenshot with headless Chromium."""

import shutil
import tempfile
from html import escape
from pathlib import Path

from book.common import process
from book.common.paths import BUILD
from book.common.refusal import Refusal
from book.paper import tree
from book.paper.tree import Element
from book.paper.volume import Volume
from book.serving import browsers

MAX_SECONDS = 3600
# Chromium's sandbox does not start as root or in containers. The page is ours and has no scripts.
HEADLESS = ("--headless", "--no-sandbox", "--disable-gpu", "--disable-dev-shm-usage")
NO_HINTING = "--font-render-hinting=none"  # hinting snaps glyphs to pixels and spaces them unevenly


def render(volume: Volume, css: str, body: list[Element], flag: str, *more: str) -> bytes:
    """Renders `body`, and returns the output of `flag`: `--print-to-pdf` or `--screenshot`."""
    BUILD.mkdir(exist_ok=True)
    # Not in /tmp: Ubuntu's Chromium is a snap, and has a /tmp of its own.
    with tempfile.TemporaryDirectory(prefix="paper-", dir=BUILD) as folder:
        page = Path(folder, "volume.html")
        output = Path(folder, "made.png" if flag == "--screenshot" else "made.pdf")
        shutil.copytree(volume.edition.static("fonts"), Path(folder, "fonts"))
        page.write_text(
            f'<!doctype html><html lang="{volume.edition.tag}"><meta charset="utf-8">'
            f"<title>{escape(volume.title)}</title><style>{css}</style>"
            f"<body>{''.join(map(tree.as_html, body))}",
            encoding="utf-8",
        )
        command = [
            browsers.chromium(),
            *HEADLESS,
            NO_HINTING,
            f"--user-data-dir={folder}/profile",
            *more,
        ]
        done = process.run([*command, f"{flag}={output}", page.as_uri()], timeout=MAX_SECONDS)
        if not done.ok or not output.exists():
            details = done.tail(1).strip() or "no output"
            raise Refusal(
                f"Chromium did not print {volume.name}: {details}",
                "check that Chromium starts and has enough memory",
            )
        return output.read_bytes()
