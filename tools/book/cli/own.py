"""The `./book own` commands, with which readers implement the node in their own source tree."""

from pathlib import Path

import typer

from book.cli.app import CONTEXT, RegistrationOrder, app
from book.cli.cluster_options import CLIENT_PORT, PAGE_PORT
from book.common.refusal import Refusal

own = typer.Typer(
    cls=RegistrationOrder,
    help="Write the node yourself, stage by stage, in a source tree whose function bodies are "
    "left for you to implement.",
    context_settings=CONTEXT,
    no_args_is_help=True,
)
app.add_typer(own, name="own", rich_help_panel="Exercises")

IN = typer.Option(
    None,
    "--in",
    metavar="DIR",
    show_default=False,
    help="Directory of your source tree. Default: the tree that contains the current directory, "
    "or else the most recently used tree.",
)


@own.command("start")
def own_start(
    directory: Path | None = typer.Argument(
        None,
        metavar="[DIR]",
        show_default=False,
        help="Directory to create the tree in. Default: practice/own.",
    ),
    stage: str = typer.Option(
        "",
        "--stage",
        metavar="STAGE",
        help="Stage to start at; earlier stages use the book's code. Default: the first stage "
        "with code.",
    ),
    essentials: bool = typer.Option(
        False,
        "--essentials",
        help="Leave you only the functions that the chapters teach, and supply the routine code, "
        "such as formatting, validation and accessors. Recommended.",
    ),
    release: str | None = typer.Option(
        None,
        "--release",
        metavar="RELEASE",
        show_default=False,
        help="Keep the tree at this release of the book, such as the one that your course uses. "
        "Default: the current release, and `update` and `next` follow newer ones.",
    ),
) -> None:
    """Create a source tree with function stubs for you to implement."""
    from book.own import commands, folder

    _install_dependencies()
    commands.start(directory or folder.DEFAULT, stage, essentials, release)


@own.command("next")
def own_next(
    path: Path | None = IN,
    anyway: bool = typer.Option(False, "--anyway", help="Advance even if tests fail."),
) -> None:
    """Advance your tree to the next stage, keeping the code that you wrote."""
    from book.own import commands, folder

    _install_dependencies()
    commands.advance(folder.find(path), anyway)


@own.command("update")
def own_update(path: Path | None = IN) -> None:
    """Merge the changes of a newer book into your tree, without advancing it."""
    from book.own import commands, folder

    _install_dependencies()
    commands.update(folder.find(path))


@own.command("check")
def own_check(
    path: Path | None = IN,
    everything: bool = typer.Option(
        False, "--all", help="Run the tests of all stages so far, in all modules."
    ),
    only: str = typer.Option(
        "", "--filter", help="Run only the tests that match this pattern, such as 'Suite.*'."
    ),
) -> None:
    """Build your tree and run its stage's tests, then earlier tests of modules you changed."""
    from book.own import commands, folder

    _install_dependencies()
    raise typer.Exit(0 if commands.check(folder.find(path), everything, only) else 1)


@own.command("run")
def own_run(path: Path | None = IN, port: int | None = PAGE_PORT, first: int = CLIENT_PORT) -> None:
    """Run your tree as three processes, with a web page to watch them. Works from ELECTION on."""
    from book.own import commands, folder

    _install_dependencies()
    commands.run(folder.find(path), port, first)


@own.command("diff")
def own_diff(
    symbol: str = typer.Argument(
        "",
        metavar="[SYMBOL]",
        help="Function to compare line by line. Default: list all differences.",
    ),
    path: Path | None = IN,
) -> None:
    """Show how your code differs from the book's."""
    from book.own import commands, folder

    _install_dependencies()
    commands.diff(folder.find(path), symbol)


@own.command("give")
def own_give(
    symbol: str = typer.Argument(
        ..., metavar="SYMBOL", show_default=False, help="Name of a function, a class or a file."
    ),
    path: Path | None = IN,
) -> None:
    """Copy the book's version of a function, class or file. `status` lists what you copied."""
    from book.own import commands, folder

    _install_dependencies()
    commands.give(folder.find(path), symbol)


@own.command("status")
def own_status(path: Path | None = IN) -> None:
    """Show the current stage, the functions left to write, and the code copied from the book."""
    from book.own import commands, folder

    _install_dependencies()
    commands.status(folder.find(path))


@own.command("mark")
def own_mark(
    directory: Path | None = typer.Argument(
        None,
        metavar="[DIR]",
        show_default=False,
        help="Source tree to grade, or a .zip of it. Default: the tree that contains the current "
        "directory, or else the most recently used tree.",
    ),
    stage: str = typer.Option(
        "", "--stage", metavar="STAGE", help="Stage to grade. Default: the tree's current stage."
    ),
    first: str = typer.Option(
        "",
        "--from",
        metavar="STAGE",
        help="Also count the tests of earlier stages, starting at this stage.",
    ),
    release: str | None = typer.Option(
        None,
        "--release",
        metavar="RELEASE",
        show_default=False,
        help="Grade with the tests of this release, and give no mark to a tree of another release. "
        "Required with --submissions. Default: the tree's release.",
    ),
    baseline: str | None = typer.Option(
        None,
        "--baseline",
        metavar="STAGE",
        show_default=False,
        help="First stage of the milestone. Also grade an untouched tree that starts there, and "
        "report the share of the remaining points that the student earned.",
    ),
    essentials: bool = typer.Option(
        False, "--essentials", help="With --baseline: the students' trees use --essentials."
    ),
    seeds: str = typer.Option(
        "",
        "--seeds",
        metavar="SEEDS",
        help="Seeds for fault injection: a count, or a range such as 501..600. Default: 100.",
    ),
    seed: int | None = typer.Option(
        None, "--seed", min=1, show_default=False, help="Replay only this seed and show its output."
    ),
    submissions: Path | None = typer.Option(
        None,
        "--submissions",
        metavar="DIR",
        show_default=False,
        help="Grade a class. DIR contains one folder, zip or tar file per student.",
    ),
    out: Path | None = typer.Option(
        None,
        "--out",
        metavar="DIR",
        show_default=False,
        help="With --submissions: directory to write the grades to.",
    ),
) -> None:
    """Grade a tree with the book's tests and randomized fault injection."""
    from book.own import checkouts
    from book.project import commands, milestone
    from book.project.baseline import Start
    from book.setup import install

    if submissions and (directory or seed):
        raise Refusal(
            "DIR and --seed cannot be combined with --submissions",
            "omit them, or omit --submissions",
        )
    if out and not submissions:
        raise Refusal("--out requires --submissions", "add --submissions DIR")
    if seed and seeds:
        raise Refusal(
            "--seed and --seeds cannot be combined",
            "use --seed to replay one seed, or --seeds to grade",
        )
    if essentials and baseline is None:
        raise Refusal("--essentials requires --baseline", "add --baseline STAGE")
    if seed and baseline is not None:
        raise Refusal("--seed and --baseline cannot be combined", "omit one of them")
    start = None if baseline is None else Start(milestone.named(baseline), essentials)
    chosen = None if release is None else checkouts.named(release)
    seeds = seeds or milestone.SEEDS
    install.ensure("grade")
    if submissions:
        from book.project import batch

        batch.mark(submissions, stage, first, seeds, out, start, chosen)
    elif seed:
        raise typer.Exit(not commands.replay(directory, stage, first, seed, chosen))
    else:
        raise typer.Exit(not commands.mark(directory, stage, first, seeds, start, chosen))


def _install_dependencies() -> None:
    from book.setup import install

    install.ensure("own")
