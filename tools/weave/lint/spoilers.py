"""Checks that a page does not reveal the answer to one of its chapter's exercises.

The reader must find the mutants of a Kill exercise and the bug of a Hunt exercise. A `break-it`
shows an injected bug and the test that catches it, so it must not change the same line. Nor may
an attempt lack that line, unless its key `overlaps` says why that is acceptable.
"""

import tomllib
from collections.abc import Iterator
from pathlib import Path

from weave.errors import WeaveError
from weave.pages import attempts, coverage, exercise_files, rst
from weave.story import Chapter
from weave.trees.history import History

# For each kind of exercise, the table in exercise.toml whose edits the reader must find.
HIDDEN = {"kill": "mutant", "hunt": "bug"}
Line = tuple[str, str, int]  # stage, file, number


def check(history: History) -> Iterator[WeaveError]:
    injected = {
        chapter: _shown(path, chapter, history) for path, chapter in history.pages().items()
    }
    for chapter in injected:
        chapters = (*history.story.siblings(chapter), chapter)
        shown = {line: origin for c in chapters for line, origin in injected.get(c, {}).items()}
        for file in exercise_files.in_folder(history.story, chapter.slug):
            origins = dict(shown)
            for one in chapters:
                origins |= _attempted(one, file.parent.name, history)
            for description, lines in _hidden(file, chapter, history):
                for line in sorted(lines & origins.keys())[:1]:
                    yield WeaveError(
                        file.relative_to(history.root).as_posix(),
                        None,
                        f"{description} changes {line[1]}:{line[2]} ({line[0]}), "
                        f"as {origins[line]} does",
                        "break another line on the page, or inject a different bug in the exercise",
                    )


def _shown(path: Path, chapter: Chapter, history: History) -> dict[Line, str]:
    """Maps each line that a page's `break-it` directives change to the directive's location."""
    found = {}
    for directive in rst.read(path, history.root).directives:
        if directive.name == "break-it":
            bug = coverage.break_of(history, directive, chapter)
            text = history.text(bug.stage, bug.file)
            for number in changed(text, bug.apply(text)):
                location = f"{directive.file}:{directive.line}"
                found[bug.stage.name, bug.file, number] = location
    return found


def _attempted(chapter: Chapter, exercise: str, history: History) -> dict[Line, str]:
    """Maps each line of the book's code that an attempt lacks to a description of the attempt."""
    return {
        (attempt.stage.name, attempt.symbol.file, number): f"the attempt {attempt.name}"
        for attempt in attempts.of_chapter(history, chapter.slug)
        if not attempt.overlaps.get(exercise)
        for number, line in enumerate(attempt.real, attempt.symbol.first_line)
        if line.partition("//")[0].strip() not in "\n".join(attempt.lines)
    }


def _hidden(file: Path, chapter: Chapter, history: History) -> Iterator[tuple[str, set[Line]]]:
    """Yields a description of each hidden edit of an exercise, and the lines that the edit changes.

    The file is not validated here; the check `exercises` does that.
    """
    exercise = tomllib.loads(file.read_text(encoding="utf-8"))
    table = HIDDEN.get(exercise["kind"], "")
    for edit in exercise.get(table, []):
        stage = coverage.stage_of(history, exercise["stage"], chapter)
        text = history.text(stage, edit["file"])
        numbers = changed(text, text.replace(edit["find"], edit["replace"], 1))
        yield (
            f"the {table}" + (f" “{edit['name']}”" if "name" in edit else ""),
            {(stage.name, edit["file"], number) for number in numbers},
        )


def changed(original: str, mutated: str) -> range:
    """Returns the line numbers in `original` from the first to the last that differs in `mutated`.

    The range is empty if `mutated` only adds lines.
    """
    old, new = original.splitlines(), mutated.splitlines()
    common_length = min(len(old), len(new))
    begin = next((n for n in range(common_length) if old[n] != new[n]), common_length)
    end = next(
        (n for n in range(common_length - begin) if old[-1 - n] != new[-1 - n]),
        common_length - begin,
    )
    return range(begin + 1, len(old) - end + 1)
