"""Tests the precompiled headers that all builds share."""

import json
import os
import shutil
from pathlib import Path

import pytest

from book.cpp import headers


@pytest.fixture
def header_path(tmp_path: Path) -> Path:
    if not shutil.which("g++") or not Path("/usr/include/gtest/gtest.h").exists():
        pytest.skip("g++ or GoogleTest is not installed")
    header_path = tmp_path / "headers" / "tests.hpp"
    header_path.parent.mkdir()
    header_path.write_text("#include <cstddef>\n")
    return header_path


def configured(build: Path, header_path: Path, flags: str) -> Path:
    """A build directory with one test in it."""
    build.mkdir(parents=True)
    command = (
        f"/usr/bin/g++ -I{build}/../code {flags} -include {header_path} -o a_test.o -c a_test.cpp"
    )
    entry = {"directory": str(build), "file": "a_test.cpp", "command": command}
    (build / "compile_commands.json").write_text(json.dumps([entry]))
    return build


def test_builds_with_and_without_werror_share_a_header(tmp_path, header_path):
    compiled = header_path.with_suffix(".hpp.gch")
    headers.precompile(
        configured(tmp_path / "a/t", header_path, "-O0 -Werror"), header_path.parent, {}
    )
    first = compiled.stat().st_mtime_ns
    headers.precompile(configured(tmp_path / "b/b", header_path, "-O0"), header_path.parent, {})
    assert compiled.stat().st_mtime_ns == first


def test_changed_flags_recompile_the_header(tmp_path, header_path):
    compiled = header_path.with_suffix(".hpp.gch")
    headers.precompile(configured(tmp_path / "a/t", header_path, "-O0"), header_path.parent, {})
    first, checksum = (
        compiled.stat().st_mtime_ns,
        header_path.with_suffix(".hpp.gch.sum").read_text(),
    )
    headers.precompile(configured(tmp_path / "b/t", header_path, "-O1"), header_path.parent, {})
    assert compiled.stat().st_mtime_ns != first
    assert header_path.with_suffix(".hpp.gch.sum").read_text() != checksum


def test_a_changed_system_header_recompiles_the_header(tmp_path, header_path, monkeypatch):
    compiled, other = header_path.with_suffix(".hpp.gch"), tmp_path / "system.hpp"
    other.write_text("#include <cstddef>\n")
    header_path.write_text(f'#include "{other}"\n')
    build = configured(tmp_path / "a/t", header_path, "-O0")
    headers.precompile(build, header_path.parent, {})
    first = compiled.stat().st_mtime_ns
    headers.precompile(build, header_path.parent, {})
    assert compiled.stat().st_mtime_ns == first
    other.write_text("#include <cstdint>\n")
    monkeypatch.setattr(headers, "_seen", {})  # as in the next command
    headers.precompile(build, header_path.parent, {})
    assert compiled.stat().st_mtime_ns != first


def test_ccache_keeps_its_objects_unless_a_system_header_has_another_text(tmp_path, header_path):
    system = tmp_path / "system.hpp"
    header_path.write_text(f'#include "{system}"\n')
    checksums = []
    for time, text in enumerate(["int a();\n", "int a();\n", "int b();\n"]):
        system.write_text(text)
        os.utime(system, (time, time))
        build = configured(tmp_path / str(time), header_path, "-O0")
        headers.precompile(build, header_path.parent, {})
        checksums.append(header_path.with_suffix(".hpp.gch.sum").read_text())
    assert checksums[0] == checksums[1] != checksums[2]


def test_another_forced_include_does_not_recompile_the_header(tmp_path, header_path):
    """Only a reader's own tree force-includes an additional header."""
    compiled = header_path.with_suffix(".hpp.gch")
    headers.precompile(configured(tmp_path / "a/t", header_path, "-O0"), header_path.parent, {})
    first = compiled.stat().st_mtime_ns
    build = configured(tmp_path / "b/t", header_path, "-O0")
    commands = build / "compile_commands.json"
    commands.write_text(commands.read_text().replace(" -o ", " -include /tree/yours.hpp -o "))
    headers.precompile(build, header_path.parent, {})
    assert compiled.stat().st_mtime_ns == first


def test_a_header_compiled_before_a_package_update_is_not_offered_to_builds(tmp_path, monkeypatch):
    if not shutil.which("g++"):
        pytest.skip("g++ is not installed")
    system = tmp_path / "system.hpp"
    system.write_text("#include <cstddef>\n")
    monkeypatch.setattr(headers, "CACHE_DIR", tmp_path / "headers")
    monkeypatch.setattr(headers, "HEADERS", {"pure.hpp": (str(system),)})
    directory = headers.folder("debug")
    assert directory
    header = directory / "pure.hpp"
    compiled = header.with_suffix(".hpp.gch")
    headers.precompile(configured(tmp_path / "a/t", header, "-O0"), header.parent, {})
    headers.folder("debug")
    assert compiled.exists()
    system.write_text("#include <cstdint>\n")
    headers.folder("debug")
    assert not compiled.exists()


def test_a_header_that_one_target_does_not_need_is_compiled_for_the_next(header_path, tmp_path):
    build = configured(tmp_path / "a/t", header_path, "-O0")
    compiled = header_path.with_suffix(".hpp.gch")
    headers.precompile(build, header_path.parent, {}, target="another")
    assert not compiled.exists()
    headers.precompile(build, header_path.parent, {})
    assert compiled.exists()
