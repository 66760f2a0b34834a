"""`.. exercises::` — every exercise of the page's chapter, from exercises/CHAPTER/*/exercise.toml.

What the page shows and what `./book` hands out are read from the same files. A field that is
missing or misspelt stops the build with the file's name.
"""

import re
from pathlib import Path

from docutils import nodes
from docutils.statemachine import StringList
from sphinx.util.docutils import SphinxDirective

from book.common.refusal import Refusal
from book.exercises import former_ids, model, workspace
from book.translation.catalogues import has_words
from bookext import practice
from bookext.nodes import make, own, raw, summary
from weave import story
from weave.errors import WeaveError
from weave.pages import exercise_files, words
from weave.pages.words import N_, _
from weave.trees import emit

MAX_OPEN_PROGRAM_LINES = 40
KINDS = {
    "fill": (N_("Fill"), N_("Fill: write a function body that is missing from the real code.")),
    "predict": (N_("Predict"), N_("Predict: say what the program will print before you run it.")),
    "compose": (N_("Compose"), N_("Compose: write a scenario that leads to a given outcome.")),
    "hunt": (
        N_("Hunt"),
        N_("Hunt: one bug is planted. Find it, fix it, and name the invariant that it violates."),
    ),
    "kill": (
        N_("Kill"),
        N_("Kill: write a test that passes on the correct code and fails on every buggy variant."),
    ),
    "step": (N_("Step"), N_("Step: extend your own Raft until raftcheck finds no failure.")),
}
HINTS = (
    N_("First hint: a nudge"),
    N_("Second hint: where to look"),
    N_("Third hint: almost there"),
)


def former(name):
    """Places of the exercises that this one replaced: links to them still lead somewhere."""
    return [
        make("span", id="exercise-" + old.split("/")[1])
        for old, new in former_ids.replaced().items()
        if new == name
    ]


def plain(text, what):
    """A hint: it is also printed in a terminal, so only its `code` is marked up."""
    paragraphs = []
    for block in re.split(r"\n\s*\n", text.strip()):
        english = " ".join(block.split())
        said = words.text(english, what)
        behind = words.translating() and said == english and has_words(english)
        pieces = re.split(r"``?([^`]+)``?", said)
        paragraphs.append(
            make(
                "p",
                *[
                    nodes.literal("", piece) if i % 2 else nodes.Text(piece)
                    for i, piece in enumerate(pieces)
                    if piece
                ],
                class_="untranslated" if behind else None,
                lang="en" if behind else None,
            )
        )
    return make("div", *paragraphs, class_="folded")


