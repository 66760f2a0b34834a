"""Trees of students, and a place for their builds that is gone afterwards."""

import shutil

import pytest

from book.common.paths import BUILD
from book.exercises import workspace
from book.own import folder
from book.project import building
from weave import story


@pytest.fixture(autouse=True)
def builds(monkeypatch, tmp_path):
    """As deep as the stages' trees, whose objects it takes."""
    place = BUILD / f"project-{tmp_path.parent.name}"
    monkeypatch.setattr(building, "PLACE", place)
    yield
    shutil.rmtree(place, ignore_errors=True)


@pytest.fixture
def student(tmp_path):
    """Writes a tree in which every function is as the book has it. COMMIT has two storms, and few
    tests of its own."""

    def write(name="anna", stage="COMMIT"):
        own = folder.Folder(tmp_path / "handed in" / name, story.load().stage(stage))
        workspace.write(own.place, workspace.tree(stage))
        own.save()
        return own

    return write
