"""Describes the progress of the reader's `./book own` tree, for display on a chapter's page."""

from book.common.refusal import Refusal
from book.own import folder
from weave import story
from weave.errors import WeaveError
from weave.story import Story


def progress_text(slug: str) -> str:
    """Returns the progress of the most recently used tree in this chapter, or "" without a tree."""
    try:
        return _words(story.load(), slug)
    except Refusal, WeaveError, OSError:
        return ""


def _words(outline: Story, slug: str) -> str:
    chapter = next((one for one in outline.chapters if one.slug == slug), None)
    stages = outline.stages_of(chapter) if chapter else []
    if not chapter or not stages or stages[0] is outline.stages[0]:
        return ""  # the first stage has no code
    own = folder.read(folder.last())
    owner = outline.chapter(stages[0].chapter)  # the stubs of a shared stage have the owner's title
    left = sum(map(own.count_stubs, (owner.title, *owner.formerly)))
    if own.stage.number < stages[0].number:
        return "Your tree: has not reached this chapter"
    return f"Your tree: {f'{left} to write' if left else 'all written'}"
