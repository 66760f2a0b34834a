"""The checks `story-SLUG`: a chapter's story passes, and its committed recording is current."""

from __future__ import annotations

from functools import partial

from book.checks import code, scenes
from book.checks.outcome import Check, Context, Depth, Outcome, broken
from book.checks.places import TREE, WEAVE
from book.common.paths import BUILD, ROOT
from book.scenes.stories import SOURCES, record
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
    recording = record(SOURCES / f"{slug}.cpp", tree, BUILD / "stories" / slug)
    remedy = f"if the new run is correct, {REWRITE.format(slug=slug)}"
    problem = scenes.difference(recording_path(ROOT, slug), recording, context.rewrite, remedy)
    return broken(problem) if problem else Outcome(1)
