"""A .deb and a tarball, by CPack; tools/package/install.cmake says what they hold."""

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
    site: Path, place: Path = PLACE, how: Sequence[str] = (), tell: cmake.Tell | None = None
) -> Packages:
    """With the book that lies in `site`; CMake is told `how` as well."""
    where = built_in(place)
    given = ["-DBUILD_TESTING=OFF", f"-DBOOK_SITE={site}", *how]
    given += ["-DCMAKE_CXX_COMPILER_LAUNCHER=ccache"] if shutil.which("ccache") else []
    _went(process.run(["cmake", "-S", ROOT, "-B", where, "-G", "Ninja", *given], timeout=600))
    _went(cmake.build(where, tell=tell))
    shutil.rmtree(place, ignore_errors=True)
    _went(process.run(["cpack", "-B", place], cwd=where, timeout=cmake.PATIENCE))
    shutil.rmtree(place / "_CPack_Packages")
    return Packages(next(place.glob("*.deb")), next(place.glob("*.tar.gz")))


def _went(done: process.Done) -> None:
    if not done.ok:
        said = cmake.complaints(done.output)[-4000:]
        raise Refusal(f"the packages could not be built:\n{said}", "fix the errors above")
