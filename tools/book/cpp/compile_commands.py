"""Writes compile_commands.json, from which clangd and other editors learn the compiler's flags."""

import json
from contextlib import suppress
from pathlib import Path

from weave.files import write_if_changed

FILE = "compile_commands.json"
COMPILER = ["c++", "-std=c++23", "-Wall", "-Wextra"]


def write(folder: Path, flags: dict[str, list[str]]) -> None:
    """`flags` has the additional flags of each source file, by the file's path in `folder`."""
    commands = [
        {
            "directory": str(folder),
            "file": str(folder / path),
            "arguments": [*COMPILER, *more, "-c", path],
        }
        for path, more in flags.items()
    ]
    write_if_changed(folder / FILE, json.dumps(commands, indent=1) + "\n")


def write_for_tree(tree: Path) -> None:
    """Describes a tree of `./book stage` or `./book own`, unless the reader has put another tool's
    file there. CMake's file would not serve, because it lists the files of a unity build."""
    tree = tree.resolve()
    files = (file for top in ("code", "diagrams") for file in (tree / top).rglob("*.[ch]pp"))
    paths = sorted(file.relative_to(tree).as_posix() for file in files)
    with suppress(OSError):  # a read-only tree can still be checked
        if not _is_foreign(tree / FILE):
            write(tree, {path: _flags(tree, path) for path in paths})


def _flags(tree: Path, path: str) -> list[str]:
    """Returns those flags of the CMakeLists.txt files that are needed to parse a file."""
    folders = ["code/explore/machine", "code"] if path.startswith("code/explore/") else ["code"]
    flags = [f"-I{tree / each}" for each in folders]
    flags += ["-DRAFT_CHECK_INVARIANTS=true", '-DBOOK_ROOT="."']
    headers = ["code/yours.hpp"] + (["code/base/printers_test.hpp"] if "_test." in path else [])
    for header in headers:
        if header != path and (tree / header).is_file():
            flags += ["-include", str(tree / header)]
    return flags


def _is_foreign(file: Path) -> bool:
    if file.is_symlink():
        return True
    try:
        commands = json.loads(file.read_bytes())
        return any(one.get("arguments", [])[: len(COMPILER)] != COMPILER for one in commands)
    except FileNotFoundError, ValueError, TypeError, AttributeError:
        return False
