"""Applies the word list of `readable` to the comments and docstrings of source files.

The files that are listed in OLD_FILES were written before the word list, and are skipped.
"""

import re
from collections.abc import Iterator
from pathlib import Path

from weave.errors import WeaveError
from weave.lint import readable

OLD_FILES = "tools/weave/lint/old_files.txt"
FOLDERS = ("code", "diagrams", "docs", "examples", "exercises", "tools")
VENDORED = "tools/site/static/vendor/"

# Each pattern matches the comments of one language, and also its literals, so that a comment
# marker inside a literal is skipped. Only a comment or docstring sets the group `prose`.
STRING = r'"(?:[^"\\\n]|\\.)*+"' + r"|'(?:[^'\\\n]|\\.)*+'"
LONG_STRING = r'"""(?:[^\\]|\\.)*?"""' + r"|'''(?:[^\\]|\\.)*?'''"
SLASH_COMMENT = r"(?P<prose>//[^\n]*|/\*.*?\*/)"
CPP = re.compile(rf"""{SLASH_COMMENT}|R"(?P<tag>\w*)\(.*?\)(?P=tag)"|(?<=\d)'|{STRING}""", re.S)
JAVASCRIPT = re.compile(
    rf"{SLASH_COMMENT}|{STRING}|`(?:[^`\\]|\\.)*+`"
    r"|/(?<=[\s(\[!]/)(?! )(?:\\.|\[[^\]\n]*\]|[^/\n])++/",  # a regular expression
    re.S,
)
# A long string that starts a line is a docstring, unless it is an element in brackets.
PYTHON = re.compile(
    rf"(?P<prose>#[^\n]*|^ *r?(?:{LONG_STRING}))|[(\[,]\n *(?:{LONG_STRING})"
    rf"|{LONG_STRING}|{STRING}",
    re.S | re.M,
)
CMAKE = re.compile(r'(?P<prose>#[^\n]*)|"(?:[^"\\]|\\.)*+"', re.S)
LANGUAGES = {
    **dict.fromkeys((".cpp", ".hpp"), CPP),
    **dict.fromkeys((".js", ".mjs", ".cjs"), JAVASCRIPT),
    **dict.fromkeys((".cmake", "CMakeLists.txt"), CMAKE),
    ".py": PYTHON,
}
# Quoted identifiers, and the comment markers that could separate the words of a phrase.
NOT_PROSE = re.compile(r"`+[^`\n]+`+|^[ /#*]+", re.M)


def check(root: Path) -> Iterator[WeaveError]:
    skipped = old_files(root)
    paths = [*root.glob("*"), *(path for folder in FOLDERS for path in (root / folder).rglob("*"))]
    for file in sorted(path.relative_to(root).as_posix() for path in paths):
        token = next((token for end, token in LANGUAGES.items() if file.endswith(end)), None)
        if token and file not in skipped and not file.startswith(VENDORED):
            text = (root / file).read_text(encoding="utf-8")
            yield from readable.discouraged_words(file, _prose(text, token))


def old_files(root: Path) -> set[str]:
    path = root / OLD_FILES
    lines = path.read_text(encoding="utf-8").splitlines() if path.exists() else []
    return {line for line in lines if not line.startswith("#")}


def _prose(text: str, token: re.Pattern[str]) -> str:
    """Returns only the comments and docstrings, each on the same lines as in `text`."""
    parts, end = [], 0
    for found in token.finditer(text):
        if found["prose"]:
            parts += ["\n" * text.count("\n", end, found.start()), found["prose"]]
            end = found.end()
    return NOT_PROSE.sub(" ", "".join(parts))
