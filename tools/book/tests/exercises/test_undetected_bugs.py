"""Tests the validation of Hunt exercises whose bug no test of the stage may detect."""

from contextlib import nullcontext
from types import SimpleNamespace

import pytest

from book.common import process
from book.exercises import model, undetected_bugs

HUNT = "talking-to-a-cluster/every-test-passes"


@pytest.fixture
def tests(tmp_path, monkeypatch):
    """Replaces the stage's test programs with scripts that exit with given codes."""

    def build(recipe):
        assert recipe.replacements["code/raft/rawnode.cpp"], "the bug is planted"
        return process.Done(0, "", 0.0), tmp_path / recipe.program

    def end(**codes):
        for name, code in codes.items():
            program = tmp_path / f"{name}_test"
            program.write_text(f"#!/bin/sh\necho {name} speaks\nexit {code}\n")
            program.chmod(0o755)

    hunt = model.find(HUNT)
    tree = SimpleNamespace(build_dir=tmp_path, locked=nullcontext, build=build)
    monkeypatch.setattr(undetected_bugs, "BuildTree", lambda exercise: tree)
    monkeypatch.setattr(
        undetected_bugs.scenario_files,
        "with_actual_output",
        lambda player, text: hunt.text(model.CONVERSATION),
    )
    return end


def test_a_bug_that_no_test_sees_is_accepted(tests):
    tests(raft=0, node=0)
    assert undetected_bugs.problem(model.find(HUNT)) == ""


def test_a_test_that_sees_the_bug_is_named(tests):
    tests(raft=0, rafttest=1)
    problem = undetected_bugs.problem(model.find(HUNT))
    assert problem.startswith("rafttest_test detects the bug") and "rafttest speaks" in problem


def test_a_stage_without_tests_proves_nothing(tests):
    assert "has no tests" in undetected_bugs.problem(model.find(HUNT))


def test_the_conversation_must_match_the_nodes_output(tests, monkeypatch):
    tests(raft=0)
    monkeypatch.setattr(
        undetected_bugs.scenario_files, "with_actual_output", lambda player, text: "ok\n"
    )
    assert "the output of the buggy nodes has changed" in undetected_bugs.problem(model.find(HUNT))
