"""Reads and validates the syllabi: each week's lectures, reading and project milestones.

The `syllabus` directives in docs/teaching are the only source. The pages' tables, `./book course`
and the check `syllabi` all read them through this module.
"""

import re
from collections import Counter
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace

from book.common.paths import ROOT
from book.common.refusal import Refusal
from book.exercises import model
from book.teaching import milestones, timings
from weave import story
from weave.errors import did_you_mean
from weave.pages import rst

PAGES = ROOT / "docs" / "teaching"
NAMED = re.compile(r"^\.\. syllabus::.*\n   :course: (.+)\n((?:   .+\n)*)((?:\n|   .*\n)+)", re.M)
FIELD = re.compile(r"( *):([^:`]+):(?: +(.*))?")
CHAPTER = r":chapter(?:-number)?:`([\w-]+)`"


@dataclass(frozen=True)
class Row:
    """One week of a syllabus directive. `taught` lists chapters and steps of the tutorial."""

    taught: tuple[str, ...]
    read: tuple[str, ...] = ()  # chapters without a lecture or exercises
    project: tuple[str, ...] = ()  # the milestones that students work on

    @property
    def chapters(self) -> tuple[str, ...]:
        return tuple(name for name in self.taught if name not in self.steps)

    @property
    def steps(self) -> tuple[str, ...]:
        return tuple(name for name in self.taught if name.startswith(f"{model.EVENING}/"))


@dataclass(frozen=True)
class Syllabus:
    rows: tuple[Row, ...]
    after: str = ""  # the syllabus that students must have completed
    without: tuple[str, ...] = ()  # the IDs of exercises that its sheets leave out


@dataclass(frozen=True)
class Week:
    """A week with its durations in minutes. A milestone is due in the last week that names it."""

    row: Row
    lecture: int
    lab: int
    project: int
    due: tuple[str, ...]


def parse(content: Sequence[str]) -> tuple[Row, ...]:
    """Reads a directive's content, in which a row may have the fields `read` and `project`."""
    rows: list[Row] = []
    for line in content:
        if not (field := FIELD.fullmatch(line.rstrip())):
            continue
        indent, name, values = field[1], field[2], tuple((field[3] or "").split())
        if not indent:
            rows.append(Row(tuple(name.split())))
        elif name == "read" and rows:
            rows[-1] = replace(rows[-1], read=rows[-1].read + values)
        elif name == "project" and rows:
            rows[-1] = replace(rows[-1], project=values)
        else:
            raise Refusal(f"a week has no field :{name}:", "write :read: or :project:")
    return tuple(rows)


def named() -> dict[str, Syllabus]:
    """The syllabi of the pages for teachers."""
    found = {}
    for page in sorted(PAGES.glob("*.rst")):
        for name, head, content in NAMED.findall(page.read_text(encoding="utf-8")):
            options = dict(re.findall(r"^   :(\w+): (.*(?:\n    +.*)*)", head, re.M))
            rows = parse([line[3:] for line in content.splitlines()])
            without = tuple(options.get("without", "").split())
            found[name] = Syllabus(rows, options.get("after", ""), without)
    return found


def due(rows: Sequence[Row]) -> list[tuple[str, ...]]:
    """For each row, the milestones that no later row names."""
    last = {name: at for at, row in enumerate(rows) for name in row.project}
    return [tuple(name for name in row.project if last[name] == at) for at, row in enumerate(rows)]


def weeks(plan: Syllabus, lecture: int, lab: int) -> list[Week]:
    """Returns the weeks of `plan`. Raises a Refusal if a week needs more than `lecture` or `lab`
    minutes, or if a chapter is taught twice or does not exist."""
    spans = Counter(name for row in plan.rows for name in row.project)
    exercises = model.load_all() if plan.without or any(r.steps for r in plan.rows) else []
    omitted = [model.find(name, exercises) for name in plan.without]
    planned: list[Week] = []
    for number, (row, due_now) in enumerate(zip(plan.rows, due(plan.rows)), 1):
        _require_chapters((*row.chapters, *row.read))
        times = [timings.timing(slug) for slug in row.chapters]
        practice = sum(time.lab for time in times)
        practice += sum(model.find(step, exercises).minutes for step in row.steps)
        practice -= sum(each.minutes for each in omitted if each.chapter in row.chapters)
        # A milestone's hours are divided equally among its weeks.
        project = sum(60 * milestones.find(name).hours // spans[name] for name in row.project)
        week = Week(row, sum(time.lecture for time in times), practice, project, due_now)
        for activity, needed, limit in (("lecture", week.lecture, lecture), ("lab", week.lab, lab)):
            if needed > limit:
                raise Refusal(
                    f"week {number}, {' '.join(row.taught)}: {needed} minutes of {activity}, but a "
                    f"week has only {limit}",
                    "move a chapter to another week",
                )
        taught = [name for earlier in planned for name in earlier.row.taught]
        for at, name in enumerate(row.taught):
            if name in (*taught, *row.taught[:at]):
                raise Refusal(f"week {number} repeats {name}", "list each chapter only once")
        planned.append(week)
    return planned


def _require_chapters(slugs: Sequence[str]) -> None:
    known = [chapter.slug for chapter in story.load().chapters]
    for slug in slugs:
        if slug not in known:
            raise Refusal(f"there is no chapter {slug}", did_you_mean(slug, known))


def prerequisites(slug: str) -> list[str]:
    """The chapters that a chapter's opening names as its prerequisites."""
    directives = rst.read(ROOT / story.load().chapter(slug).page, ROOT).directives
    return named_in(next(d for d in directives if d.name == "chapter").options.get("needs", ""))


def named_in(needs: str) -> list[str]:
    """Returns the chapters in a `:needs:` option, with ranges expanded. Chapters after "None" are
    only suggestions."""
    if needs.startswith("None"):
        return []
    slugs = [chapter.slug for chapter in story.load().chapters]
    found = []
    for first, last in re.findall(rf"{CHAPTER}(?:\s+to\s+{CHAPTER})?", needs.lower()):
        _require_chapters((first, last or first))
        found += slugs[slugs.index(first) : slugs.index(last or first) + 1]
    return found


def unassigned(name: str, known: dict[str, Syllabus]) -> Iterator[str]:
    """Yields an error for each prerequisite chapter that the syllabus assigns too late or never.

    A prerequisite of a lectured chapter or of a milestone must be lectured or assigned as reading
    in the same week or earlier. Chapters that are only assigned as reading are not checked, because
    their Background sections summarize their prerequisites.
    """
    plan = known[name]
    assigned = _assigned(plan.after, known)
    for number, row in enumerate(plan.rows, 1):
        assigned |= {*row.chapters, *row.read}
        needs = {slug: prerequisites(slug) for slug in row.chapters}
        for milestone in map(milestones.find, due(plan.rows)[number - 1]):
            needs[milestone.id] = list(milestone.read)
        for subject, slugs in needs.items():
            if missing := [slug for slug in slugs if slug not in assigned]:
                remedy = f"add :read: {' '.join(missing)}"
                yield f"{name}, week {number}: {subject} needs unassigned chapters — {remedy}"
                assigned.update(missing)


def _assigned(name: str, known: dict[str, Syllabus]) -> set[str]:
    if not name:
        return set()
    if name not in known:
        raise Refusal(f"there is no course {name}", did_you_mean(name, known))
    chapters = {slug for row in known[name].rows for slug in (*row.chapters, *row.read)}
    return chapters | _assigned(known[name].after, known)
