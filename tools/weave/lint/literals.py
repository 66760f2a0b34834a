"""Checks that the identifiers on pages exist in our code, in etcd or in other_names.txt.

A literal that looks like an identifier, such as ``hardState`` or ``kLooks``, is looked up in the
code, the tests and the file names. A word without an inner capital or an underscore is ignored,
because it may be ordinary English. The check `etcd-names` verifies etcd's test names, such as
``TestProposal``.
"""

import re
from collections.abc import Iterator
from functools import cache
from pathlib import Path

from weave.cpp import lexer
from weave.errors import WeaveError, did_you_mean
from weave.etcd import facts
from weave.pages import rst
from weave.story import Story
from weave.trees.history import History

OTHERS = "tools/weave/lint/other_names.txt"
WORD = re.compile(r"(?<![\w$*])[A-Za-z]\w*(?!\w*\*)")
ETCD_TEST = re.compile(r"Test[A-Z]")
LOOKS_LIKE_IDENTIFIER = re.compile(r"[a-z\d][A-Z]|_\w|\w_$")
# Pages may name the files of these folders.
SEARCHED = ("code", "diagrams", "examples", "exercises", "docs", "tools")
PAGES = (
    "index.rst",
    "chapters/*.rst",
    "exercises/*/*/brief.rst",
    "docs/*.rst",
    "docs/*/*.rst",
    "docs/teaching/exam/*.rst",
    "docs/teaching/incidents/*.rst",
)


def check(history: History) -> Iterator[WeaveError]:
    root = history.root
    verified = facts.recorded(root)
    unknown = [name for name in foreign_names(root, history.story) if str(name) not in verified]
    known = our_names(root, history.story) if unknown else set()
    for name in unknown:
        yield WeaveError(
            name.file,
            name.line,
            f"nothing in the code is called {name.words[1]}",
            did_you_mean(name.words[1], known, "check the spelling.")
            + f" For a name of etcd's, run {facts.REWRITE}; add any other name to {OTHERS}",
        )


def pages(root: Path) -> list[Path]:
    return [path for pattern in PAGES for path in sorted(root.glob(pattern))]


def foreign_names(root: Path, story: Story) -> Iterator[facts.Fact]:
    """The names on pages that are neither ours nor listed in OTHERS, and so must be etcd's."""
    known = our_names(root, story) | listed_names(root)
    for path in pages(root):
        page = rst.read(path, root)
        unparsed = [
            rst.Literal(text, number)
            for directive in page.directives
            if directive.name in ("etcd-walk", "supporting")
            for number, line in enumerate(directive.content, directive.content_line)
            for text in re.findall(r"``(.+?)``", line)
        ]
        for literal in (*page.literals, *unparsed):
            for name in names(literal.text):
                if name not in known:
                    file = path.relative_to(root).as_posix()
                    yield facts.Fact(("name", name), file, literal.line)


def names(text: str) -> list[str]:
    """Returns the words in a literal that look like identifiers."""
    return [
        word
        for word in WORD.findall(text)
        if LOOKS_LIKE_IDENTIFIER.search(word) and not ETCD_TEST.match(word)
    ]


def our_names(root: Path, story: Story) -> set[str]:
    """Returns the identifiers of all stages, and the names of all files and folders."""
    found = {stage.name for stage in story.stages}
    for folder in SEARCHED:
        for path in (root / folder).rglob("*"):
            if "__pycache__" not in path.parts:
                found |= set(WORD.findall(path.name)) | {path.stem.removesuffix("_main")}
                if path.suffix in (".cpp", ".hpp"):
                    found |= _in_code(path.read_text(encoding="utf-8"))
                elif path.name == "exercise.toml" or path.match("examples/*.toml"):
                    found |= set(WORD.findall(path.read_text(encoding="utf-8")))
    return found


@cache
def _in_code(text: str) -> frozenset[str]:
    return frozenset(WORD.findall("\n".join(lexer.blank(text, literals=False))))


def listed_names(root: Path) -> set[str]:
    """Returns the names that are listed in OTHERS, ignoring its `#` comments."""
    path = root / OTHERS
    if not path.exists():
        return set()
    lines = path.read_text(encoding="utf-8").splitlines()
    return {word for line in lines for word in line.partition("#")[0].split()}
