"""Tests that a sheet without C++ neither needs nor promises what only other sheets have."""

import re

import pytest

from book.common.paths import ROOT
from book.grading import handout
from book.setup import install, needs


@pytest.fixture(scope="module")
def written(tmp_path_factory):
    """Returns the handout's folder, and the dependency groups that writing it required."""
    folder, groups, ensure = tmp_path_factory.mktemp("sheet") / "students", [], install.ensure
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(install, "ensure", lambda group: groups.append(group) or ensure(group))
        handout.write(ROOT / "docs/teaching/store-sheet.toml", folder, lambda *_: None)
    return folder, groups


def test_neither_teacher_nor_student_needs_a_compiler(written):
    folder, groups = written
    assert not {"gcc", "cross"} & {need.name for group in groups for need in needs.GROUPS[group]}
    for name in ("README.md", "check", ".devcontainer/devcontainer.json"):
        text = (folder / name).read_text()
        assert "python node" in text and not re.search(r"gcc|clang|-dev\b|C\+\+", text)


def test_only_an_exercise_with_several_parts_promises_partial_credit(written):
    readme = (written[0] / "README.md").read_text()
    assert re.findall(r"`: (.*?),.*with partial credit", readme) == ["Two timeouts"]


def test_submitting_names_the_zip_of_the_page(written):
    readme = (written[0] / "README.md").read_text()
    assert "Save all as a zip" in readme.partition("## Submitting")[2]
    assert readme.count("Save all as a zip") == 1
