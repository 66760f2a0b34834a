"""Tests that the versions of tools/toolchain.sh are required everywhere, with a one-line remedy."""

import json
import os
import re
import shutil

import pytest

from book.common import process
from book.common.paths import ROOT
from book.common.refusal import Refusal
from book.cpp import cmake
from book.setup import gcc, install, toolchain

VERSIONS = dict(re.findall(r"^([A-Z]+)=([\d.]+)$", toolchain.SCRIPT.read_text(), re.MULTILINE))


@pytest.fixture
def fake(tmp_path, monkeypatch):
    """Returns a function that hides a program behind a script."""
    monkeypatch.setenv("PATH", f"{tmp_path}:{os.environ['PATH']}")

    def write(name, body):
        (tmp_path / name).write_text(f"#!/bin/sh\n{body}\n")
        (tmp_path / name).chmod(0o755)

    toolchain.problem.cache_clear()
    yield write
    toolchain.problem.cache_clear()


def test_every_file_that_must_repeat_a_version_agrees_with_the_script():
    python, major, build, node, clang = VERSIONS.values()
    assert (ROOT / ".python-version").read_text().strip() == python
    assert f"python{python} " in (ROOT / "tools/book/grading/for_students/check").read_text()
    assert f"cmake_minimum_required(VERSION {build})" in (ROOT / "CMakeLists.txt").read_text()
    assert json.loads((ROOT / "package.json").read_text())["engines"]["node"] == f">={node}"
    assert (cmake.QUICK, cmake.LLD) == (f"clang++-{clang}", f"ld.lld-{clang}")
    sentence = f"Python {python}, GCC {major}, CMake {build} and Node.js {node}"
    assert all(sentence in (ROOT / name).read_text() for name in ("README.md", "docs/laptops.rst"))


def test_old_and_missing_programs_are_named_in_one_line_before_any_installation(fake, monkeypatch):
    fake("node", "echo v18.20.5")
    fake("g++", "exit 127")
    monkeypatch.setattr(install, "missing", lambda _: pytest.fail("it looked for packages"))
    with pytest.raises(Refusal) as refusal:
        install.ensure("exercise")
    problems = r"GCC 16 is not installed; Node.js 26 is needed, but \S+/node is 18.20.5"
    assert re.fullmatch(
        rf"{problems} — run: (sudo )?sh \S*toolchain.sh gcc node", str(refusal.value)
    )


def test_reading_needs_no_cxx_compiler(fake):
    fake("g++", "echo 12.2.0")
    install.require_toolchain("read", "paper-zh", "published")
    with pytest.raises(Refusal, match="GCC 16 is needed"):
        install.require_toolchain("core")


@pytest.mark.parametrize(("version", "passes"), [("3.31.6", 0), ("4.3.9", 0), ("4.10.0-rc1", 1)])
def test_versions_are_compared_as_numbers(fake, version, passes):
    fake("cmake", f"echo cmake version {version}")
    assert (not toolchain.problem("cmake")) == passes


def test_the_remedy_quotes_a_path_with_spaces(fake, tmp_path):
    fake("node", "exit 1")
    script = shutil.copy(toolchain.SCRIPT, tmp_path / "Ada's sheet.sh")
    output = process.run(["sh", script, "--check", "node"], cwd="/").output
    command = re.search(r"sh (.*) node$", output)[1]
    assert process.run(["sh", "-c", f"test -f {command}"], cwd="/").ok


def test_an_unknown_name_is_refused_before_any_installation():
    done = process.run(["sh", toolchain.SCRIPT, "python", "nodejs"])
    assert done.code == 2 and done.output.startswith("unknown program nodejs; name python, ")


@pytest.mark.skipif(not cmake.quick_compiler(), reason="clang is not installed")
def test_clang_compiles_and_loads_the_library_of_the_required_gcc(tmp_path):
    (tmp_path / "CMakeLists.txt").write_text(
        "cmake_minimum_required(VERSION 4.4)\nproject(a CXX)\nadd_executable(a a.cpp)\n"
    )
    (tmp_path / "a.cpp").write_text(
        "#include <iostream>\nint main() { std::cout << _GLIBCXX_RELEASE; }\n"
    )
    assert cmake.configure(tmp_path, tmp_path / "b", plain=True).ok
    assert cmake.build(tmp_path / "b").ok
    assert int(process.run([tmp_path / "b/a"]).output) >= int(VERSIONS["GCC"])
    libraries = process.run(["ldd", tmp_path / "b/a"]).output
    assert f"=> {gcc.folder_of('libstdc++.so.6')}/libstdc++.so.6" in libraries


def test_cmake_names_an_old_cxx_library_and_the_remedy(tmp_path):
    (tmp_path / "cstddef").write_text("#define _GLIBCXX_RELEASE 12\n")
    done = process.run(["cmake", ROOT, "-B", tmp_path / "b", f"-DCMAKE_CXX_FLAGS=-I{tmp_path}"])
    line = r"GCC 16 is needed, but .* older C\+\+ library — run: sudo sh \S+toolchain.sh gcc"
    assert not done.ok and re.search(line, done.output), done.output
