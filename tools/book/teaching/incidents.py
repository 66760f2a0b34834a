"""Reads the incident lab from the pages in docs/teaching/incidents, and its scenarios from runs/
there.

An incident has a symptom and a log for the student, and a cause and a rubric for the teacher. Its
references are validated: the clue must occur in the log, and the quotation in the chapter's
section.
"""

import re
import textwrap
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path

from docutils import nodes

from book.common.paths import ROOT, in_repository
from book.common.refusal import Refusal
from book.teaching import exam, incident_log
from weave import story
from weave.errors import did_you_mean
from weave.pages import rst

FOLDER = ROOT / "docs" / "teaching" / "incidents"
RUNS = FOLDER / "runs"
DIRECTIVE = "incident"
OPTIONS = ("issue", "run", "chapter", "section", "says", "clue")
PARTS = ("Seen", "Cause", "Report", "Run", "Marks")
# Whether the book's node really shows an incident's behaviour, or the scenario only simulates it.
KINDS = {
    "real": "The book's node shows this behaviour without modification.",
    "staged": "Staged: the scenario simulates the faulty part, which is outside the book's node.",
    "avoided": "Our node does not have this bug: the scenario only stages the situation.",
}
ISSUE = re.compile(r"https://github\.com/(?P<project>[\w.-]+/[\w.-]+)/(?:issues|pull)/(?P<n>\d+)")
HEADING = re.compile(r"^(\S.*)\n[=^~-]{3,}$", re.M)


@dataclass(frozen=True)
class Incident:
    title: str
    issue: str  # a URL
    kind: str
    chapter: str
    section: str
    quotation: str  # a quotation from that section
    clue_lines: tuple[int, ...]  # the numbers of the log lines that show the cause
    logs: incident_log.Logs
    parts: Mapping[str, str]  # markup, by the names in PARTS
    rubric: tuple[tuple[int, str], ...]  # points, and what earns them

    @property
    def name(self) -> str:
        return name_of(self.title)

    @property
    def file(self) -> Path:
        return RUNS / f"{self.name}.txt"

    @property
    def issue_name(self) -> str:
        return ISSUE.sub(r"\g<project>#\g<n>", self.issue)

    @property
    def marks(self) -> list[tuple[int, str]]:
        """The incident's own rubric, and the two items that every incident has."""
        lines = " or ".join(map(str, self.clue_lines))
        return [
            *self.rubric,
            (1, f"Cites line {lines}, or equivalent evidence, such as a line that is missing"),
            (1, "Cites that section, or another with an equivalent explanation"),
        ]

    @property
    def points(self) -> int:
        return sum(points for points, _ in self.marks)


def name_of(title: str) -> str:
    """Returns the anchor that a page gives to a heading with this title."""
    return str(nodes.make_id(title))


def incident(
    title: str, options: Mapping[str, str], content: Sequence[str], location: str
) -> Incident:
    """Parses and validates one incident."""
    values = {name: " ".join(options.get(name, "").split()) for name in OPTIONS}
    parts = _parts(content)
    for name in (*OPTIONS, *PARTS):
        if not (values | parts).get(name):
            raise Refusal(f"{location}: the incident lacks :{name}:", "write it")
    if not ISSUE.fullmatch(values["issue"]):
        raise Refusal(
            f"{location}: {values['issue']} is not the address of an issue",
            "give its address at github.com",
        )
    if values["run"] not in KINDS:
        raise Refusal(
            f"{location}: {values['run']} is not a kind of run", f"use one of {', '.join(KINDS)}"
        )
    rubric = exam.question(
        title, values["chapter"], [title, *parts["Marks"].splitlines()], location
    )
    _check_quotation(values["chapter"], values["section"], values["says"], location)
    file = RUNS / f"{name_of(title)}.txt"
    if not file.is_file():
        raise Refusal(f"{location}: the incident has no run", f"write {in_repository(file)}")
    logs = incident_log.extract(file.read_text(encoding="utf-8"), file.name)
    return Incident(
        title=title,
        issue=values["issue"],
        kind=values["run"],
        chapter=values["chapter"],
        section=values["section"],
        quotation=values["says"],
        clue_lines=_clues(logs.log, values["clue"], location),
        logs=logs,
        parts=parts,
        rubric=tuple(zip(rubric.points, rubric.rubric)),
    )


def load_all() -> list[Incident]:
    """Returns all incidents, in the order of the pages."""
    found: dict[str, Incident] = {}
    for page in sorted(FOLDER.glob("*.rst")):
        for directive in rst.read(page, ROOT).directives:
            if directive.name == DIRECTIVE:
                origin = f"{directive.file}:{directive.line}"
                new = incident(directive.argument, directive.options, directive.content, origin)
                if found.setdefault(new.name, new) is not new:
                    raise Refusal(f"{origin}: {new.name} is defined twice", "rename one of them")
    if unused := {file.stem for file in files()} - found.keys():
        raise Refusal(f"no incident uses {RUNS.name}/{min(unused)}.txt", "write an incident for it")
    return list(found.values())


def files() -> list[Path]:
    """Returns the scenario files."""
    return sorted(RUNS.glob("*.txt"))


def _parts(content: Sequence[str]) -> dict[str, str]:
    _, *split = re.split(rf"^:({'|'.join(PARTS)}):$", "\n".join(content), flags=re.M)
    return {name: textwrap.dedent(text).strip() for name, text in zip(split[::2], split[1::2])}


def _check_quotation(chapter: str, section: str, quotation: str, location: str) -> None:
    """Checks that the chapter's section still contains the quotation."""
    page = story.load().chapter(chapter).page
    _, *split = HEADING.split((ROOT / page).read_text(encoding="utf-8"))
    sections = dict(zip(split[::2], split[1::2]))
    if section not in sections:
        raise Refusal(f"{location}: {page} has no `{section}`", did_you_mean(section, sections))
    if quotation not in " ".join(sections[section].split()):
        raise Refusal(
            f"{location}: `{section}` of {page} does not say `{quotation}`",
            "quote the text that now explains the cause",
        )


def _clues(log: list[str], clue: str, location: str) -> tuple[int, ...]:
    """Returns the numbers of the log lines that contain the clue. There must be at least one."""
    found = tuple(n for n, line in enumerate(log, 1) if clue in line and not line.startswith("#"))
    if not found:
        raise Refusal(f"{location}: no line of the log says `{clue}`", "fix the run or the clue")
    return found
