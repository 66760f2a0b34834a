"""The checks of a chapter's story: `story-SLUG` and `repairs-SLUG`."""

from functools import partial

from book.checks import code, scenes
from book.checks.outcome import Check, Context, Depth, Outcome, broken, of_errors
from book.checks.places import TREE, WEAVE
from book.common.paths import BUILD, ROOT
from book.listings import offer
from book.scenes import repairs
from book.scenes.stories import record
from book.scenes.story_program import SOURCES
from weave.pages import attempts, rst
from weave.pages.stories import FOLDER, REWRITE, recording_path
from weave.story import Story


def checks(book: Story) -> list[Check]:
    kinds = [
        ("story", check, "example runs as the text says, and gives the recorded diagrams"),
        ("repairs", check_repairs, "attempts accept their repairs, and reject wrong bodies"),
    ]
    return [
        Check(
            f"{kind}-{chapter.slug}",
            f"the chapter's {claim}",
            partial(function, chapter.slug),
            (*TREE, *WEAVE, FOLDER, *([chapter.page] if kind == "repairs" else [])),
            depth=Depth.DEEP,
            tools="stages",
            chapter=chapter.slug,
        )
        for chapter in book.chapters
        if (SOURCES / f"{chapter.slug}.cpp").exists()
        for kind, function, claim in kinds
        if kind == "story" or chapter.slug in offer.record()
    ]


def check(slug: str, context: Context) -> Outcome:
    history = code.history()
    tree = history.tree(history.story.stages_of(slug)[-1])
    where = BUILD / "stories" / slug
    recording = record(SOURCES / f"{slug}.cpp", tree, where, attempts.of_chapter(history, slug))
    remedy = f"if the new run is correct, {REWRITE.format(slug=slug)}"
    problem = scenes.difference(recording_path(ROOT, slug), recording, context.rewrite, remedy)
    return broken(problem) if problem else Outcome(1)


def check_repairs(slug: str, _context: Context) -> Outcome:
    history = code.history()
    offered = [one for one in attempts.of_chapter(history, slug) if one.requires]
    if not offered:
        return Outcome(skipped_tests=("the chapter offers no repair, so there is nothing to run",))
    page = rst.read(ROOT / history.story.chapter(slug).page, ROOT)
    buttons = [one.argument for one in page.directives if one.name == "repair"]
    problems = [
        f"{one.name} needs one `.. repair::` in the page, and a file that the page can edit"
        for one in offered
        if buttons.count(one.name) != 1 or one.symbol.file not in offer.editable(slug)
    ]
    source, tests = SOURCES / f"{slug}.cpp", offer.record()[slug]["tests"]
    tree, where = history.tree(offered[0].stage), BUILD / "repairs" / slug
    problems += repairs.problems(source, tree, tests, where, offered)
    return of_errors(len(offered), problems, "\n".join(problems))
