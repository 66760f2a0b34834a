"""Shows a recorded trace of nodes as the animated cluster:

    .. cluster-run:: exercises/evening/elections/runs/NAME.trace.json
       :alt: What the run shows, for readers who cannot see it.
       :caption: A sentence below the picture.

The path is relative to the repository. A <cluster-run> holds the trace. For print and for readers
without JavaScript, it also holds a message chart and a list of the run's events, both of which
play/animation/start.js replaces with the player.
"""

import json
import subprocess
from html import escape
from pathlib import Path
from typing import Any

from docutils import nodes
from docutils.parsers.rst import directives
from sphinx.application import Sphinx
from sphinx.util.docutils import SphinxDirective

from bookext import play
from bookext.nodes import make, raw, words
from weave.pages.words import _, text

STYLES = ("play/animation/cluster.css", "play/animation/player.css")


def figure(directive: SphinxDirective, path: Path, alt: str, caption: str) -> list[nodes.Node]:
    """The figure for a trace's file. `alt` and `caption` are the author's English texts."""
    env = directive.env
    script_dir = Path(env.srcdir).joinpath(*play.SCRIPTS)
    file = Path(env.srcdir) / path
    for source in (
        file,
        script_dir / "still_run.mjs",
        *(script_dir / "js" / "animation").glob("*.js"),
        *(script_dir / "js" / "evening").glob("*.js"),
    ):
        env.note_dependency(str(source))
    try:
        trace = json.loads(file.read_text(encoding="utf-8"))
    except (OSError, ValueError) as error:
        raise directive.error(f"{path} is not a trace ({error}) — record the run again") from None
    ident = f"run-{env.new_serialno('run') + 1}"
    description = text(alt, "a recorded run, for those who can't see it")
    request = {"trace": trace, "ident": ident, "description": description}
    drawn = subprocess.run(
        ["node", script_dir / "still_run.mjs"],
        input=json.dumps(request | {"words": env.config.book_words}),
        capture_output=True,
        encoding="utf-8",
    )
    if drawn.returncode:
        raise directive.error(f"{path} cannot be drawn — {drawn.stderr.strip()[-400:]}")
    title = words(directive.state, caption, directive.lineno, "caption of a recorded run")
    origin = raw(f' <span class="from-run">{_("Drawn from a run of the code.")}</span>')
    figcaption = make("figcaption", make("span", *title, class_="scene-title"), origin)
    body = raw(_element(description=description, **json.loads(drawn.stdout)))
    return [make("figure", body, figcaption, class_="scene recorded-run", id=ident)]


def _element(trace: dict[str, Any], description: str, chart: str, story: list[str]) -> str:
    data = json.dumps(trace, ensure_ascii=False, separators=(",", ":")).replace("<", "\\u003c")
    items = "".join(f"<li>{escape(item)}</li>" for item in story)
    return (
        f'<cluster-run role="group" aria-label="{escape(description)}">'
        f'<script type="application/json">{data}</script>'
        f'<div class="scene-view">{chart}</div><ol>{items}</ol></cluster-run>'
    )


class ClusterRun(SphinxDirective):
    required_arguments = 1
    option_spec = {"alt": directives.unchanged_required, "caption": directives.unchanged_required}

    def run(self) -> list[nodes.Node]:
        if missing := [name for name in self.option_spec if name not in self.options]:
            raise self.error(f"cluster-run has no :{missing[0]}: — add the option")
        return figure(self, Path(self.arguments[0]), self.options["alt"], self.options["caption"])


def _add_assets(
    app: Sphinx, pagename: str, templatename: str, context: dict[str, Any], doctree: nodes.document
) -> None:
    body = context.get("body", "")
    has_run, has_step = "<cluster-run" in body, '<raft-exercise class="code step"' in body
    if has_run or has_step:
        for name in STYLES:
            app.add_css_file(name)
    if has_run:
        app.add_js_file("play/animation/start.js", type="module")
    if has_step:
        app.add_css_file("play/evening/evening.css")


def setup(app: Sphinx) -> None:
    app.add_directive("cluster-run", ClusterRun)
    app.connect("html-page-context", _add_assets)
