"""Every line is shown: what a chapter changes, less what its page displays, is nothing."""

from __future__ import annotations

import re
from dataclasses import dataclass, field
from functools import lru_cache
from itertools import groupby

from weave.cpp.symbols import Symbol, SymbolIndex
from weave.errors import WeaveError
from weave.pages import breaks, excerpts, rst, supporting
from weave.story import PROOFS, Chapter, Stage
from weave.trees.diff import ELIDED, REMOVED, Row
from weave.trees.history import History

Line = tuple[str, int]  # ("new" or "old", number)
FOLDS = ("fold", "background")


def exempt(file: str) -> bool:
    """Tests, their data, benches and scenes need not be shown line by line."""
    return (
        not file.startswith("code/")
        or file.startswith(("code/bench/", "code/sim/", "code/explore/"))
        or "/testdata/" in file
        or "/oracle/" in file
        or file.endswith((*PROOFS, "CMakeLists.txt", ".cmake"))
    )


def excerpt_of(
    history: History, directive: rst.Directive, chapter: Chapter | None
) -> excerpts.Excerpt:
    """The excerpt of a directive on a page, refusals told at the directive's place."""
    try:
        stage = stage_of(history, directive.options.get("stage", ""), chapter)
        return excerpts.build(
            history,
            directive.name,
            directive.argument,
            stage,
            without=directive.options.get("without", ""),
            fold=directive.options.get("fold"),
            caption=directive.options.get("caption", ""),
            fold_comments=directive.options.get("fold-comments", ""),
            only=directive.options.get("only", ""),
            omit=directive.options.get("omit", ""),
        )
    except WeaveError as error:
        raise error.at(directive.file, directive.line) from None


def break_of(history: History, directive: rst.Directive, chapter: Chapter | None) -> breaks.Break:
    """What a `break-it` breaks, refusals told at the directive's place."""
    options = directive.options
    try:
        return breaks.build(
            history,
            directive.argument,
            options.get("find", ""),
            options.get("replace", ""),
            options.get("dies", ""),
            stage_of(history, options.get("stage", ""), chapter),
        )
    except WeaveError as error:
        raise error.at(directive.file, directive.line) from None


def stage_of(history: History, name: str, chapter: Chapter | None) -> Stage:
    """The stage a directive means: its option, else the last of the chapter, else the last."""
    if name or chapter is None:
        return history.story.stage(name)
    stages = history.stages_of(chapter)
    if not stages:
        raise WeaveError(
            "", None, f"the chapter {chapter.slug} has no stage", "add a [[part.chapter.stage]]"
        )
    return stages[-1]


@dataclass
class Shown:
    """The code that one page accounts for, and the errors in its excerpts and tables."""

    lines: dict[tuple[str, str], set[Line]] = field(default_factory=dict)  # by stage and file
    listed: set[str] = field(default_factory=set)  # the files of its `supporting` tables
    errors: list[WeaveError] = field(default_factory=list)

    def has(self, stage: Stage, file: str, row: Row) -> bool:
        return file in self.listed or _line(row) in self.lines.get((stage.name, file), ())


def _line(row: Row) -> Line:
    return ("old", row.old or 0) if row.kind == REMOVED else ("new", row.new or 0)


@lru_cache(maxsize=64)  # each of the chapters that share a stage asks for the pages of the others
def shown_by(history: History, chapter: Chapter) -> Shown:
    shown, path = Shown(), history.root / chapter.page
    for directive in rst.read(path, history.root).directives if path.exists() else ():
        try:
            if directive.name == "supporting":
                rows = supporting.rows(directive.content, history, history.stages_of(chapter))
                shown.listed.update(file for row in rows for file in row.files)
            elif directive.name in excerpts.VERBS:
                excerpt = excerpt_of(history, directive, chapter)
                key = (excerpt.stage.name, excerpt.file)
                shown.lines.setdefault(key, set()).update(excerpt.displayed())
        except WeaveError as error:
            shown.errors.append(error.at(directive.file, directive.line))
    return shown


