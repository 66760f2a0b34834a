"""The checks `story-SLUG`: a chapter's story passes, and its committed recording is current."""

from __future__ import annotations

from functools import partial

from book.checks import code, scenes
from book.checks.outcome import Check, Context, Depth, Outcome, broken
from book.checks.places import TREE, WEAVE
from book.common.paths import BUILD, ROOT
from book.scenes.stories import record
from book.scenes.story_program import SOURCES
from weave.pages import attempts
from weave.pages.stories import FOLDER, REWRITE, recording_path
from weave.story import Story


def checks(book: Story) -> list[Check]:
    return [
        Check(
            f"story-{chapter.slug}",
            "the chapter's example runs as the text says, and gives the recorded diagrams",
            partial(check, chapter.slug),
            (*TREE, *WEAVE, FOLDER),
            depth=Depth.DEEP,
            tools="stages",
            chapter=chapter.slug,
        )
        for chapter in book.chapters
        if (SOURCES / f"{chapter.slug}.cpp").exists()
    ]


def check(slug: str, context: Context) -> Outcome:
    history = code.history()
    tree = history.tree(history.story.stages_of(slug)[-1])
    where = BUILD / "stories" / slug
    recording = record(SOURCES / f"{slug}.cpp", tree, where, attempts.of_chapter(history, slug))
    remedy = f"if the new run is correct, {REWRITE.format(slug=slug)}"
    problem = scenes.difference(recording_path(ROOT, slug), recording, context.rewrite, remedy)
    return broken(problem) if problem else Outcome(1)
