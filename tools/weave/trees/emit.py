"""The clean tree of a stage: what the reader checks out, what Doxygen reads, what pages show.

unifdef decides which lines stay. It is shown each ordinary line as its number only, so that no
raw string or digit separator can confuse it, and so that the line's origin is known.
"""

from __future__ import annotations

import subprocess
from contextlib import suppress
from functools import lru_cache
from pathlib import Path

from weave import disk_cache
from weave.digests import digest
from weave.errors import WeaveError, WeaveErrors
from weave.files import write_if_changed
from weave.story import STORY, Stage, Story, load
from weave.trees import guards

MARKER = ".book-stage"
COPIED = ("CMakeLists.txt", "CMakePresets.json", "code/CMakeLists.txt", "code/rooms.cmake")
SOURCES = (".cpp", ".hpp")

# The numbers of the stages that a text's guards name, by the text and the names of all stages.
_guard_stages: dict[tuple[str, tuple[str, ...]], set[int]] = {}


def clean(text: str, stage: str | Stage, story: Story, file: str) -> str:
    """The text of one file at a stage, its guards resolved."""
    if not guards.has_guards(text):
        return text
    return _clean(text, since(text, stage, story, file), tuple(story.names), file, story.root)


def origins(text: str, stage: str | Stage, story: Story, file: str) -> tuple[int, ...]:
    """For each line of the clean text, its number in the guarded one; 0 for an empty line."""
    if not guards.has_guards(text):
        return tuple(range(1, len(text.splitlines()) + 1))
    return _lines(text, since(text, stage, story, file), tuple(story.names), file, story.root)


def since(text: str, stage: str | Stage, story: Story, file: str) -> int:
    """The number of the last stage up to this one that a guard of the file names, or 0: the file is
    the same ever since."""
    key = (text, tuple(story.names))
    if key not in _guard_stages:
        found, errors = guards.read(text, file, story)
        if errors:
            raise WeaveErrors(errors)
        _guard_stages[key] = {story.stage(guard.stage).number for guard in found}
    at = story.stage(stage).number
    return max((n for n in _guard_stages[key] if n <= at), default=0)


@lru_cache(maxsize=4096)
def _clean(text: str, number: int, names: tuple[str, ...], file: str, root: Path) -> str:
    lines = text.splitlines()
    staying = _lines(text, number, names, file, root)
    return "".join(lines[n - 1] + "\n" if n else "\n" for n in staying)


@lru_cache(maxsize=4096)
def _lines(
    text: str, number: int, names: tuple[str, ...], file: str, root: Path
) -> tuple[int, ...]:
    """The result of `_unifdef`, cached on disk because all stages need hundreds of runs."""
    place = disk_cache.entry(root, "lines", (_own_source(), text, str(number), " ".join(names)))
    try:
        return tuple(disk_cache.read(place))
    except KeyError:
        staying = _unifdef(text, number, names, file)
    with suppress(OSError):  # a stage can also be written from a read-only copy of the book
        disk_cache.write(place, staying)
    return staying


@lru_cache
def _own_source() -> str:
    """A digest of the code that computes the cached line numbers."""
    return digest(Path(__file__).read_bytes(), guards.CONDITIONAL.pattern)


def _unifdef(text: str, number: int, names: tuple[str, ...], file: str) -> tuple[int, ...]:
    """Numbers of the lines that stay; 0 stands for an empty line."""
    shown = [
        line.strip() if guards.CONDITIONAL.match(line) else str(n) if line.strip() else ""
        for n, line in enumerate(text.splitlines(), 1)
    ]
    command = ["unifdef", "-B", "-x", "2", f"-DSTAGE={number}"]
    command += [f"-D{name}={n}" for n, name in enumerate(names, 1)]
    try:
        done = subprocess.run(
            command, input="\n".join(shown) + "\n", text=True, capture_output=True, check=False
        )
    except FileNotFoundError:
        raise WeaveError(
            "unifdef", None, "the program is not installed", "apt-get install unifdef"
        ) from None
    if done.returncode != 0:
        raise WeaveError(file, None, f"unifdef failed: {done.stderr.strip()}", "fix the guards")
    staying = done.stdout.splitlines()
    if any(line and not line.isdigit() for line in staying):
        raise WeaveError(file, None, "unifdef did not remove a guard", "fix the guards")
    return tuple(int(line or 0) for line in staying)


def source(path: str, story: Story) -> str:
    """The guarded text of a file of the story."""
    try:
        return (story.root / path).read_text(encoding="utf-8")
    except FileNotFoundError:
        raise WeaveError(
            STORY,
            story.line_of(f'"{path}"'),
            f"{path} does not exist",
            "write the file, or take it out of the list",
        ) from None


