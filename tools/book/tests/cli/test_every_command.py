"""The check `commands`: runs table.py, and requires a row for every command and switch."""

import os
import random
import re
from collections.abc import Iterable, Iterator
from contextlib import suppress
from pathlib import Path
from typing import Any

import pytest
import typer

from book.cli import app
from book.cluster import members
from book.common.paths import PRACTICE_VARIABLE, ROOT
from book.common.refusal import Refusal
from book.lab.kubernetes.directory import PORTS
from book.tests.cli import rows
from book.tests.cli.table import WALKTHROUGHS, WITHOUT_ROW


def modes(group: Any, prefix: str = "./book") -> Iterator[tuple[str, str]]:
    """Yields each command and subcommand, once alone and once with each of its switches."""
    for name, command in getattr(group, "commands", {}).items():
        switches = [p.opts[0] for p in command.params if getattr(p, "is_flag", False)]
        yield from ((f"{prefix} {name}", switch) for switch in ("", *switches))
        yield from modes(command, f"{prefix} {name}")


def lines(table: Iterable[rows.Row]) -> Iterator[str]:
    for row in table:
        yield from (f"{part} " for part in row.command.split(" && "))
        yield from lines(row.meanwhile)


def test_every_command_and_switch_has_a_row() -> None:
    typed = "\n".join(line for table in WALKTHROUGHS.values() for line in lines(table))
    missing = [
        f"{command} {switch}"
        for command, switch in modes(typer.main.get_command(app))
        if switch not in WITHOUT_ROW and not re.search(f"{command}(?= ).*{switch} ", typed)
    ]
    assert not missing, "add a row to table.py"


def free_ports(candidates: range) -> str:
    """Returns the first of as many consecutive free ports as any command needs."""
    for first in random.sample(candidates, 50):
        with suppress(Refusal):
            members.must_be_free(list(range(first, first + PORTS)))
            return str(first)
    raise AssertionError(f"no ports are free in {candidates}")


@pytest.fixture(scope="module")
def syntax_results(tmp_path_factory: pytest.TempPathFactory) -> Path:
    return tmp_path_factory.mktemp("syntax")


@pytest.mark.parametrize("name", WALKTHROUGHS)
def test_walkthrough(name: str, tmp_path: Path, syntax_results: Path) -> None:
    (tmp_path / "book").symlink_to(ROOT / "book")
    env = {k: v for k, v in os.environ.items() if k not in ("PYTHONPATH", "NO_COLOR")} | {
        PRACTICE_VARIABLE: str(tmp_path / "practice"),
        "ROOT": str(ROOT),
        "PORT": free_ports(range(9000, 9900)),  # other checks use ports from 10,000 on
        "CLIENT_PORT": free_ports(range(2500, 2700)),
        "SYNTAX_RESULTS": str(syntax_results),
        "TERM": "xterm",
    }
    for row in WALKTHROUGHS[name]:
        rows.run(row, tmp_path, env)
