"""Tests that a program written for an earlier release still builds with today's libraries."""

from __future__ import annotations

import re
import shutil
from collections.abc import Iterator, Sequence
from pathlib import Path

from book.common import process
from book.common.refusal import Refusal
from book.cpp import cmake
from book.lab.cluster import older
from book.packing import released_program
from book.packing.released_program import Use
from weave.cpp import lexer
from weave.files import write_if_changed

HOST = Path(__file__).with_name("released_host") / "CMakeLists.txt"
INCLUDE = re.compile(r'^#include "([^"]+)"', re.MULTILINE)
GENERATED = "\n// Generated for programs"  # starts what public_headers.cmake appends to a header
REMEDY = "restore the declaration, or record its new name in tools/package/moved.toml"


def installed_headers(commit: str) -> Path | None:
    """Returns a folder with a release's installed headers, or None if this clone lacks the
    commit."""
    tree = older.last_stage_tree(commit)
    if not tree:
        return None
    source, build_dir = tree.with_name("source"), tree.with_name("configured")
    if not (source / "tools" / "package" / "public_headers.txt").exists():
        return tree / "code"  # this release installed every header
    if not (build_dir / "build.ninja").exists():
        command: list[str | Path] = [
            "cmake",
            "-S",
            source,
            "-B",
            build_dir,
            "-G",
            "Ninja",
            "-DBUILD_TESTING=OFF",
        ]
        if not (done := process.run(command, timeout=600)).ok:
            raise Refusal(f"CMake cannot configure the release:\n{done.tail(12)}")
    return build_dir / "include"


def build(code: Path, uses: list[Use], path: Path, options: Sequence[str]) -> Path:
    """Builds and runs the program for the release whose headers are in `code`, and returns the
    build directory. `options` tell CMake where the book is: BOOK_DIR or CMAKE_PREFIX_PATH."""
    targets = (f"expect_links({' '.join([m, *linked])})\n" for m, linked in links(code).items())
    write_if_changed(path / "targets.cmake", "".join(targets))
    write_if_changed(path / "program.cpp", released_program.program(code, uses))
    write_if_changed(path / HOST.name, HOST.read_text(encoding="utf-8"))
    given = [*options, *cmake.AT_ONCE]
    given += [f"-DCMAKE_CXX_COMPILER={one}" for one in map(shutil.which, cmake.QUICK) if one][:1]
    given += ["-DCMAKE_CXX_COMPILER_LAUNCHER=ccache"] if shutil.which("ccache") else []
    build_dir = path / "b"
    done = process.run(["cmake", "-S", path, "-B", build_dir, "-G", "Ninja", *given], timeout=600)
    if done.ok:
        done = cmake.build(build_dir, ["program"])
    if done.ok:
        done = process.run([build_dir / "program"], timeout=60)
    if not done.ok:
        errors = cmake.error_excerpt(done.output)
        raise Refusal(f"a program for the released API does not build:\n{errors}", REMEDY)
    return build_dir


def links(code: Path) -> dict[str, list[str]]:
    """Returns the modules whose headers each module of the release included."""
    found: dict[str, set[str]] = {
        header.partition("/")[0]: set() for header in released_program.headers(code)
    }
    for module, included in found.items():
        for path in (code / module).rglob("*.?pp"):
            if not path.stem.endswith(("_test", "_fuzz", "_main")):
                headers = INCLUDE.findall(path.read_text(encoding="utf-8"))
                included |= {header.partition("/")[0] for header in headers}
    return {module: sorted(included) for module, included in found.items()}


def header_problems(include: Path, uses: list[Use]) -> Iterator[str]:
    """Yields what breaks a program that includes only one header of the directory `include`.
    The program of `build` cannot find these problems, because it includes all headers."""
    texts = {
        path.relative_to(include).as_posix(): path.read_text(encoding="utf-8")
        for path in sorted(include.rglob("*.hpp"))
    }
    words = {h: set(re.findall(r"\w+", "\n".join(lexer.blank(text)))) for h, text in texts.items()}
    reached: dict[str, dict[str, bool]] = {header: {} for header in texts}
    for header in texts:
        yield from _preprocess(header, texts, reached[header])
    for use in uses:
        word = re.findall(r"\w+", use.name)[-1]
        if not any(word in words[header] for header in reached.get(use.header, {})):
            yield f"{use.header} no longer declares {use.name}: {REMEDY}"


def _preprocess(header: str, texts: dict[str, str], is_declared: dict[str, bool]) -> Iterator[str]:
    """Follows the includes as the compiler does. `is_declared` gets each header that is reached,
    and whether the compiler has seen the header's own declarations yet."""
    is_declared[header] = False
    own, _, appended = texts[header].partition(GENERATED)
    for included in INCLUDE.findall(own):
        if included not in is_declared:
            yield from _preprocess(included, texts, is_declared)
        elif not is_declared[included]:
            yield (
                f"{header} needs {included}, but a released include makes the compiler read it "
                f"first: keep {header} independent of {included}"
            )
    is_declared[header] = True
    for included in INCLUDE.findall(appended):
        if included not in is_declared:
            yield from _preprocess(included, texts, is_declared)
