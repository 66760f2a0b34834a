"""Validates Hunt exercises whose bug no test of the stage detects.

Such an exercise has a conversation.txt, which is the output of the buggy nodes for its
scenario.txt. The reader must find the bug by reading that output. This module checks that the
output is current, and that the stage's tests pass with the bug.
"""

from pathlib import Path

from book.common import process
from book.common.paths import in_repository, peer_scenarios
from book.common.refusal import Refusal
from book.cpp import cmake
from book.exercises import workspace
from book.exercises.build_tree import BuildTree, Recipe
from book.exercises.model import CONVERSATION, SCENARIO, Exercise
from book.scenes import scenario_files

TESTS = "tests"  # the CMake target that builds the test programs of all modules
LIMIT = 600.0  # seconds for one test program
SHORT = {"RAFT_ROUNDS": "10"}  # percent of the random rounds, as in the checks of the stages


def has(exercise: Exercise) -> bool:
    return (exercise.path / CONVERSATION).is_file()


def record(exercise: Exercise) -> None:
    tree = BuildTree(exercise)
    with tree.locked():
        (exercise.path / CONVERSATION).write_text(_conversation(exercise, tree), encoding="utf-8")


def problem(exercise: Exercise) -> str:
    """Returns a problem if the conversation is outdated or a test detects the bug, or else ""."""
    tree = BuildTree(exercise)
    with tree.locked():
        if _conversation(exercise, tree) != exercise.text(CONVERSATION):
            path = in_repository(exercise.path / CONVERSATION)
            return (
                f"{path}: the output of the buggy nodes has changed; if that is intended, run "
                "./book test --only exercises --rewrite"
            )
        return _detection_problem(exercise, tree)


def _conversation(exercise: Exercise, tree: BuildTree) -> str:
    player = _built(exercise, tree, scenario_files.PLAYER)
    return scenario_files.with_actual_output(player, exercise.text(SCENARIO))


def _detection_problem(exercise: Exercise, tree: BuildTree) -> str:
    """Runs the stage's tests with the bug, and returns a problem unless all of them pass."""
    _built(exercise, tree, TESTS)
    programs = sorted(tree.build_dir.glob("*_test"))
    if not programs:
        return f"{exercise.stage} has no tests that could miss the bug"
    for program in programs:
        options = ["--gtest_brief=1", "--gtest_color=no"]
        done = process.run([program, *options], env=SHORT | peer_scenarios(), timeout=LIMIT)
        if not done.ok:
            return f"{program.name} detects the bug, but is expected to miss it:\n{done.tail(20)}"
    return ""


def _built(exercise: Exercise, tree: BuildTree, target: str) -> Path:
    """Builds a target of the stage with the bug, and returns its path."""
    done, program = tree.build(Recipe(replacements=workspace.starter(exercise), program=target))
    if not done.ok:
        raise Refusal(
            f"{exercise.toml}: with the bug, {target} does not compile:\n"
            f"{cmake.error_excerpt(done.output)}",
            "fix the exercise's bug definition",
        )
    return program
