"""The sheets of the incident lab."""

# Debian's typer reads Optional[List[str]], and does not yet read list[str] | None.
# ruff: noqa: UP006, UP035, UP045
from __future__ import annotations

from pathlib import Path
from typing import List, Optional

import typer

from book.cli.teachers import command


@command()
def incidents(
    directory: Path = typer.Argument(
        ..., metavar="DIR", show_default=False, help="a new directory"
    ),
    names: Optional[List[str]] = typer.Argument(
        None, metavar="[INCIDENT]...", show_default=False, help="by name; default: all of them"
    ),
    through: Optional[str] = typer.Option(
        None,
        "--through",
        metavar="CHAPTER",
        show_default=False,
        help="those that the book has explained by the end of this chapter",
    ),
) -> None:
    """Write a sheet of incidents to diagnose, and one with their causes and marks."""
    from book.teaching import incident_sheets

    incident_sheets.write(directory, list(names or []), through)
