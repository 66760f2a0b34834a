"""Tests the compile commands that editors find in a tree of `./book own` or `./book stage`."""

import json
import subprocess
from pathlib import Path

import pytest

from book.cpp import stage_trees
from book.cpp.compile_commands import FILE
from book.own import folder, steps
from weave import story


@pytest.fixture
def tree(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    monkeypatch.setattr(folder, "PRACTICE", tmp_path / "practice")
    return steps.begin(tmp_path / "a tree", story.load().stage("CHANNEL"))[0].path


def commands(tree: Path) -> dict[str, list[str]]:
    entries = json.loads((tree / FILE).read_text())
    return {str(Path(one["file"]).relative_to(tree)): one["arguments"] for one in entries}


@pytest.mark.slow
def test_the_commands_compile_stubs_and_a_stages_code(tree: Path, tmp_path: Path) -> None:
    stage_trees.write_for_reader("ELECTION", tmp_path / "stage")
    for root, path in ((tree, "code/csp/ring.hpp"), (tmp_path / "stage", "code/raft/raft.cpp")):
        subprocess.run([*commands(root)[path], "-fsyntax-only"], cwd=root, check=True)


def test_the_commands_follow_a_move_and_the_next_stage(tree: Path, tmp_path: Path) -> None:
    own = folder.find(tree.rename(tmp_path / "moved"))
    assert f"-I{own.path}/code" in commands(own.path)["code/csp/ring.hpp"]
    steps.advance(own)
    assert "code/csp/select_naive.hpp" in commands(own.path)


def test_the_readers_own_file_is_kept(tree: Path) -> None:
    (tree / FILE).write_text('[{"command": "mine"}]')
    folder.find(tree)
    assert "mine" in (tree / FILE).read_text()
