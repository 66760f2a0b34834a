"""Keeps an incremental build from trusting what an earlier build has left behind.

Sphinx records its settings, and which pages it has read, before it writes any page. After an
interruption, it would therefore skip pages that are outdated or half written. It also keeps the
HTML of a deleted page. Tested by tools/site/ext/tests/test_leftovers.py.
"""

from pathlib import Path

from sphinx.application import ENV_PICKLE_FILENAME, Sphinx
from sphinx.builders.html import StandaloneHTMLBuilder
from sphinx.environment import BuildEnvironment

UNFINISHED = ".unfinished"  # exists in the output folder from the start of a build to its end


def _begin(app: Sphinx) -> None:
    if not isinstance(app.builder, StandaloneHTMLBuilder):
        return
    marker = Path(app.outdir, UNFINISHED)
    if marker.exists():
        _discard_unsaved_doctrees(Path(app.doctreedir))
        app.connect("env-updated", lambda _, env: env.found_docs)  # writes every page
    marker.touch()
    app.connect("env-get-outdated", _delete_removed_pages)
    app.connect("build-finished", _end, priority=1000)


def _discard_unsaved_doctrees(folder: Path) -> None:
    """A doctree that is newer than the environment may have been read with other settings."""
    environment = folder / ENV_PICKLE_FILENAME
    saved = environment.stat().st_mtime_ns if environment.exists() else 0
    for doctree in folder.rglob("*.doctree"):
        if doctree.stat().st_mtime_ns > saved:
            doctree.unlink()


def _delete_removed_pages(
    app: Sphinx, env: BuildEnvironment, added: set[str], changed: set[str], removed: set[str]
) -> list[str]:
    for page in removed:
        Path(app.outdir, f"{page}.html").unlink(missing_ok=True)
    return []


def _end(app: Sphinx, exception: Exception | None) -> None:
    if exception is None:
        Path(app.outdir, UNFINISHED).unlink(missing_ok=True)


def setup(app: Sphinx) -> None:
    app.connect("builder-inited", _begin, priority=0)
