"""Checks that the files, invariants, tests and titles that the book refers to exist and agree."""

import re
from collections.abc import Iterator

from weave.errors import WeaveError, did_you_mean
from weave.pages import excerpts, rst
from weave.story import STORY, Story
from weave.trees.emit import SOURCES
from weave.trees.history import History

TEST_NAME = re.compile(r"[A-Z]\w+\.[A-Z]\w+")


def check_born_lists(story: Story) -> Iterator[WeaveError]:
    """Checks that the `born` lists of story.toml name exactly the source files on disk."""
    for file in story.births:
        if not (story.root / file).is_file():
            yield WeaveError(
                STORY,
                story.line_of(f'"{file}"'),
                f"{file} does not exist",
                "write the file, or take it out of the list",
            )
    for folder in ("code", "diagrams/scenes", "diagrams/figures"):
        for path in sorted((story.root / folder).rglob("*")):
            file = path.relative_to(story.root).as_posix()
            wanted = path.suffix in SOURCES or folder != "code" and path.suffix == ".txt"
            golden = path.suffix == ".txt"
            if path.is_file() and wanted and not golden and file not in story.births:
                yield WeaveError(
                    file,
                    None,
                    "is not introduced by any stage",
                    f"add it to `born` of its stage in {STORY}",
                )


def invariants(history: History) -> list[WeaveError]:
    """Checks that each invariant is stated once on a page, and is named by a test."""
    pages = history.pages()
    if not pages:
        return []
    stated: dict[str, tuple[str, int]] = {}
    errors = []
    for path in pages:
        for d in rst.read(path, history.root).directives:
            if d.name == "invariant":
                if d.argument in stated:
                    errors.append(
                        WeaveError(
                            d.file,
                            d.line,
                            f"{d.argument} is stated twice",
                            "give it the next number",
                        )
                    )
                stated[d.argument] = (d.file, d.line)
    written = {c.slug for c in pages.values()}
    named: set[str] = set()
    for stage in history.story.stages:
        for test in history.tests(stage):
            named |= set(test.invariants)
            for name in test.invariants:
                added = next(
                    (s for s in history.story.stages if name.startswith(f"INV-{s.name}-")), None
                )
                if name not in stated and (added is None or added.chapter in written):
                    line = history.origins(stage, test.file)[test.line - 1]
                    errors.append(
                        WeaveError(
                            test.file,
                            line,
                            f"{test.name} names {name}, which no page states",
                            "state it with `.. invariant::`, or correct the name",
                        )
                    )
                    stated[name] = (test.file, line)
                    named.add(name)
    return errors + [
        WeaveError(
            *location,
            f"no test names {name}",
            f"write `// {name}` right above the TEST that proves it",
        )
        for name, location in stated.items()
        if name not in named
    ]


def tests(history: History) -> list[WeaveError]:
    """Checks that every test that a page names exists at some stage."""
    known = {test.name for stage in history.story.stages for test in history.tests(stage)}
    pages = list(history.pages()) + sorted((history.root / "docs/reference").glob("*.rst"))
    errors = []
    for path in pages:
        file = path.relative_to(history.root).as_posix()
        errors += [
            WeaveError(
                file,
                literal.line,
                f"there is no test {literal.text}",
                did_you_mean(literal.text, known) or "name one that exists",
            )
            for literal in rst.read(path, history.root).literals
            if TEST_NAME.fullmatch(literal.text) and literal.text not in {*known, "Suite.Name"}
        ]
    return errors


def pasted(history: History) -> Iterator[WeaveError]:
    """Checks that no excerpt directive has pasted code as its content."""
    for path in history.pages():
        for d in rst.read(path, history.root).directives:
            if d.name in excerpts.VERBS and any(
                line and not line.startswith((" ", ".. after::")) for line in d.content
            ):
                yield WeaveError(
                    d.file,
                    d.content_line,
                    f"{d.name} takes no content except `after` directives",
                    "the excerpt comes from the code; indent prose below `.. after:: CODE`",
                )


def headings(history: History) -> Iterator[WeaveError]:
    """Checks that each page's heading equals the chapter's title in story.toml."""
    for path, chapter in history.pages().items():
        heading = path.read_text(encoding="utf-8").partition("\n")[0]
        if heading != chapter.title:
            yield WeaveError(
                chapter.page,
                1,
                f"the heading is “{heading}”, the chapter's title “{chapter.title}”",
                f"make them equal; the title is set in {STORY}",
            )
