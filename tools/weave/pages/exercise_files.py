"""Finds the exercises that a chapter's page lists.

An exercise is listed in the chapter that its folder is named after, unless the key `chapter` of its
exercise.toml names a chapter that shares a stage with that one.
"""

import tomllib
from pathlib import Path

from weave.story import Chapter, Story


def for_chapter(story: Story, chapter: Chapter) -> list[Path]:
    """The exercise.toml of each exercise, sorted."""
    slugs = [c.slug for c in (chapter, *story.siblings(chapter))]
    files = sorted(file for slug in slugs for file in in_folder(story, slug))
    if len(slugs) == 1:
        return files
    return [file for file in files if _listed_in(file, slugs) == chapter.slug]


def in_folder(story: Story, slug: str) -> list[Path]:
    """The exercise.toml of each exercise whose id starts with this slug, sorted."""
    return sorted(story.root.glob(f"exercises/{slug}/*/exercise.toml"))


def _listed_in(file: Path, slugs: list[str]) -> str:
    """Returns the slug of the chapter that lists an exercise. An invalid file is assigned to its
    folder's chapter, so that loading that chapter reports the error."""
    try:
        named = tomllib.loads(file.read_text(encoding="utf-8")).get("chapter")
    except tomllib.TOMLDecodeError, UnicodeDecodeError:
        named = None
    return str(named) if named in slugs else file.parent.parent.name
