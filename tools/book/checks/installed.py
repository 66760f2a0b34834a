"""Tests the packages and the installed libraries on this machine. `./book package --try` runs the
same tests on a minimal Debian."""

import shutil
import tempfile
from collections.abc import Callable
from functools import partial
from pathlib import Path

from book.checks import pages
from book.checks.outcome import Context, Outcome, broken
from book.common import process
from book.common.paths import BUILD
from book.common.refusal import Refusal
from book.cpp import cmake
from book.cpp.stage_trees import stage_tree
from book.lab.cluster import older
from book.packing import install_tests, machines, packages, released, released_program

BUILD_DIR = BUILD / "test" / "shipped"  # two checks share one optimised build


def check(_: Context) -> Outcome:
    """Packages the build of `shipped` with the pages that the check `book` has built."""
    try:
        pages.ensure_pages()
        built = packages.make(pages.PAGES, BUILD_DIR)
    except Refusal as refusal:
        return broken(str(refusal))
    with tempfile.TemporaryDirectory() as folder:
        tests = install_tests.all_tests(machines.LocalMachine(Path(folder)), built, _has_pages)
        tests["the cut"] = partial(_is_last_stage, packages.build_directory(BUILD_DIR) / "clean")
        problems = [
            f"{name}: {error}" for name, test in tests.items() if (error := _error_of(test))
        ]
    return Outcome(len(tests) - len(problems), len(problems), "\n".join(problems))


def shipped(_: Context) -> Outcome:
    """Builds the packages as a release does, with g++ and link-time optimisation."""
    clang = shutil.which(cmake.QUICK)
    if not clang:
        return Outcome(skipped="clang is not installed")
    with tempfile.TemporaryDirectory() as folder:
        path = Path(folder)
        try:
            built = packages.make(path / "no-book", BUILD_DIR)
            options = [f"-DCMAKE_CXX_COMPILER={clang}", *cmake.library_options(clang)]
            install_tests.find_package(machines.LocalMachine(path), built.deb, *options)
        except Refusal as refusal:
            return broken(str(refusal))
        libraries = sorted((path / "installed").rglob("*.a"))
        problems = [
            f"{library.name} has sections that only this version of GCC can read"
            for library in libraries
            if ".gnu.lto_" in process.run(["readelf", "-SW", library]).output
        ]
    return Outcome(len(libraries) - len(problems), len(problems), "\n".join(problems))


def released_api(_: Context) -> Outcome:
    tree = older.last_stage_tree(released.BASELINE)
    if not tree:
        return Outcome(skipped=f"this clone lacks the release {released.BASELINE[:8]}")
    try:
        release = released.Release(tree)
        released.install()
        uses = [*released_program.uses_of(release.code), *released.successors()]
        released.build_uses(release, uses)
        released.build_manual(release)
    except Refusal as refusal:
        return broken(str(refusal))
    problems = sorted(set(released.header_problems(released.INSTALLED_HEADERS, uses)))
    return Outcome(len(uses) - len(problems), len(problems), "\n".join(problems))


def _error_of(test: Callable[[], None]) -> str:
    try:
        test()
    except Refusal as refusal:
        return str(refusal)
    return ""


def _has_pages(book: Path) -> None:
    """The check `pages` tests that they also work when opened from the disk."""
    front, chapter = (
        (book / f"{page}.html").read_text(encoding="utf-8")
        for page in ("index", "chapters/majorities")
    )
    if 'href="chapters/majorities.html"' not in front or "<svg" not in chapter:
        raise Refusal("the installed pages lack their links or their pictures")


def _is_last_stage(clean: Path) -> None:
    """CMake must remove the same guarded code as unifdef, apart from empty lines."""

    def lines(path: Path) -> list[str]:
        return [text for text in path.read_text(encoding="utf-8").splitlines() if text]

    code = stage_tree() / "code"
    files = [path.relative_to(clean) for path in clean.rglob("*.?pp")]
    other = [f for f in files if not (code / f).exists() or lines(clean / f) != lines(code / f)]
    if other or not files:
        raise Refusal(f"these files differ from the last stage's tree: {' '.join(map(str, other))}")
