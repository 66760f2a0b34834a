"""Tests that programs written for the last release build with today's libraries."""

import re
import shutil
import textwrap
from collections.abc import Iterator
from pathlib import Path

from book.common import process
from book.common.paths import BUILD, ROOT
from book.common.refusal import Refusal
from book.cpp import cmake
from book.packing import install_tests, released_program
from book.packing.released_program import Use
from weave import moved
from weave.cpp import lexer
from weave.files import write_if_changed

# The last commit that removed a declaration of an installed header: see docs/changes.rst.
BASELINE = "9aaf5504d14ef018f5f57bf73f181b70aa4489b8"
FOLDER = BUILD / "test" / "released-api"
PREFIX = FOLDER / "installed"
INSTALLED_HEADERS = PREFIX / "include" / "raft-step-by-step"
HOST = Path(__file__).with_name("released_host") / "CMakeLists.txt"
CHANGES = ROOT / "docs" / "changes.rst"
INCLUDE = re.compile(r'^#include "([^"]+)"', re.MULTILINE)
REMEDY = "restore the declaration; see docs/contributing/code-style.rst"


class Release:
    """The baseline's sources, and the headers that it installed. `tree` is its last stage."""

    def __init__(self, tree: Path) -> None:
        self.source = tree.with_name("source")
        configured = tree.with_name("configured")
        if not (configured / "build.ninja").exists():
            _configure(self.source, configured, "-DBUILD_TESTING=OFF")
        self.code = configured / "include"


def install() -> None:
    """Installs an unoptimised build of today's libraries in PREFIX."""
    build_dir = FOLDER / "libraries"
    options = ("-DBUILD_TESTING=OFF", f"-DBOOK_SITE={FOLDER / 'no-book'}")
    _build("the libraries", ROOT, build_dir, *options)
    shutil.rmtree(PREFIX, ignore_errors=True)
    done = process.run(["cmake", "--install", build_dir, "--prefix", PREFIX], timeout=600)
    if not done.ok:
        raise Refusal(f"the libraries cannot be installed:\n{done.tail(12)}")


def build_manual(release: Release) -> None:
    """Builds the unchanged CMake project of the release's manual in both of its ways."""
    project = release.source / install_tests.EXAMPLE.relative_to(ROOT)
    ways = {
        "find_package": [f"-DCMAKE_PREFIX_PATH={PREFIX}"],
        # FetchContent takes the working tree instead of a clone, which lacks uncommitted changes.
        "FetchContent": [
            f"-DBOOK_URL={ROOT}",
            "-DBOOK_COMMIT=HEAD",
            f"-DFETCHCONTENT_SOURCE_DIR_RAFT_STEP_BY_STEP={ROOT}",
        ],
    }
    outputs = {"hello": install_tests.APPLIED, "threaded": install_tests.APPLIED_THREADED}
    for way, options in ways.items():
        what = f"the released manual's programs, by {way},"
        _build(what, project, FOLDER / way, *options, targets=(*outputs, "counter"))
        for name, expected in outputs.items():
            if (output := process.run([FOLDER / way / name], timeout=60).output) != expected:
                raise Refusal(f"{name}, built by {way}, prints {output!r} instead of {expected!r}")


def build_uses(release: Release, uses: list[Use]) -> None:
    """Builds the program with all `uses`, and the upgraded program of the page of changes."""
    host = FOLDER / "host"
    write_if_changed(host / "upgraded.cpp", upgraded_example(CHANGES.read_text(encoding="utf-8")))
    write_if_changed(host / "program.cpp", released_program.program(release.code, uses))
    write_if_changed(host / HOST.name, HOST.read_text(encoding="utf-8"))
    modules = ";".join(sorted(path.name for path in release.code.iterdir()))
    options = (f"-DCMAKE_PREFIX_PATH={PREFIX}", f"-DMODULES={modules}")
    _build("programs for the released headers", host, host / "b", *options)


def upgraded_example(page: str) -> str:
    """Returns the program in the page's diff, after the upgrade."""
    [block] = re.findall(r"code-block:: diff\n\n((?:(?:   .*)?\n)+)", page)
    lines = textwrap.dedent(block).splitlines()
    return "".join(f"{line[1:]}\n" for line in lines if not line.startswith("-"))


def successors() -> Iterator[Use]:
    """Yields a use of each name to which moved.toml sends the users of an old name."""
    table = moved.load()
    for old, names in table.names.items():
        header = table.paths.get(old, old).removeprefix("code/")
        if (INSTALLED_HEADERS / header).exists():
            yield from (Use(header, name, f"using ::{name};") for name in names.values())


def header_problems(include: Path, uses: list[Use]) -> Iterator[str]:
    """Yields what breaks a program that includes only one header of the directory `include`.
    The program of `build_uses` cannot find these problems, because it includes all headers."""
    texts = {h: (include / h).read_text("utf-8") for h in released_program.headers(include)}
    words = {h: set(re.findall(r"\w+", "\n".join(lexer.blank(text)))) for h, text in texts.items()}
    reached = {header: _reached_from(header, texts) for header in texts}
    for use in uses:
        word = re.findall(r"\w+", use.name)[-1]
        if not any(word in words[header] for header in reached.get(use.header, [])):
            yield f"{use.header} no longer declares {use.name}: {REMEDY}"


def _reached_from(header: str, texts: dict[str, str]) -> list[str]:
    reached = [header]
    for each in reached:  # the list grows during the loop
        reached += [found for found in INCLUDE.findall(texts[each]) if found not in reached]
    return reached


def _build(
    what: str, source: Path, build_dir: Path, *options: str, targets: tuple[str, ...] = ()
) -> None:
    given = [
        *options,
        "-DCMAKE_BUILD_TYPE=Debug",
        f"-DCMAKE_CXX_FLAGS_DEBUG={cmake.FLAGS['Debug']}",
    ]
    compiler = cmake.quick_compiler() or "g++"
    given += [f"-DCMAKE_CXX_COMPILER={compiler}", *cmake.library_options(compiler)]
    given += ["-DCMAKE_CXX_COMPILER_LAUNCHER=ccache"] if shutil.which("ccache") else []
    _configure(source, build_dir, *given)
    if not (done := cmake.build(build_dir, targets, has_deadline=False)).ok:
        raise Refusal(f"{what} do not build:\n{cmake.error_excerpt(done.output)}", REMEDY)


def _configure(source: Path, build_dir: Path, *options: str) -> None:
    done = process.run(
        ["cmake", "-S", source, "-B", build_dir, "-G", "Ninja", *options], timeout=600
    )
    if not done.ok:
        raise Refusal(f"CMake cannot configure {source}:\n{done.tail(12)}")
