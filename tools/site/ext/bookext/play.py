"""Marks up playable scenes, and copies the player into the site.

Every scene is a <raft-scene> around its picture, and the markup never depends on what has been
compiled. A scene with a scenario file runs on core.wasm if the site's manifest lists that module,
and plays its recorded trace until then. Every other scene has a `recorded` attribute, which says
why it only plays a recording. Pages with a scene load tools/site/play/js/start.js. Without
JavaScript, the reader sees the picture.
"""

from html import escape
from pathlib import Path
from typing import Any

from sphinx.application import Sphinx

from book.site import player
from weave.pages.words import N_, _

SCRIPTS = ("tools", "site", "play")

# Why there is a recording and no more, and how to run what was recorded.
THREADS = N_("This is a recording of the real program, whose threads cannot run in a page.")
TURNS = N_("This is a recording of the real program until you choose which thread runs next.")
PROGRAM = N_("This is a recording of a program that calls the real code. You cannot change it.")
LOADING = N_("Loading the controls …")


def scenario(srcdir, name):
    """The file that a scene is played from; scenes that are programs have none."""
    return Path(srcdir) / "diagrams" / "scenarios" / f"{name}.txt"


def by_turns(srcdir: Path | str, name: str) -> bool:
    """Whether the scene's trace lists the runnable threads, so that a reader can choose one."""
    trace = Path(srcdir) / "diagrams" / "traces" / f"{name}.json"
    return trace.exists() and '"turns":' in trace.read_text(encoding="utf-8")


def element(srcdir, name, threads, view, is_open=False, before="", has_bugs=False):
    """The picture of a scene, and around it what the player needs to know; `threads`: is it about
    threads? `before`: what before.py says of it. `has_bugs` adds the panel of *Break it*.
    """
    before = f" {before}" if before else ""
    if scenario(srcdir, name).exists():
        how = " cluster open bugs" if has_bugs else " cluster open" if is_open else before
        command = f"./book scenario diagrams/scenarios/{name}.txt"
    else:
        # `turns` replaces the text of `recorded` where threads.wasm can run.
        turns = f' turns="{escape(_(TURNS))}"' if by_turns(srcdir, name) else ""
        how = f'{before}{turns} recorded="{escape(_(THREADS if threads else PROGRAM))}"'
        command = f"./book scene {name}"
    how += f' command="{escape(command)}" loading="{escape(_(LOADING))}"'
    return f'<raft-scene name="{name}"{how}>{view}</raft-scene>'


def place(app: Sphinx) -> None:
    if app.builder.format == "html":
        player.install(Path(app.outdir), Path(app.srcdir), exercises=app.config.book_solves)


def has_prompt(body: str) -> bool:
    """Whether a page's HTML has a session of `shell` that the page can play, or an exercise at the
    prompt."""
    return escape('"playable": true') in body or '<raft-exercise class="script"' in body


def page(app, pagename, templatename, context, doctree):
    if "<raft-scene" in context.get("body", ""):
        app.add_css_file("play/animation/cluster.css")
        app.add_css_file("play/play.css")
        app.add_js_file("play/start.js", type="module")
    if " open bugs " in context.get("body", ""):
        app.add_css_file("play/broken/broken.css")
    context["has_prompt"] = has_prompt(context.get("body", ""))
    if context["has_prompt"]:
        app.add_css_file("play/animation/cluster.css")
        app.add_css_file("play/prompt/view/prompt.css")
        app.add_css_file("play/prompt/view/paths.css")
        app.add_js_file("play/prompt/view/start.js", type="module")


def add_versions(app: Sphinx, name: str, template: str, context: dict[str, Any], tree: Any) -> None:
    """Ends the address of each module of a page as the scripts' own imports do. With Sphinx's
    checksum, a browser would run a module twice if another module also imports it."""
    sphinx_tag = context["js_tag"]

    def js_tag(script: Any) -> str:
        if script.attributes.get("type") != "module" or not script.filename:
            return sphinx_tag(script)
        address = context["pathto"](script.filename, resource=True) + app.config.book_script_query
        return f'<script type="module" src="{address}"></script>'

    context["js_tag"] = js_tag


def setup(app):
    app.add_config_value("book_script_query", player.version_query(), "html")
    app.connect("html-page-context", add_versions)
    app.add_config_value("book_solves", True, "")  # whether exercises are solved in the pages
    app.connect("builder-inited", place)
    app.connect("html-page-context", page)
