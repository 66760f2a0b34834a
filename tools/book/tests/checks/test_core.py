"""Tests the check `core`: its place in a run, its packages, and where it finds etcd's scripts."""

import pytest

from book.checks import code, command, etcd_scripts, registry, selection
from book.checks.command import Options
from book.checks.outcome import Context, Depth, Outcome
from book.common.refusal import Refusal
from book.cpp import shared_build
from book.etcd_source import checkouts
from book.setup import install, needs
from weave import story


def test_every_other_check_of_the_first_depth_waits_for_core():
    checks = registry.checks()
    core, *others = selection.runnable(checks, selection.for_depth(checks, Depth.TEST).reasons)
    assert (core.name, core.after) == ("core", ())
    assert others and all("core" in check.after for check in others)


@pytest.mark.parametrize(
    ("stage", "selected", "expected"),
    [
        (story.load().last.name, {"core"}, ["wal_test"]),
        (story.load().last.name, set(), ["raft_test", "wal_test"]),
        ("WAL", {"core"}, ["raft_test", "wal_test"]),
    ],
)
def test_a_stage_omits_only_what_core_runs(tmp_path, monkeypatch, stage, selected, expected):
    for program in ("raft_test", "wal_test"):
        (tmp_path / program).touch()
    ran = []
    monkeypatch.setattr(code, "_built_stage", lambda *_: (tmp_path, ""))
    monkeypatch.setattr(code, "_tested", lambda _, __, names: ran.extend(names) or Outcome(1))
    code.whole_stage(stage, Context(selected=frozenset(selected)))
    assert ran == expected


@pytest.fixture
def installed(monkeypatch):
    """Records the packages that a run would install."""
    names = set()
    monkeypatch.setattr(install, "ensure", lambda g: names.update(n.name for n in needs.GROUPS[g]))
    monkeypatch.setattr(command.npm, "install", lambda _: names.add("npm"))
    return names


def test_core_installs_only_the_compilers_and_the_test_framework(installed, monkeypatch):
    monkeypatch.setenv(checkouts.MODE, "off")
    command.install_for(selection.runnable(registry.checks(), ["core"]))
    tools = {"gcc", "clang-19", "lld-19", "ccache", "cmake", "ninja-build", "unifdef"}
    assert installed == tools | {"libgtest-dev", "libgmock-dev"}


@pytest.mark.parametrize(
    ("name", "packages"),
    [
        ("prose", set()),
        ("syllabi", set()),
        ("lint", {"unifdef", "doxygen"}),
        ("coverage", {"unifdef", "doxygen"}),
        ("catalogues", set()),
        ("clang-format", {"clang-format-16"}),
        ("mypy", set()),
    ],
)
def test_a_check_of_text_installs_only_what_it_uses(installed, name, packages):
    command.install_for(selection.runnable(registry.checks(), [name]))
    assert installed == packages


def test_core_does_not_run_without_required_scripts(installed, tmp_path, monkeypatch):
    monkeypatch.setattr(checkouts, "CACHE", tmp_path)
    monkeypatch.setenv(checkouts.MODE, "required")
    for name in ("BOOK_RAFT_REPOSITORY", "BOOK_ETCD_REPOSITORY"):
        monkeypatch.setenv(name, str(tmp_path / "absent"))
    with pytest.raises(Refusal, match="etcd's source"):
        command.run(Options(only=["core"]))


def test_the_shared_build_is_configured_again_after_a_library_is_installed(tmp_path, monkeypatch):
    (tmp_path / "CMakeLists.txt").write_text(
        "cmake_minimum_required(VERSION 3.21)\nproject(empty NONE)\n"
    )
    monkeypatch.setattr(install, "has_header", lambda need: need in needs.GTEST)
    assert shared_build.configure(tmp_path).output
    assert not shared_build.configure(tmp_path).output
    monkeypatch.setattr(install, "has_header", lambda need: True)
    assert shared_build.configure(tmp_path).output


def test_etcds_scripts_come_from_the_user_or_else_from_the_cache(tmp_path, monkeypatch):
    monkeypatch.setattr(checkouts, "CACHE", tmp_path)
    monkeypatch.setenv(checkouts.MODE, "off")  # the default of ./book test
    monkeypatch.delenv(etcd_scripts.VARIABLE, raising=False)
    checkout = checkouts._directory("raft")
    assert str(checkout) not in etcd_scripts.environment().values()
    checkout.mkdir(parents=True)
    assert etcd_scripts.environment() == {etcd_scripts.VARIABLE: str(checkout)}
    monkeypatch.setenv(etcd_scripts.VARIABLE, "/mine")
    assert etcd_scripts.environment() == {etcd_scripts.VARIABLE: "/mine"}
