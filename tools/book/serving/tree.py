"""What a chapter's page says of the tree that its reader writes with `./book own`."""

from __future__ import annotations

from book.common.refusal import Refusal
from book.own import folder
from weave import story
from weave.errors import WeaveError
from weave.story import Story


def words(slug: str) -> str:
    """How far the tree touched last is in this chapter; nothing where there is none."""
    try:
        return _words(story.load(), slug)
    except (Refusal, WeaveError, OSError):
        return ""


def _words(told: Story, slug: str) -> str:
    chapter = next((one for one in told.chapters if one.slug == slug), None)
    stages = told.stages_of(chapter) if chapter else []
    if not chapter or not stages or stages[0] is told.stages[0]:
        return ""  # the first has nothing to build
    own = folder.read(folder.last())
    owner = told.chapter(stages[0].chapter)  # the stubs of a shared stage have the owner's title
    left = sum(map(own.holes_of, (owner.title, *owner.formerly)))
    if own.stage.number < stages[0].number:
        return "Your tree: has not reached this chapter"
    return f"Your tree: {f'{left} to write' if left else 'all written'}"
