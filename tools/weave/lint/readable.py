"""Rules that keep prose readable: standard terms, explained excerpts and links into etcd.

docs/contributing/voice.rst gives the reasons. The rules apply to every chapter, to its exercises,
and (the word list only) to DOCS. The module `comments` applies the word list to source files.
"""

import re
from collections.abc import Iterator
from pathlib import Path

from weave.cpp.symbols import Symbol
from weave.errors import WeaveError
from weave.etcd import links
from weave.pages import coverage, excerpts, exercise_files, rst
from weave.story import Chapter
from weave.trees.history import History

DOCS = ("README.md", "CONTRIBUTING.md", "index.rst", "docs/**/*.rst")
EXEMPT = (
    "docs/contributing/voice.rst",  # quotes the words as examples
    "docs/glossary.rst",  # keeps former headwords, so that links to them work
    "docs/reference/api/",  # generated from the comments in the code
)
MIN_TERMS = 5
MAX_TRIVIAL_LINES = 8  # a function of this size may go without an explanation
REPLACEMENTS = {
    r"whoever": "the caller, a client, any node that",
    r"(?:no|some|any|every)body": "no node, a thread, all members, a user",
    r"mend(?:s|ed|ing)?": "fix",
    r"anew": "again",
    r"under\s+way": "in flight, in progress",
    r"by\s+halves": "binary search",
    r"changes?\s+of\s+the\s+members": "membership change",
    r"forced\s+writes?": "fsync, durable write",
}
DISCOURAGED = re.compile(rf"(?<![\w-])(?:({')|('.join(REPLACEMENTS)}))(?![\w-])", re.IGNORECASE)
# Code, link targets, commands with their output, options that quote code, and arguments that are
# identifiers.
NOT_PROSE = re.compile(
    r"``.+?``|<[^<>\n]+>`|^( *)\.\. (?:run|code-block)::.*(?:\n(?:\1 +.*)?$)*"
    r"|^ *:(?:find|replace|dies|run|clue):.*|^\.\. (?:incident|rules)::.*"
    r"|^ *\.\. after::.*|^( *):fold-comments:.*(?:\n\2 +\S.*)*"
    r"|^(?:find|replace|fails_with|name) = (?:'''[\s\S]*?'''|.*)",
    re.MULTILINE,
)
EXCERPT = re.compile(rf"^( *)\.\. (?:{'|'.join(excerpts.VERBS)})::.*(?:\n\1 +\S.*)*", re.MULTILINE)
TERMS_OPTION = re.compile(r"^( *):terms:.*(?:\n\1 +\S.*)*", re.MULTILINE)


def check(history: History) -> Iterator[WeaveError]:
    for chapter in history.pages().values():
        yield from check_chapter(history, chapter)
    for pattern in DOCS:
        for path in sorted(history.root.glob(pattern)):
            if not path.relative_to(history.root).as_posix().startswith(EXEMPT):
                yield from dialect(path, history.root)


def check_chapter(history: History, chapter: Chapter) -> Iterator[WeaveError]:
    path = history.root / chapter.page
    folders = [file.parent for file in exercise_files.for_chapter(history.story, chapter)]
    texts = [f for name in ("brief.rst", "*.toml") for folder in folders for f in folder.glob(name)]
    for file in (path, *texts):
        yield from dialect(file, history.root)
    page, text = rst.read(path, history.root), path.read_text(encoding="utf-8")
    yield from missing_terms(page, text)
    yield from unnamed_excerpts(history, chapter, page)
    yield from links_without_lines(page)


def dialect(path: Path, root: Path) -> Iterator[WeaveError]:
    """Reports the words of REPLACEMENTS in a page's prose."""
    text = NOT_PROSE.sub(lambda code: "\n" * code[0].count("\n"), path.read_text(encoding="utf-8"))
    return discouraged_words(path.relative_to(root).as_posix(), text)


def discouraged_words(file: str, prose: str) -> Iterator[WeaveError]:
    for word in DISCOURAGED.finditer(prose):
        better = next(term for term, group in zip(REPLACEMENTS.values(), word.groups()) if group)
        line = prose.count("\n", 0, word.start()) + 1
        problem = f"“{' '.join(word[0].split())}” is not the term that readers expect"
        yield WeaveError(file, line, problem, f"write: {better}")


def _lines_of(page: rst.Page, name: str) -> set[int]:
    """Returns the lines that belong to a directive with this name."""
    return {n for d in page.directives if d.name == name for n in range(d.line, d.end_line + 1)}


def missing_terms(page: rst.Page, text: str) -> Iterator[WeaveError]:
    """A chapter declares its key terms, and its text uses each of them."""
    hidden = _lines_of(page, "on-slide")
    text = "\n".join(line for at, line in enumerate(text.split("\n"), 1) if at not in hidden)
    body = " ".join(EXCERPT.sub("", TERMS_OPTION.sub("", text)).split())
    body = re.sub(r"[`*]", "", body)
    for opening in (d for d in page.directives if d.name == "chapter"):
        terms = [" ".join(t.split()) for t in opening.options.get("terms", "").split(",")]
        terms = [term for term in terms if term]
        if len(terms) < MIN_TERMS:
            remedy = f"list at least {MIN_TERMS} terms that readers search for in :terms:"
            yield WeaveError(opening.file, opening.line, "the chapter lacks key terms", remedy)
        for term in terms:
            if not re.search(rf"(?<!\w){re.escape(term)}", body, re.IGNORECASE):
                problem = f"the text never uses its key term “{term}”"
                yield WeaveError(opening.file, opening.line, problem, "define and use the term")


def unnamed_excerpts(history: History, chapter: Chapter, page: rst.Page) -> Iterator[WeaveError]:
    """The prose names every type and every longer function that an unfolded excerpt selects."""
    hidden, folds = _lines_of(page, "on-slide"), _lines_of(page, "fold")
    code = [literal.text for literal in page.literals if literal.line not in hidden]
    code += [role.text for role in page.roles if role.name == "sym" and role.line not in hidden]
    named = set(re.findall(r"\w+", " ".join(code)))
    for directive in page.directives:
        folded = "fold" in directive.options or directive.line in folds
        if directive.name not in ("newborn", "grow") or folded:
            continue
        excerpt = coverage.excerpt_of(history, directive, chapter)
        logic = [s for s in excerpt.symbols if _needs_explanation(s)]
        for name in dict.fromkeys(symbol.name.lstrip("~") for symbol in logic):
            if name.isidentifier() and name not in named:
                problem = f"the prose never names {name}, which this excerpt shows"
                remedy = f"explain ``{name}``, or fold the excerpt if it is routine code"
                yield WeaveError(directive.file, directive.line, problem, remedy)


def _needs_explanation(symbol: Symbol) -> bool:
    if symbol.kind == "function":
        return symbol.last_line - symbol.line >= MAX_TRIVIAL_LINES
    return symbol.kind in ("class", "struct")


def links_without_lines(page: rst.Page) -> Iterator[WeaveError]:
    """A link that names a function of etcd leads to the function's line."""
    for role in page.roles:
        if role.name == "etcd" and role.target.endswith(".go"):
            names = [name for name in links.names(role.title) if not name.endswith(".go")]
            if names:
                problem = f"the link to {names[0]} has no line"
                yield WeaveError(role.file, role.line, problem, f"write <{role.target}#L10>")
