"""Questions for an exam: pages below docs/teaching/exam, and conversations in runs/ there.

A question names its chapters and says what earns points. One whose name is that of a conversation
asks what the nodes say in it; the answer stands in the file, where the real core has written it.
"""

from __future__ import annotations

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
# A directive of a conversation, which may have lines of its own, and what was said to it.
SAID = re.compile(r"^(?!#)(?P<asked>\S.*(?:\n(?!----).+)*)\n----\n(?P<answer>(?:.+\n?)*)", re.M)
SILENT = "ok"
HIDDEN = "log-level"  # how much is said is no part of the question


@dataclass(frozen=True)
class Question:
    name: str
    chapters: tuple[str, ...]
    asked: tuple[str, ...]  # lines of markup
    rubric: tuple[str, ...]  # items, without their points
    points: tuple[int, ...]

    @property
    def run(self) -> Run | None:
        file = RUNS / f"{self.name}.txt"
        return Run(file.read_text(encoding="utf-8")) if file.is_file() else None


@dataclass(frozen=True)
class Run:
    """A conversation whose answers are what is asked for."""

    text: str

    @cached_property
    def asked(self) -> str:
        """What is done, in its order, a directive a line; what the nodes said is left out."""
        lines = []
        for block in re.split(r"\n{2,}", self.text.strip()):
            remarks = [line for line in block.splitlines() if line.startswith("#")]
            found = SAID.search(block)
            shown = found and not found["asked"].startswith(HIDDEN)
            lines += remarks + ([found["asked"].replace("\n", " : ")] if found and shown else [])
        return "\n".join(lines)

    @cached_property
    def answer(self) -> str:
        """What was said, where it was more than that all is well."""
        said = [found for found in SAID.finditer(self.text) if found["answer"].strip() != SILENT]
        return "\n\n".join(f"{found['asked']}\n{found['answer'].rstrip()}" for found in said)


def question(name: str, chapters: str, content: Sequence[str], place: str) -> Question:
    """One question, judged. Its last part is the rubric: a list whose items end with points."""
    known = [chapter.slug for chapter in story.load().chapters]
    slugs = tuple(chapters.split())
    if not slugs:
        raise Refusal(f"{place}: {name} belongs to no chapter", "write :chapters: elections")
    for slug in slugs:
        if slug not in known:
            raise Refusal(
                f"{place}: {name} names the unknown chapter {slug}", did_you_mean(slug, known)
            )
    begin = next((n for n, line in enumerate(content) if line.startswith("* ")), len(content))
    items = re.split(r"^\* ", "\n".join(content[begin:]), flags=re.M)[1:]
    if not items or not "".join(content[:begin]).strip():
        raise Refusal(
            f"{place}: {name} lacks a question or a grading rubric",
            "end with a list: * names the term (1)",
        )
    rubric, points = [], []
    for item in (" ".join(item.split()) for item in items):
        found = POINTS.search(item)
        if not found or found[1] == "0":
            raise Refusal(f"{place}: {name}: `{item[:40]}` has no points", "end it with (1)")
        rubric.append(item[: found.start()].rstrip())
        points.append(int(found[1]))
    return Question(name, slugs, tuple(content[:begin]), tuple(rubric), tuple(points))


def questions() -> list[Question]:
    """All of them, in the order of the pages."""
    found: dict[str, Question] = {}
    for page in sorted(FOLDER.glob("*.rst")):
        for said in rst.read(page, ROOT).directives:
            if said.name == DIRECTIVE:
                place = f"{said.file}:{said.line}"
                if said.argument in found:
                    raise Refusal(
                        f"{place}: {said.argument} is defined twice", "rename one of them"
                    )
                found[said.argument] = question(
                    said.argument, said.options.get("chapters", ""), said.content, place
                )
    unasked = {path.stem for path in files()} - found.keys()
    if unasked:
        raise Refusal(
            f"no exam question uses {RUNS.name}/{min(unasked)}.txt", "write a question for it"
        )
    return list(found.values())


def files() -> list[Path]:
    """The conversations."""
    return sorted(RUNS.glob("*.txt"))
