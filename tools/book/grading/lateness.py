"""Reports submissions whose number of late days is uncertain, and describes the late policy for
students."""

from collections.abc import Callable, Iterator, Sequence
from dataclasses import replace
from datetime import datetime, timedelta, tzinfo
from functools import partial

from book.exercises.grades import Grade, plain
from book.grading import people
from book.grading.course import Course, Sheet
from book.grading.people import Person
from book.grading.review import Concern, Late
from book.grading.times import NO_ZONE, REOPENED, Row, Times, in_zone

SET_ZONE = 'set your zone in the course file, such as zone = "Europe/Berlin"'
REMEDIES = {
    NO_ZONE: SET_ZONE,
    REOPENED: "in that file, write the time of the graded work, and empty the status",
}


def for_class(course: Course, students: dict[str, Person]) -> Course:
    """Adds the class list to the course's tables of times, so that equal names can be detected."""
    times = replace(course.times, students=students) if course.times else None
    earlier = (replace(s, times=replace(s.times, students=students)) for s in course.earlier)
    return replace(course, times=times, earlier=tuple(earlier))


def concerns(course: Course, names: list[str], uses_moodle: bool) -> Iterator[Concern]:
    """Yields the problems with the submission times. `course` comes from `for_class`, and `names`
    are the submissions."""
    times, deadlines = course.times, [item.due for item in course.items if item.due]
    if not times or not deadlines:
        return
    if any(row.ambiguity == NO_ZONE for row in times.rows):
        yield Concern("", "times without a time zone are read as UTC", SET_ZONE, withholds=False)
    unclaimed = [row for row in times.rows if row.readings and not {*times.owners(row)} & {*names}]
    for row in unclaimed:
        problem = f"{times.table} lists {row.label}, but no submission has that name"
        yield Concern("", problem, "correct the name, or remove the row", withholds=False)
    for table in (times, *(sheet.times for sheet in course.earlier)):
        for extension in table.extensions:
            label = extension.row.label
            if not table.owners(extension.row) and all(row.label != label for row in table.rows):
                problem = f"the extension of {label} until {extension.text} matches no student"
                yield Concern("", problem, "correct the name in `extensions`", withholds=False)
    # A misspelt row of a late student would otherwise make that student count as on time.
    absence_is_safe = times.only_late and not any(
        _is_late(times, row, deadlines) for row in unclaimed
    )
    for name in names:
        yield from _budget_concerns(course, times, name, uses_moodle or times.from_moodle)
        yield from _outdated_concerns(times, name, deadlines)
        if any(row.readings for row in times.rows_of(name)):
            factor = partial(course.late_factor, budget=course.budget(name))
            yield from _row_concerns(times, name, deadlines, factor)
        elif not absence_is_safe:
            remedy = "add a row; if the table lists only late work, set times_only_late = true"
            remedy = "correct the rows that match no submission" if times.only_late else remedy
            yield Concern(name, f"has no submission time in {times.table}", remedy)
        saved = replace(times, unsaved=())
        if course.late_budget and any(
            saved.days_late(name, due) != times.days_late(name, due)
            for due in _possible(times, deadlines)
        ):
            problem = (
                "has an extension that later sheets cannot see when they count the late budget"
            )
            remedy = "save this worksheet, and name it as `extensions` in the course file"
            yield Concern(name, problem, remedy, withholds=False)


def offset_concerns(course: Course) -> list[Concern]:
    """Returns a warning for each deadline whose offset contradicts the course's zone."""
    deadlines = {item.due for item in course.items if item.due and in_zone(item.due, course.zone)}
    return [_offset_concern("", due, course.zone, False) for due in sorted(deadlines)]


def _offset_concern(name: str, due: datetime, zone: tzinfo | None, withholds: bool) -> Concern:
    local = due.astimezone(zone).replace(tzinfo=None).isoformat()
    problem = f"`due` is {due.isoformat()}, which is {local} in {zone}"
    return Concern(
        name, problem, f"write `due` as the time in {zone}, without an offset", withholds
    )


