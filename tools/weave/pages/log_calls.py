"""Finds the log calls that an excerpt shows behind a marker."""

import re
from collections.abc import Collection, Iterable, Iterator

from weave.cpp import lexer
from weave.trees.diff import Row

# A call that has its lines to itself, so that no `if` or `return` is hidden with it.
CALL = re.compile(
    r"^ +(?:(?:info|debug)\(|[\w.]*\blog(?:ger)?_?\(\s*(?:raft::)?Level::)[^;{}]*\); *$",
    re.MULTILINE,
)
CANDIDATE = re.compile(r"info\(|debug\(|Level::")


def select(rows: list[Row], quotations: Iterable[str], needed: Collection[Row]) -> list[list[Row]]:
    """Returns the rows of each log call to hide.

    A call stays visible if it has a `needed` row, if a quotation has three consecutive words of its
    message, or if the excerpt changes nothing but log calls.
    """
    calls = list(_calls(rows))
    changed = {row for row in rows if row.changed}
    if not calls or changed and not changed.difference(*calls):
        return []
    quoted = _phrases(quotations)
    return [
        call
        for call in calls
        if set(call).isdisjoint(needed)
        and quoted.isdisjoint(_phrases(text for row in call for text in row.text.split('"')[1::2]))
    ]


def _calls(rows: list[Row]) -> Iterator[list[Row]]:
    text = "\n".join(row.text for row in rows)
    code = "\n".join(lexer.blank(text)) if CANDIDATE.search(text) else ""
    for found in CALL.finditer(code):
        call = rows[code.count("\n", 0, found.start()) : code.count("\n", 0, found.end()) + 1]
        if len({row.kind for row in call}) == 1:
            yield call


def _phrases(texts: Iterable[str]) -> set[tuple[str, str, str]]:
    split = (re.findall(r"\w+", text) for text in texts)
    return {phrase for words in split for phrase in zip(words, words[1:], words[2:])}
