"""Registers the checks of the pages and of the programs that run in them."""

from book.checks import (
    chinese,
    compiler,
    complete_site,
    executed,
    listings,
    live_reading,
    pages,
    paper,
    player,
    prompt,
    prompt_shell,
    python_tests,
    readme,
    verdicts,
    wasm,
)
from book.checks.default import LAST_BUILD
from book.checks.exercises import check_scripts
from book.checks.outcome import Check, Depth
from book.checks.places import BOOK, CHECKER, PLAYER, TREE, WEAVE
from book.checks.registrations.common import long_check

PAGES_COMPILER = (
    *("exercises", "tools/book/listings", "tools/book/wasm", "tools/raftcheck/core"),
    *("examples", "tools/book/scenes"),
    *(*PLAYER, "package-lock.json"),
)

PROMPT_SHELL = (*TREE, *WEAVE, "tools/book/wasm", "tools/site/prompt", "tools/drawing/language.js")


def in_webassembly(exercises: tuple[str, ...]) -> list[Check]:
    return [
        long_check(
            "wasm",
            "the Raft core gives the same output in WebAssembly as natively",
            wasm.check,
            TREE + WEAVE + ("tools/book/wasm", "tools/book/lab/conformance"),
            needs=(LAST_BUILD,),
        ),
        long_check(
            "player",
            "the in-page player produces the expected runs, diagrams and files under Node",
            player.check,
            TREE + WEAVE + ("tools/book/wasm", *PLAYER),
            needs=("wasm",),
            has_tests=True,
        ),
        long_check(
            "verdicts",
            "an exercise gets the same result in the browser as in the terminal",
            verdicts.check,
            TREE + WEAVE + ("exercises", "tools/book/exercises", *PLAYER),
            needs=("wasm",),
        ),
        long_check(
            "compiler",
            "the in-page compiler and the exercise packs are reproducible and within size limits",
            compiler.check,
            TREE + WEAVE + PAGES_COMPILER,
            after=("book",),  # which copies the files that it writes
            depth=Depth.PUSH,
        ),
        long_check(
            "compiled",
            "C++ exercises compiled in the browser get the same result as in the terminal",
            verdicts.compiled,
            TREE + WEAVE + PAGES_COMPILER,
            needs=("compiler",),
            after=exercises,  # whose stored results it compares with
        ),
        long_check(
            "prompt",
            "raftetcd in WebAssembly is small, loses no write, and reports true paths under faults",
            prompt.check,
            (*TREE, *WEAVE, "tools/book/wasm", "tools/site/prompt", "package-lock.json"),
            depth=Depth.PUSH,
            has_tests=True,
        ),
        long_check(
            "exercises-prompt",
            "at the prompt, starters fail as stated, right answers pass, and wrong answers fail",
            check_scripts,
            (*PROMPT_SHELL, *CHECKER, "exercises", "tools/book/exercises"),
            depth=Depth.PUSH,
            after=("prompt",),  # which builds the module
        ),
        long_check(
            "prompt-sessions",
            "the prompt prints what the pages show, in every session that it offers to play",
            prompt_shell.sessions,
            (*PROMPT_SHELL, "chapters", "docs"),
            depth=Depth.PUSH,
            needs=("prompt",),
            has_tests=True,
        ),
        long_check(
            "prompt-terminal",
            "the sessions that are written for the prompt print the same in ./book shell",
            prompt_shell.in_terminal,
            (*PROMPT_SHELL, "tools/book/shell", "chapters", "docs"),
            needs=(LAST_BUILD,),
            tools="chapters",
            has_tests=True,
        ),
        long_check(
            "prompt-etcdctl",
            "the prompt's etcdctl prints what etcdctl 3.7 prints, or says that the page lacks it",
            prompt_shell.against_etcdctl,
            (*PROMPT_SHELL, "tools/book/lab"),
            needs=("prompt", LAST_BUILD),
        ),
        long_check(
            "executed",
            "the record of which listings the chapters' tests execute is up to date",
            executed.check,
            (*TREE, *WEAVE, "chapters", "tools/book/listings", "tools/book/wasm"),
            depth=Depth.PUSH,
        ),
        long_check(
            "listings",
            "the tests that a chapter runs in the page pass, and catch its deliberate bugs",
            listings.check,
            (*TREE, *WEAVE, "chapters", *PAGES_COMPILER),
            needs=("compiler",),
        ),
    ]


