"""Tests the deadline of a build, and which of its output is shown."""

import shutil

import pytest

from book.checks import display
from book.cpp import cmake, headers


@pytest.fixture
def slow_build(tmp_path, monkeypatch):
    if not shutil.which("cmake") or not shutil.which("ninja"):
        pytest.skip("cmake or ninja is not installed")
    (tmp_path / "CMakeLists.txt").write_text(
        "cmake_minimum_required(VERSION 3.18)\nproject(slow NONE)\n"
        "add_custom_target(wait ALL COMMAND sleep 2)\n"
    )
    build = tmp_path / "b"
    assert cmake.configure(tmp_path, build, tests=False).ok
    monkeypatch.setattr(cmake, "PATIENCE", 1)
    return build


def test_a_timeout_is_reported(slow_build):
    done = cmake.build(slow_build)
    assert not done.ok and "the build was stopped after" in cmake.complaints(done.output)


def test_a_build_without_a_deadline_finishes(slow_build):
    assert cmake.build(slow_build, has_deadline=False).ok


@pytest.mark.parametrize(
    "error",
    [
        "/usr/include/c++/12/bits/stl_tempbuf.h:263:8: error: 'f' is deprecated",
        "/usr/bin/../lib/gcc/x86_64-linux-gnu/12/../../../../include/c++/12/map:1:2: error: no",
        "/home/me/c++/book/code/raft/log.cpp:3:1: error: expected ';'",
        "clang++-19: error: linker command failed with exit code 1",
        "c++: fatal error: Killed signal terminated program cc1plus",
        "ninja: error: unknown target 'raft_test'",
    ],
)
def test_errors_are_kept_and_commands_are_not(error):
    noise = [
        "[1/2] Building CXX object a.o",
        "FAILED: a.o",
        "ccache /usr/bin/clang++-19 -c a.cpp",
        "/usr/bin/c++  -c a.cpp",
        "/usr/bin/aarch64-linux-gnu-g++ -c a.cpp",
        ": && /usr/bin/g++ a.o",
        "ninja: build stopped: subcommand failed.",
    ]
    assert cmake.complaints("\n".join([*noise, error])) == error


def test_warnings_and_notes_do_not_displace_the_errors():
    filler = ["a.cpp:1:1: warning: unused", "a.cpp:2:1: note: declared here"] * 200
    errors = ["a.cpp:3:1: error: first", "b.cpp:4:1: error: second"]
    lines = [*filler, errors[0], *filler, errors[1], *filler]
    excerpt = cmake.error_excerpt("\n".join(lines))
    assert set(errors) <= set(excerpt.splitlines()) and len(excerpt) < 4000
    assert display.shortened(lines)[:2] == errors


def test_a_long_error_in_a_template_keeps_the_line_that_uses_it():
    use = "mine.cpp:4:2:   required from here"
    lines = [use, "a.hpp:3:1: error: wrong", *["a.hpp:2:1: note: candidate"] * 200]
    assert use in cmake.error_excerpt("\n".join(lines))


def test_a_tree_with_another_standard_leaves_the_shared_headers_usable(tmp_path, monkeypatch):
    if not cmake.quick_compiler() or not shutil.which("ninja"):
        pytest.skip("clang or ninja is not installed")
    monkeypatch.setattr(headers, "CACHE_DIR", tmp_path / "headers")
    monkeypatch.setattr(headers, "HEADERS", {"pure.hpp": ("cstddef",)})
    for standard in (23, 20):  # trees of releases before 1.8.0 use C++20
        tree = tmp_path / str(standard)
        tree.mkdir()
        (tree / "a.cpp").write_text("std::size_t size;\n")
        (tree / "CMakeLists.txt").write_text(
            "cmake_minimum_required(VERSION 3.21)\nproject(a CXX)\n"
            f"set(CMAKE_CXX_STANDARD {standard})\nset(CMAKE_EXPORT_COMPILE_COMMANDS ON)\n"
            "add_library(a a.cpp)\n"
            "target_compile_options(a PRIVATE -include ${BOOK_HEADERS}/pure.hpp)\n"
        )
        assert cmake.configure(tree, tree / "b", at_once=False).ok
    for standard in (23, 20):
        done = cmake.build(tmp_path / str(standard) / "b")
        assert done.ok, done.output
