"""Finds the files of a submission that may hold an answer, but that the grader did not read.

Tested by tests/grading/test_unread.py.
"""

import html
import re
from collections.abc import Iterator
from functools import cache
from pathlib import Path

from book.common.refusal import Refusal
from book.exercises import assistants, model, releases, workspace
from book.exercises.model import Exercise
from book.exercises.progress import PROGRESS
from book.grading import archives, copies, downloads, node_sources
from book.grading.copies import Work
from book.grading.handed_in import SUPPLIED
from book.teaching import milestones

DOCUMENTS = ("", ".txt", ".md", ".rtf", ".doc", ".docx", ".odt", ".pdf")
BACKUP = re.compile(r"(?i).*\.(bak\d*|orig|save(\.\d+)?)(\.\w+)?|#.*#")
# The paths of what systems, compilers, editors and ./book write, besides `is_junk_file`.
LITTER = re.compile(
    r"""(?ix) .*\.(o|obj|a|so|d|gch|pch|exe|dll|pdb|ilk|class|pyc|swp|lnk|iml|sln|ninja|cmake)
    | .*\.(code-workspace|vcxproj(\.\w+)?|dSYM/.*) | .*Zone\.Identifier
    | (.*/)?(cmake-build-[^/]*|last-check)/.* | (.*/)?raft-work\.zip\.bak\d*
    | (.*/)?(~\$[^/]*|Icon\r|ehthumbs\.db|results\.(json|xml)|Makefile|CMakeLists\.txt
        |CMakeCache\.txt|compile_commands\.json|compile_flags\.txt)"""
)
# The files at the top of a handout differ between courses and releases, so only the beginning and
# the end identify them. An answer that is written above or below our text does not match.
HANDED_OUT = {
    "README.md": r"# .*## Getting the book\n.*(git checkout \w+|copy of \*Raft, Step by Step\*\.)",
    assistants.NAME: r"# Instructions for AI assistants\n.*take precedence\.",
    "check": r"#!/bin/sh\n# \./check .*",
    "read": r"#!/bin/sh\n# \./read .*",
    "course.toml": r"title = .*\npartial = \w+",
}
INVISIBLE_HTML = re.compile(r"(?is)<(head|style|script)\b.*?</\1>|</?(?!img\b)[a-z!?][^>]*>")
HTML_BREAK = re.compile(r"(?i)<(br|/p|/div|/pre|/li)\b[^>]*>")
LAST_PART_OF_BRIEF = re.compile(r"Then\b.*:|\./(check|book) .*")
# For the label of an unread file, the ID and the path of each answer that the file may be.
Suspects = dict[str, list[tuple[str, str]]]


def suspects(work: Work, failing: list[Exercise], sheet: list[Exercise]) -> Suspects:
    """Returns the unread files that may answer a `failing` exercise. Any file may stand for an
    untouched file of the starter, but an edited file is doubted only for a file of a similar name.
    """
    wanted = [(exercise, path) for exercise in failing for path in workspace.starter(exercise)]
    untouched = [(exercise, path) for exercise in failing for path in work.untouched(exercise)]
    found = {}
    for label, file, owner in _unread(work, sheet) if failing else ():
        beside = [(exercise, path) for exercise, path in untouched if exercise == owner]
        targets = [
            (exercise, path)
            for exercise, path in wanted
            if owner in (None, exercise) and _resembles(file, Path(path))
        ]
        if not targets and not (owner and _belongs_to(owner, file, [path for _, path in beside])):
            targets = beside or untouched
        if targets:
            found[label] = [(exercise.id, path) for exercise, path in targets]
    return found


def has_loose_text(work: Work, sheet: list[Exercise]) -> bool:
    """Whether the uploads have unread contents outside the folders of all exercises."""
    return any(owner is None for _, _, owner in _unread(work, sheet))


def describe_missing(work: Work, exercise: Exercise, sheet: list[Exercise]) -> Refusal | None:
    """Tells a student what the submission has instead of a missing exercise."""
    for label, file, owner in _unread(work, sheet):
        for path in workspace.starter(exercise):
            if not owner and _resembles(file, Path(path)):
                remedy = f"move it to {exercise.id}/{path}"
                return Refusal(f"{label} is not in an exercise folder", remedy)
    if not work.ids(sheet) and (others := work.ids(model.load_all())):
        names = ", ".join(sorted(others)[:3])
        return Refusal(f"the submission contains {names} instead", f"submit {exercise.id}")
    return None


