"""Writes the grader's feedback as a Moodle comment, and recognizes it in a later worksheet.

The comment ends with an invisible checksum, which reveals a teacher's edits inside the feedback.
"""

from __future__ import annotations

import re
import zlib
from html import escape, unescape

from book.exercises.grades import Grade, plain

# The checksum is optional, because releases before 1.3.0 wrote none.
GENERATED = re.compile(r"<pre>([^<\n]+: [\d.]+ of [\d.]+\s[^<]*)(?:<!-- (\w{8}) -->)?</pre>")


def generate(grades: list[Grade]) -> str:
    text = "\n".join(f"{g.name}: {g.score} of {plain(g.max_points)}\n{g.output}\n" for g in grades)
    return f"<pre>{escape(text, quote=False)}<!-- {_checksum(text)} --></pre>"


def is_by_teacher(comment: str) -> bool:
    """Returns whether a comment contains anything that the grader did not write."""
    if found := GENERATED.fullmatch(comment):
        return found[2] not in (None, _checksum(unescape(found[1])))
    return bool(comment)


def _checksum(text: str) -> str:
    """Ignores white space, because spreadsheets change line endings."""
    return f"{zlib.crc32(''.join(text.split()).encode(errors='replace')):08x}"