def of_pages() -> list[Check]:
    return [
        long_check(
            "pages",
            "every page in Chromium: light, dark, narrow, by keyboard, without scripts",
            pages.pages,
            BOOK,
            needs=("compiler",),
            after=("links", "glance"),  # which read the pages that it rebuilds
            has_tests=True,
            depth=Depth.PUSH,
        ),
        long_check(
            "reading",
            "./book read serves the text first, previews an edit and compiles on request",
            live_reading.check,
            BOOK + ("book",),
        ),
        *(
            long_check(
                f"readme-{run.__name__}",
                f"in a new minimal Debian 12, {what}",
                run,
                (*BOOK, "book", "locale", "README.md", ".devcontainer", ".github", ".ci"),
                tools="readme",
            )
            for run, what in (
                (readme.container, "the commands of the dev container and of the README succeed"),
                (readme.publish, "the steps of the publishing job succeed"),
                (readme.jobs, "the other jobs install every program that their checks start"),
                (readme.gradescope, "Gradescope's set-up succeeds, and a right answer passes"),
            )
        ),
        long_check(
            "catalogues",
            "translations preserve the code, links and numbers of the English text",
            chinese.catalogues,
            ("locale", "tools/book/translation", *WEAVE),
            depth=Depth.DEEP,
            tools="none",
        ),
        long_check(
            "complete-site",
            "./book read --no-serve builds both languages and everything that the pages load",
            complete_site.check,
            (*BOOK, "locale", "book"),
            needs=("book", "compiler"),
            depth=Depth.PUSH,
        ),
        long_check(
            "published",
            "the links of build/site resolve, and some of its pages work in a browser",
            complete_site.published,
            (*BOOK, "locale"),
            needs=("complete-site",),
            tools="published",
            has_tests=True,
        ),
        long_check(
            "webkit",
            "the site works in Safari's engine, and its styles do not freeze a chapter",
            pages.webkit,
            (*BOOK, "locale"),
            needs=("complete-site",),
            tools="webkit",
            has_tests=True,
        ),
        long_check(
            "commands",
            "every command and mode of ./book runs as a process, or its programs compile",
            python_tests.commands,
            (*BOOK, "locale", "book"),
            needs=(LAST_BUILD,),
            # These checks use the commands' folders.
            after=("complete-site", "published", "webkit", "traces"),
            tools="commands",
            has_tests=True,
        ),
        long_check(
            "edited-pages",
            "the changed pages of build/site are built without a warning, and its links resolve",
            pages.edited_pages,
            BOOK,
            # The first check fills the symbol index, and the others use build/site.
            after=("coverage", "complete-site", "published", "webkit", "commands"),
            tools="site",
        ),
        long_check(
            "chinese",
            "the Chinese pages build, and their links, search and scenes work in Chromium",
            chinese.check,
            (*BOOK, "locale"),
            needs=("pages",),
        ),
        long_check(
            "firefox",
            "a scene and an exercise work in Firefox, and its styles do not freeze a chapter",
            pages.firefox,
            BOOK,
            needs=("pages",),  # which adds the compiler to the pages
            tools="firefox",
            has_tests=True,
        ),
        long_check(
            "paper",
            "a chapter's PDF and EPUB have correct page numbers, all hints and code, and no empty "
            "page",
            paper.check,
            BOOK,
            needs=("book",),
            after=("pages",),  # which rebuilds the pages that it reads
            tools="deep",
        ),
    ]
