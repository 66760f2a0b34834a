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

PLACE = BUILD / "packages"


@dataclass(frozen=True)
class Packages:
    deb: Path
    tarball: Path


def built_in(place: Path) -> Path:
    return place.with_name(f"{place.name}-build")


def make(
    site: Path, place: Path = PLACE, options: Sequence[str] = (), tell: cmake.Tell | None = None
) -> Packages:
    """Builds both packages. `site` holds the built book, and `options` are passed to CMake."""
    where = built_in(place)
    arguments = ["-DBUILD_TESTING=OFF", f"-DBOOK_SITE={site}", *options]
    arguments += ["-DCMAKE_CXX_COMPILER_LAUNCHER=ccache"] if shutil.which("ccache") else []
    _require_success(
        process.run(["cmake", "-S", ROOT, "-B", where, "-G", "Ninja", *arguments], timeout=600)
    )
    _require_success(cmake.build(where, tell=tell))
    shutil.rmtree(place, ignore_errors=True)
    _require_success(process.run(["cpack", "-B", place], cwd=where, timeout=cmake.PATIENCE))
    shutil.rmtree(place / "_CPack_Packages")
    return Packages(next(place.glob("*.deb")), next(place.glob("*.tar.gz")))


def _require_success(done: process.Done) -> None:
    if not done.ok:
        errors = cmake.complaints(done.output)[-4000:]
        raise Refusal(f"the packages could not be built:\n{errors}", "fix the errors above")