def changes(history: History, chapter: Chapter | None, stage: Stage) -> dict[str, list[Row]]:
    """The changed lines of code/ that belong to a chapter, by file: all that the stage changes or,
    if several chapters build the stage, those that this chapter's page shows or lists."""
    found = {
        file: [row for row in history.diff(stage, file) if row.changed]
        for file in history.changed_files(stage)
        if file.startswith("code/")
    }
    if chapter is None or len(history.story.chapters_of(stage)) == 1:
        return found
    shown = shown_by(history, chapter)
    own = {file: [row for row in found[file] if shown.has(stage, file, row)] for file in found}
    return {file: rows for file, rows in own.items() if rows}


def chapters_showing(history: History, stage: Stage, file: str) -> list[Chapter]:
    """The chapters whose pages have a stage's changes to a file; its owner if no page has them."""
    chapters = history.story.chapters_of(stage)
    if len(chapters) == 1:
        return chapters
    rows = [row for row in history.diff(stage, file) if row.changed]
    showing = [c for c in chapters if any(shown_by(history, c).has(stage, file, r) for r in rows)]
    return showing or [history.story.chapter(stage.chapter)]


def recalled_from(history: History, excerpt: excerpts.Excerpt, here: Chapter) -> int | None:
    """Returns the number of the last chapter before `here` that wrote lines of a `recall`.

    Exempt code has no such chapter, because a page uses `recall` to show it for the first time.
    """
    file, lines = excerpt.file, {row.new for row in excerpt.rows if row.kind != ELIDED}
    stage = None if exempt(file) else excerpt.stage
    while stage and lines:
        stage = history.since(stage, file)
        rows = [row for row in history.diff(stage, file) if row.new in lines]
        written = [row for row in rows if row.changed]
        chapters = history.story.chapters_of(stage)
        for chapter in (c for c in reversed(chapters) if written and c.number < here.number):
            if len(chapters) == 1 or any(
                shown_by(history, chapter).has(stage, file, row) for row in written
            ):
                return chapter.number
        lines = {row.old for row in rows if row.old and row.text.strip(" {};")}
        stage = history.previous(stage)
    return None


def is_unfolded(directive: rst.Directive, page: list[rst.Directive]) -> bool:
    """Whether a reader sees the content of `directive` without opening a fold of the page."""
    folds = (one for one in page if one.name in FOLDS)
    return "fold" not in directive.options and not any(
        one.line <= directive.line <= one.end_line for one in folds
    )


def shows_open(history: History, chapter: Chapter, excerpt: excerpts.Excerpt) -> bool:
    """Whether the chapter has an unfolded listing of each symbol of the excerpt, or of its file."""
    page = rst.read(history.root / chapter.page, history.root).directives
    names = {
        re.split(r"[(@#]", name)[0]
        for one in page
        if one.name in excerpts.VERBS and is_unfolded(one, page)
        if not {"omit", "only"} & one.options.keys()
        for name in excerpts.split(one.argument)
    }
    # The listing of a class includes the members that its header defines.
    end = "::" if excerpt.file.endswith(".hpp") else "::$"
    return excerpt.file in names or all(
        any(f"::{name}{end}" in f"::{scope}::$" for name in names)
        for scope in excerpt.scopes or [""]
    )


def check(chapter: Chapter, history: History) -> list[WeaveError]:
    """What is wrong with a chapter's excerpts and :sym: roles, and which lines of its stages are
    on none of the pages that build them."""
    path = history.root / chapter.page
    if not path.exists():
        return [WeaveError(chapter.page, None, "the page is not written", "write the chapter")]
    page = rst.read(path, history.root)
    errors = list(shown_by(history, chapter).errors)
    for directive in page.directives:
        if directive.name == "break-it":
            try:
                break_of(history, directive, chapter)
            except WeaveError as error:
                errors.append(error)
    errors += _unknown_symbols(page.roles, chapter, history)
    for stage in history.stages_of(chapter):
        for file in history.changed_files(stage):
            if not exempt(file):
                errors += _uncovered(history, stage, file)
    return errors


