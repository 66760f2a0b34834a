"""What CMake needs of the story: the files alive at a stage, and the constants of the guards. And
what it writes, made the same for all stages.
"""

from __future__ import annotations

from pathlib import Path

from weave.files import write_if_changed
from weave.story import Stage, Story


def files_cmake(stage: Stage, story: Story) -> str:
    absent = sorted(set(story.births) - set(story.files_alive(stage)))
    listed = "".join(f"\n  {path}" for path in absent)
    return (
        f"# Generated from chapters/story.toml: the files that are not alive at {stage}.\n"
        f"set(BOOK_STAGE_NAME {stage})\nset(BOOK_ABSENT{listed})\n"
    )


def stages_hpp(stage: Stage, story: Story) -> str:
    constants = "".join(f"#define {s.name} {s.number}\n" for s in story.stages)
    return (
        "// Generated from chapters/story.toml: the stages, and the one being built.\n"
        f"{constants}#define STAGE {stage.number}\n"
    )


def write(stage: str | None, out: Path, story: Story) -> None:
    at = story.stage(stage)
    write_if_changed(out / "files.cmake", files_cmake(at, story))
    write_if_changed(out / "stages.hpp", stages_hpp(at, story))


def same_everywhere(tree: Path, build: Path) -> None:
    """CMake names the sources of a program's one text by whole paths. Named as headers are, below
    or beside code/, it is the same in all trees that have these sources, and ccache knows it
    without preprocessing."""
    for place in build.glob("**/Unity/*.cxx"):
        text = place.read_text(encoding="utf-8")
        shorter = text.replace(f'"{tree}/code/', '"').replace(f'"{tree}/', '"../')
        if shorter != text:
            place.write_text(shorter, encoding="utf-8")
