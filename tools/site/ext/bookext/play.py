"""Scenes that can be played: what goes with the pages, and which pages ask for it.

A scene stands in a <raft-scene>. One that is drawn from a scenario file plays on the node, if the
node was built for WebAssembly (build/play/core.wasm); every other one plays its recording, the
trace that its picture is drawn from, and says so. In one of threads the reader may say who goes on:
then its program runs. Its page, and no other, loads tools/site/play/js/start.js, which does the
rest when the scene comes into view. Without scripts, there is the picture.
"""

import re
import shutil
from html import escape
from pathlib import Path

from weave.pages.words import N_, _

SCRIPTS = ("tools", "site", "play")
KNOWN = ("drawing", "judge")  # folders of tools/ that the player imports; they go into its own
OUTWARD = re.compile(rf'"((?:\.\./)*)(?:\.\./){{3}}({"|".join(KNOWN)})/')

# Why there is a recording and no more, and how to run what was recorded.
THREADS = N_("A recording of the real program, which runs on threads; a page has none.")
TURNS = N_("A recording of the real program, until you say which thread goes on.")
PROGRAM = N_(
    "A recording of a program that calls the real code itself: to be watched, not to be changed."
)
NO_MODULE = N_("A recording: the node was not built for pages here.")


def module(srcdir):
    """The node for pages; it may not be there."""
    return Path(srcdir) / "build" / "play" / "core.wasm"


def scenario(srcdir, name):
    """The file that a scene is played from; scenes that are programs have none."""
    return Path(srcdir) / "diagrams" / "scenarios" / f"{name}.txt"


def on_the_node(srcdir, name):
    """Does a scene play on the node? Else it plays its recording."""
    return module(srcdir).exists() and scenario(srcdir, name).exists()


def by_turns(srcdir, name):
    """Can its reader say which thread goes on? The program has to be there, and its trace has to
    tell who could."""
    place = Path(srcdir) / "build"
    trace = place / "scenes" / f"{name}.json"
    return (
        (place / "play" / "compiler" / "threads.tar.gz").exists()
        and trace.exists()
        and '"turns":' in trace.read_text(encoding="utf-8")
    )


def element(srcdir, name, threads, view, is_open=False, before=""):
    """The picture of a scene, and around it what the player needs to know; `threads`: is it about
    threads? `before`: what before.py says of it.
    """
    before = f" {before}" if before else ""
    if on_the_node(srcdir, name):
        return f'<raft-scene name="{name}"{" open" if is_open else before}>{view}</raft-scene>'
    if scenario(srcdir, name).exists():
        why, command = NO_MODULE, f"./book scenario diagrams/scenarios/{name}.txt"
    else:
        why, command = THREADS if threads else PROGRAM, f"./book scene {name}"
    turns = ""
    if by_turns(srcdir, name):
        why, turns = TURNS, "turns "
    return (
        f'<raft-scene name="{name}"{before} {turns}recorded="{escape(_(why))}" '
        f'command="{escape(command)}">{view}</raft-scene>'
    )


def files(srcdir):
    """Everything that goes to _static/play: where it comes from, by the name it gets."""
    home = Path(srcdir).joinpath(*SCRIPTS)
    found = {
        path.name: path
        for path in [
            *(home / "js").glob("*.js"),
            home / "play.css",
            module(srcdir),
            module(srcdir).with_name("broken.wasm"),
            module(srcdir).with_name("bugs.json"),
        ]
        if path.exists()
    }
    for folder in (home / "js" / "broken", *(Path(srcdir, "tools", name) for name in KNOWN)):
        found |= {
            f"{folder.name}/{path.name}": path
            for path in folder.glob("*")
            if path.suffix in (".js", ".css")
        }
    for trace in (Path(srcdir) / "build" / "scenes").glob("*.json"):
        played = scenario(srcdir, trace.stem) if on_the_node(srcdir, trace.stem) else trace
        found[f"scenes/{played.name}"] = played
    return found


def copy(source: Path | str, target: Path | str) -> None:
    """A file of the player's; a script's imports follow the folders that are KNOWN."""
    if Path(source).suffix != ".js":
        shutil.copyfile(source, target)
        return
    text = Path(source).read_text(encoding="utf-8")
    inward = OUTWARD.sub(lambda found: f'"{found[1] or "./"}{found[2]}/', text)
    Path(target).write_text(inward, encoding="utf-8")


def place(app):
    target = Path(app.outdir) / "_static" / "play"
    shutil.rmtree(target, ignore_errors=True)
    for name, path in files(app.srcdir).items():
        (target / name).parent.mkdir(parents=True, exist_ok=True)
        copy(path, target / name)


def page(app, pagename, templatename, context, doctree):
    if "<raft-scene" in context.get("body", ""):
        app.add_css_file("play/play.css")
        app.add_js_file("play/start.js", type="module")


def setup(app):
    # Pages are made anew when the node comes to them, or leaves.
    app.add_config_value("book_plays", module(app.srcdir).exists(), "env")
    app.connect("builder-inited", place)
    app.connect("html-page-context", page)
