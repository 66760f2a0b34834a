"""Reads course.toml, in which a teacher lists what is graded and what it is worth. A test checks
that docs/teaching/grading.rst documents every key."""

from contextlib import suppress
from dataclasses import dataclass, replace
from datetime import datetime
from pathlib import Path
from typing import Any
from zoneinfo import ZoneInfo, ZoneInfoNotFoundError

from book.common import saved
from book.common.paths import shown
from book.common.refusal import Refusal
from book.exercises import grading, model, releases
from book.exercises.grades import Grade, plain
from book.exercises.model import Exercise
from book.grading import course_text, review, times, variant
from book.grading.prepared import Paper
from book.grading.review import Concern
from book.grading.times import Times
from book.setup import install
from book.teaching import milestones
from book.teaching.milestones import Milestone
from weave import story
from weave.errors import WeaveError, did_you_mean

NUMBER = (int, float)
# The default number of hints in a handout. It omits the last hint, which is nearly the answer.
HINTS = 2
LIST_DESCRIPTIONS = {
    "chapters": "a list of names",
    "later": "a list of exercises",
    "earlier": "a list of files",
}
COURSE: dict[str, tuple[type, ...]] = {
    "title": (str,),
    "release": (str,),
    "chapters": (list,),
    "later": (list,),
    "seed": (int,),
    "variants": (int,),
    "hints": (int,),
    "hidden": (str,),
    "out_of": NUMBER,
    "partial": (bool,),
    "due": (datetime,),
    "times": (str,),
    "extensions": (str,),
    "times_only_late": (bool,),
    "zone": (str,),
    "free_days": (int,),
    "late_budget": (int,),
    "earlier": (list,),
    "late_loss": NUMBER,
    "minutes": (int,),
    "exercise": (list,),
}
EXERCISE: dict[str, tuple[type, ...]] = {
    "id": (str,),
    "points": NUMBER,
    "hidden_points": NUMBER,
    "hints": (int,),
    "partial": (bool,),
    "due": (datetime,),
    "seeds": (str, int),
}
TYPE_NAMES = {
    str: "a text",
    int: "a number",
    float: "a number",
    bool: "true or false",
    list: "[[exercise]]",
    datetime: "a date with a time, 2026-11-02T23:59:00+01:00",
}


@dataclass(frozen=True)
class Item:
    """An exercise of the course: its tests and, if the teacher has some, the hidden ones."""

    exercise: Exercise
    papers: tuple[Paper, ...]
    points: float
    hidden_points: float
    partial: bool
    due: datetime | None = None
    hints: int = HINTS
    milestone: Milestone | None = None  # if the item is a milestone of the project
    seeds: range = milestones.SEEDS
    release: releases.Release = releases.DEFAULT  # whose rule for partial credit applies

    @property
    def is_of_chapter(self) -> bool:
        """Whether this is a chapter's exercise, rather than a tutorial step or a project
        milestone."""
        return not self.exercise.step and not self.milestone

    def max_points(self, paper: Paper) -> float:
        return self.hidden_points if paper.hidden else self.points


@dataclass(frozen=True)
class Sheet:
    """An earlier assignment, with only the data that the late-day budget needs."""

    deadlines: tuple[datetime, ...]
    times: Times
    free_days: int
    file: str = ""

    def costs(self, name: str) -> int:
        """Returns the number of days that this assignment takes from a student's budget."""
        days = max((self.times.days_late(name, due) for due in self.deadlines), default=0)
        return max(0, days - self.free_days)


