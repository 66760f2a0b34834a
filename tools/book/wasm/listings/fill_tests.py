"""Selects the Fill exercises whose tests join a chapter's pack."""

import re

from book.exercises import model, page
from book.listings import offer
from book.wasm import packs
from weave import story
from weave.story import Chapter

SUFFIX = "Exercise"
TEST = re.compile(r"^((?:TEST|EXPLORE)(_F)?\(\s*)(\w+)", re.MULTILINE)


def of(chapter: Chapter) -> dict[str, str]:
    """Returns the test file of each Fill whose function the chapter's page can edit, by path. The
    tests hold only at the exercise's own stage, because later stages change the function."""
    stage = story.load().stages_of(chapter)[-1].name
    by_file = offer.record()[chapter.slug]["functions"]
    functions = {name for file in offer.editable(chapter.slug) for name in by_file[file]}
    return {
        f"exercises/{exercise.id}/{packs.TESTS}": exercise.text(packs.TESTS)
        for exercise in model.load_all()
        if exercise.stage == stage and page.compiles(exercise) and not exercise.plays
        if any(hole.symbol in functions for hole in exercise.holes)
    }


def with_own_suites(text: str) -> str:
    """Appends SUFFIX to each suite's name. The chapter may have a suite of the same name, and
    GoogleTest rejects a suite with two fixtures. The lines keep their numbers."""

    def renamed(found: re.Match[str]) -> str:
        macro, has_fixture, suite = found.groups()
        alias = f"using {suite}{SUFFIX} = {suite}; " if has_fixture else ""
        return f"{alias}{macro}{suite}{SUFFIX}"

    return TEST.sub(renamed, text)
