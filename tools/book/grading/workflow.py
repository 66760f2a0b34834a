"""The files of a handout for GitHub: a course.toml without secrets, a workflow that grades every
push with this commit of the book, and an equivalent autograder for Classroom 50."""

import json
from pathlib import Path

from book.exercises.grades import plain
from book.grading import origin
from book.grading.course import Course

TEMPLATES = Path(__file__).with_name("for_students")
WORKFLOW_FILE = ".github/workflows/grade.yml"
CLASSROOM = ".github/autograder.py"


def files(course: Course) -> dict[str, str]:
    """Returns the files by path, or none if GitHub could not fetch this clone's origin."""
    remote, commit = origin.remote(), origin.commit()
    if not (book := origin.GITHUB.search(remote)) or not commit:
        return {}
    rules = _rules(course)
    values = {"@BOOK@": book[1], "@COMMIT@": commit, '"@COURSE@"': repr(rules)}
    generated = {"course.toml": rules}
    for path in (WORKFLOW_FILE, CLASSROOM):
        text = (TEMPLATES / Path(path).name).read_text("utf-8")
        for placeholder, value in values.items():
            text = text.replace(placeholder, value)
        generated[path] = text
    return generated


def _rules(course: Course) -> str:
    """Returns a course.toml with the points of each exercise, but no hidden tests or deadlines."""
    max_points = sum(item.points for item in course.items)
    scale = 1 if course.out_of is None or not max_points else course.out_of / max_points
    text = f"title = {json.dumps(course.title, ensure_ascii=False)}\n"
    if course.release:
        text += f'release = "{course.release}"\n'
    if course.seed:
        text += f"seed = {course.seed}\n"
    if course.seed and course.variants > 1:
        text += f"variants = {course.variants}\n"
    for item in course.items:
        text += f'\n[[exercise]]\nid = "{item.exercise.id}"\n'
        text += f"points = {plain(item.points * scale)}\npartial = {str(item.partial).lower()}\n"
    return text
