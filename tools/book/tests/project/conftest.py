"""Fixtures that create students' trees and a temporary folder for their builds."""

import shutil

import pytest

from book.common.paths import BUILD
from book.exercises import workspace
from book.own import folder
from book.project import building
from weave import story


@pytest.fixture(autouse=True)
def builds(monkeypatch, tmp_path):
    """Builds at the same depth as the stages' trees, so that ccache reuses their objects."""
    path = BUILD / f"project-{tmp_path.parent.name}"
    monkeypatch.setattr(building, "BUILD_DIR", path)
    yield
    shutil.rmtree(path, ignore_errors=True)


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
