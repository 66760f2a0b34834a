"""Stores the reader's progress as {"exercises": {id: {"state", "hints", "tries", "touched"}}}.

"touched" is the Unix time of the entry's last change. The list "passed" has the checksums of the
answers that have passed. An imported entry may also have the page's list "compiled".
Several commands may run at once, so the file is changed under a lock and replaced atomically.
"""

import json
import time
import zlib
from collections.abc import Callable, Sequence
from contextlib import suppress
from pathlib import Path
from typing import Any

from book.common import terminal
from book.common.paths import PRACTICE, shown
from book.common.refusal import Refusal
from book.exercises import former_ids, workspace
from book.exercises.model import Exercise
from weave.locks import exclusive

PROGRESS = PRACTICE / "progress.json"
# The stored states, least advanced first. "shown" means that the reader has seen the solution.
ORDER = ("started", "shown", "passed")
# See tools/site/play/js/exercises/checksums.js.
CHECKSUM_LISTS, MAX_CHECKSUMS = ("compiled", "passed"), 100
ProgressData = dict[str, Any]


def load() -> ProgressData:
    """Reads the progress without a lock, because the file is replaced atomically. An invalid file
    is read again under the lock, because another process may have repaired it."""
    data = _load_if_valid()
    if data is not None:
        return data
    with exclusive(PROGRESS.with_suffix(".lock")):
        return _read()


def _load_if_valid() -> ProgressData | None:
    try:
        data = json.loads(PROGRESS.read_text(encoding="utf-8-sig"))
    except FileNotFoundError:
        return {"exercises": {}}
    except ValueError:
        return None
    entries = data.get("exercises") if isinstance(data, dict) else None
    is_valid = isinstance(entries, dict) and all(
        isinstance(each, dict) for each in entries.values()
    )
    return data if is_valid else None


def _read() -> ProgressData:
    """Returns the progress. An invalid file is renamed to a backup, with a warning."""
    data = _load_if_valid()
    if data is not None:
        return data
    backup = workspace.keep(PROGRESS)
    terminal.warn(
        f"{shown(PROGRESS)} is not a valid progress file. It was saved as "
        f"{shown(backup or PROGRESS)}, and your progress has been reset. Your exercise files "
        "are unchanged."
    )
    return {"exercises": {}}


def _change(exercise: Exercise, update: Callable[[ProgressData], None]) -> None:
    PRACTICE.mkdir(exist_ok=True)
    with exclusive(PROGRESS.with_suffix(".lock")):
        data = _read()
        entry = data["exercises"].setdefault(exercise.id, {})
        for name, value in (("state", "started"), ("hints", 0), ("tries", 0)):
            entry.setdefault(name, value)
        update(entry)
        entry["touched"] = round(time.time(), 3)
        _write(data)


def _write(data: ProgressData) -> None:
    temporary = PROGRESS.with_suffix(".tmp")
    temporary.write_text(json.dumps(data, indent=1) + "\n", encoding="utf-8")
    temporary.replace(PROGRESS)


def migrate_numbered_ids(exercises: list[Exercise]) -> None:
    """Renames the folders and progress entries of releases whose exercise IDs had chapter
    numbers."""
    known = {each.id: each.workspace for each in exercises}
    old = {
        folder: former_ids.renamed(f"{folder.parent.name}/{folder.name}") for folder in _numbered()
    }
    moving = {folder: name for folder, name in old.items() if name in known}
    moving = {folder: name for folder, name in moving.items() if not known[name].exists()}
    if not moving:
        return
    with exclusive(PROGRESS.with_suffix(".lock")):
        data = _read()
        for folder, name in moving.items():
            known[name].parent.mkdir(parents=True, exist_ok=True)
            folder.rename(known[name])
            with suppress(OSError):  # the folder may contain other exercises
                folder.parent.rmdir()
            entry = data["exercises"].pop(f"{folder.parent.name}/{folder.name}", None)
            if entry is not None:
                data["exercises"].setdefault(name, entry)
        _write(data)


def _numbered() -> list[Path]:
    return [folder for folder in sorted(PRACTICE.glob("[0-9][0-9]-*/*")) if folder.is_dir()]


def note(exercise: Exercise, **changes: Any) -> None:
    """Updates an exercise's entry."""
    _change(exercise, lambda entry: entry.update(changes))


