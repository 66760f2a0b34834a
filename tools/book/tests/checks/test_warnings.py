"""Tests which checks fail on a compiler warning, and which compiler a sanitizer gets."""

import shutil
from pathlib import Path

import pytest

from book.checks import code, registry
from book.checks.outcome import Context, Depth, Outcome
from book.cpp import cmake, headers
from weave import story

LAST = story.load().last.name
# Stands in for the book's build, of which only the option BOOK_WERROR matters here.
PROJECT = """cmake_minimum_required(VERSION 3.21)
project(small CXX)
set(CMAKE_EXPORT_COMPILE_COMMANDS ON)
add_compile_options($<$<BOOL:${BOOK_WERROR}>:-Werror>)
add_subdirectory(code)
"""
WARNING = "#ifdef {}\n#warning planted\n#endif\n"

pytestmark = pytest.mark.skipif(
    not all(map(shutil.which, (cmake.QUICK, "ccache"))), reason="needs ccache and clang"
)


@pytest.fixture
def source(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    """The only source file of a tree that replaces the last stage's."""
    tree = tmp_path / LAST
    (tree / "code").mkdir(parents=True)
    (tree / "CMakeLists.txt").write_text(PROJECT)
    (tree / "code" / "CMakeLists.txt").write_text("add_library(base a.cpp)\n")
    monkeypatch.setenv("CCACHE_DIR", str(tmp_path / "ccache"))
    monkeypatch.setattr(code, "stage_tree", lambda *_: tree)
    monkeypatch.setattr(code, "replaced", lambda _: "")
    monkeypatch.setattr(headers, "folder", lambda _: None)
    monkeypatch.setattr(cmake, "AT_ONCE", ())
    return tree / "code" / "a.cpp"


@pytest.mark.parametrize(
    ("macro", "passes"), [("__clang__", False), ("__GCC_IEC_559", False), ("UNDEFINED", True)]
)
def test_a_warning_of_either_compiler_fails_only_the_check_warnings(
    source: Path, macro: str, passes: bool
) -> None:
    source.write_text(WARNING.format(macro))
    assert code.last_build(Context()).ok
    for _ in range(2):
        outcome = code.warnings((LAST,), Context())
        assert (outcome.ok, "planted" not in outcome.log) == (passes, passes)


def test_the_warnings_of_a_build_come_from_the_cache(
    source: Path, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    source.write_text(WARNING.format("__clang__"))
    assert code.last_build(Context()).ok
    monkeypatch.setenv("CCACHE_STATSLOG", str(tmp_path / "lookups"))
    monkeypatch.setattr(code, "_last_stage_parsed_by", lambda _: Outcome())
    assert not code.warnings((LAST,), Context()).ok
    assert "direct_cache_hit" in (tmp_path / "lookups").read_text()


def test_a_strict_build_keeps_failing_on_a_cached_warning(source: Path) -> None:
    source.write_text(WARNING.format("__clang__"))
    tree = source.parents[1]
    assert not code._built(tree, tree / "lenient", strict=False)
    for _ in range(2):
        assert "planted" in code._built(tree, tree / "strict")


def test_ci_looks_for_warnings_in_every_stage_of_the_first_depth() -> None:
    checks = {check.name: check for check in registry.checks()}
    tested = {n for n, check in checks.items() if "stage-" in n and check.depth is Depth.TEST}
    assert checks["warnings"].depth is Depth.DEEP
    assert {f"stage-{name}" for name in checks["warnings"].run.args[0]} == tested


@pytest.mark.parametrize(
    ("with_runtime", "expected"),
    [({"clang++-19"}, "clang++-19"), (set(), "g++")],
)
def test_sanitizers_use_a_compiler_whose_runtime_is_installed(
    source: Path, monkeypatch: pytest.MonkeyPatch, with_runtime: set[str], expected: str
) -> None:
    monkeypatch.setattr(code, "_has_runtime", lambda clang, _: clang in with_runtime)
    monkeypatch.setattr(code, "_built", lambda *_, **how: f"stopped with {how.get('compiler')}")
    for check in (code.asan, code.tsan):
        assert check(Context()).log == f"stopped with {expected}"
