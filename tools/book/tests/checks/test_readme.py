"""Tests how the check `readme` finds, runs and judges its commands, without a new system."""

from pathlib import Path

import pytest

from book.checks import readme
from book.common.paths import ROOT
from book.packing.machines import LocalMachine

SERVER = "trap 'exit 0' INT; echo Serving http://127.0.0.1:1/; sleep 60; exit 1"


def test_the_commands_are_those_of_the_first_screen() -> None:
    typed = [line.partition("#")[0].strip() for line in readme.commands()]
    assert typed == ["./book read", "./book test --only core", "./book test"]


@pytest.mark.parametrize("server", [SERVER, SERVER.partition("; ")[2]], ids=["traps", "dies"])
def test_a_server_gets_ctrl_c_and_the_next_command_follows(tmp_path: Path, server: str) -> None:
    lines = [f"touch first; {server}", "ls first  # a comment"]
    outcome = readme.run_in_order(LocalMachine(tmp_path), tmp_path, lines, tmp_path)
    assert (outcome.passed, outcome.failed) == (2, 0)


@pytest.mark.parametrize(
    "line", ["false", "echo Break it could not be built: no", "echo Skipped 1 check:"]
)
def test_a_failed_or_incomplete_command_ends_the_trial(tmp_path: Path, line: str) -> None:
    lines = ["true", line, "touch last"]
    outcome = readme.run_in_order(LocalMachine(tmp_path), tmp_path, lines, tmp_path)
    assert (outcome.passed, outcome.failed) == (1, 1) and not (tmp_path / "last").exists()


@pytest.mark.parametrize(
    ("file", "message"),
    [
        ("serving/reading.py", "{title} could not be built"),
        ("serving/reading.py", "scenes can only replay"),
        ("setup/install.py", "{names} could not be installed"),
        ("setup/install.py", "packages could not be installed"),
        ("setup/npm.py", "see build/setup/npm.log"),
    ],
)
def test_the_commands_still_print_the_messages_that_reveal_a_missing_part(file, message):
    assert message in (ROOT / "tools/book" / file).read_text() and readme.INCOMPLETE.search(message)