def checksum(files: dict[str, str]) -> str:
    """Returns the checksum under which an entry lists an answer."""
    texts = "\0".join(files[path] for path in sorted(files))
    return f"{zlib.crc32(texts.encode()):08x}"


def _joined_checksums(*lists: object) -> list[str]:
    """Joins lists of checksums, and keeps the latest. Other values are ignored."""
    valid = [each for found in lists if isinstance(found, list) for each in found]
    latest_first = dict.fromkeys(each for each in reversed(valid) if isinstance(each, str))
    return list(latest_first)[:MAX_CHECKSUMS][::-1]


def is_edited(entry: ProgressData, files: dict[str, str]) -> bool:
    """Whether the exercise has passed with another answer than `files`. An entry of an earlier
    release may list no answers, and then its answer is assumed to be the one that passed."""
    listed = _joined_checksums(entry.get("passed"))
    return bool(listed) and checksum(files) not in listed


def is_solved(entry: ProgressData, files: dict[str, str]) -> bool:
    return entry.get("state") == "passed" and not is_edited(entry, files)


def record_check(exercise: Exercise, passed: bool, files: dict[str, str]) -> None:
    """Records a check of `files`. The states "passed" and "shown" are final, as in `Marks.tried`
    in marks.js."""

    def count_try(entry: ProgressData) -> None:
        entry["tries"] += 1
        if entry["state"] not in ("shown", "passed"):
            entry["state"] = "passed" if passed else "started"
        if passed and entry["state"] == "passed":
            entry["passed"] = _joined_checksums(entry.get("passed"), [checksum(files)])

    _change(exercise, count_try)


def record_solution_shown(exercise: Exercise) -> None:
    """Records that the solution was shown. An exercise that is already solved stays "passed"."""

    def mark_shown(entry: ProgressData) -> None:
        if entry["state"] != "passed":
            entry["state"] = "shown"

    _change(exercise, mark_shown)


def record_hints(exercise: Exercise, count: int) -> None:
    """Records that the reader has seen `count` hints."""
    _change(exercise, lambda entry: entry.update(hints=max(entry["hints"], count)))


def join(exercise: Exercise, imported: ProgressData, solved: Sequence[dict[str, str]] = ()) -> None:
    """Merges imported progress. The more advanced state wins, as in `joined` in entries.js.
    `solved` are the answers of either side that count as solved."""

    def merge(entry: ProgressData) -> None:
        known = [each for each in (entry["state"], imported.get("state")) if each in ORDER]
        entry["state"] = max(known, key=ORDER.index, default=ORDER[0])
        for name in ("hints", "tries"):
            count = imported.get(name)
            entry[name] = max(entry[name], count if isinstance(count, int) else 0)
        for name in CHECKSUM_LISTS:
            if checksums := _joined_checksums(entry.get(name), imported.get(name)):
                entry[name] = checksums
        # Once there is a list, a solved answer that is missing from the list would count as edited.
        if entry.get("passed"):
            entry["passed"] = _joined_checksums([*map(checksum, solved)], entry["passed"])

    _change(exercise, merge)


def state(exercise: Exercise, data: ProgressData | None = None) -> str:
    if not exercise.workspace.exists():
        return ""
    entry = (load() if data is None else data)["exercises"].get(exercise.id, {})
    return str(entry.get("state", "started"))


def mark(exercise: Exercise, data: ProgressData) -> str:
    """Returns the state, or "edited" for a solved exercise whose answer is not the one that
    passed."""
    stored, entry = state(exercise, data), data["exercises"].get(exercise.id, {})
    if stored != "passed" or not entry.get("passed"):
        return stored
    for read in (workspace.apparent_answer, workspace.readers_files):  # the first is much faster
        with suppress(Refusal, OSError):  # ./book check reports a missing or unreadable file
            if not is_edited(entry, read(exercise)):
                return stored
    return "edited"


def latest(exercises: list[Exercise]) -> Exercise:
    """Returns the exercise that the reader used last, which is the default for every command."""
    entries = load()["exercises"]
    started = [e for e in exercises if e.workspace.exists()]
    if not started:
        raise Refusal(
            "no exercise is started",
            "run ./book list to see the exercises, then ./book start EXERCISE",
        )
    return max(started, key=lambda e: entries.get(e.id, {}).get("touched", 0))
