"""Tests that the playground's bugs can be injected, and that a scenario file can select one."""

import json

import pytest

from book.common.refusal import Refusal
from book.cpp import planted
from book.scenes import broken, commands, scenario_files


def test_each_bug_changes_a_line_of_the_last_stage(tmp_path, monkeypatch):
    monkeypatch.setattr(broken, "TREES", tmp_path)
    tree = broken.planted_tree("planted", planted.HEADER)
    for number, bug in enumerate(broken.catalogue(), 1):
        assert f"planted == {number} " in (tree / bug.patch.file).read_text("utf-8"), bug.patch.name


def test_a_line_that_has_changed_stops_the_build(tmp_path, monkeypatch):
    rows = broken.CATALOGUE.read_text("utf-8").replace("return raftLog_.maybeCommit(", "return no(")
    (tmp_path / "bugs.toml").write_text(rows, "utf-8")
    monkeypatch.setattr(broken, "CATALOGUE", tmp_path / "bugs.toml")
    monkeypatch.setattr(broken, "TREES", tmp_path)
    with pytest.raises(Refusal, match="does not occur exactly once"):
        broken.planted_tree("planted", planted.HEADER)


def test_the_catalogue_has_the_fields_that_the_page_shows():
    for row in json.loads(broken.catalogue_json()):
        assert row["right"] in row["line"] and row["chapter"]["title"] and row["run"]
        assert bool(row["known"]) == row["at"].startswith("https://")


@pytest.mark.parametrize(
    "text, number",
    [
        ("# Three nodes\n# bug: 3\nadd-nodes 3\n----\nok\n", 3),
        ("# Three nodes\nadd-nodes 3\n----\nok\n\n# bug: 3\nheal\n----\nok\n", 0),
        ("# a bug: 3\nheal\n----\nok\n", 0),
        ("", 0),
    ],
)
def test_a_file_names_its_bug_before_the_first_directive(text, number):
    assert broken.number_in(text) == number


def test_an_unknown_bug_is_rejected():
    with pytest.raises(Refusal, match="there is no bug 99"):
        broken.number_in("# bug: 99\nheal\n----\n")


def test_a_scenario_plays_with_the_bug_that_it_names(tmp_path, monkeypatch, capfd):
    program = tmp_path / "player"
    program.write_text('#!/bin/sh\necho "bug $PLANTED"\n')
    program.chmod(0o755)
    monkeypatch.setattr(broken, "build_player", lambda on_progress: program)
    monkeypatch.setattr(scenario_files, "build_player", lambda on_progress: program)
    for text, message in (("# bug: 2\nheal\n----\nok\n", "bug 2"), ("heal\n----\nok\n", "bug 0")):
        (tmp_path / "a.txt").write_text(text)
        assert commands.play_scenario(tmp_path / "a.txt", None, None, False) == 0
        assert message in capfd.readouterr().out
