"""The subfolders of the two large modules: their dependency order and their size."""

from collections.abc import Iterator
from pathlib import Path

from weave.cpp import lexer
from weave.errors import WeaveError
from weave.lint.rooms import INCLUDE
from weave.story import PROOFS

TOP_LEVEL = "."
# A production file may include only its own folder and the folders before it.
ORDER = {
    "server": "membership storage version recovery driver metrics . oracle examples testing",
    "etcdserver": "encoding tokens rpc access peers services gateway monitoring restore convert . "
    "testing",
}
MAX_FILES = 50


def _folder(path: str) -> str:
    """Returns the subfolder of a path such as "server/driver/reads.hpp"."""
    parts = path.split("/")
    return parts[1] if len(parts) > 2 else TOP_LEVEL


def check(file: str, text: str) -> Iterator[WeaveError]:
    """Reports a file in an unknown subfolder, and each include of a later subfolder."""
    path = file.removeprefix("code/")
    module = path.split("/")[0]
    if module not in ORDER:
        return
    order = ORDER[module].split()
    remedy = f"the order of its folders is: {ORDER[module]}"
    if _folder(path) not in order:
        yield WeaveError(file, None, f"{_folder(path)} is not a folder of {module}", remedy)
        return
    if file.endswith(PROOFS):
        return
    later = order[order.index(_folder(path)) + 1 :]
    for number, line in enumerate(lexer.blank(text, literals=False), 1):
        found = INCLUDE.match(line)
        if found and found[2].startswith(f"{module}/") and _folder(found[2]) in later:
            problem = f"{found[2]} is in a later folder of {module}"
            yield WeaveError(file, number, problem, f"{remedy}; move the shared code down")


def sizes(root: Path) -> Iterator[WeaveError]:
    """Reports each folder of the two modules that has too many files."""
    for module, order in ORDER.items():
        for name in order.split():
            folder = Path("code", module, name)
            count = len(list((root / folder).glob("*.?pp")))
            if count > MAX_FILES:
                problem = f"has {count} files; at most {MAX_FILES}"
                yield WeaveError(folder.as_posix(), None, problem, "move a subject to a new folder")
