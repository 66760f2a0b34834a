"""The check `prose`: the line format of RST files, which keeps diffs of prose readable.

No line may be wider than 100 columns, and every sentence starts on a new line. Text that cannot be
wrapped may be wider: tables, literal blocks, commands, and a URL or inline markup that fills a
line. In a chapter, an excerpt must not directly follow a heading, because it needs an introduction.
"""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence
from pathlib import Path

from book.common.paths import ROOT

WIDTH = 100
# Directives whose content is no prose.
LITERAL = re.compile(r"^\s*\.\. (?:code-block|run|terminal|break-it|literalinclude|raw|math)::")
MARKUP = re.compile(r"^\s*(?:\.\. |:[\w-]+:)")  # a directive, a comment, a target, an option
HEADING = re.compile(r"([=^~-])\1{3,}$")
EXCERPT = re.compile(r"\.\. (?:newborn|grow|retire|recall)::")
TABLE = re.compile(r"^\s*(?:[|+]|=+ +=)")
BULLET = re.compile(r"^\s*(?:[*-] +)*(?:(?:\d+|#)[.)] +)?")
COMMAND = re.compile(r"^\s*\.\. run::")
INLINE = re.compile(r"``.+?``|`[^`]+`_{0,2}")
# The end of a sentence, what may close behind it, and the capital that begins the next one.
SENTENCE = re.compile(r"""[.?!]["'”’)\]*]*\s+["'“‘(\[*]*(?=[A-Z])""")
ABBREVIATION = re.compile(r"(?:\b(?:e\.g|i\.e|cf|vs|etc|resp|Fig|No|pp?|[A-Z])|§ ?\d*)\.$")


def lint(paths: Sequence[Path], _: bool = False) -> list[str]:
    return [f"{path}:{number}: {what}" for path in paths for number, what in _complaints(path)]


def _complaints(path: Path) -> Iterator[tuple[int, str]]:
    text = (ROOT / path).read_text(encoding="utf-8")
    yield from judge(text)
    if path.parent.name == "chapters":
        yield from unannounced(text)


def unannounced(text: str) -> Iterator[tuple[int, str]]:
    """Yields a line number and a message for each excerpt that directly follows a heading."""
    below = False
    for number, line in enumerate(text.splitlines(), 1):
        if below and EXCERPT.match(line):
            yield number, "an excerpt directly follows a heading; first say what the code does"
        if line.strip():
            below = bool(HEADING.match(line))


def judge(text: str) -> Iterator[tuple[int, str]]:
    """Yields a line number and a message for each violation of the line format."""
    for number, line in _prose(text):
        if len(line) > WIDTH and not _unbreakable(line):
            yield number, f"{len(line)} columns; {WIDTH} is the limit"
        if not MARKUP.match(line) and (begins := _second_sentence(line)):
            yield number, f"a sentence begins in the middle of a line: {begins}"


def _prose(text: str) -> Iterator[tuple[int, str]]:
    """The lines that are neither tables nor inside a literal block, numbered from 1."""
    literal: int | None = None  # the indent of what introduced a literal block
    for number, line in enumerate(text.splitlines(), 1):
        if not line.strip():
            continue
        indent = len(line) - len(line.lstrip())
        if literal is not None and indent > literal:
            continue
        literal = None
        if LITERAL.match(line) or (line.rstrip().endswith("::") and not MARKUP.match(line)):
            literal = indent
        if not TABLE.match(line):
            yield number, line


def _start(line: str) -> int:
    """Where a line's text begins, behind its bullets."""
    bullets = BULLET.match(line)
    return bullets.end() if bullets else 0


def _unbreakable(line: str) -> bool:
    start = _start(line)
    pieces = INLINE.sub(lambda found: "x" * len(found[0]), line).split()
    return bool(COMMAND.match(line)) or any(start + len(piece) > WIDTH for piece in pieces)


def _second_sentence(line: str) -> str:
    """How a sentence begins that is not the line's first, if there is one."""
    start = _start(line)
    plain = INLINE.sub(lambda found: "x" * len(found[0]), line)
    for end in SENTENCE.finditer(plain, start):
        if not ABBREVIATION.search(plain[start : end.start() + 1]):
            return line[end.end() :][:40]
    return ""
