"""Fixtures that create students' trees and a temporary folder for their builds."""

import shutil
from contextlib import contextmanager
from types import SimpleNamespace

import pytest

from book.common.paths import BUILD, ROOT
from book.cpp import history
from book.exercises import releases, workspace
from book.own import folder
from book.project import building, marking
from weave import story


@pytest.fixture(autouse=True)
def builds(monkeypatch, tmp_path):
    """Builds at the same depth as the stages' trees, so that ccache reuses their objects."""
    path = BUILD / f"project-{tmp_path.parent.name}"
    monkeypatch.setattr(building, "BUILD_DIR", path)
    yield
    shutil.rmtree(path, ignore_errors=True)


@pytest.fixture
def pinned_working_copy(monkeypatch):
    """Lets --release name the working copy, whether or not its number has a pin."""
    pins, source = releases.pins() | {releases.current(): "working copy"}, history.source
    monkeypatch.setattr(releases, "pins", lambda: pins)
    monkeypatch.setattr(history, "source", lambda it: ROOT if it == "working copy" else source(it))


@pytest.fixture
def graded(monkeypatch):
    """Gives every tree full marks, and returns the list of the milestones that were used."""
    milestones = []

    @contextmanager
    def grader(assignment, tree, *more):
        assert tree.checkout == assignment.checkout
        milestones.append(assignment)
        yield SimpleNamespace(grade=lambda: marking.Mark({"test": ""}))

    monkeypatch.setattr(marking, "grader", grader)
    return milestones


@pytest.fixture
def student(tmp_path):
    """Returns a function that writes a tree with the book's own solution. The default stage,
    COMMIT, has two randomized tests and few unit tests."""

    def write(name="anna", stage="COMMIT"):
        own = folder.Folder(tmp_path / "handed in" / name, story.load().stage(stage))
        workspace.write(own.path, workspace.tree(stage))
        own.save()
        return own

    return write
