"""Registers the checks of stages, exercises and pages. `--quick` considers all of them."""

from dataclasses import replace
from functools import partial
from itertools import pairwise

from book.checks import (
    code,
    diagnostics,
    evening,
    exercises,
    lecture,
    pages,
    pinned,
    scenes,
    state_pictures,
    stories,
    style,
    syllabi,
    weave_commands,
)
from book.checks.outcome import Check, Depth
from book.checks.places import BOOK, CHECKER, DRAWING, TREE, WEAVE
from weave.pages import exercise_files
from weave.story import Chapter, Story

_test = partial(Check, depth=Depth.TEST)
LAST_BUILD = "last-build"
END_TO_END = ("channels", "giving-up-politely")  # the chapters that `./book test` covers


def checks(story: Story) -> list[Check]:
    """The check `core` runs before the others of `./book test`, and so gets every processor."""
    core = _test(
        code.CORE,
        "the Raft node builds and passes its tests, including etcd's scripts",
        code.core,
        TREE + WEAVE,
        counts=code.last_tree,
        tools="core",
        has_tests=True,
    )
    others = (
        replace(check, after=(core.name, *check.after)) if check.depth is Depth.TEST else check
        for check in _other_checks(story)
    )
    return [core, *others]


def _other_checks(story: Story) -> list[Check]:
    per_chapter = [
        *_of_stages(story),
        *(check for chapter in story.chapters for check in _of_chapter(story, chapter)),
    ]
    return [
        _test(
            "lint",
            "modules, stage guards, names and prose follow the book's lint rules",
            weave_commands.lint,
            BOOK + ("README.md", "CONTRIBUTING.md"),
            tools="excerpts",
        ),
        *style.checks(deep=False),
        _test(
            LAST_BUILD,
            "the last stage compiles",
            code.last_build,
            TREE + WEAVE,
            counts=code.last_tree,
            tools="stages",
        ),
        _test(
            "diagnostics",
            "the compiler rejects a dropped Error, and a guarded field used without its lock",
            diagnostics.check,
            TREE + WEAVE + ("tools/book/checks/diagnostics.cpp",),
            after=(LAST_BUILD,),  # which configures the same directory
            tools="stages",
        ),
        *(
            replace(check, depth=Depth.TEST)
            if check.chapter in END_TO_END and not check.name.startswith("breaks-")
            else check
            for check in per_chapter
        ),
        _warnings(story),
        *stories.checks(story),
        *evening.checks(),
        *lecture.checks(),
        _test(
            "coverage",
            "every changed line is on its chapter's page, and every break-it finds its line",
            weave_commands.coverage,
            TREE + WEAVE + ("chapters",),
            counts=weave_commands.coverage_inputs,
            tools="excerpts",
        ),
        _test(
            "exercise-edits",
            "the stubs, bugs and mutants of all exercises match the source code",
            exercises.check_edits,
            TREE + WEAVE + ("exercises",),
            after=("coverage",),  # which fills the symbol index
            tools="excerpts",
        ),
        _test(
            "pinned",
            "the files that decide marks are those of the release whose number the book has",
            pinned.check,
            (*TREE, *WEAVE, "exercises", "tools/book"),
            tools="none",
        ),
        _test(
            "syllabi",
            "every syllabus assigns the prerequisites of its chapters in time",
            syllabi.check,
            WEAVE + ("chapters", "docs/teaching", "tools/book/teaching"),
            tools="none",
        ),
        _test(
            "scenes",
            "diagrams match what the code does and are deterministic",
            scenes.check,
            TREE + WEAVE + ("tools/site/ext",) + DRAWING,
            needs=(LAST_BUILD,),
            tools="chapters",
        ),
        _test(
            "state-pictures",
            "the committed Graphviz diagrams match their sources",
            state_pictures.check,
            WEAVE + ("diagrams", "examples", "locale", "chapters", "docs", "index.rst"),
            tools="none",
        ),
        _test(
            "book",
            "all pages are built without a warning",
            pages.book,
            BOOK,
            after=("coverage",),  # which fills the symbol index
            tools="site",
        ),
        _test(
            "links",
            "all links inside the book, and all released addresses, resolve",
            pages.links,
            BOOK,
            needs=("book",),
            tools="site",
        ),
        _test(
            "search",
            "a search for a standard term lists the chapter that teaches it first",
            pages.search,
            BOOK,
            needs=("book",),
            tools="site",
            has_tests=True,
        ),
        _test(
            "glance",
            "three interactive pages work in a browser",
            pages.glance,
            BOOK,
            needs=("book",),
            after=(LAST_BUILD,),  # it builds the scenario player from the same objects
            has_tests=True,
        ),
    ]


def _warnings(story: Story) -> Check:
    """`--deep` builds the other stages with -Werror. This check covers those of `./book test`."""
    stages = (*(s.name for s in story.stages if s.chapter in END_TO_END), story.last.name)
    return Check(
        "warnings",
        "the stages of ./book test have no warning, and the last has none with either clang",
        partial(code.warnings, stages),
        TREE + WEAVE + ("chapters", "exercises"),
        depth=Depth.DEEP,
        quick=False,
        needs=(LAST_BUILD,),
        after=tuple(f"stage-{name}" for name in stages),  # which build in the same directories
        tools="stages",
    )


def _before(stages: list[str]) -> dict[str, str]:
    """Returns the check that each stage waits for. The last stage is compiled first, because it has
    most of the object files that the others need. The others follow in two descending chains,
    because adjacent stages that ran concurrently would both compile their shared files."""
    *others, _ = stages
    middle = len(others) // 2
    rows = (others[:middle], others[middle:])
    return dict.fromkeys(stages, LAST_BUILD) | {
        stage: f"stage-{later}" for row in rows for stage, later in pairwise(row)
    }


def _of_stages(story: Story) -> list[Check]:
    before = _before(story.names)
    return [
        Check(
            f"stage-{stage.name}",
            "the stage builds and passes its tests",
            partial(code.whole_stage, stage.name),
            TREE + WEAVE + ("chapters", "exercises"),
            depth=Depth.TEST if stage is story.last else Depth.DEEP,
            needs=(LAST_BUILD,) if stage is story.last else (),
            after=(before[stage.name],),
            counts=partial(code.of_stage, stage.name),
            tools="stages",
            chapter=stage.chapter,
            has_tests=True,
        )
        for stage in story.stages
    ]


def _of_chapter(story: Story, chapter: Chapter) -> list[Check]:
    slug = chapter.slug
    stages = tuple(f"stage-{stage.name}" for stage in story.stages_of(chapter))
    check = partial(Check, needs=stages, tools="chapters", chapter=slug)
    found = [
        check(
            f"{prefix}-{slug}",
            what,
            partial(weave_commands.run_directives, kind, slug),
            TREE + WEAVE + ("chapters", "exercises", "tools", "book"),
            counts=partial(weave_commands.directive_inputs, kind, slug),
            quick=kind == "run",
        )
        for prefix, kind, what in (
            ("outputs", "run", "each command prints the output that the page shows"),
            ("breaks", "break-it", "each break-it change makes its test fail"),
        )
        if weave_commands.has_directive(kind, story.root / chapter.page)
    ]
    if exercise_files.for_chapter(story, chapter):
        found.append(
            check(
                f"exercises-{slug}",
                "starters fail as stated, solutions pass, wrong versions fail",
                partial(exercises.check_chapter, slug),
                TREE + WEAVE + ("exercises",) + CHECKER,
            )
        )
    return found
