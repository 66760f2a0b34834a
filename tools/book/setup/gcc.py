"""The flags with which every compiler uses the C++ library of the g++ on the PATH.

By itself, clang takes the headers of the distribution's GCC, and programs load its older library.
A handout's ./check uses this module too."""

from functools import cache
from pathlib import Path

from book.common import process

HEADERS_FLAG = "--gcc-install-dir="
RPATH_FLAG = "-Wl,-rpath,"
# The library turns its assertions on in every unoptimised build, which would make a planted bug end
# differently than in the page. A build that wants them defines _GLIBCXX_ASSERTIONS.
NO_ASSERTIONS = "-D_GLIBCXX_NO_ASSERTIONS"
STATIC = ("-static-libstdc++", "-static-libgcc")  # for programs that run on other machines


@cache
def folder_of(file: str) -> Path | None:
    """Returns the folder in which g++ finds one of its own files, or None without g++."""
    done = process.run(["g++", f"-print-file-name={file}"], cwd="/", errors_too=False)
    path = Path(done.output.strip())
    return path.parent.resolve() if done.ok and path.is_absolute() else None


def compile_flags(compiler: str) -> list[str]:
    folder = "clang" in Path(compiler).name and folder_of("libgcc.a")
    return [f"{HEADERS_FLAG}{folder}", NO_ASSERTIONS] if folder else []


def link_flags(compiler: str) -> list[str]:
    folder = folder_of("libstdc++.so.6")
    return [*compile_flags(compiler), *([f"{RPATH_FLAG}{folder}"] if folder else [])]


def without_flags(command: list[str]) -> list[str]:
    """Removes those flags of this module whose paths are valid only on this machine."""
    return [word for word in command if not word.startswith((HEADERS_FLAG, RPATH_FLAG))]
