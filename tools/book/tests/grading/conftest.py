"""Fixtures for the grading tests: two small exercises at the first stage, and the sandbox."""

import shutil

import pytest

from book.common.paths import BUILD
from book.exercises import build_tree, model
from book.grading import prepared, sandbox
from book.tests.samples import hunt_toml

CODE = "code/base/check.cpp"
HUNT = hunt_toml(
    fails_with="should say why",
    why="It says the wrong thing first.",
    file=CODE,
    find="line, why, condition",
    bug="line, condition, why",
    name="it says nothing",
    buggy="line, file, file",
)
TEST = """#include <gtest/gtest.h>
#include "base/check.hpp"
TEST(Check, SaysWhy) { EXPECT_DEATH(RAFT_CHECK(0, "no"), "invariant: no") << "should say why"; }
TEST(Check, GoesOn) { RAFT_CHECK(1 == 1, "yes"); }
"""
KILL = (
    HUNT.replace('"hunt"', '"kill"')
    .replace("should say why", "survive your test")
    .replace("[[bug]]", '[[mutant]]\nname = "it says the condition first"')
)
KILLER = """#include <gtest/gtest.h>
#include "base/check.hpp"
TEST(Mine, TellsTheReasonFirst) {
  EXPECT_DEATH(base::checkFailed("a < b", "it grows", "x.cpp", 7), "x.cpp:7: .*: it grows .a < b");
}
"""
NOTHING = """#include <gtest/gtest.h>
#include "base/check.hpp"
TEST(Mine, Works) { RAFT_CHECK(true, "fine"); }
"""


def make(root, name, toml, **files):
    path = root / "life-of-a-put" / name
    path.mkdir(parents=True)
    (path / "exercise.toml").write_text(toml)
    (path / "brief.rst").write_text("Find it.\n")
    for file, text in files.items():
        (path / f"{file}.cpp").write_text(text)
    return model.load(path)


@pytest.fixture(scope="module")
def exercises(tmp_path_factory):
    root = tmp_path_factory.mktemp("exercises")
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(model.load_all, "__defaults__", (root,))
        patch.setattr(build_tree, "BUILD_DIR", BUILD / "test" / "graded")
        patch.setattr(prepared, "CACHE_DIR", BUILD / "test" / "grading")
        build_tree.replaced.cache_clear()
        yield (
            make(root, "say-why", HUNT, test=TEST),
            make(root, "two-wrong-checks", KILL, answer=NOTHING, solution=KILLER),
        )
    build_tree.replaced.cache_clear()


@pytest.fixture(scope="session")
def box():
    """Skips the test without a sandbox, because the sample submissions could harm the machine."""
    found = sandbox.find() if shutil.which("g++") else None
    if found is None or not found.uses_bubblewrap:
        pytest.skip("it needs g++ and a bubblewrap that works")
    return found
