"""Compares texts without their white space, because a reader's editor may reformat every file."""

import re
from collections.abc import Callable
from difflib import SequenceMatcher

TEXT = re.compile(r'("(?:[^"\\\n]|\\.)*")|\s+')  # a string literal keeps its spaces
COMMENT = re.compile(r"\s*///?(?=\s|$)")


def equal_ignoring_whitespace(one: str, other: str) -> bool:
    return one == other or _without_white_space(one) == _without_white_space(other)


def squeezed(text: str) -> str:
    """Removes what an editor changes when it reformats code or wraps comments."""
    return "".join(text.split()).replace("/", "")


def restore_formatting(before: str, yours: str) -> str:
    """Returns `yours` with the formatting of `before` wherever only white space differs."""
    if equal_ignoring_whitespace(yours, before):
        return before
    your_lines, old = yours.splitlines(keepends=True), before.splitlines(keepends=True)
    # Lines that hold only a brace differ only in their indentation, so compare lines with their
    # white space unless most lines were reformatted.
    flat = {_without_white_space(line) for line in old}
    unchanged = sum(line in old for line in your_lines if line.strip())
    reformatted = (
        sum(_without_white_space(line) in flat for line in your_lines if line.strip()) - unchanged
    )
    key: Callable[[str], str] = str
    if reformatted > unchanged:
        key = _without_white_space
    parts = SequenceMatcher(None, [*map(key, your_lines)], [*map(key, old)], autojunk=False)
    out: list[str] = []
    for _, begin, end, old_begin, old_end in parts.get_opcodes():
        part, old_part = your_lines[begin:end], old[old_begin:old_end]
        out += old_part if equal_ignoring_whitespace("".join(part), "".join(old_part)) else part
    return "".join(out)


def _without_white_space(text: str) -> str:
    """Removes white space. Consecutive comment lines count as one comment, and the line break
    between a comment and code is kept."""
    out, in_comment = [], False
    for line in text.splitlines():
        comment_start = COMMENT.match(line)
        if comment_start and in_comment:
            line = line[comment_start.end() :]
        elif in_comment and line.strip():
            out.append("\n")
        in_comment = bool(comment_start) or (in_comment and not line.strip())
        out.append(TEXT.sub(lambda found: found[1] or "", line))
    return "".join(out)
