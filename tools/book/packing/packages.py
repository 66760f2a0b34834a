"""Builds a .deb and a tarball with CPack. tools/package/install.cmake lists their contents."""

import shutil
from collections.abc import Sequence
from dataclasses import dataclass
from pathlib import Path

from book.common import process
from book.common.paths import BUILD, ROOT, SITE
from book.common.refusal import Refusal
from book.cpp import cmake
from book.lab.cluster import older
from book.setup import gcc

BUILD_DIR = BUILD / "packages"
# The programs must run on systems that have an older C++ library.
PORTABLE = ("-DCMAKE_CXX_COMPILER=g++", f"-DCMAKE_EXE_LINKER_FLAGS={' '.join(gcc.STATIC)}")


@dataclass(frozen=True)
class Packages:
    deb: Path
    tarball: Path


def build_directory(path: Path) -> Path:
    return path.with_name(f"{path.name}-build")


def make(
    site: Path,
    path: Path = BUILD_DIR,
    options: Sequence[str] = (),
    on_progress: cmake.Tell | None = None,
) -> Packages:
    """Builds both packages. `site` holds the built book, and `options` are passed to CMake."""
    build_dir = build_directory(path)
    _configure(ROOT, build_dir, site, [*PORTABLE, *options])
    _require_success(cmake.build(build_dir, tell=on_progress, has_deadline=False))
    shutil.rmtree(path, ignore_errors=True)
    _require_success(process.run(["cpack", "-B", path], cwd=build_dir))
    shutil.rmtree(path / "_CPack_Packages")
    return Packages(next(path.glob("*.deb")), next(path.glob("*.tar.gz")))


def program(name: str, on_progress: cmake.Tell | None = None) -> Path:
    """Builds only one of the programs that `make` ships, in the same build directory."""
    build_dir = build_directory(BUILD_DIR)
    _configure(ROOT, build_dir, SITE, PORTABLE)
    _require_success(cmake.build(build_dir, [name], on_progress, has_deadline=False))
    return build_dir / name


def released_program(commit: str, name: str, on_progress: cmake.Tell | None = None) -> Path:
    """Builds a program as the packages of an earlier release had it."""
    tree = older.last_stage_tree(commit)
    if not tree:
        raise Refusal(f"this clone lacks commit {commit[:8]}", "run git fetch --unshallow")
    build_dir = tree.with_name("packages-build")
    # Those releases used the distribution's g++, and chose the unity build on the command line.
    compiler = f"-DCMAKE_CXX_COMPILER={shutil.which('/usr/bin/g++') or 'g++'}"
    _configure(tree.with_name("source"), build_dir, SITE, [compiler, *cmake.AT_ONCE])
    _require_success(cmake.build(build_dir, [name], on_progress, has_deadline=False))
    return build_dir / name


def _configure(source: Path, build_dir: Path, site: Path, options: Sequence[str]) -> None:
    arguments = ["-DBUILD_TESTING=OFF", f"-DBOOK_SITE={site}", *options]
    arguments += ["-DCMAKE_CXX_COMPILER_LAUNCHER=ccache"] if shutil.which("ccache") else []
    arguments += ["-S", str(source), "-B", str(build_dir), "-G", "Ninja"]
    _require_success(process.run(["cmake", *arguments], timeout=600))


def _require_success(done: process.Done) -> None:
    if not done.ok:
        errors = cmake.error_excerpt(done.output)
        raise Refusal(f"the packages could not be built:\n{errors}", "fix the errors above")
