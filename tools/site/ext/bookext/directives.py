"""The small furniture of a page: folds, asides, questions, the card, the teacher's corner,
pictures.
"""

from html import escape
from pathlib import Path

from docutils import nodes
from docutils.parsers.rst import directives
from sphinx.application import Sphinx
from sphinx.util.docutils import SphinxDirective

from book.common.paths import TRACES
from book.scenes.drawing import PictureError
from bookext import before, dot, pictures, play, rows, slides
from bookext.nodes import make, own, raw, summary, words
from weave.pages import stories
from weave.pages.words import _, text
from weave.sphinx_ext import base


class Boxed(SphinxDirective):
    """A directive with an optional title and content."""

    has_content = True
    optional_arguments = 1
    final_argument_whitespace = True

    def title(self, default=""):
        if not self.arguments:
            return own(self.state, default, self.lineno)
        return words(self.state, self.arguments[0], self.lineno, f"title of the {self.name}")

    def body(self):
        holder = nodes.Element()
        self.state.nested_parse(self.content, self.content_offset, holder)
        return holder.children

    def serial(self, name):
        return f"{name}-{self.env.new_serialno(name) + 1}"


class Fold(Boxed):
    required_arguments, optional_arguments = 1, 0
    option_spec = {"anchor": nodes.make_id}

    def run(self):
        return [
            make(
                "details",
                make("summary", *self.title()),
                make("div", *self.body(), class_="folded"),
                class_="fold",
                id=self.options.get("anchor"),
            )
        ]


class Background(Boxed):
    """The primer for a visitor who has read no other chapter."""

    required_arguments, optional_arguments = 1, 0

    def run(self):
        label = own(self.state, _("Background:"), self.lineno)
        title = make("summary", *label, nodes.Text(" "), *self.title())
        body = make("div", *self.body(), class_="folded")
        return [make("details", title, body, class_="background")]


class Question(Boxed):
    required_arguments, optional_arguments = 1, 0

    def run(self):
        if not self.content:
            raise self.error("question has no answer — write it as the directive's content")
        answer = make("div", *self.body(), class_="folded")
        return [make("details", make("summary", *self.title()), answer, class_="question")]


class ForTeachers(Boxed):
    optional_arguments = 0

    def run(self):
        return [
            make(
                "details",
                make("summary", *own(self.state, _("For teachers"), self.lineno)),
                make("div", *self.body(), class_="folded"),
                *slides.link(self.env),
                class_="for-teachers",
            )
        ]


class OurServers(SphinxDirective):
    """The notice at the top of a page of the manual that does not apply to etcd."""

    def run(self) -> list[nodes.Node]:
        notice = _(
            "This page describes the servers that this book builds, not etcd itself. "
            "To repair an etcd member or cluster, see :ref:`etcd-recovery`."
        )
        # The class keeps the notice out of the page's description and out of the search.
        paragraph = make("p", *own(self.state, notice, self.lineno), class_="our-servers")
        return [make("div", paragraph, class_="admonition note")]


class Aside(Boxed):
    """Beside the text where there is room; in place, behind a labelled box, where there is not."""

    def run(self):
        ident = self.serial("aside")
        title = self.title(_("Aside"))
        box = raw(f'<input type="checkbox" class="aside-box" id="{ident}">')
        heading = make("p", *[child.deepcopy() for child in title], class_="aside-title")
        return [
            make(
                "aside",
                box,
                make("label", *title, for_=ident),
                make("div", heading, *self.body(), class_="aside-body"),
                class_="margin",
                aria_label=text(self.arguments[0], "") if self.arguments else _("Aside"),
            )
        ]


class Card(Boxed):
    """The box that holds a chapter's summary."""

    optional_arguments = 0

    def run(self):
        return [make("section", *self.body(), class_="card", aria_label=_("Summary card"))]


class Legend(SphinxDirective):
    def run(self):
        return [raw(pictures.gallery(str(self.env.srcdir)).legend())]


