"""The Typer application, with which every command is registered."""

from __future__ import annotations

from functools import partial

import typer
from typer.core import TyperGroup


class RegistrationOrder(TyperGroup):
    """Lists commands in the order of registration instead of alphabetically."""

    def list_commands(self, ctx: object) -> list[str]:
        return list(self.commands)


CONTEXT = {"help_option_names": ["-h", "--help"]}
app = typer.Typer(
    name="book",
    cls=RegistrationOrder,
    add_completion=False,
    pretty_exceptions_enable=False,
    rich_markup_mode="rich",  # with None, newer versions of Typer omit the sections
    context_settings=CONTEXT,
    help='Read, build and test the book "Raft, Step by Step". Each command first installs the '
    "packages that it needs. Start with ./book read.",
)


def panel(title: str) -> partial:  # type: ignore[type-arg]
    """Returns a decorator that registers a command in the help section `title`."""
    return partial(app.command, rich_help_panel=title)
