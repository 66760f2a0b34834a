"""`./book scenario`: how little is compiled for it, and which files it takes."""

import subprocess

import pytest

from book.cpp import cmake, stage_trees
from book.scenes import commands, scenario_files
from weave.lint.rooms import LIBRARIES


def test_a_first_scenario_waits_for_a_few_compilations(tmp_path, monkeypatch):
    """One for each room, one for the program, and one for a file that is always compiled alone:
    none of the tests."""
    asked = []
    monkeypatch.setattr(stage_trees, "STAGES", tmp_path)
    monkeypatch.setattr(
        cmake, "build", lambda *how: asked.append(how) or cmake.process.Done(0, "", 0)
    )
    program = scenario_files.build_player()
    rooms = LIBRARIES.index("rafttest") + 1
    where, targets, _ = asked[0]
    command = ["ninja", "-C", where, "-t", "commands", *targets]
    plan = subprocess.run(command, capture_output=True, text=True, check=True).stdout
    compiled = [line for line in plan.splitlines() if " -c " in line]
    assert program == where / "scenario" and 2 <= len(compiled) <= rooms + 2
    assert "gtest" not in plan


@pytest.mark.parametrize("name", ["a b.txt", "ü&'.txt", "-x.txt", "--x.txt", "--quiet", "%s.txt"])
def test_a_scenario_may_have_any_name(tmp_path, monkeypatch, capfd, name):
    program = tmp_path / "player"
    program.write_text('#!/bin/sh\ncase $1 in -*) exit 2;; esac; cat "$1"\n')
    program.chmod(0o755)
    monkeypatch.setattr(scenario_files, "build_player", lambda tell: program)
    monkeypatch.chdir(tmp_path)
    (tmp_path / name).write_text("heard")
    assert commands.play_scenario(commands.Path(name), None, None, False) == 0
    assert "heard" in capfd.readouterr().out


def test_there_is_no_picture_of_what_did_not_play_to_its_end(tmp_path, monkeypatch, capfd):
    program = tmp_path / "player"
    program.write_text("#!/bin/sh\nexit 1\n")
    program.chmod(0o755)
    monkeypatch.setattr(scenario_files, "build_player", lambda tell: program)
    (tmp_path / "a.txt").write_text("")
    svg = tmp_path / "a.svg"
    assert commands.play_scenario(tmp_path / "a.txt", None, svg, False) == 1
    assert "No diagram was written" in capfd.readouterr().out and not svg.exists()
