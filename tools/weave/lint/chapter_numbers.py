"""Rejects hard-coded chapter numbers, which become wrong when a chapter is inserted.

The numbers follow from the order in story.toml. Pages, briefs and hints use the role `:chapter:`
instead, and all other files name the topic.
"""

import re
from collections.abc import Iterator
from pathlib import Path

from weave.errors import WeaveError
from weave.files import GENERATED
from weave.story import Story
from weave.trees.history import History

SEARCHED = (
    "chapters",
    "code",
    "diagrams",
    "examples",
    "docs",
    "exercises",
    "tools",
    "conf.py",
    "index.rst",
    "README.md",
    "CONTRIBUTING.md",
)
TEXT = (
    ".cmake",
    ".cpp",
    ".css",
    ".dot",
    ".go",
    ".hpp",
    ".html",
    ".js",
    ".json",
    ".md",
    ".mjs",
    ".py",
    ".rst",
    ".svg",
    ".toml",
    ".txt",
)
WITH_ROLES = (".rst", ".toml")
# The number may be on the next line, after a comment marker.
HARD_CODED = re.compile(
    r"\b[Cc]hapters?(?:[^\S\n]+|[^\S\n]*\n[^\S\n]*(?:(?://+|#+|\*)[^\S\n]*)?)"
    r"(?P<number>\d+)\b"
)


def check(history: History) -> Iterator[WeaveError]:
    for entry in SEARCHED:
        path = history.root / entry
        for file in [path] if path.is_file() else sorted(path.rglob("*")):
            name = file.relative_to(history.root).as_posix()
            if file.suffix in TEXT and file.is_file() and not name.startswith(GENERATED + "/"):
                yield from check_text(name, file.read_text(encoding="utf-8"), history.story)


def check_text(file: str, text: str, story: Story) -> Iterator[WeaveError]:
    for found in HARD_CODED.finditer(text):
        phrase = " ".join(part for part in found[0].split() if part.isalnum())
        yield WeaveError(
            file,
            text.count("\n", 0, found.start()) + 1,
            f"{phrase} is a hard-coded number",
            _remedy(file, int(found["number"]), story),
        )


def _remedy(file: str, number: int, story: Story) -> str:
    slugs = [c.slug for c in story.chapters if c.number == number]
    if Path(file).suffix in WITH_ROLES:
        return f"write :chapter:`{slugs[0] if slugs else 'slug'}`"
    return "name the subject instead" + (f", {slugs[0]}" if slugs else "")