class Exercises(SphinxDirective):
    def run(self):
        slug = Path(self.env.docname).name
        found = self.chosen(slug)
        found.sort(key=lambda exercise: (exercise.stars, exercise.minutes, exercise.path.name))
        shown = [self.show(exercise) for exercise in found]
        return [*shown, *self.elsewhere(slug), *practice.work(shown)]

    def chosen(self, slug):
        told = story.load(self.env.srcdir)
        chapter = told.chapter(slug)
        for sibling in told.siblings(chapter):  # a change to one of these may list it here
            for file in exercise_files.for_chapter(told, sibling):
                self.env.note_dependency(str(file))
        found = self.load(exercise_files.for_chapter(told, chapter))
        if not found:
            raise self.error(
                f"exercises/{slug}/ has no exercise — add one, or remove the directive"
            )
        return found

    def load(self, files: list[Path]) -> list[model.Exercise]:
        try:
            return [model.load(file.parent) for file in files]
        except Refusal as refusal:
            raise self.error(str(refusal)) from None

    def elsewhere(self, slug: str) -> list[nodes.Node]:
        """Links to the exercises of this chapter's folder that a sibling lists. Each link has its
        exercise's anchor, so the address that the exercise's id suggests still works. The style
        sheet shows a link only to a reader who came by that address."""
        links = []
        for exercise in self.load(exercise_files.in_folder(story.load(self.env.srcdir), slug)):
            if exercise.chapter != slug:
                where = f":chapter:`{exercise.chapter}`"
                text = _("The exercise ``{id}`` is in {chapter}.", id=exercise.id, chapter=where)
                said = own(self.state, text, self.lineno)
                anchor = f"exercise-{exercise.path.name}"
                links.append(make("p", *said, id=anchor, class_="exercise-elsewhere"))
        return links

    def show(self, exercise):
        folder, stars, kind = exercise.path, exercise.stars, exercise.kind
        for file in filter(Path.is_file, folder.iterdir()):
            self.env.note_dependency(str(file))
        name, meaning = map(_, KINDS[kind])
        rated = _("{count} of 5 stars", count=stars)
        minutes = _("{count} minutes", count=exercise.minutes)
        meta = [
            raw(f'<span class="kind k-{kind}" title="{meaning}">{name}</span>'),
            raw(
                f'<span class="stars" role="img" aria-label="{rated}">'
                f"{'★' * stars}{'☆' * (5 - stars)}</span>"
            ),
            raw(f'<span class="minutes">{minutes}</span>'),
        ]
        if exercise.stage:
            at_stage = _("stage {name}", name=exercise.stage)
            meta.append(raw(f'<span class="at-stage">{at_stage}</span>'))
        if exercise.invariant and kind != "hunt":  # a hunter is to find out
            meta.append(make("span", *own(self.state, f":inv:`{exercise.invariant}`", self.lineno)))
        commands = self.commands(exercise)
        block = nodes.literal_block(commands, commands, language="console")
        hints = [
            make(
                "details",
                make("summary", nodes.Text(_(title))),
                plain(text, f"exercise {folder.name}: hint"),
                class_="hint",
            )
            for title, text in zip(HINTS, self.hints(exercise))
        ]
        title = make("h3", nodes.Text(words.text(exercise.title, f"exercise {folder.name}: title")))
        titles = self.env.metadata[self.env.docname].setdefault("exercise_titles", {})
        titles[exercise.id] = title.astext()
        return make(
            "article",
            *former(exercise.id),
            title,
            make("p", *meta, class_="exercise-meta"),
            self.rst(exercise.text("brief.rst"), folder / "brief.rst", "brief"),
            *self.program(exercise),
            block,
            *self.editor(exercise),
            *hints,
            *self.solution(exercise),
            class_="exercise",
            id="exercise-" + folder.name,
        )

    def hints(self, exercise):
        return exercise.hints

    def commands(self, exercise):
        return "\n".join(f"$ ./book {verb} {exercise.id}" for verb in ("start", "check"))

    def editor(self, exercise):
        try:
            return practice.editor(exercise)
        except Refusal as refusal:
            raise self.error(str(refusal)) from None

    def rst(self, text, source, class_):
        """Text of another file, parsed here, without a title at its top: the page has its own."""
        lines = text.strip("\n").splitlines()
        if len(lines) > 1 and re.fullmatch(r"([=\-~^*])\1+", lines[1].strip() or " "):
            lines = lines[2:]
        holder = nodes.Element()
        self.state.nested_parse(StringList(lines, source=str(source)), 0, holder)
        return make("div", *holder.children, class_=class_)

    def solution(self, exercise):
        try:
            parts = getattr(self, "_" + exercise.kind)(exercise)
        except WeaveError as error:
            raise self.error(str(error)) from None
        if exercise.explanation:  # panel.js shows a copy after a pass
            what = f"exercise {exercise.path.name}: explanation"
            texts = [plain(text, what).children for text in exercise.explanation]
            parts.append(make("div", *(p for text in texts for p in text), class_="explanation"))
        last = _("``./book solution {id}`` puts it into your folder.", id=exercise.id)
        return [
            make(
                "details",
                summary(_("Solution")),
                make("div", *parts, self.say(last), class_="folded"),
                class_="solution",
            )
        ]

    def program(self, exercise):
        """The program of a Predict exercise, folded if it is longer than about one screen."""
        if exercise.kind != "predict" or not (exercise.path / "program.cpp").exists():
            return []
        is_short = exercise.text("program.cpp").count("\n") <= MAX_OPEN_PROGRAM_LINES
        return [
            make(
                "details",
                raw("<summary>program.cpp</summary>"),
                make("div", self.file(exercise, "program.cpp", "cpp"), class_="folded"),
                class_="program",
                open="open" if is_short else None,
            )
        ]

    def code(self, text, language="cpp"):
        return nodes.literal_block(text, text, language=language)

    def say(self, text):
        return make("p", *own(self.state, text, self.lineno))

    def _fill(self, exercise):
        told = story.load(self.env.srcdir)
        index = workspace.symbols(exercise.stage)
        shown = []
        for hole in exercise.holes:
            symbol = index.find(hole.symbol)
            lines = emit.file_at(symbol.file, exercise.stage, told).splitlines()[
                symbol.first_line - 1 : symbol.last_line
            ]
            shown += [
                self.say(_("``{file}``, :sym:`{name}`:", file=symbol.file, name=hole.symbol)),
                self.code("\n".join(lines)),
            ]
        return shown

    def _hunt(self, exercise):
        shown = []
        for bug in exercise.bugs:
            if planted := bug.replace.strip("\n"):
                shown += [
                    self.say(_("The planted bug is in these lines of ``{file}``:", file=bug.file)),
                    self.code(planted),
                    self.say(_("The correct lines are:")),
                ]
            else:
                shown.append(self.say(_("These lines are missing from ``{file}``:", file=bug.file)))
            shown.append(self.code(bug.find.strip("\n")))
        broken = _("The broken invariant is :inv:`{name}`.", name=exercise.invariant)
        shown.append(self.say(broken))
        if names := ", ".join(f":inv:`{name}`" for name in exercise.also_breaks):
            shown.append(self.say(_("The bug also breaks {names}.", names=names)))
        return shown

    def _kill(self, exercise):
        names = [
            make("li", nodes.Text(words.text(mutant.name, "name of a buggy variant")))
            for mutant in exercise.mutants
        ]
        return [
            self.say(_("The buggy variants, by their numbers in the result:")),
            make("ol", *names),
            self.code(exercise.written_test("solution.cpp").strip("\n")),
        ]

    def _compose(self, exercise):
        return [self.file(exercise, "solution.txt", "text")]

    def _predict(self, exercise):
        for name in ("solution.txt", model.SCENARIO):
            if (exercise.path / name).exists():
                return [self.file(exercise, name, "text")]
        return [
            self.say(
                _("The solution is what the program prints; ``./book solution`` runs it for you.")
            )
        ]

    def file(self, exercise, name, language):
        return self.code(exercise.text(name).strip("\n"), language)


def setup(app):
    app.add_directive("exercises", Exercises)
