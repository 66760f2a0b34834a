"""How far the reader is: one file, {"exercises": {id: {"state", "hints", "tries", "touched",
...}}}. Several commands may run at once, so it is changed under a lock, and written whole.
"""

from __future__ import annotations

import json
import time
from collections.abc import Callable
from contextlib import suppress
from pathlib import Path
from typing import Any

from book.common import terminal
from book.common.paths import PRACTICE, shown
from book.common.refusal import Refusal
from book.exercises import earlier, workspace
from book.exercises.model import Exercise
from weave.locks import exclusive

PROGRESS = PRACTICE / "progress.json"
ORDER = ("started", "shown", "passed")
Marks = dict[str, Any]


def load() -> Marks:
    """Without a lock, because the file is always whole. One that holds no marks is looked at again
    under the lock: somebody may have written it anew."""
    data = _whole()
    if data is not None:
        return data
    with exclusive(PROGRESS.with_suffix(".lock")):
        return _read()


def _whole() -> Marks | None:
    try:
        data = json.loads(PROGRESS.read_text(encoding="utf-8-sig"))
    except FileNotFoundError:
        return {"exercises": {}}
    except ValueError:
        return None
    entries = data.get("exercises") if isinstance(data, dict) else None
    whole = isinstance(entries, dict) and all(isinstance(each, dict) for each in entries.values())
    return data if whole else None


def _read() -> Marks:
    """The marks; a file that holds none is set aside, with a word about it."""
    data = _whole()
    if data is not None:
        return data
    spare = workspace.keep(PROGRESS)
    terminal.warn(
        f"{shown(PROGRESS)} is not a valid progress file. It was saved as "
        f"{shown(spare or PROGRESS)}, and your progress has been reset. Your exercise files "
        "are unchanged."
    )
    return {"exercises": {}}


def _change(exercise: Exercise, how: Callable[[Marks], None]) -> None:
    PRACTICE.mkdir(exist_ok=True)
    with exclusive(PROGRESS.with_suffix(".lock")):
        data = _read()
        entry = data["exercises"].setdefault(exercise.id, {})
        for name, value in (("state", "started"), ("hints", 0), ("tries", 0)):
            entry.setdefault(name, value)
        how(entry)
        entry["touched"] = round(time.time(), 3)
        _write(data)


def _write(data: Marks) -> None:
    draft = PROGRESS.with_suffix(".tmp")
    draft.write_text(json.dumps(data, indent=1) + "\n", encoding="utf-8")
    draft.replace(PROGRESS)


def bring_along(exercises: list[Exercise]) -> None:
    """Work and marks of a version whose chapters had numbers in their names."""
    known = {each.id: each.workspace for each in exercises}
    old = {place: earlier.renamed(f"{place.parent.name}/{place.name}") for place in _numbered()}
    moving = {place: name for place, name in old.items() if name in known}
    moving = {place: name for place, name in moving.items() if not known[name].exists()}
    if not moving:
        return
    with exclusive(PROGRESS.with_suffix(".lock")):
        data = _read()
        for place, name in moving.items():
            known[name].parent.mkdir(parents=True, exist_ok=True)
            place.rename(known[name])
            with suppress(OSError):  # there may be more in it
                place.parent.rmdir()
            entry = data["exercises"].pop(f"{place.parent.name}/{place.name}", None)
            if entry is not None:
                data["exercises"].setdefault(name, entry)
        _write(data)


def _numbered() -> list[Path]:
    return [place for place in sorted(PRACTICE.glob("[0-9][0-9]-*/*")) if place.is_dir()]


def note(exercise: Exercise, **changes: Any) -> None:
    """Updates an exercise's entry."""
    _change(exercise, lambda entry: entry.update(changes))


def tried(exercise: Exercise, passed: bool) -> None:
    """A verdict was given. What is solved stays solved, and who has seen the solution has not
    solved it: the rule of Marks.tried, in the pages' marks.js."""

    def judged(entry: Marks) -> None:
        entry["tries"] += 1
        if entry["state"] not in ("shown", "passed"):
            entry["state"] = "passed" if passed else "started"

    _change(exercise, judged)


def seen(exercise: Exercise) -> None:
    """The solution was shown. Whoever had solved it has solved it, as in the page."""

    def looked(entry: Marks) -> None:
        if entry["state"] != "passed":
            entry["state"] = "shown"

    _change(exercise, looked)


def hinted(exercise: Exercise, count: int) -> None:
    """So many hints were given by now."""
    _change(exercise, lambda entry: entry.update(hints=max(entry["hints"], count)))


def join(exercise: Exercise, theirs: Marks) -> None:
    """Marks that came from elsewhere: the further one counts, as in `joined` of pages' work.js."""

    def both(entry: Marks) -> None:
        known = [each for each in (entry["state"], theirs.get("state")) if each in ORDER]
        entry["state"] = max(known, key=ORDER.index, default=ORDER[0])
        for name in ("hints", "tries"):
            count = theirs.get(name)
            entry[name] = max(entry[name], count if isinstance(count, int) else 0)

    _change(exercise, both)


def state(exercise: Exercise, data: Marks | None = None) -> str:
    if not exercise.workspace.exists():
        return ""
    entry = (load() if data is None else data)["exercises"].get(exercise.id, {})
    return str(entry.get("state", "started"))


def latest(exercises: list[Exercise]) -> Exercise:
    """The exercise the reader touched last: what a command without a name means."""
    marks = load()["exercises"]
    started = [e for e in exercises if e.workspace.exists()]
    if not started:
        raise Refusal(
            "no exercise is started",
            "run ./book list to see the exercises, then ./book start EXERCISE",
        )
    return max(started, key=lambda e: marks.get(e.id, {}).get("touched", 0))