def file_at(path: str, stage: str | Stage, story: Story) -> str:
    return clean(source(path, story), stage, story, path)


def copied(alive: list[str], story: Story) -> list[str]:
    """The files of the build, which a tree has besides those alive at its stage."""
    scenes = any(path.startswith("diagrams/scenes/") for path in alive)
    paths = COPIED + (("diagrams/CMakeLists.txt",) if scenes else ())
    return [path for path in paths if (story.root / path).exists()]


def tree(
    stage: str | Stage | None, story: Story, sources: dict[str, str] | None = None
) -> dict[str, str]:
    """Every file of the clean tree, by path, in memory.

    `sources` collects the guarded texts. Pass one dictionary for several stages to read each file
    only once.
    """
    sources = {} if sources is None else sources
    stage = story.stage(stage)
    alive = story.files_alive(stage)
    files = {}
    for path in (*alive, *copied(alive, story)):
        if path not in sources:
            sources[path] = source(path, story)
        files[path] = clean(sources[path], stage, story, path)
    files["README.md"] = _readme(stage, story)
    return files


def emit(
    stage: str | Stage | None,
    dest: Path | str,
    root: Path | str | None = None,
    *,
    overwrite: bool = True,
) -> list[str]:
    """Writes the clean tree of a stage to dest; returns the paths that changed.

    Files whose text is unchanged are not touched, so builds in dest stay incremental; files that
    an earlier emission wrote and this one does not are removed; all others are left alone.
    Without `overwrite`, a file edited since it was written is refused.
    """
    story = load(root)
    stage = story.stage(stage)
    dest = Path(dest)
    written = _written_before(dest)
    files = tree(stage, story)
    if not overwrite:
        _refuse_edited(dest, written, files)
    dest.mkdir(parents=True, exist_ok=True)
    # The marker first: a tree left half written is still known to be ours.
    write_if_changed(dest / MARKER, _marker(stage, files, written))
    changed = []
    for path, text in files.items():
        if write_if_changed(dest / path, text):
            changed.append(path)
    for path in sorted(set(written) - set(files)):
        stale = dest / path
        if stale.exists():
            stale.unlink()
            changed.append(path)
        _remove_empty(stale.parent, dest)
    write_if_changed(dest / MARKER, _marker(stage, files, {}))
    return changed


def _marker(stage: Stage, files: dict[str, str], before: dict[str, str]) -> str:
    digests = before | {path: digest(text)[:16] for path, text in files.items()}
    return f"{stage.name}\n" + "".join(f"{d} {path}\n" for path, d in sorted(digests.items()))


def _written_before(dest: Path) -> dict[str, str]:
    """Digests of what an earlier emission wrote into dest; refuses a directory that is not ours."""
    if dest.exists() and not dest.is_dir():
        raise WeaveError(str(dest), None, "is a file", "name a directory")
    if not dest.exists() or not any(dest.iterdir()):
        return {}
    marker = dest / MARKER
    if not marker.exists():
        raise WeaveError(
            str(dest),
            None,
            "is not empty, and no stage was written there before",
            "name an empty or a new directory",
        )
    pairs = [line.split(" ", 1) for line in marker.read_text(encoding="utf-8").splitlines()[1:]]
    return {pair[1]: pair[0] for pair in pairs if len(pair) == 2}


def _refuse_edited(dest: Path, written: dict[str, str], files: dict[str, str]) -> None:
    for path, before in written.items():
        if (dest / path).is_file():
            now = (dest / path).read_text(encoding="utf-8", errors="replace")
            if digest(now)[:16] != before and now != files.get(path):
                raise WeaveError(
                    str(dest / path),
                    None,
                    "was edited since it was written",
                    "name another directory, or pass --force to discard the edits",
                )


def _remove_empty(directory: Path, stop: Path) -> None:
    while directory != stop and directory.is_dir() and not any(directory.iterdir()):
        directory.rmdir()
        directory = directory.parent


def _readme(stage: Stage, story: Story) -> str:
    chapter = story.chapter(stage.chapter)
    return (
        f"# Raft, Step by Step: the stage {stage.name}\n\nThis is the code at the stage "
        f'{stage.name} of chapter {chapter.number},\n"{chapter.title}".\nIt was generated by '
        f"`./book stage {stage.name}`. To build it and run its tests:\n\n    cmake -S . -B b && "
        "cmake --build b && ctest --test-dir b\n"
    )