def _uncovered(history: History, stage: Stage, file: str) -> list[WeaveError]:
    chapters = history.story.chapters_of(stage)
    pages = [shown_by(history, chapter) for chapter in chapters]
    missing = [
        _line(row)
        for row in history.diff(stage, file)
        if row.changed and not any(page.has(stage, file, row) for page in pages)
    ]
    errors = []
    for side, lines in groupby(missing, key=lambda line: line[0]):
        for first, last in _runs([n for _, n in lines]):
            where = f"{first}-{last}" if last > first else str(first)
            at = stage if side == "new" else history.previous(stage)
            what = "not shown" if side == "new" else "removed, but the removal is not shown"
            errors.append(
                WeaveError(
                    f"{file}:{where} ({at})",
                    None,
                    f"{what} in {' or '.join(chapter.page for chapter in chapters)}",
                    _mend(history, at, file, first, last, side, stage),
                )
            )
    return errors


def _runs(numbers: list[int]) -> list[tuple[int, int]]:
    runs: list[tuple[int, int]] = []
    for number in numbers:
        if runs and number <= runs[-1][1] + 2:
            runs[-1] = (runs[-1][0], number)
        else:
            runs.append((number, number))
    return runs


def _mend(
    history: History, at: Stage | None, file: str, first: int, last: int, side: str, stage: Stage
) -> str:
    """The directive that would show these lines."""
    inside = [s for s in history.index(at).of_file(file) if s.first_line <= first <= s.last_line]
    stop = (
        ""
        if stage is history.stages_of(history.story.chapter(stage.chapter))[-1]
        else (f" with :stage: {stage}")
    )
    if side == "old" and not history.alive(stage, file):
        return f"add `.. retire:: {file}`{stop}"
    if not inside:
        if history.alive(history.previous(stage), file):
            return f"add `.. grow:: {file}#frame`{stop}"
        lines = len(history.text(stage, file).splitlines())
        whole = (first, last) == (1, lines) and lines <= excerpts.LIMIT
        return f"add `.. newborn:: {file}{'' if whole else '#frame'}`{stop}"
    symbol = next((s for s in inside if s.last_line >= last), inside[0])
    known = [
        history.index(history.previous(stage)).knows(symbol.qualified),
        history.index(stage).knows(symbol.qualified),
    ]
    verb = "grow" if all(known) else "newborn" if known[1] else "retire"
    spec = _spec(history.index(at), symbol)
    return f"add `.. {verb}:: {spec}`{stop}"


def _spec(index: SymbolIndex, symbol: Symbol) -> str:
    """The shortest name that a directive can use for this symbol."""
    name = symbol.qualified
    for spec in (name, f"{name}(*)", f"{name}@{symbol.file}"):
        try:
            if symbol in index.find_all(spec):
                return spec
        except WeaveError:
            pass
    return f"{name}(*)@{symbol.file}"


def _unknown_symbols(roles: list[rst.Role], chapter: Chapter, history: History) -> list[WeaveError]:
    stages = history.stages_of(chapter)
    errors = []
    for role in roles:
        if role.name == "sym" and stages:
            try:
                require_symbol(history, role.target, stages)
            except WeaveError as error:
                errors.append(error.at(role.file, role.line))
    return errors


def require_symbol(history: History, name: str, stages: list[Stage]) -> Stage:
    """The latest of these stages that knows the symbol; a naive stop's symbols count too."""
    for stage in reversed(stages):
        if history.index(stage).knows(name.removesuffix("()")):
            return stage
    raise history.index(stages[-1]).unknown(name.removesuffix("()"))


def check_pages(history: History, slugs: list[str] | None = None) -> list[WeaveError]:
    chapters = [history.story.chapter(slug) for slug in slugs or []]
    chapters = chapters or list(history.pages().values())
    errors = (error for chapter in chapters for error in check(chapter, history))
    return list({str(error): error for error in errors}.values())  # siblings report the same lines