class Scene(Boxed):
    """A run of the real code, drawn from its trace, with the same run as text below it."""

    required_arguments, optional_arguments = 1, 0
    option_spec = {
        "alt": directives.unchanged_required,
        "question": directives.unchanged_required,
        "until": directives.unchanged_required,
        "caption": directives.unchanged_required,
        "open": directives.flag,
        "plain": directives.flag,
    }

    def run(self):
        name = self.arguments[0]
        if "alt" not in self.options:
            raise self.error(
                f"scene {name} has no :alt: — say in a sentence or two what the picture shows"
            )
        self.env.note_dependency(str(Path(self.env.srcdir) / TRACES / f"{name}.json"))
        try:
            scene = pictures.gallery(str(self.env.srcdir)).scene(name)
        except pictures.PictureError as error:
            raise self.error(str(error)) from None
        ident = self.serial(f"scene-{name}")
        self.options["alt"] = text(self.options["alt"], f"scene {name}, for those who can't see it")
        figure = make("figure", class_="scene", id=ident, style=f"--w:{scene.width}px")
        figure["scene"], figure["alt"] = name, self.options["alt"]  # for the slides
        figure["asks_about_all"] = self.options.get("until") == "all"
        if "question" in self.options:
            lead = make("span", nodes.Text(_("Before you look. ")), class_="lead")
            figure += make(
                "p",
                lead,
                *words(
                    self.state, self.options["question"], self.lineno, f"scene {name}: question"
                ),
                class_="scene-question",
            )
        figure += raw(self.played(scene, ident))
        figure += self.caption(scene)
        if self.content:
            figure += make(
                "details",
                summary(_("The answer")),
                make("div", *self.body(), class_="folded"),
                class_="answer",
            )
        steps = "".join(
            f'<li value="{event["seq"]}">{escape(event["words"])}</li>' for event in scene.sentences
        )
        figure += raw(
            f'<details class="transcript"><summary>{_("The same run as text")}</summary>'
            f"<ol>{steps}</ol></details>"
        )
        return [figure]

    def caption(self, scene):
        if "caption" in self.options:
            title = words(self.state, self.options["caption"], self.lineno, "caption of a scene")
        else:
            # Translators: the title of a scene, as a sentence
            title = own(self.state, _("{title}.", title=scene.title), self.lineno)
        legend = own(self.state, _(":ref:`How to read the pictures <pictures>`"), self.lineno)
        return make(
            "figcaption",
            make("span", *title, class_="scene-title"),
            raw(f' <span class="from-run">{_("Drawn from a run of the code.")}</span>'),
            make("span", nodes.Text(" "), *legend),
        )

    def played(self, scene, ident):
        """The picture as it stands, and what the player needs to know."""
        question, until = self.options.get("question", ""), self.options.get("until", "")
        try:
            shown = before.until(scene, question, until)
        except ValueError as error:
            raise self.error(f"scene {self.arguments[0]}: {error}") from None
        return play.element(
            self.env.srcdir,
            self.arguments[0],
            scene.threads,
            f'<div class="scene-view">{scene.view(ident, self.options["alt"])}</div>',
            is_open="open" in self.options,
            before=("plain " if "plain" in self.options else "") + before.attributes(scene, shown),
        )


class Picture(Boxed):
    """Cells, lanes or a Graphviz source of diagrams/, drawn at build in the book's colours."""

    required_arguments, optional_arguments = 1, 0
    option_spec = {"alt": directives.unchanged_required}

    def run(self):
        name = self.arguments[0]
        if "alt" not in self.options:
            raise self.error(
                f"picture {name} has no :alt: — say in a sentence or two what it shows"
            )
        path = Path(self.env.srcdir) / "diagrams" / f"{name}.toml"
        slug, _slash, moment = name.partition("/")
        if moment:
            path = stories.recording_path(Path(self.env.srcdir), slug)
        elif not path.exists():
            path = path.with_suffix(".dot")
        for file in (path, *path.with_name("rendered").glob(f"{name}.*.svg")):
            self.env.note_dependency(str(file))
        try:
            alt = text(self.options["alt"], f"picture {name}, for those who can't see it")
            ident = self.serial(f"picture-{name}")
            is_graph = path.suffix == ".dot"
            svg = dot.svg(path, alt, ident) if is_graph else rows.svg(path, alt, moment)
        except (dot.DotError, PictureError) as error:
            raise self.error(str(error)) from None
        caption = make("figcaption", *self.body()) if self.content else None
        figure = make(
            "figure",
            raw(
                '<div class="picture-view" tabindex="0" role="group" '
                f'aria-label="{_("Picture")}">{svg}</div>'
            ),
            *([caption] if caption else []),
            class_="picture",
            style=f"--w:{dot.width(svg)}px",
        )
        figure["figure"] = name  # for slide-of
        return [figure]


def fold_references(app: Sphinx, doctree: nodes.document) -> None:
    """Folds the list in a chapter's References, which repeats the links of the text."""
    for section in doctree.findall(nodes.section):
        if "references" in section["ids"] and base.chapter_of(app.env.docname):
            for part in [n for n in section.children if isinstance(n, nodes.bullet_list)]:
                folded = make("div", class_="folded")
                title = summary(_("Papers, issues and source files"))
                part.replace_self(make("details", title, folded, class_="fold"))
                folded += part


def setup(app):
    app.connect("doctree-read", fold_references)
    for name, directive in (
        ("fold", Fold),
        ("background", Background),
        ("question", Question),
        ("for-teachers", ForTeachers),
        ("our-servers", OurServers),
        ("aside", Aside),
        ("card", Card),
        ("legend", Legend),
        ("scene", Scene),
        ("picture", Picture),
        ("state-picture", Picture),
    ):
        app.add_directive(name, directive)
