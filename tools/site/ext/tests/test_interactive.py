"""The directive `interactive`, in a small Sphinx project."""

import io
import shutil
import sys
from pathlib import Path

import pytest
from sphinx.application import Sphinx
from sphinx.util.docutils import docutils_namespace

EXT = Path(__file__).resolve().parents[1]
sys.path[:0] = [str(EXT), str(EXT.parents[1])]

from book.common.paths import RECORDINGS, ROOT  # noqa: E402
from bookext import deck  # noqa: E402
from weave import story  # noqa: E402
from weave.pages import rst  # noqa: E402

FIGURE = ".. interactive:: wal_sectors\n   :alt: Records & sectors.\n\n   A caption.\n"
CONF = """
extensions = ["bookext.nodes", "bookext.interactive"]
def setup(app):
    app.add_config_value("book_words", {}, "env")
"""


def build(folder: Path, text: str, **settings: object) -> tuple[Sphinx, str, str]:
    """Returns the application, the page's HTML and the warnings."""
    shutil.copytree(ROOT / RECORDINGS, folder / RECORDINGS)
    shutil.copy(folder / RECORDINGS / "wal_sectors.json", folder / RECORDINGS / "undrawn.json")
    (folder / "conf.py").write_text(CONF, encoding="utf-8")
    (folder / "index.rst").write_text(f"Log\n===\n\nCuts\n----\n\n{text}", encoding="utf-8")
    out, warnings = folder / "out", io.StringIO()
    with docutils_namespace():
        paths = map(str, (folder, folder, out, out / "trees"))
        app = Sphinx(*paths, "html", settings, status=None, warning=warnings)
        app.build()
    return app, (out / "index.html").read_text(encoding="utf-8"), warnings.getvalue()


def test_the_page_and_the_slides_show_the_initial_state_without_scripts(tmp_path: Path) -> None:
    app, html, _ = build(tmp_path, FIGURE)
    assert html.count('aria-label="Records &amp; sectors."') == 2  # one for each layout
    assert "The write to sector 2 is lost" in html and "A caption." in html
    assert "play/figures/start.js" in html and 'class="figure-controls" hidden inert' in html
    [_, slide] = deck.slides(app.env.get_doctree("index"))
    assert slide.kind == "picture" and "Records &amp; sectors." in slide.shown[0].astext()


def test_the_slide_of_the_key_idea_shows_a_figure_without_its_controls(tmp_path: Path) -> None:
    app, _, _ = build(tmp_path, f"The problem\n-----------\n\n*Why?*\n\nAn idea.\n\n{FIGURE}")
    [idea] = [slide for slide in deck.slides(app.env.get_doctree("index")) if slide.kind == "idea"]
    html = idea.shown[0].astext()
    assert html.count("<svg") == 1 and "<input" not in html


def test_every_chapter_has_a_scene_or_an_interactive_figure() -> None:
    def can_be_played(page: str) -> bool:
        used = {directive.name for directive in rst.read(ROOT / page, ROOT).directives}
        return bool(used & {"scene", "interactive"})

    chapters = story.load(ROOT).chapters
    assert [chapter.slug for chapter in chapters if not can_be_played(chapter.page)] == []


def test_a_page_without_a_figure_does_not_load_its_script(tmp_path: Path) -> None:
    assert "figures/start.js" not in build(tmp_path, "Text.\n")[1]


def test_a_translation_reaches_the_static_picture(tmp_path: Path) -> None:
    words = {"entry {entry} is torn": "条目 {entry} 不完整"}
    assert "条目 3 不完整" in build(tmp_path, FIGURE, book_words=words)[1]


@pytest.mark.parametrize(
    ("text", "message"),
    [
        (".. interactive:: wal_sectors\n", "has no :alt:"),
        (FIGURE.replace("wal_sectors", "absent"), "recordings/absent.json does not exist"),
        (FIGURE.replace("wal_sectors", "undrawn"), "no script draws undrawn"),
    ],
)
def test_a_mistake_is_reported(tmp_path: Path, text: str, message: str) -> None:
    assert message in build(tmp_path, text)[2]
