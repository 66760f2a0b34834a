"""`./book incidents DIR`: writes a student sheet with symptoms and logs, and an answer sheet with
causes and rubrics.

The logs are read from the scenario files, so nothing is compiled.
"""

import textwrap
from pathlib import Path

from book.common import terminal
from book.common.paths import in_repository, shown
from book.common.refusal import Refusal
from book.teaching import incident_log, incidents, notation
from book.teaching.incidents import Incident
from weave import story
from weave.errors import did_you_mean

SHEETS = ("incidents.txt", "answers.txt")
TASK = (
    "Name the cause and a remedy, the log lines that show the cause,\nand the section of the book "
    "that explains it.\n\nEach log is an excerpt from a run of the book's node, with the lines of "
    "all nodes merged.\nIn some runs, a node or its application was made to misbehave.\nA line "
    "with # is a comment. A line with $ is a request, with the node that received it.\nAn "
    "election timeout is three to five ticks."
)


def write(directory: Path, names: list[str], through: str | None) -> None:
    """Writes both sheets to `directory`, which must be new or empty."""
    if directory.exists() and (not directory.is_dir() or any(directory.iterdir())):
        raise Refusal(f"{shown(directory)} is not empty", "name a new directory")
    sheet = chosen(incidents.load_all(), names, through)
    count = f"{len(sheet)} incident{'s' * (len(sheet) > 1)}"
    head = f"{count}, {sum(each.points for each in sheet)} points"
    directory.mkdir(parents=True, exist_ok=True)
    logs = "\n".join(line for each in sheet for line in each.logs.log)
    headers = (f"{head}\n\n{TASK}\n\n{notation.key(logs)}", head)
    for name, header, render in zip(SHEETS, headers, (_question_text, _answer_text)):
        parts = [
            f"{number}. {each.title} ({each.points} points)\n\n{render(each)}"
            for number, each in enumerate(sheet, 1)
        ]
        (directory / name).write_text("\n\n\n".join([header, *parts]) + "\n", encoding="utf-8")
    terminal.line(f"{head}: {' and '.join(SHEETS)} are in {shown(directory)}.")


def chosen(every: list[Incident], names: list[str], through: str | None) -> list[Incident]:
    """Returns the named incidents, or those that the chapters up to `through` explain, or else
    all."""
    if names and through:
        raise Refusal("incident names and --through cannot be combined", "omit one of them")
    known = {each.name: each for each in every}
    for name in names:
        if name not in known:
            raise Refusal(f"there is no incident {name}", did_you_mean(name, known))
    if not through:
        return [known[name] for name in dict.fromkeys(names)] or every
    order = [chapter.slug for chapter in story.load().chapters]
    covered = order[: order.index(story.load().chapter(through).slug) + 1]
    explained = [each for each in every if each.chapter in covered]
    if not explained:
        first = min((each.chapter for each in every), key=order.index)
        raise Refusal(
            f"the book explains no incident by the end of {through}", f"the first is in {first}"
        )
    return explained


def _question_text(incident: Incident) -> str:
    log = incident_log.numbered(incident.logs.log)
    return f"{_plain(incident.parts['Seen'])}\n\n{textwrap.indent(log, '    ')}"


def _answer_text(incident: Incident) -> str:
    chapter = story.load().chapter(incident.chapter).title
    paragraphs = [
        _plain(incident.parts["Cause"]),
        f'In the book: {chapter}, "{incident.section}":\n"{_plain(incident.quotation)}"',
        "\n".join(f"  {points}  {_plain(item)}" for points, item in incident.marks),
        f"The report: {incident.issue}\n{_plain(incident.parts['Report'])}",
        f"{incidents.KINDS[incident.kind]}\n{_plain(incident.parts['Run'])}",
        textwrap.indent("\n".join(incident.logs.cure), "    "),
        f"./book scenario {in_repository(incident.file)}",
    ]
    return "\n\n".join(filter(None, paragraphs))


def _plain(markup: str) -> str:
    return notation.plain(markup).strip()