@dataclass(frozen=True)
class Course:
    """The grading rules. Without a course.toml, every field but `items` has its default."""

    items: tuple[Item, ...]
    title: str = ""
    out_of: float | None = None
    free_days: int = 0
    late_loss: float = 100  # the percentage of the points that is lost for each late day
    times: Times | None = None
    hidden: Path | None = None
    seed: int = 0  # selects the variants of the exercises
    minutes: int = 10  # the autograder's timeout in Gradescope
    chapters: tuple[str, ...] = ()  # the chapters whose pages students get
    late_budget: int = 0  # a student's free late days, for all assignments together
    earlier: tuple[Sheet, ...] = ()
    concerns: tuple[Concern, ...] = ()  # problems with the hidden tests
    variants: int = 1  # the version of the rules by which the seed varies exercises
    later: tuple[Exercise, ...] = ()  # of other sheets; the handout withholds their answers too
    release: releases.Release | None = None  # as the course file names it
    zone: ZoneInfo | None = None

    def days_late(self, name: str, item: Item) -> int:
        """Returns the number of days that have begun since the item was due."""
        return self.times.days_late(name, item.due) if self.times else 0

    def budget(self, name: str) -> int:
        """Returns the late days that a student has left after the earlier assignments."""
        return max(0, self.late_budget - sum(sheet.costs(name) for sheet in self.earlier))

    def late_factor(self, days: int, budget: int = 0) -> float:
        """Returns the share of the points that remains after `days` late days."""
        return max(0.0, 1 - self.late_loss / 100 * max(0, days - self.free_days - budget))

    def total(self, grades: list[Grade]) -> tuple[float, float]:
        """Returns the points and the maximum, scaled to `out_of` if the course sets it."""
        points, max_points = sum(g.score for g in grades), sum(g.max_points for g in grades)
        if self.out_of is not None and max_points:
            points, max_points = points * self.out_of / max_points, self.out_of
        return plain(points), plain(max_points)


def from_exercises(exercises: list[Exercise]) -> Course:
    """Returns a course of these exercises, each with its default points."""
    return Course(tuple(map(_plain_item, exercises)))


def _plain_item(exercise: Exercise) -> Item:
    milestone = milestones.find(exercise.id) if exercise.kind == milestones.KIND else None
    exercise = exercise.in_release(releases.DEFAULT)
    papers = (Paper(exercise),)
    return Item(exercise, papers, exercise.points, 0, bool(milestone), milestone=milestone)


def load(
    file: Path,
    submitted_at: dict[str, datetime] | None = None,
    due: datetime | None = None,
    worksheet: Path | None = None,
    extended_to: datetime | None = None,
) -> Course:
    """Reads a course file. A Refusal names the file, the key and the remedy.

    `submitted_at` has the submission times from a platform, and replaces the course's table of
    times. `due` is the platform's deadline, for a course that sets only `late_loss`, and
    `extended_to` is the student's extension there. `worksheet` supplies extensions, and also the
    times if the course names no table."""
    data = _read(file)
    if "release" in data:
        data["release"] = course_text.release(data["release"], f"{shown(file)}: ")
    if due and "late_loss" in data:
        data.setdefault("due", due)
    submission_times = (
        _times(file, data, worksheet)
        if submitted_at is None
        else times.from_platform(submitted_at, _zone(file, data), extended_to)
    )
    everything = model.load_all()
    at_prompt = (exercise.id for exercise in everything if exercise.task)
    uncompiled = (f"{model.EVENING}/", f"{milestones.KIND}/", *at_prompt)
    if data.get("seed") and not all(t["id"].startswith(uncompiled) for t in data["exercise"]):
        install.ensure("exercise")  # making a variant runs its scenario
    items = tuple(_item(file, table, data, everything) for table in data["exercise"])
    ids = [item.exercise.id for item in items]
    if duplicate := next((name for name in ids if ids.count(name) > 1), ""):
        raise Refusal(f"{shown(file)} lists {duplicate} twice", "remove one")
    return Course(
        items,
        data.get("title", ""),
        data.get("out_of"),
        data.get("free_days", 0),
        data.get("late_loss", 100),
        submission_times,
        file.parent / data["hidden"] if "hidden" in data else None,
        data.get("seed", 0),
        data.get("minutes", 10),
        _chapters(file, data, items),
        data.get("late_budget", 0),
        _earlier(file, data, worksheet) if submitted_at is None else (),
        concerns=review.hidden_test_concerns(file, data, [item.papers for item in items]),
        variants=data.get("variants", 1),
        later=tuple(each for each in _later(file, data, everything) if each.id not in ids),
        release=data.get("release"),
        zone=_zone(file, data),
    )


