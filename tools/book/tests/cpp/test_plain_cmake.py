"""Tests what `cmake -S . -B b` chooses when a user runs it without ./book."""

import json
import shutil

import pytest

from book.common import process
from book.common.paths import ROOT
from book.etcd_source import checkouts
from weave.trees import emit

pytestmark = pytest.mark.skipif(
    not all(map(shutil.which, ("cmake", "make", "g++", "unifdef"))),
    reason="the build tools are not installed",
)
CHOSE_QUICK = "chose an unoptimised unity build"


def configure(source, build, *options):
    """Returns CMake's output, and the compiler commands of the build."""
    env = {"CXXFLAGS": "", "CMAKE_BUILD_TYPE": "", "CMAKE_GENERATOR": "Unix Makefiles"}
    done = process.run(["cmake", "-S", source, "-B", build, *options], env=env)
    assert done.ok, done.output
    entries = json.loads((build / "compile_commands.json").read_text())
    return done.output, [entry["command"] for entry in entries]


def is_quick(output, commands):
    """Also verifies that the message agrees with the commands."""
    has_unity = any("/Unity/" in command and "raftcheck" not in command for command in commands)
    assert has_unity == (CHOSE_QUICK in output)
    assert has_unity == (not any(" -O" in command or " -g" in command for command in commands))
    return has_unity


def installation_warns(build):
    """Runs only the install rule of the warning, which needs no compiled file."""
    done = process.run(["cmake", "--install", build, "--component", "warning"])
    assert done.ok, done.output
    return "are not optimised" in done.output


@pytest.fixture
def stage(tmp_path):
    emit.emit("CHANNEL", tmp_path / "tree")
    return tmp_path / "tree"


def test_the_repository_is_quick_until_a_build_type_is_given(tmp_path):
    output, commands = configure(ROOT, tmp_path)
    assert is_quick(output, commands) and len(commands) < 250
    modules = [command for command in commands if "/raft_test.dir/" in command]
    assert modules and all(command.count("-include") == 1 for command in modules)
    assert all("precompiled_pure_tests" in command for command in modules)
    assert configure(ROOT, tmp_path)[1] == commands
    assert installation_warns(tmp_path)

    output, commands = configure(ROOT, tmp_path, "-DCMAKE_BUILD_TYPE=RelWithDebInfo")
    assert not is_quick(output, commands)
    assert not any("precompiled" in command for command in commands)
    assert not installation_warns(tmp_path)
    assert configure(ROOT, tmp_path)[1] == commands


def test_a_build_without_tests_is_optimised(tmp_path):
    output, commands = configure(ROOT, tmp_path, "-DBUILD_TESTING=OFF")
    assert CHOSE_QUICK not in output
    assert all(" -O3 " in command for command in commands)


def test_a_stage_is_quick(stage):
    assert is_quick(*configure(stage, stage / "b"))


@pytest.mark.parametrize(
    "option",
    [
        "-DCMAKE_BUILD_TYPE=Debug",
        "-DCMAKE_UNITY_BUILD=OFF",
        "-DCMAKE_CXX_FLAGS=-O2",
        "-DBOOK_SANITIZE=thread",
    ],
)
def test_a_users_choice_turns_the_quick_build_off(stage, option):
    assert not is_quick(*configure(stage, stage / "b", option))


def test_a_readers_own_files_are_compiled_separately(stage):
    (stage / "code/yours.hpp").touch()
    assert not is_quick(*configure(stage, stage / "b"))


def test_a_subproject_is_not_quick(stage, tmp_path):
    (tmp_path / "CMakeLists.txt").write_text(
        "cmake_minimum_required(VERSION 3.21)\nproject(host CXX)\nadd_subdirectory(tree)\n"
    )
    assert not is_quick(*configure(tmp_path, tmp_path / "b"))


@pytest.mark.parametrize(("named", "is_cached"), [("", True), ("", False), ("/mine", True)])
def test_ctest_finds_etcds_scripts_in_the_cache(tmp_path, monkeypatch, named, is_cached):
    monkeypatch.setattr(checkouts, "CACHE", tmp_path / "raft-step-by-step")
    checkout = checkouts._directory("raft")
    if is_cached:
        checkout.mkdir(parents=True)
    (tmp_path / "CTestTestfile.cmake").write_text(
        f'include("{ROOT}/tools/package/etcd_scripts.cmake")\n'
        'add_test(show sh -c "echo found=$RAFT_PEER_SCENARIOS.")\n'
    )
    env = {"XDG_CACHE_HOME": str(tmp_path), "RAFT_PEER_SCENARIOS": named}
    output = process.run(["ctest", "-V"], cwd=tmp_path, env=env).output
    assert f"found={named or (checkout if is_cached else '')}.\n" in output
