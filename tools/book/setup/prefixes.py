"""Finds the folders of the compilers and interpreters, which need not be below /usr.

A sandbox must show these folders. They never include a whole prefix, because a prefix such as
~/.local also has private files."""

import shutil
import sys
from functools import cache
from pathlib import Path

from book.setup import gcc

PYTHON = Path(sys.base_prefix).resolve()


def of_compilers() -> tuple[Path, ...]:
    return (*_of_gcc(), *_of_clang())


@cache
def _of_gcc() -> tuple[Path, ...]:
    folder = gcc.folder_of("libgcc.a")  # PREFIX/lib/gcc/TARGET/VERSION
    if not folder or len(folder.parents) < 4:
        return ()
    names = ("bin", "include", "lib", "lib64", "libexec", "wrappers", folder.parent.name)
    return _outside_usr(folder.parents[3], *names)


@cache
def _of_clang() -> tuple[Path, ...]:
    return _of_program("clang++-19", "bin", "lib", "wrappers")


def of_python() -> tuple[Path, ...]:
    return _outside_usr(PYTHON, "bin", "lib")


@cache
def of_cmake() -> tuple[Path, ...]:
    return _of_program("cmake", "bin", "lib", "share/cmake-*")


def of_node() -> tuple[Path, ...]:
    return _of_program("node", "bin", "lib", "wrappers")


def _of_program(name: str, *patterns: str) -> tuple[Path, ...]:
    program = shutil.which(name)
    return _outside_usr(Path(program).resolve().parents[1], *patterns) if program else ()


def _outside_usr(prefix: Path, *patterns: str) -> tuple[Path, ...]:
    if prefix.is_relative_to("/usr"):
        return ()
    return tuple(folder for pattern in patterns for folder in sorted(prefix.glob(pattern)))
