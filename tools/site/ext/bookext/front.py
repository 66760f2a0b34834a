"""The front page's own pieces: the stage with three nodes, and the floor plan of six parts.

tools/site/play/js/front draws the stage. Here it draws the first frame of the committed recording,
which readers see until the scripts have loaded, or if JavaScript is disabled.
"""

import json
import re
import subprocess
from pathlib import Path
from typing import Any

from docutils import nodes
from docutils.statemachine import StringList
from sphinx.application import Sphinx
from sphinx.util.docutils import SphinxDirective

from book.scenes import drawing
from bookext import play
from bookext.directives import Boxed, Scene
from bookext.nodes import make, own, raw
from bookext.routes import part_page
from weave.pages.words import N_, _, text
from weave.story import STORY, load

FOLDER = "front"  # below the player's scripts
ROMAN = ("", "I", "II", "III", "IV", "V", "VI", "VII", "VIII", "IX", "X")
PARTS = (N_("Part I"), N_("Part II"), N_("Part III"), N_("Part IV"), N_("Part V"), N_("Part VI"))


def part_number(number):
    return _(PARTS[number - 1]) if number <= len(PARTS) else f"Part {ROMAN[number]}"


class FloorPlan(SphinxDirective):
    """The parts in reading order, each with its chapters."""

    def run(self):
        story = load(self.env.srcdir)
        self.env.note_dependency(str(story.root / STORY))
        return [make("div", *[self.room(story, part) for part in story.parts], class_="floor-plan")]

    def room(self, story, part):
        chapters = [chapter for chapter in story.chapters if chapter.part == part.number]
        number = make("span", nodes.Text(part_number(part.number)), class_="part-number")
        promise = nodes.Text(text(part.promise, "what a part is about"))
        title = nodes.Text(text(part.title, "title of a part"))
        body = [
            make("h3", number, make("a", title, href=f"{part_page(part.number)}.html")),
            make("p", promise, class_="part-promise"),
        ]
        if chapters:
            rows = [self.chapter(chapter) for chapter in chapters]
            body.append(make("ol", *rows, class_="part-chapters", start=str(chapters[0].number)))
        return make("section", *body, class_="plan-room")

    def chapter(self, chapter):
        docname = f"chapters/{chapter.slug}"
        if docname not in self.env.found_docs:
            return make("li", nodes.Text(chapter.title))
        link = own(self.state, f":doc:`/{docname}`", self.lineno)
        return make("li", *link, value=str(chapter.number))


def _hidden_toctree(directive: SphinxDirective, lines: list[str]) -> list[nodes.Node]:
    holder = nodes.Element()
    source = [".. toctree::", *(f"   {line}" for line in (":hidden:", *lines))]
    directive.state.nested_parse(StringList(source, source=STORY), 0, holder)
    return holder.children


class StoryTree(SphinxDirective):
    """Adds the parts' opening pages to the navigation."""

    def run(self):
        story = load(self.env.srcdir)
        self.env.note_dependency(str(story.root / STORY))
        pages = [part_page(part.number) for part in story.parts]
        return _hidden_toctree(self, [":caption: The book", "", *pages])


class PartChapters(FloorPlan):
    """Lists the chapters of a part on its opening page, and nests them in the navigation."""

    def run(self) -> list[nodes.Node]:
        story = load(self.env.srcdir)
        self.env.note_dependency(str(story.root / STORY))
        chapters = [c for c in story.chapters if part_page(c.part) == self.env.docname]
        if not chapters:
            raise self.error("part-chapters works only on the opening page of a part with chapters")
        listing = make("ol", *map(self.chapter, chapters), start=str(chapters[0].number))
        return [listing, *_hidden_toctree(self, ["", *(f"/chapters/{c.slug}" for c in chapters)])]


class FrontStage(SphinxDirective):
    """The first frame of the three-node cluster that the front page animates."""

    def run(self) -> list[nodes.Node]:
        home = Path(self.env.srcdir).joinpath(*play.SCRIPTS)
        scripts = (home / "js" / FOLDER).iterdir()
        for file in (home / "front.mjs", *imported(home / "js" / FOLDER / "view.js"), *scripts):
            self.env.note_dependency(str(file))
        drawn = subprocess.run(
            ["node", home / "front.mjs"],
            input=json.dumps(self.config.book_words),
            capture_output=True,
            encoding="utf-8",
        )
        if drawn.returncode:
            raise self.error(f"the stage can't be drawn — {drawn.stderr.strip()[-400:]}")
        return [raw(f"<front-stage>{drawn.stdout}</front-stage>")]


class BugHunt(Scene):
    """A scene that the reader controls, with the panel of *Break it*."""

    option_spec = {name: Scene.option_spec[name] for name in ("alt", "caption")}

    def played(self, scene: drawing.Scene, ident: str) -> str:
        view = f'<div class="scene-view">{scene.view(ident, self.options["alt"])}</div>'
        return play.element(self.env.srcdir, self.arguments[0], scene.threads, view, has_bugs=True)


class Block(Boxed):
    """Content in one <div> with a class: `.. block:: pitch`."""

    required_arguments, optional_arguments = 1, 0

    def run(self):
        return [make("div", *self.body(), class_=self.arguments[0])]


def imported(script: Path) -> set[Path]:
    """What a script imports, and what that imports: a browser that is told asks for all at once."""
    found: set[Path] = set()
    waiting = [script]
    while waiting:
        file = waiting.pop()
        for name in re.findall(r'^(?:import|\}) .*"(\.[^"?]+).*";$', file.read_text("utf-8"), re.M):
            other = (file.parent / name).resolve()
            if other not in found:
                found.add(other)
                waiting.append(other)
    return found


def page(
    app: Sphinx, pagename: str, templatename: str, context: dict[str, Any], doctree: nodes.document
) -> None:
    if "<front-stage" not in context.get("body", ""):
        return
    app.add_css_file("play/animation/cluster.css")
    app.add_js_file(f"play/{FOLDER}/start.js", type="module")
    if pagename != app.config.root_doc:
        return
    app.add_css_file("front-page.css", priority=900)
    home = Path(app.outdir, app.config.book_english, "_static", "play").resolve()
    query = app.config.book_script_query
    early = [
        f'<link rel="modulepreload" href="_static/play/{path.relative_to(home).as_posix()}{query}">'
        for path in sorted(imported(home / FOLDER / "start.js"))
    ]
    early.append('<link rel="preload" href="_static/play/manifest.json" as="fetch" crossorigin>')
    context["metatags"] = context.get("metatags", "") + "\n".join(early)


def setup(app):
    app.add_config_value(
        "book_english", ".", "html"
    )  # from an edition to the site with the scripts
    app.add_directive("floor-plan", FloorPlan)
    app.add_directive("front-stage", FrontStage)
    app.add_directive("story-tree", StoryTree)
    app.add_directive("part-chapters", PartChapters)
    app.add_directive("bug-hunt", BugHunt)
    app.add_directive("block", Block)
    app.connect("html-page-context", page)
