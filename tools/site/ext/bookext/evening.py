"""The directives of "Raft in an evening". The page docs/evening/NAME teaches evening/NAME."""

import json
import re
import textwrap
from html import escape

from docutils import nodes
from sphinx.application import Sphinx
from sphinx.util.docutils import SphinxDirective

from book.common.refusal import Refusal
from book.exercises import model, steps
from book.exercises.model import Exercise
from bookext import exercises, practice, runs
from bookext.directives import Boxed
from bookext.nodes import make, own, raw
from weave.pages.words import _

# A declaration, with the comment above it: one line, or a block that ends at its own indent.
DECLARATION = (
    r"^(?:\1//.*\n)*"
    r"\1(?:(?:struct|class|enum class) {name}\b|(?!//)\S[^=(\n]* {name}(?= =|[{{(]))"
    r"(?:.*\{{\n(?:.*\n)*?\1\}};?|.*)$"
)


def _step_of(directive: SphinxDirective) -> Exercise:
    """Returns the page's exercise. The page depends on all steps, because each builds on the
    last."""
    for file in (steps.SOURCE, steps.HEADER):
        directive.env.note_dependency(str(steps.STEPS_DIR / file))
    try:
        found = {steps.page_of(step): step for step in steps.all_steps()}
    except Refusal as refusal:
        raise directive.error(str(refusal)) from None
    if directive.env.docname not in found:
        raise directive.error(f"{directive.name} works only on the pages {', '.join(found)}")
    for step in found.values():
        directive.env.note_dependency(str(step.path / model.FILE))
    return found[directive.env.docname]


def declaration(name: str, text: str, indent: str) -> re.Match[str] | None:
    """Finds a type, a function or a data member that is declared at this indent."""
    pattern = DECLARATION.format(name=re.escape(name)).replace(r"\1", indent)
    return re.search(pattern, text, re.MULTILINE)


class Code(SphinxDirective):
    """Declarations from the header or from the step's starter, or the whole solved file."""

    required_arguments = 1
    final_argument_whitespace = True

    def run(self) -> list[nodes.Node]:
        step = _step_of(self)
        text = steps.solution(step.step) if self.arguments == [steps.SOURCE] else self._cut(step)
        return [nodes.literal_block(text.strip(), text.strip(), language="cpp")]

    def _cut(self, step: Exercise) -> str:
        starter, header = steps.starter(step), steps.header()
        text, end = "", -1
        for name in self.arguments[0].split():
            found = declaration(name, header, "") or declaration(name, starter, "  ")
            if not found:
                raise self.error(f"neither {steps.HEADER} nor this step's starter declares {name}")
            text += ("\n" if found.start() == end + 1 else "\n\n") + textwrap.dedent(found[0])
            end = found.end()
        return text


class Run(runs.ClusterRun):
    """A recorded failure, from a [[run]] of the step."""

    def run(self) -> list[nodes.Node]:
        self.arguments[0] = str(steps.trace_of(_step_of(self), self.arguments[0]))
        return super().run()


class Step(exercises.Exercises):
    """The step's exercise, with its editor, its hints and its folded solution."""

    def run(self) -> list[nodes.Node]:
        shown = [self.show(_step_of(self))]
        return [*shown, *practice.work(shown)]

    def _step(self, exercise: Exercise) -> list[nodes.Node]:
        solved = steps.solved_functions(exercise).values()
        return [self.code("\n\n".join(map(textwrap.dedent, solved)))]


class SmallRaft(Boxed):
    """Compares a chapter with the tutorial. The argument names a step, and then the functions that
    play/js/evening/recall.js offers from the reader's file of that step or a later one."""

    required_arguments, optional_arguments = 1, 0

    def run(self) -> list[nodes.Node]:
        self.assert_has_content()
        name, *functions = self.arguments[0].split()
        tutorial = steps.all_steps()
        number = next((step.step for step in tutorial if steps.milestone(step) == name), 0)
        if not number or not set(functions) <= steps.functions(steps.solution(number)).keys():
            raise self.error("small-raft needs the name of a step, and functions of that step")
        link = f":doc:`/{steps.page_of(tutorial[0])}`"
        title = own(self.state, _("Compared with {tutorial}", tutorial=link), self.lineno)
        wanted = {"steps": [step.id for step in tutorial[number - 1 :]], "functions": functions}
        offer = raw(f'<raft-recall data-wanted="{escape(json.dumps(wanted))}"></raft-recall>')
        comparison, *summaries = self.body()
        return [make("div", make("p", *title), comparison, offer, *summaries, class_="small-raft")]


def setup(app: Sphinx) -> None:
    app.add_directive("small-raft", SmallRaft)
    app.add_directive("evening-code", Code)
    app.add_directive("evening-run", Run)
    app.add_directive("evening-exercise", Step)
