"""Tests how much `./book scenario` compiles, and which file names it accepts."""

import subprocess

import pytest

from book.cpp import cmake, stage_trees
from book.scenes import commands, scenario_files
from weave.lint.rooms import LIBRARIES


def test_the_first_scenario_needs_few_compilations(tmp_path, monkeypatch):
    """Each module, the program and one file outside the unity build take one compilation each. No
    test is compiled."""
    builds = []
    monkeypatch.setattr(stage_trees, "STAGES", tmp_path)
    monkeypatch.setattr(
        cmake, "build", lambda *args: builds.append(args) or cmake.process.Done(0, "", 0)
    )
    program = scenario_files.build_player()
    modules = LIBRARIES.index("rafttest") + 1
    build_dir, targets, _ = builds[0]
    command = ["ninja", "-C", build_dir, "-t", "commands", *targets]
    plan = subprocess.run(command, capture_output=True, text=True, check=True).stdout
    compiled = [line for line in plan.splitlines() if " -c " in line]
    assert program == build_dir / "scenario" and 2 <= len(compiled) <= modules + 2
    assert "gtest" not in plan


@pytest.mark.parametrize("name", ["a b.txt", "ü&'.txt", "-x.txt", "--x.txt", "--quiet", "%s.txt"])
def test_a_scenario_may_have_any_name(tmp_path, monkeypatch, capfd, name):
    program = tmp_path / "player"
    program.write_text('#!/bin/sh\ncase $1 in -*) exit 2;; esac; cat "$1"\n')
    program.chmod(0o755)
    monkeypatch.setattr(scenario_files, "build_player", lambda on_progress: program)
    monkeypatch.chdir(tmp_path)
    (tmp_path / name).write_text("heard")
    assert commands.play_scenario(commands.Path(name), None, None, False) == 0
    assert "heard" in capfd.readouterr().out


def test_a_failed_run_writes_no_diagram(tmp_path, monkeypatch, capfd):
    program = tmp_path / "player"
    program.write_text("#!/bin/sh\nexit 1\n")
    program.chmod(0o755)
    monkeypatch.setattr(scenario_files, "build_player", lambda on_progress: program)
    (tmp_path / "a.txt").write_text("")
    svg = tmp_path / "a.svg"
    assert commands.play_scenario(tmp_path / "a.txt", None, svg, False) == 1
    assert "No diagram was written" in capfd.readouterr().out and not svg.exists()
