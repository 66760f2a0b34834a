"""Tests the deadline of a build."""

from __future__ import annotations

import shutil

import pytest

from book.cpp import cmake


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
