"""Reads the exam questions from the pages in docs/teaching/exam, and their scenarios from runs/
there.

A question names its chapters and has a grading rubric. If a scenario has the same name as the
question, the question asks for that scenario's output. The real Raft core has recorded that output
in the scenario's file.
"""

import re
from collections.abc import Sequence
from dataclasses import dataclass
from functools import cached_property
from pathlib import Path

from book.common.paths import ROOT
from book.common.refusal import Refusal
from weave import story
from weave.errors import did_you_mean
from weave.pages import rst

FOLDER = ROOT / "docs" / "teaching" / "exam"
RUNS = FOLDER / "runs"
DIRECTIVE = "exam-question"
POINTS = re.compile(r"\((\d+)\)$")
# One step of a scenario: a directive, which may span several lines, and its output.
STEP = re.compile(r"^(?!#)(?P<asked>\S.*(?:\n(?!----).+)*)\n----\n(?P<answer>(?:.+\n?)*)", re.M)
SILENT = "ok"
HIDDEN = "log-level"  # this directive is not shown in a question


@dataclass(frozen=True)
class Question:
    name: str
    chapters: tuple[str, ...]
    prompt: tuple[str, ...]  # lines of markup
    rubric: tuple[str, ...]  # items, without their points
    points: tuple[int, ...]

    @property
    def run(self) -> Run | None:
        file = RUNS / f"{self.name}.txt"
        return Run(file.read_text(encoding="utf-8")) if file.is_file() else None


@dataclass(frozen=True)
class Run:
    """A scenario whose output the student must predict."""

    text: str

    @cached_property
    def prompt(self) -> str:
        """The scenario's comments and directives, one per line, without their output."""
        lines = []
        for block in re.split(r"\n{2,}", self.text.strip()):
            comments = [line for line in block.splitlines() if line.startswith("#")]
            found = STEP.search(block)
            shown = found and not found["asked"].startswith(HIDDEN)
            lines += comments + ([found["asked"].replace("\n", " : ")] if found and shown else [])
        return "\n".join(lines)

    @cached_property
    def answer(self) -> str:
        """Each directive that prints more than "ok", with its output."""
        steps = [found for found in STEP.finditer(self.text) if found["answer"].strip() != SILENT]
        return "\n\n".join(f"{found['asked']}\n{found['answer'].rstrip()}" for found in steps)


def question(name: str, chapters: str, content: Sequence[str], location: str) -> Question:
    """Parses and validates one question. Its content ends with the rubric, a list in which each
    item ends with its points."""
    known = [chapter.slug for chapter in story.load().chapters]
    slugs = tuple(chapters.split())
    if not slugs:
        raise Refusal(f"{location}: {name} belongs to no chapter", "write :chapters: elections")
    for slug in slugs:
        if slug not in known:
            raise Refusal(
                f"{location}: {name} names the unknown chapter {slug}", did_you_mean(slug, known)
            )
    begin = next((n for n, line in enumerate(content) if line.startswith("* ")), len(content))
    items = re.split(r"^\* ", "\n".join(content[begin:]), flags=re.M)[1:]
    if not items or not "".join(content[:begin]).strip():
        raise Refusal(
            f"{location}: {name} lacks a question or a grading rubric",
            "end with a list: * names the term (1)",
        )
    rubric, points = [], []
    for item in (" ".join(item.split()) for item in items):
        found = POINTS.search(item)
        if not found or found[1] == "0":
            raise Refusal(f"{location}: {name}: `{item[:40]}` has no points", "end it with (1)")
        rubric.append(item[: found.start()].rstrip())
        points.append(int(found[1]))
    return Question(name, slugs, tuple(content[:begin]), tuple(rubric), tuple(points))


def questions() -> list[Question]:
    """Returns all questions, in the order of the pages."""
    found: dict[str, Question] = {}
    for page in sorted(FOLDER.glob("*.rst")):
        for directive in rst.read(page, ROOT).directives:
            if directive.name == DIRECTIVE:
                location = f"{directive.file}:{directive.line}"
                if directive.argument in found:
                    raise Refusal(
                        f"{location}: {directive.argument} is defined twice", "rename one of them"
                    )
                found[directive.argument] = question(
                    directive.argument,
                    directive.options.get("chapters", ""),
                    directive.content,
                    location,
                )
    unused = {path.stem for path in files()} - found.keys()
    if unused:
        raise Refusal(
            f"no exam question uses {RUNS.name}/{min(unused)}.txt", "write a question for it"
        )
    return list(found.values())


def files() -> list[Path]:
    """Returns the scenario files."""
    return sorted(RUNS.glob("*.txt"))
