"""The grader uses the teacher's toolchains wherever they are installed, and a handout's modules run
with an older Python."""

import os
import platform
import shutil
import subprocess
from types import SimpleNamespace

import pytest

from book.common import process
from book.common.paths import ROOT
from book.cpp import cmake
from book.grading import node_build, sandbox
from book.grading.watching import NO_ASSEMBLY
from book.setup import gcc


@pytest.fixture
def bubblewrap():
    if not (box := sandbox.find()).uses_bubblewrap:
        pytest.skip("bubblewrap does not work here")
    return box


def test_the_sandbox_compiles_with_the_gcc_on_the_path(bubblewrap):
    source = "#include <iostream>\nint main() { std::cout << __GNUC__; }"
    script = 'echo "$0" | g++ -xc++ - -o program && ./program'
    command = [*bubblewrap.command([], "/tmp"), "sh", "-c", script, source]
    version = subprocess.check_output(["g++", "-dumpversion"], text=True)
    assert subprocess.check_output(command, text=True) == version.strip().split(".")[0]


@pytest.mark.skipif(not cmake.quick_compiler(), reason="clang is not installed")
def test_an_answer_may_include_every_standard_header_but_has_no_assembly(tmp_path):
    def compiles(text):
        (tmp_path / "a.cpp").write_text(text)
        flags = [*gcc.compile_flags(cmake.QUICK), "-std=c++23", "-fsyntax-only"]
        return process.run([cmake.QUICK, *flags, "a.cpp"], cwd=tmp_path, env=NO_ASSEMBLY).ok

    assert compiles("#include <bits/stdc++.h>\n") and not compiles('asm(".globl a");\n')


def test_a_project_gets_the_python_of_the_book(bubblewrap):
    project = SimpleNamespace(kind="python")
    mounts = [sandbox.Mount(ROOT / "examples", node_build.SANDBOX_DIR)]
    prefix = node_build._sandboxed(project, bubblewrap, mounts, sandbox.RUN_LIMITS)
    version = subprocess.check_output([*prefix, "python3", "-V"], text=True)
    assert version.split()[1] == platform.python_version()


def test_ninja_can_call_cmake_by_its_real_path_in_the_sandbox(bubblewrap):
    command = [os.path.realpath(shutil.which("cmake")), "--version"]
    inside = subprocess.check_output(
        [*bubblewrap.cmake_command([], "/tmp", sandbox.RUN_LIMITS), *command], text=True
    )
    assert inside == subprocess.check_output(command, text=True)


def test_a_project_can_run_the_node_on_the_path(bubblewrap):
    mounts = [sandbox.Mount(ROOT / "examples", node_build.SANDBOX_DIR)]
    limits = sandbox.Limits(memory=2**40)
    prefix = node_build._sandboxed(SimpleNamespace(kind="script"), bubblewrap, mounts, limits)
    version = subprocess.check_output(["node", "--version"])
    assert subprocess.check_output([*prefix, "node", "--version"]) == version