def _unread(work: Work, sheet: list[Exercise]) -> Iterator[tuple[str, Path, Exercise | None]]:
    """Yields the label and the path of each file with unread contents, and the exercise of the
    sheet in whose folder the file is."""
    exercises = [exercise for exercise in sheet if exercise.kind != milestones.KIND]
    read = {file for exercise in exercises for file in work.answer_files(exercise)}
    if len(exercises) < len(sheet):
        read |= node_sources.files_in(work)
    files = [(label, file) for label, file in work.files if file not in read]
    files = [(label, file) for label, file in files if _may_be_work(label, file)]
    if not files:
        return
    given = (workspace.starter(each) | _companions(each) for each in exercises)
    texts = [*(text for each in given for text in each.values()), *map(_text, read)]
    known = {(), *map(_lines, texts)}
    everything = {exercise.id: exercise for exercise in (*model.load_all(), *sheet)}
    for label, file in files:
        owner = next((it for name, it in everything.items() if f"/{name}/" in f"/{label}"), None)
        is_download = any(downloads.path_of(each, file) for each in everything.values())
        if owner in (None, *sheet) and not is_download and _lines(_text(file)) not in known:
            yield label, file, owner


def _may_be_work(label: str, file: Path) -> bool:
    """Excludes litter, a handout's general files, and archives, which `Work` reads or reports."""
    is_archive = archives.is_archive(file) or file.suffix.lower() in copies.OTHER_ARCHIVES
    if is_archive or LITTER.fullmatch(label) or file.name.lower().startswith(PROGRESS.name):
        return False
    if pattern := HANDED_OUT.get(file.name):
        return not re.fullmatch(pattern, "\n".join(_lines(_text(file))), re.DOTALL)
    if file.name == workspace.BRIEF and file.parent.parent.name in (milestones.KIND, model.EVENING):
        return False
    with file.open("rb") as stream:
        start = stream.read(4)
    # A large file from an archive contains only zeros, so its name must identify a program.
    is_large_program = start == bytes(4) and file.suffix in ("", ".out")
    return not is_large_program and start not in node_sources.PROGRAMS


def _belongs_to(owner: Exercise, file: Path, untouched: list[str]) -> bool:
    """Whether a file in the folder of `owner` came with that exercise, or is another version of a
    file that the student has edited there. `untouched` are the paths that still lack an answer."""
    if file.name in SUPPLIED and not untouched:
        return True
    companions = _companions(owner)
    if file.name in companions:
        return not _is_written_into(_text(file), companions[file.name])
    lines = {*_lines(_text(file))}
    return any(
        BACKUP.fullmatch(file.name) or lines & {*_lines(text)}
        for path, text in (workspace.starter(owner) | companions).items()
        if path not in untouched and Path(path).stem.lower() in file.name.lower()
    )


@cache
def _companions(exercise: Exercise) -> dict[str, str]:
    return workspace.companions(exercise)


def _is_written_into(text: str, supplied: str) -> bool:
    """Whether the student has added to a supplied file, or has replaced it. A file that shares only
    some of its lines with `supplied` is from another release."""
    lines, ours = (
        {line for line in _lines(each) if not LAST_PART_OF_BRIEF.fullmatch(line)}
        for each in (text, supplied)
    )
    has_later_tests = releases.MARKER.findall(text) != releases.MARKER.findall(supplied)
    return (lines > ours and not has_later_tests) or len(lines & ours) < len(ours) / 4


def _resembles(file: Path, wanted: Path) -> bool:
    """True for `answer (1).txt`, `my-answer.txt` and `answer.txt.rtf` if answer.txt is wanted."""
    name = file.name.lower()
    document = wanted.suffix == ".txt" and file.suffix.lower() in DOCUMENTS
    return (
        not BACKUP.fullmatch(name)
        and bool(re.search(rf"(?<![a-z]){re.escape(wanted.stem.lower())}", name))
        and (wanted.suffix in name or document)
    )


def _text(file: Path) -> str:
    """Like `copies.text_of`, but returns only what a browser shows of a page, such as Moodle's
    online text. The tag of an image remains, because the image may show an answer."""
    text = copies.text_of(file) or ""
    if file.suffix.lower() in (".html", ".htm"):
        return html.unescape(INVISIBLE_HTML.sub("", HTML_BREAK.sub("\n", text)))
    return text


def _lines(text: str) -> tuple[str, ...]:
    """Returns the lines that are not blank, with single spaces between their words."""
    lines = (" ".join(line.replace("\u200b", "").split()) for line in text.splitlines())
    return tuple(filter(None, lines))