def _later(file: Path, data: dict[str, Any], everything: list[Exercise]) -> list[Exercise]:
    try:
        return [model.find(str(name), everything) for name in data.get("later", [])]
    except Refusal as refusal:
        raise Refusal(f"{shown(file)}: `later`: {refusal.message}", refusal.remedy) from None


def _read(file: Path) -> dict[str, Any]:
    try:
        data = course_text.parsed(saved.text(file.read_bytes(), shown(file)))
    except OSError as error:
        raise Refusal(f"{shown(file)} can't be read: {error.strerror}") from None
    except ValueError as error:
        raise Refusal(f"{shown(file)} is not TOML: {error}", "fix the syntax") from None
    zone = _zone(file, data) if isinstance(data.get("zone"), str) else None
    course_text.resolve_due(data, zone, f"{shown(file)}: ")
    _check(file, "", data, COURSE)
    if not data.get("exercise"):
        raise Refusal(f"{shown(file)} has no [[exercise]]", "add one for each exercise to grade")
    for table in data["exercise"]:
        if not isinstance(table, dict) or "id" not in table:
            raise Refusal(f"{shown(file)}: an [[exercise]] lacks `id`", "./book list shows them")
        course_text.resolve_due(table, zone, f"{shown(file)}: {table['id']}: ")
        _check(file, f"{table['id']}: ", table, EXERCISE)
    return data


def _check(
    file: Path, location: str, data: dict[str, Any], known: dict[str, tuple[type, ...]]
) -> None:
    for key, value in data.items():
        if key in COURSE and key not in known:
            raise Refusal(
                f"{shown(file)}: {location}`{key}` applies to the whole course",
                "move it above the first [[exercise]]",
            )
        if key not in known:
            raise Refusal(
                f"{shown(file)}: {location}`{key}` is unknown", did_you_mean(key, list(known))
            )
        fits = isinstance(value, known[key]) and (not isinstance(value, bool) or bool in known[key])
        if not fits:
            expected_type = LIST_DESCRIPTIONS.get(key, TYPE_NAMES[known[key][0]])
            raise Refusal(
                f"{shown(file)}: {location}`{key}` is {value!r}", f"write {expected_type}"
            )
        if isinstance(value, NUMBER) and value < 0:
            raise Refusal(f"{shown(file)}: {location}`{key}` is {value}", "write 0 or more")
        if key == "variants" and value not in variant.VERSIONS:
            raise Refusal(f"{shown(file)}: `variants` is {value}", "write 1 or 2")
        if key == "hints" and value > model.HINTS:
            raise Refusal(
                f"{shown(file)}: {location}`hints` is {value}", f"write 0 to {model.HINTS}"
            )


def _chapters(file: Path, data: dict[str, Any], items: tuple[Item, ...]) -> tuple[str, ...]:
    """Returns the listed chapters and the exercises' chapters, in the book's order."""
    book = story.load()
    try:
        wanted = {book.chapter(str(name)) for name in data.get("chapters", [])}
    except WeaveError as error:
        raise Refusal(f"{shown(file)}: `chapters`: {error.message}", error.mend) from None
    wanted |= {book.chapter(i.exercise.chapter) for i in items if i.is_of_chapter}
    return tuple(chapter.slug for chapter in book.chapters if chapter in wanted)


def _item(
    file: Path, table: dict[str, Any], data: dict[str, Any], everything: list[Exercise]
) -> Item:
    if milestones.is_milestone_id(table["id"]):
        return _milestone_item(file, table, data)
    if "seeds" in table:
        raise Refusal(
            f"{shown(file)}: {table['id']}: only a milestone of the project has `seeds`",
            "remove it",
        )
    release = data.get("release", releases.DEFAULT)
    public = model.find(table["id"], everything).in_release(release)
    exercise = variant.for_seed(public, data.get("seed", 0), data.get("variants", 1))
    papers, points = [Paper(exercise)], table.get("points", exercise.points)
    if hidden := data.get("hidden"):
        folder = file.parent / hidden
        if not folder.is_dir():
            raise Refusal(
                f"{shown(folder)} is not a directory", f"correct `hidden` in {shown(file)}"
            )
        if (folder / exercise.id).is_dir():
            papers.append(Paper(exercise, *grading.judged_by(exercise, folder / exercise.id)))
    return Item(
        exercise,
        tuple(papers),
        points,
        table.get("hidden_points", points) if len(papers) > 1 else 0,
        table.get("partial", data.get("partial", False)),
        table.get("due", data.get("due")),
        table.get("hints", data.get("hints", HINTS)),
        release=release,
    )


