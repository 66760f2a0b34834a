"""Builds a .deb and a tarball with CPack. tools/package/install.cmake lists their contents."""

from __future__ import annotations

import shutil
from collections.abc import Sequence
from dataclasses import dataclass
from pathlib import Path

from book.common import process
from book.common.paths import BUILD, ROOT
from book.common.refusal import Refusal
from book.cpp import cmake

BUILD_DIR = BUILD / "packages"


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
    arguments = ["-DBUILD_TESTING=OFF", f"-DBOOK_SITE={site}", *options]
    arguments += ["-DCMAKE_CXX_COMPILER_LAUNCHER=ccache"] if shutil.which("ccache") else []
    _require_success(
        process.run(["cmake", "-S", ROOT, "-B", build_dir, "-G", "Ninja", *arguments], timeout=600)
    )
    _require_success(cmake.build(build_dir, tell=on_progress))
    shutil.rmtree(path, ignore_errors=True)
    _require_success(process.run(["cpack", "-B", path], cwd=build_dir, timeout=cmake.PATIENCE))
    shutil.rmtree(path / "_CPack_Packages")
    return Packages(next(path.glob("*.deb")), next(path.glob("*.tar.gz")))


def _require_success(done: process.Done) -> None:
    if not done.ok:
        errors = cmake.complaints(done.output)[-4000:]
        raise Refusal(f"the packages could not be built:\n{errors}", "fix the errors above")