def _outdated_concerns(times: Times, name: str, deadlines: Sequence[datetime]) -> Iterator[Concern]:
    """Yields a concern if the course's tables give other late days than the current worksheet."""
    if not times.current:
        return
    has_all = times.current.has_all_extensions
    own = tuple(each for each in times.extensions if not (has_all and each.from_moodle))
    current = replace(times, rows=times.current.rows, extensions=own + times.current.extensions)
    # Moodle omits the seconds.
    readings = [time for row in current.rows_of(name) for time in row.readings]
    readings += [time + timedelta(seconds=59) for time in readings]
    for due in deadlines if readings else ():
        days, deadline = times.days_late(name, due), current.deadline(name, due)
        if all(current.days(time, deadline) != days for time in readings):
            problem = (
                f"the late days differ: {days} according to {times.table}, but "
                f"{current.days_late(name, due)} according to {times.current.table}"
            )
            remedy = "download the worksheet again, and update `times` and any `extensions` from it"
            # A teacher's own table may differ from Moodle on purpose.
            yield Concern(name, problem, remedy, withholds=times.from_moodle)


def of(course: Course, name: str) -> Late:
    """Returns the most late days of any exercise. The penalty names the exercises if their
    deadlines give different penalties."""
    days = {item.exercise.id: course.days_late(name, item) for item in course.items}
    budget = course.budget(name)
    losses = {it: plain(100 - 100 * course.late_factor(n, budget)) for it, n in days.items()}
    is_uniform = len({*losses.values()}) == 1
    parts = (
        f"{loss} %" if is_uniform else f"{loss} % in {it}" for it, loss in losses.items() if loss
    )
    return Late(max(days.values(), default=0), ", ".join(dict.fromkeys(parts)))


def can_matter(course: Course, name: str, grades: list[Grade]) -> bool:
    """Whether the student has points that late days could cost, or may have cost."""
    days = max(course.days_late(name, item) for item in course.items)
    has_lost_all = not course.late_factor(days, course.budget(name))
    gives_partial = any(item.partial for item in course.items)
    return bool(course.late_loss) and any(
        g.score or g.passed or (has_lost_all and gives_partial and g.started) for g in grades
    )


def _budget_concerns(
    course: Course, times: Times, name: str, uses_moodle: bool
) -> Iterator[Concern]:
    """Yields the doubts about earlier sheets that could change the student's penalty now."""
    submitted = [time for row in times.rows_of(name) for time in row.readings]
    dues = {times.deadline(name, item.due) for item in course.items if item.due}
    days = {times.days(time, due) for time in submitted for due in dues}
    if max(days, default=0) <= course.free_days:
        return
    found, least, most = [], course.late_budget, course.late_budget  # days left in the budget
    for sheet in course.earlier:
        doubts = list(_earlier_concerns(sheet, name))
        least -= course.late_budget if any(d.withholds for d in doubts) else sheet.costs(name)
        is_known = sheet.times.has_all_extensions or sheet.times.extensions_of(name)
        if uses_moodle and sheet.costs(name) and not is_known:
            problem = f"was late in {sheet.times.table}, which lacks the extensions from Moodle"
            remedy = (
                f'save that sheet\'s worksheet, and put `extensions = "FILE.csv"` at the top of '
                f"{sheet.file}; if Moodle granted none, name its `times` file there"
            )
            doubts.append(Concern(name, problem, remedy))
        most -= 0 if any(d.withholds for d in doubts) else sheet.costs(name)
        found += doubts
    least, most = max(0, least), max(0, most)
    matters = any(course.late_factor(n, least) != course.late_factor(n, most) for n in days)
    yield from (each for each in found if matters or not each.withholds)