def _milestone_item(file: Path, table: dict[str, Any], data: dict[str, Any]) -> Item:
    try:
        item = _plain_item(milestones.find(table["id"]).exercise)
        seeds = milestones.seeds(str(table["seeds"])) if "seeds" in table else item.seeds
    except Refusal as refusal:
        raise Refusal(f"{shown(file)}: {table['id']}: {refusal.message}", refusal.remedy) from None
    return replace(
        item,
        points=table.get("points", item.points),
        partial=table.get("partial", data.get("partial", True)),
        due=table.get("due", data.get("due")),
        seeds=seeds,
    )


def _deadlines(data: dict[str, Any]) -> tuple[datetime, ...]:
    return tuple(filter(None, (table.get("due", data.get("due")) for table in data["exercise"])))


def _zone(file: Path, data: dict[str, Any]) -> ZoneInfo | None:
    try:
        return ZoneInfo(data["zone"]) if "zone" in data else None
    except ZoneInfoNotFoundError, ValueError, OSError:
        raise Refusal(
            f"{shown(file)}: `zone` is {data['zone']!r}",
            "use a time zone name such as Europe/Berlin; on Debian, these need the tzdata package",
        ) from None


def _times(file: Path, data: dict[str, Any], worksheet: Path | None = None) -> Times | None:
    deadlines = _deadlines(data)
    table = file.parent / data["times"] if "times" in data else worksheet if deadlines else None
    if table:
        zone, only_late = _zone(file, data), data.get("times_only_late", False)
        found = times.load(saved.in_any_case(table), zone, deadlines, only_late)
        if "extensions" in data:
            found = times.with_extensions(
                found, saved.in_any_case(file.parent / data["extensions"])
            )
        if not worksheet:
            return found
        with suppress(Refusal):  # with `times`, the worksheet needs no submission times
            found = replace(found, current=times.load(worksheet, zone, deadlines))
        granted = times.extensions(worksheet, zone)
        return replace(found, unsaved=tuple(e for e in granted if e not in found.extensions))
    if deadlines:
        raise Refusal(
            f"{shown(file)}: `due` needs `times`",
            "give a CSV file with the columns submission and time (when it was submitted), or "
            "Moodle's worksheet with --moodle",
        )
    return None


def _earlier(file: Path, data: dict[str, Any], worksheet: Path | None) -> tuple[Sheet, ...]:
    """Reads the earlier assignments, skipping duplicates and the course file itself."""
    if data.get("earlier") and not data.get("late_budget"):
        raise Refusal(
            f"{shown(file)}: `earlier` needs `late_budget`",
            "set it to the number of late days allowed per term",
        )
    others = {(file.parent / str(name)).resolve() for name in data.get("earlier", [])}
    return tuple(_sheet(other, worksheet) for other in sorted(others - {file.resolve()}))


def _sheet(file: Path, worksheet: Path | None) -> Sheet:
    """Reads an earlier assignment. `worksheet` belongs to the assignment that is being graded."""
    data = _read(file)
    remedy = "save that sheet's own worksheet or table under a new name, and set `{}` to that name"
    if _deadlines(data) and "times" not in data:
        raise Refusal(f"{shown(file)}: an `earlier` sheet needs `times`", remedy.format("times"))
    for key in ("times", "extensions"):
        if worksheet and (file.parent / data.get(key, "")).resolve() == worksheet.resolve():
            problem = (
                f"{shown(file)}: `{key}` names the worksheet of the sheet that is being graded"
            )
            raise Refusal(problem, remedy.format(key))
    found = (_times(file, data) or Times()).as_earlier()
    return Sheet(_deadlines(data), found, data.get("free_days", 0), shown(file))
