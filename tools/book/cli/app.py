"""The Typer application, with which every command is registered."""

from functools import partial
from typing import Any

import typer
from typer.core import TyperGroup, TyperOption


class RegistrationOrder(TyperGroup):
    """Lists commands in the order of registration instead of alphabetically."""

    def list_commands(self, ctx: object) -> list[str]:
        return list(self.commands)


def _value_in_help(option: TyperOption, ctx: Any) -> str | None:
    """Typer would show `<bool>` after a flag, although a flag accepts no value."""
    return None if option.is_flag else _typers_value_in_help(option, ctx)


_typers_value_in_help = TyperOption.display_type_rich
TyperOption.display_type_rich = _value_in_help  # type: ignore[assignment, method-assign]

CONTEXT = {"help_option_names": ["-h", "--help"]}
app = typer.Typer(
    name="book",
    cls=RegistrationOrder,
    add_completion=False,
    pretty_exceptions_enable=False,
    rich_markup_mode="rich",  # with None, Typer omits the sections
    context_settings=CONTEXT,
    help='Read, build and test the book "Raft, Step by Step". Each command first installs the '
    "packages that it needs. Start with ./book read.",
)


def panel(title: str) -> partial:  # type: ignore[type-arg]
    """Returns a decorator that registers a command in the help section `title`."""
    return partial(app.command, rich_help_panel=title)
