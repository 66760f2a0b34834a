"""A tree of the reader's own."""

# Debian's typer reads Optional[List[str]], and does not yet read list[str] | None.
# ruff: noqa: UP045
from __future__ import annotations

from pathlib import Path
from typing import Optional

import typer

from book.cli.app import CONTEXT, AsWritten, app
from book.common.refusal import Refusal

own = typer.Typer(
    cls=AsWritten,
    help="Write the node yourself: a folder of code with holes, which grows stage by stage.",
    context_settings=CONTEXT,
    no_args_is_help=True,
)
app.add_typer(own, name="own", rich_help_panel="Exercises")

IN = typer.Option(
    None,
    "--in",
    metavar="DIR",
    show_default=False,
    help="default: the tree you stand in, else the one touched last",
)


@own.command("start")
def own_start(
    directory: Optional[Path] = typer.Argument(
        None, metavar="[DIR]", show_default=False, help="default: practice/own"
    ),
    stage: str = typer.Option(
        "", "--stage", metavar="STAGE", help="begin later; what comes before is the book's"
    ),
) -> None:
    """Begin a tree whose functions are yours to write."""
    from book.own import commands, folder

    _own_ready()
    commands.start(directory or folder.DEFAULT, stage)


@own.command("next")
def own_next(
    place: Optional[Path] = IN,
    anyway: bool = typer.Option(False, "--anyway", help="even if tests of this stage fail"),
) -> None:
    """Bring the tree to the next stage; what you have written stays."""
    from book.own import commands, folder

    _own_ready()
    commands.advance(folder.find(place), anyway)


@own.command("check")
def own_check(
    place: Optional[Path] = IN,
    everything: bool = typer.Option(False, "--all", help="the tests of earlier stages too"),
    only: str = typer.Option("", "--filter", help="only the tests whose names match, as 'Suite.*'"),
) -> None:
    """Build the tree and run the stage's tests."""
    from book.own import commands, folder

    _own_ready()
    raise typer.Exit(0 if commands.check(folder.find(place), everything, only) else 1)


@own.command("diff")
def own_diff(
    symbol: str = typer.Argument("", metavar="[SYMBOL]", help="one function, line by line"),
    place: Optional[Path] = IN,
) -> None:
    """Show where your tree and the book differ."""
    from book.own import commands, folder

    _own_ready()
    commands.diff(folder.find(place), symbol)


@own.command("give")
def own_give(
    symbol: str = typer.Argument(
        ..., metavar="SYMBOL", show_default=False, help="a function, a class, or a file"
    ),
    place: Optional[Path] = IN,
) -> None:
    """Take the book's text for a function, a class or a file; `status` remembers it."""
    from book.own import commands, folder

    _own_ready()
    commands.give(folder.find(place), symbol)


@own.command("status")
def own_status(place: Optional[Path] = IN) -> None:
    """Show the stage, the functions left to write, and what the book gave."""
    from book.own import commands, folder

    _own_ready()
    commands.status(folder.find(place))


@own.command("mark")
def own_mark(
    directory: Optional[Path] = typer.Argument(
        None,
        metavar="[DIR]",
        show_default=False,
        help="a tree or its .zip; default: the tree you stand in, else the one touched last",
    ),
    stage: str = typer.Option("", "--stage", metavar="STAGE", help="default: the tree's own"),
    first: str = typer.Option(
        "", "--from", metavar="STAGE", help="the tests count from this earlier stage on"
    ),
    seeds: str = typer.Option(
        "", "--seeds", metavar="SEEDS", help="how many, or which: 501..600; default: 100"
    ),
    seed: Optional[int] = typer.Option(
        None, "--seed", min=1, show_default=False, help="play this one, and show what is printed"
    ),
    submissions: Optional[Path] = typer.Option(
        None,
        "--submissions",
        metavar="DIR",
        show_default=False,
        help="mark a class: a folder or a .zip for each student",
    ),
    out: Optional[Path] = typer.Option(
        None, "--out", metavar="DIR", show_default=False, help="where a class's marks are written"
    ),
) -> None:
    """Give points for the book's tests and for random faults, as a teacher does."""
    from book.project import commands, milestone
    from book.setup import install

    if submissions and (directory or seed):
        raise Refusal("DIR and --seed are for one tree", "leave them out, or --submissions")
    if out and not submissions:
        raise Refusal("--out is for --submissions", "name the folder of them")
    if seed and seeds:
        raise Refusal("--seed plays one seed, --seeds marks by many", "leave one out")
    install.ensure("grade")
    if submissions:
        from book.project import everybody

        everybody.mark(submissions, stage, first, seeds or milestone.SEEDS, out)
    elif seed:
        raise typer.Exit(not commands.replay(directory, stage, first, seed))
    else:
        raise typer.Exit(not commands.mark(directory, stage, first, seeds or milestone.SEEDS))


def _own_ready() -> None:
    from book.setup import install

    install.ensure("own")
