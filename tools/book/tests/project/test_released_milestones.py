"""Tests that every stage is graded on the same tests as in the last release."""

import json
import subprocess
import sys

import pytest

from book.common.paths import ROOT

RELEASE = "ba1bb8db"
# Runs with the tools of either version. It reads only the test files, which saves most of the time.
LIST_TESTS = """
import json
from functools import cache
from book.exercises import workspace
from book.project import milestone
from weave import story
from weave.cpp import testcases
from weave.trees import emit

book = story.load()
source = cache(lambda path: emit.source(path, book))

@cache
def tree(stage):
    paths = (path for path in book.files_alive(stage) if path.endswith("_test.cpp"))
    return {path: emit.clean(source(path), stage, book, path) for path in paths}

workspace.tree = tree
print(json.dumps([
    f"{stage.name} {path} {test.name}"
    for stage in book.stages[1:]
    for path in milestone.for_stage(stage, "", "1").tests()
    for test in testcases.read(path, tree(stage.name)[path])
]))
"""


def graded_tests(root):
    command = [sys.executable, "-c", LIST_TESTS]
    return set(json.loads(subprocess.check_output(command, cwd=root / "tools")))


def test_each_stage_is_graded_on_the_released_tests(tmp_path):
    paths = ["tools/book", "tools/weave", "chapters/story.toml", "code"]
    command = ["git", "archive", RELEASE, *paths]
    archive = subprocess.run(command, cwd=ROOT, capture_output=True, check=False)
    if archive.returncode:
        pytest.skip(f"this clone lacks the commit {RELEASE}")
    subprocess.run(["tar", "-x", "-C", tmp_path], input=archive.stdout, check=True)
    released = graded_tests(tmp_path)
    assert released
    assert graded_tests(ROOT) == released, "put a new test in a file that UNGRADED matches"
