"""A bug that no test sees. Beside the scenario.txt of a hunt may lie a conversation.txt: what the
nodes say to the same directives while the bug is in them. Readers find it there, by reading, and
nowhere else: the stage's own tests pass with the bug. Both are looked at here."""

from __future__ import annotations

from pathlib import Path

from book.common import process
from book.common.paths import in_repository, peer_scenarios
from book.common.refusal import Refusal
from book.cpp import cmake
from book.exercises import workspace
from book.exercises.build_tree import BuildTree, Recipe
from book.exercises.model import CONVERSATION, SCENARIO, Exercise
from book.scenes import scenario_files

TESTS = "tests"  # CMake's name for the rooms' test programs
LIMIT = 600.0  # seconds for one of them
SHORT = {"RAFT_ROUNDS": "10"}  # percent, as where stages are checked


def has(exercise: Exercise) -> bool:
    return (exercise.path / CONVERSATION).is_file()


def write_down(exercise: Exercise) -> None:
    tree = BuildTree(exercise)
    with tree.alone():
        (exercise.path / CONVERSATION).write_text(_said(exercise, tree), encoding="utf-8")


def complaint(exercise: Exercise) -> str:
    """What is wrong with the conversation, or which tests see the bug; nothing if all is well."""
    tree = BuildTree(exercise)
    with tree.alone():
        if _said(exercise, tree) != exercise.text(CONVERSATION):
            place = in_repository(exercise.path / CONVERSATION)
            return (
                f"{place}: the output of the buggy nodes has changed; if that is intended, run "
                "./book test --only exercises --rewrite"
            )
        return _seen(exercise, tree)


def _said(exercise: Exercise, tree: BuildTree) -> str:
    player = _built(exercise, tree, scenario_files.PLAYER)
    return scenario_files.answered(player, exercise.text(SCENARIO))


def _seen(exercise: Exercise, tree: BuildTree) -> str:
    """What the stage's tests say of the bug. All of them have to pass."""
    _built(exercise, tree, TESTS)
    programs = sorted(tree.where.glob("*_test"))
    if not programs:
        return f"{exercise.stage} has no tests that could miss the bug"
    for program in programs:
        how = ["--gtest_brief=1", "--gtest_color=no"]
        done = process.run([program, *how], env=SHORT | peer_scenarios(), timeout=LIMIT)
        if not done.ok:
            return f"{program.name} detects the bug, but is expected to miss it:\n{done.tail(20)}"
    return ""


def _built(exercise: Exercise, tree: BuildTree, target: str) -> Path:
    """Where a target of the stage is, built with the bug."""
    done, program = tree.build(Recipe(over=workspace.starter(exercise), program=target))
    if not done.ok:
        raise Refusal(
            f"{exercise.toml}: with the bug, {target} does not compile:\n"
            f"{cmake.complaints(done.output)[:2000]}",
            "fix the exercise's bug definition",
        )
    return program
