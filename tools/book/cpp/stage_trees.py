"""Writes the source trees of the stages, without stage guards, to build/stages."""

from __future__ import annotations

from pathlib import Path

from book.common import terminal
from book.common.paths import PRACTICE, STAGES, shown, typed
from book.common.refusal import Refusal
from book.setup import install
from weave import story
from weave.story import STORY, Stage, Story
from weave.trees import emit

_written: dict[str, tuple[int, ...]] = {}  # the sources' mtimes when each tree was written


def stage_tree(name: str | None = None) -> Path:
    """Returns the up-to-date tree of a stage (default: the last). Checks call this thousands of
    times, so the tree is rewritten only if a source has changed or the tree is missing."""
    loaded = story.load()
    stage = loaded.stage(name)
    place = STAGES / stage.name
    times = _times(loaded, stage)
    if _written.get(stage.name) != times or not (place / emit.MARKER).exists():
        emit.emit(stage.name, place)
        _written[stage.name] = times
    return place


def _times(loaded: Story, stage: Stage) -> tuple[int, ...]:
    alive = loaded.files_alive(stage)
    places = [loaded.root / file for file in (STORY, *alive, *emit.copied(alive, loaded))]
    return tuple(place.stat().st_mtime_ns if place.exists() else 0 for place in places)


def refuse_filled(place: Path) -> None:
    """Raises a Refusal unless `place` is an empty directory or does not exist."""
    if place.is_file() or (place.is_dir() and any(place.iterdir())):
        raise Refusal(f"{shown(place)} is not empty", "name a new directory")


def write_for_reader(name: str, directory: Path | None) -> None:
    """Implements `./book stage`: writes the source tree of a stage to a directory."""
    wanted = name.strip().upper().replace("-", "_")
    names = [s.name for s in story.load().stages]
    if wanted not in names:
        raise Refusal(f"there is no stage {name}", "the stages are " + ", ".join(names))
    place = directory or PRACTICE / "stages" / wanted
    refuse_filled(place)
    install.ensure("stage")
    emit.emit(wanted, place)
    where = typed(place)
    terminal.line(f"Wrote stage {wanted} to {shown(place)}. To build and test it:")
    terminal.line(
        f"  cmake -S {where} -B {where}/b && cmake --build {where}/b && ctest --test-dir {where}/b"
    )
