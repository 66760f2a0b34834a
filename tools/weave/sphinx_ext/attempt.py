"""The directives `attempt`, `example` and `repair`: another body, a run, and a button."""

import textwrap
from collections.abc import Iterator
from difflib import SequenceMatcher
from html import escape
from itertools import groupby
from typing import ClassVar

from docutils import nodes
from docutils.parsers.rst import directives
from sphinx.application import Sphinx

from weave.cpp.symbols import brief
from weave.errors import WeaveError
from weave.pages import attempts, render, stories, words
from weave.pages.words import _
from weave.sphinx_ext import base

MIN_GAP = 3  # the fewest unchanged lines that `:since:` replaces with a gap


class StoryDirective(base.WeaveDirective):
    required_arguments = 1

    @property
    def slug(self) -> str:
        if self.chapter is None:
            raise WeaveError("", None, f"{self.name} needs an example", "use it in a chapter")
        return self.chapter.slug

    def attempt(self, name: str) -> attempts.Attempt:
        base.note_files(self.env, attempts.file_of(self.slug))
        return attempts.named(base.history(), self.slug, name)


class AttemptDirective(StoryDirective):
    option_spec: ClassVar = {
        "caption": directives.unchanged_required,
        "since": directives.unchanged_required,
    }

    def make(self) -> list[nodes.Node]:
        attempt = self.attempt(self.arguments[0])
        base.note_files(self.env, attempt.symbol.file)
        scope = brief([attempt.symbol.qualified])[0]
        number = attempt.number_in(attempts.of_chapter(base.history(), self.slug))
        badge = _("Attempt {number}: not the final code", number=number or 0)
        if not number:
            badge = _("Correct so far") if attempt.version else _("Attempt: not the final code")
        if task := attempt.withheld_by(self.config.weave_withheld or [], base.history()):
            placeholder = self.yours(task, scope)
            note = _(
                "This version of the function is withheld. The text, the output and the "
                "questions around this box discuss that code."
            )
            placeholder += [nodes.Text(" · "), nodes.emphasis("", note)]
            return [placeholder]
        caption = escape(words.text(self.options.get("caption", ""), "caption of an attempt"))
        classes = "excerpt x-attempt" + " x-version" * attempt.version
        since = self.options.get("since")
        earlier = self.attempt(since) if since else attempt.previous or attempt
        old, new = (one.as_printed("\n".join(one.lines)) for one in (earlier, attempt))
        code = marked(old, new, abridged=bool(since))
        facts = f'class="{classes}" id="attempt-{attempt.name}"'
        return [base.raw(figure(facts, scope, badge, caption, code))]


def figure(attributes: str, scope: str, badge: str, caption: str, code: str) -> str:
    return (
        f'<figure {attributes} data-view="build">'
        f'<figcaption><span class="x-where"><span class="x-badge">{badge}</span> '
        f'{caption}</span></figcaption><section class="x-code highlight">'
        f'<pre tabindex="0" role="group" aria-label="{escape(scope)}, {badge}">'
        f"<code>{code}</code></pre></section></figure>"
    )


def marked(old: str, new: str, abridged: bool = False) -> str:
    """Returns the lines of `new` as HTML, and highlights those that `old` lacks. If `abridged`,
    a gap replaces each long run of unchanged lines between the first line and the last."""
    old, new = textwrap.dedent(old), textwrap.dedent(new)
    same = SequenceMatcher(None, old.split("\n"), new.split("\n")).get_matching_blocks()
    kept = {block.b + offset for block in same for offset in range(1, block.size + 1)}
    lines = render.highlighted(new + "\n")[:-1]
    omissible = kept - {1, len(lines)} if abridged else set()
    html = []
    for is_omissible, group in groupby(enumerate(lines, 1), lambda row: row[0] in omissible):
        rows = [
            f'<span class="x-line x-ctx{render.MARKED * (n not in kept)}" data-n="{n}">'
            f"{line}\n</span>"
            for n, line in group
        ]
        is_gap = is_omissible and len(rows) >= MIN_GAP
        html += ['<span class="x-line x-gap">⋯\n</span>'] if is_gap else rows
    return "".join(html)


class ExampleDirective(StoryDirective):
    option_spec: ClassVar = {"attempt": directives.unchanged_required, "no-tree": directives.flag}

    def make(self) -> list[nodes.Node]:
        root, run, name = base.history().root, self.arguments[0], self.options.get("attempt", "")
        self.env.note_dependency(str(stories.recording_path(root, self.slug)))
        attempt = self.attempt(name) if name else None
        harm = attempt and attempt.harms.get(run)
        output = stories.output(root, self.slug, run, name)
        switch = "--version" if attempt and attempt.version else "--attempt"
        command = f"$ ./book example {self.slug} {run}" + (name and f" {switch} {name}")
        is_handout = self.config.weave_withheld is not None  # a handout has no ./book
        prompt = [] if is_handout else [command]
        text = "\n".join([*prompt, *output])
        block = nodes.literal_block(text, text, language="console", classes=["b-console"])
        harmful = [n for n, line in enumerate(output, len(prompt) + 1) if harm and harm in line]
        block.attributes.update(linenos=False, highlight_args={"hl_lines": harmful})
        box = nodes.container("", block, classes=["b-run", "b-example"])
        if harm:
            box["classes"] += ["b-harm", f"attempt-{name}"]
        if not is_handout and (note := " ".join(self.notes())):
            box += nodes.paragraph("", "", *self.own(note), classes=["b-where"])
        return [box]

    def notes(self) -> Iterator[str]:
        """Yields each instruction once for a page, below the first run to which it applies."""
        if self.env.new_serialno("example") == 0:
            yield _("Run this in the repository's root.")
        is_harmful = stories.shows_harm(base.history().root, self.slug, self.arguments[0])
        if (
            "no-tree" not in self.options
            and not is_harmful
            and self.env.new_serialno("example-tree") == 0
        ):
            yield _(
                "To run your own code instead, edit the tree of ``./book stage {stage}``, and "
                "use ``--tree practice/stages/{stage}`` as the only option.",
                stage=self.stage.name,
            )


class RepairDirective(StoryDirective):
    has_content = True

    def make(self) -> list[nodes.Node]:
        """Returns a hidden place, to which play/js/listings/start.js adds the button. The content
        says what the repair must do, and only the editor's panel shows it."""
        attempt = self.attempt(self.arguments[0])
        if not attempt.requires:
            problem = f"the attempt {attempt.name} requires nothing of a repair"
            raise WeaveError("", None, problem, "give it the keys requires and repair")
        if self.config.weave_withheld is not None:  # a handout has no compiler
            return []
        facts = f'id="repair-{attempt.name}" data-path="{attempt.symbol.file}"'
        goal = nodes.container("", classes=["b-goal"])
        self.state.nested_parse(self.content, self.content_offset, goal)
        return [base.raw(f'<div class="b-repair" {facts} hidden>'), goal, base.raw("</div>")]


def setup(app: Sphinx) -> None:
    app.add_directive("attempt", AttemptDirective)
    app.add_directive("example", ExampleDirective)
    app.add_directive("repair", RepairDirective)
