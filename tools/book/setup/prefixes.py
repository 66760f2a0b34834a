"""Finds the folders of the compilers and interpreters, which need not be below /usr.

A sandbox must show these folders. They never include a whole prefix, because a prefix such as
~/.local also has private files."""

from __future__ import annotations

import shutil
import sys
from functools import cache
from pathlib import Path

from book.common import process

PYTHON = Path(sys.base_prefix).resolve()


@cache
def of_gcc() -> tuple[Path, ...]:
    done = process.run(["g++", "-print-libgcc-file-name"], cwd="/", errors_too=False)
    library = Path(done.output.strip()).resolve()  # PREFIX/lib/gcc/TARGET/VERSION/libgcc.a
    if not done.ok or len(library.parents) < 5:
        return ()
    target, prefix = library.parents[1].name, library.parents[4]
    return _outside_usr(prefix, "bin", "include", "lib", "lib64", "libexec", target)


def of_python() -> tuple[Path, ...]:
    return _outside_usr(PYTHON, "bin", "lib")


@cache
def of_cmake() -> tuple[Path, ...]:
    if not (program := shutil.which("cmake")):
        return ()
    return _outside_usr(Path(program).resolve().parents[1], "bin", "lib", "share/cmake-*")


def _outside_usr(prefix: Path, *patterns: str) -> tuple[Path, ...]:
    if prefix.is_relative_to("/usr"):
        return ()
    return tuple(folder for pattern in patterns for folder in sorted(prefix.glob(pattern)))
