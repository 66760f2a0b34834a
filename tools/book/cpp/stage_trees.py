"""Writes the source trees of the stages, without stage guards, to build/stages."""

from pathlib import Path

from book.common import terminal
from book.common.paths import PRACTICE, STAGES, shown, typed
from book.common.refusal import Refusal
from book.cpp import compile_commands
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
    path = STAGES / stage.name
    times = _times(loaded, stage)
    if _written.get(stage.name) != times or not (path / emit.MARKER).exists():
        emit.emit(stage.name, path)
        _written[stage.name] = times
    return path


def _times(loaded: Story, stage: Stage) -> tuple[int, ...]:
    alive = loaded.files_alive(stage)
    paths = [loaded.root / file for file in (STORY, *alive, *emit.copied(alive, loaded))]
    return tuple(path.stat().st_mtime_ns if path.exists() else 0 for path in paths)


def require_empty(path: Path) -> None:
    """Raises a Refusal unless `path` is an empty directory or does not exist."""
    if path.is_file() or (path.is_dir() and any(path.iterdir())):
        raise Refusal(f"{shown(path)} is not empty", "name a new directory")


def write_for_reader(name: str, directory: Path | None) -> None:
    """Implements `./book stage`: writes the source tree of a stage to a directory."""
    wanted = name.strip().upper().replace("-", "_")
    names = [s.name for s in story.load().stages]
    if wanted not in names:
        raise Refusal(f"there is no stage {name}", "the stages are " + ", ".join(names))
    path = directory or PRACTICE / "stages" / wanted
    require_empty(path)
    install.ensure("stage")
    emit.emit(wanted, path)
    compile_commands.write_for_tree(path)
    source = typed(path)
    terminal.line(f"Wrote stage {wanted} to {shown(path)}. To build and test it:")
    terminal.line(
        f"  cmake -S {source} -B {source}/b && cmake --build {source}/b "
        f"&& ctest --test-dir {source}/b"
    )
