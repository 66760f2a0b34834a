"""Prints the scenes for beginners as the site shows them: a cluster and its numbered steps. The
built page has only their message charts, because the browser runs the scenarios."""

import json

from book.common import process, terminal
from book.common.paths import ROOT, shown
from book.common.refusal import Refusal
from book.paper import tree
from book.paper.edition import Edition, build_hint
from book.paper.tree import Element

SCRIPT = ROOT / "tools" / "site" / "play" / "still_cluster.mjs"


def rewrite(page: Element, edition: Edition) -> None:
    from lxml import html

    scenes = page.xpath(".//raft-scene[@plain]")
    if not scenes:
        return
    core, remedy = edition.static("play/core.wasm"), build_hint(edition.language)
    if not core.exists():
        terminal.warn(f"{shown(core)} is missing, so clusters are printed as charts — {remedy}")
        return
    words = str(edition.folder / "_static" / "words.js") if edition.translation else ""
    files = [edition.static(f"play/scenes/{scene.get('name')}.txt") for scene in scenes]
    done = process.run(["node", "--no-warnings", SCRIPT, core, words, *files])
    if not done.ok:
        raise Refusal(f"the cluster pictures cannot be drawn: {done.tail(1).strip()}", remedy)
    for scene, drawn in zip(scenes, json.loads(done.output), strict=True):
        figure = next(scene.iterancestors("figure"))
        figure.set("class", "picture")  # a scene would float away from the text that describes it
        for legend in figure.xpath("figcaption/span[a]"):
            legend.drop_tree()  # the link leads to the legend of the charts
        views = [tree.make("div", "picture-view", html.fromstring(s)) for s in drawn["pictures"]]
        steps = tree.make("ol", "story", *(tree.make("li", "", step) for step in drawn["story"]))
        tree.replace(scene, *views)
        figure.addnext(steps)
    for note in tree.select(page, ".chart-note"):
        note.drop_tree()
