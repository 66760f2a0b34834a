"""Pages that play without a server. Opened from the disk, a page may load classic scripts and
nothing else: _static/play/disk has the player as one, and each file that it would fetch in another.
Pages that are served ask for none of them. See tools/site/play/disk.
"""

import base64
import shutil
from pathlib import Path

from sphinx.application import Sphinx

from book.exercises import model, page

FOLDER, PAGES = "disk", "pages.js"
# Of the player's files. The compiler is too large to be there twice.
FETCHED = ("*.wasm", "*.json", "scenes/*", "exercises/*.json", "compiler/threads.tar.gz")


def place(app: Sphinx, exception: Exception | None) -> None:
    """Of what is in the site, so that one for students gives away no more from the disk."""
    bundles = Path(app.srcdir) / "build" / "play" / FOLDER
    player = Path(app.outdir) / "_static" / "play"
    if exception or not (bundles / PAGES).exists() or not player.is_dir():
        return
    target = player / FOLDER
    shutil.copytree(bundles, target, dirs_exist_ok=True)
    for worker in bundles.glob("*/*.js"):
        _hold(worker, target / worker.relative_to(bundles))
        (target / worker.relative_to(bundles)).unlink()
    for pattern in (*FETCHED, *_judging(Path(app.srcdir))):
        for file in player.glob(pattern):
            _hold(file, target / file.relative_to(player))


def _judging(srcdir: Path) -> list[str]:
    """The packs whose program judges a text, with no compiler."""
    exercises = model.load_all(srcdir / "exercises")
    return [f"compiler/{page.pack_of(each)}" for each in exercises if each.kind == "compose"]


def _hold(file: Path, place: Path) -> None:
    place.parent.mkdir(parents=True, exist_ok=True)
    held = base64.b64encode(file.read_bytes()).decode()
    Path(f"{place}.js").write_text(f'document.currentScript.holds = "{held}";\n', encoding="utf-8")


def setup(app: Sphinx) -> None:
    app.connect("build-finished", place, priority=800)
