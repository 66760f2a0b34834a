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
        ..., metavar="DIR", show_default=False, help="Directory to write to; must be new or empty."
    ),
    names: Optional[List[str]] = typer.Argument(
        None,
        metavar="[INCIDENT]...",
        show_default=False,
        help="Names of the incidents to include. Default: all.",
    ),
    through: Optional[str] = typer.Option(
        None,
        "--through",
        metavar="CHAPTER",
        show_default=False,
        help="Include only the incidents that the book has explained by the end of this chapter.",
    ),
) -> None:
    """Generate a worksheet of incidents to diagnose, and an answer key with causes and points."""
    from book.teaching import incident_sheets

    incident_sheets.write(directory, list(names or []), through)
