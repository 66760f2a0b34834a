"""The IDs that exercises had in earlier releases. Readers' notes, links and folders still use
them."""

import re
import tomllib
from functools import cache
from pathlib import Path

from book.common.paths import EXERCISES

FILE = EXERCISES / "replaced.toml"
NUMBERED = re.compile(r"^\d\d-(?:the-)?")  # 05-the-front-door/one-answer


@cache
def replaced() -> dict[str, str]:
    """Returns the ID of the successor of each exercise that was removed."""
    return tomllib.loads(FILE.read_text(encoding="utf-8"))


def renamed(name: str) -> str:
    """Removes the chapter number from an old ID. Any other name is returned unchanged."""
    return NUMBERED.sub("", name)


def successor(name: str) -> str:
    """Returns the ID of the exercise that replaced `name`, or an empty string. `name` may lack its
    chapter."""
    old = renamed(name)
    return next((new for each, new in replaced().items() if old in (each, each.split("/")[1])), "")


def old_folders(practice: Path, new: str) -> list[Path]:
    """Returns the reader's folders of the exercises that the exercise `new` has replaced."""
    folders = [practice / old for old, new_id in replaced().items() if new_id == new]
    return [folder for folder in folders if folder.exists()]