def _row_concerns(
    times: Times,
    name: str,
    deadlines: Sequence[datetime],
    effect: Callable[[int], float] = float,
) -> Iterator[Concern]:
    """`effect` converts late days to the value on which the mark depends."""
    rows, shared = [row for row in times.rows_of(name) if row.readings], False
    for due in deadlines:
        both = [times.deadline(name, each) for each in (due, in_zone(due, times.zone) or due)]
        pairs = [[times.days(at, each) for each in both] for row in rows for at in row.readings]
        if any(one != other for one, other in pairs):
            matters = any(effect(one) != effect(other) for one, other in pairs)
            yield _offset_concern(name, due, times.zone, matters)
    deadlines = [times.deadline(name, due) for due in deadlines]
    days = {times.days(time, due) for row in rows for time in row.readings for due in deadlines}
    if any(days):
        matters = effect(max(days)) != effect(0)
        yield from (replace(each, withholds=matters) for each in _extension_concerns(times, name))
    for row in rows:
        if others := [other for other in times.owners(row) if other != name]:
            problem = f"the row {row.label} in {times.table} also matches {', '.join(others)}"
            remedy = "write the folder's full name there, or use Moodle's worksheet as `times`"
            shared = True
            yield Concern(name, problem, remedy)
        elif not times.earlier and _has_other_name(row, name):
            problem = f"has another name than {row.label} in {times.table}"
            yield Concern(name, problem, "use the table of this assignment, or rename the folder")
        elif any(
            len({times.days(submitted, due) for submitted in row.readings}) > 1 for due in deadlines
        ):
            problem = f"the time in {times.table} {row.ambiguity}, which affects the late days"
            remedy = REMEDIES.get(row.ambiguity, "write the time with its UTC offset")
            effects = ({effect(times.days(at, due)) for at in row.readings} for due in deadlines)
            yield Concern(name, problem, remedy, any(len(each) > 1 for each in effects))
    if len({row.person.participant for row in rows} - {""}) > 1:
        problem = f"matches several participants in {times.table}"
        yield Concern(name, problem, "remove the rows of the other participants")
    elif not shared and any(
        len({times.days(r.readings[0], d) for r in rows}) > 1 for d in deadlines
    ):
        problem = f"has {len(rows)} rows in {times.table}, of which the latest counts"
        yield Concern(name, problem, "remove any row of another student", withholds=False)


def _has_other_name(row: Row, name: str) -> bool:
    """Whether only the participant ID links the row to the submission, and the names differ."""
    student = people.identify(name)
    return bool(student.participant and row.person.participant) and people.differ(
        student, row.person
    )


def _extension_concerns(times: Times, name: str) -> Iterator[Concern]:
    """Concerns about a late submission whose extension could not be applied."""
    for extension in times.extensions_of(name):
        if not extension.until:
            problem = f"is late, but has an extension without an exact time: `{extension.text}`"
            remedy = f"write a date with a time of day; also add a UTC offset, or {SET_ZONE}"
            yield Concern(name, problem, remedy)
        elif not times.is_certain(extension):
            problem = (
                f"is late, and the extension of {extension.row.label} matches several students"
            )
            yield Concern(name, problem, "write the folder's full name in that row")


def _earlier_concerns(sheet: Sheet, name: str) -> Iterator[Concern]:
    """Concerns about how much of the late budget the student has spent on an earlier sheet."""
    times = sheet.times
    rows = times.rows_of(name)
    if any(_is_late(times, row, sheet.deadlines) for row in rows):
        yield from _row_concerns(times, name, sheet.deadlines)
    late = (row for row in times.rows if _is_late(times, row, sheet.deadlines))
    if not rows and (unclaimed := [row.label for row in late if not times.owners(row)]):
        problem = f"is not in {times.table}, where the late row {unclaimed[0]} matches no student"
        yield Concern(name, problem, "correct that row, or list this student with the time -")


def _is_late(times: Times, row: Row, deadlines: Sequence[datetime]) -> bool:
    return any(times.days(at, due) for at in row.readings for due in _possible(times, deadlines))


def _possible(times: Times, deadlines: Sequence[datetime]) -> list[datetime]:
    """Adds the other reading of each deadline whose offset contradicts the zone."""
    return [*deadlines, *filter(None, (in_zone(due, times.zone) for due in deadlines))]


def rules(course: Course) -> str:
    """The section of the handout's README about late work; empty if there is no deadline."""
    if not any(item.due for item in course.items):
        return ""
    lines = ["Each day that has begun since the deadline counts as one late day."]
    if course.free_days:
        lines.append(f"Late days without a penalty on this sheet: {course.free_days}.")
    if course.late_budget:
        lines.append(
            f"Late days without a penalty for all sheets together: {course.late_budget}"
            f"{' more' * bool(course.free_days)}. They are spent automatically."
        )
    further = "further " * bool(course.free_days or course.late_budget)
    lines.append(f"Each {further}late day costs {plain(course.late_loss)} % of your points.")
    return "## Late work\n\n" + "\n".join(lines) + "\n\n"
