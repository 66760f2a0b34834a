"""Checks that the operator's guide explains every message of the programs of Parts IV and V.

The messages are extracted from the last stage: from calls that exit the program, reject a request
or log a warning, and from the texts of error codes. The guide must quote each message as a literal,
with any placeholder for the parts that vary.
"""

import re
from collections.abc import Iterator
from fnmatch import fnmatch

from weave.cpp import lexer
from weave.errors import WeaveError
from weave.pages import rst
from weave.trees.history import History

PAGE = "docs/reference/messages.rst"
# The other pages of the guide, which explain the messages that belong to their topics.
OTHER_PAGES = tuple(
    f"docs/reference/{name}.rst" for name in ("operators", "maintenance", "backup", "recovery")
)
ERROR = r"case Errc::\w+:\s*return "
WARNING = r"logger_?\(\s*(?:raft::)?Level::(?:Warning|Failure),"
FAILURE = r"\b(?:fail|failPermanently|printAndExit)\("
RESPONSE = r"\btextResponse\(\s*\d+,|\.body = (?=\")"
# The files that contain messages, each with the pattern that precedes a message.
LOCATIONS = (
    ("code/raftdaemon/*.cpp", FAILURE),
    ("code/kv/*.cpp", FAILURE),
    ("code/programs/*.cpp", FAILURE),
    ("code/etcdserver/*.cpp", r"\bfail\("),
    ("code/raftdaemon/*.cpp", r"\blogger\(raft::Level::\w+,"),
    ("code/server/*.cpp", r"\blogger_?\(\s*raft::Level::\w+,"),
    ("code/raftnet/*.[ch]pp", RESPONSE),
    ("code/raftdaemon/*.[ch]pp", RESPONSE),
    ("code/kv/*.[ch]pp", RESPONSE),
    ("code/bolt/error.cpp", ERROR),
    ("code/wal/error.cpp", ERROR),
    ("code/snap/error.cpp", ERROR),
    ("code/rafthttp/error.cpp", ERROR),
    ("code/rafthttp/*.cpp", WARNING),
    ("code/raft/*.cpp", WARNING),
    ("code/node/*.cpp", WARNING),
)


def check(history: History) -> Iterator[WeaveError]:
    paths = [history.root / page for page in (PAGE, *OTHER_PAGES)]
    pages = [rst.read(path, history.root) for path in paths if path.exists()]
    if not pages:
        return
    literals = [literal.text for page in pages for literal in page.literals]
    for file, text in history.tree(history.story.stages[-1]).items():
        for message in extract(file, text):
            pattern = re.compile(".+".join(map(re.escape, message)))
            if not any(pattern.search(literal) for literal in literals):
                quoted = "…".join(message)
                yield WeaveError(file, None, f'"{quoted}" is not explained', f"add it to {PAGE}")


def extract(file: str, text: str) -> Iterator[list[str]]:
    """Yields each message of a file as the list of its constant parts."""
    if file.endswith(("_test.cpp", "_test.hpp")):
        return
    for pattern, before in LOCATIONS:
        if fnmatch(file, pattern):
            for call in re.finditer(before, text):
                if pieces := _pieces(text, call.end()):
                    yield pieces


def _pieces(text: str, at: int) -> list[str]:
    """Returns the string literals from `at` to the end of the argument, joining adjacent ones."""
    pieces: list[str] = []
    depth, joins = 0, False
    while at < len(text):
        token = lexer.TOKEN.match(text, at)
        if token and (token["string"] or token["raw"]):
            if not joins:
                pieces.append("")
            pieces[-1] += _unquote(token[0])
            joins = True
        elif not token and not text[at].isspace():
            joins = False
            depth += (text[at] in "([{") - (text[at] in ")]}")
            if depth < 0 or (depth == 0 and text[at] in ",;"):
                break
        at = token.end() if token else at + 1
    shown = (" ".join(piece.split()) for piece in pieces)
    return [piece for piece in shown if re.search(r"[a-zA-Z]", piece)]


def _unquote(literal: str) -> str:
    if literal.startswith("R"):
        return literal[literal.index("(") + 1 : literal.rindex(")")]
    return literal[1:-1].replace('\\"', '"').replace("\\n", " ")
