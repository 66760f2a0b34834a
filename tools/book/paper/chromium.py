"""Chromium as a press: a page goes in, a PDF or a picture comes out."""

from __future__ import annotations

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

PATIENCE = 3600
# The page is ours and has no scripts; as root and in containers the sandbox does not start.
QUIET = ("--headless", "--no-sandbox", "--disable-gpu", "--disable-dev-shm-usage")
EXACT = "--font-render-hinting=none"  # or letters stand on a screen's pixels, unevenly


def render(volume: Volume, css: str, body: list[Element], flag: str, *more: str) -> bytes:
    """What the flag writes: `--print-to-pdf` or `--screenshot`."""
    BUILD.mkdir(exist_ok=True)
    # Not in /tmp: Ubuntu's Chromium is a snap, and has a /tmp of its own.
    with tempfile.TemporaryDirectory(prefix="paper-", dir=BUILD) as folder:
        page = Path(folder, "volume.html")
        made = Path(folder, "made.png" if flag == "--screenshot" else "made.pdf")
        shutil.copytree(volume.edition.static("fonts"), Path(folder, "fonts"))
        page.write_text(
            f'<!doctype html><html lang="{volume.edition.tag}"><meta charset="utf-8">'
            f"<title>{escape(volume.title)}</title><style>{css}</style>"
            f"<body>{''.join(map(tree.as_html, body))}",
            encoding="utf-8",
        )
        command = [browsers.chromium(), *QUIET, EXACT, f"--user-data-dir={folder}/profile", *more]
        done = process.run([*command, f"{flag}={made}", page.as_uri()], timeout=PATIENCE)
        if not done.ok or not made.exists():
            said = done.tail(1).strip() or "no output"
            raise Refusal(
                f"Chromium did not print {volume.name}: {said}",
                "check that Chromium starts and has enough memory",
            )
        return made.read_bytes()
