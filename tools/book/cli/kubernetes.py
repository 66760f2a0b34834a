"""The commands that run a Kubernetes control plane on three raftetcd members."""

from pathlib import Path

import typer

from book.cli.app import CONTEXT, RegistrationOrder, app
from book.common.refusal import Refusal

kubernetes = typer.Typer(
    cls=RegistrationOrder, context_settings=CONTEXT, subcommand_metavar="[COMMAND]"
)
app.add_typer(kubernetes, name="kubernetes", rich_help_panel="The node")

PROGRAM = typer.Option(
    None,
    "--program",
    metavar="FILE",
    show_default=False,
    help="The raftetcd to run, such as one from your own tree. Default: build the book's.",
)


@kubernetes.callback(invoke_without_command=True)
def start(
    context: typer.Context,
    folder: Path | None = typer.Option(
        None,
        "--dir",
        metavar="DIR",
        show_default=False,
        help="Directory for the cluster's data, certificates and logs, which the next run reuses. "
        "Default: practice/kubernetes.",
    ),
    port: int | None = typer.Option(
        None,
        "--port",
        min=1024,
        max=65529,
        show_default=False,
        help="Port of kube-apiserver. The members use the next six ports. Default: 16443.",
    ),
    program: Path | None = PROGRAM,
) -> None:
    """Run a real Kubernetes control plane on three raftetcd members.

    Without a command, start the cluster on 127.0.0.1 and run until Ctrl-C.
    If the programs of Kubernetes are not on the PATH, micromamba downloads them from conda-forge.
    """
    from book.lab.kubernetes import command
    from book.lab.kubernetes.directory import Directory

    context.obj = Directory(folder)
    if not context.invoked_subcommand:
        command.run(context.obj, port, program and program.absolute())
    elif port or program:
        raise Refusal(
            "--port and --program apply only when the cluster starts",
            f"omit them before {context.invoked_subcommand}",
        )


@kubernetes.command(
    add_help_option=False,
    context_settings={
        "allow_extra_args": True,
        "ignore_unknown_options": True,
        "allow_interspersed_args": False,
    },
)
def kubectl(context: typer.Context) -> None:
    """Run kubectl with the cluster's kubeconfig instead of your own."""
    from book.lab.kubernetes import subcommands

    raise typer.Exit(subcommands.kubectl(context.obj, context.args))


@kubernetes.command()
def keys(
    context: typer.Context,
    prefix: str = typer.Argument(
        "",
        metavar="[PREFIX]",
        show_default=False,
        help="List only the keys that start with this text, such as /registry/pods/.",
    ),
) -> None:
    """List the keys in the store with their revisions."""
    from book.lab.kubernetes import subcommands

    subcommands.keys(context.obj, prefix)


@kubernetes.command()
def status(context: typer.Context) -> None:
    """Show each member's role, term and revision."""
    from book.lab.kubernetes import subcommands

    subcommands.status(context.obj)


@kubernetes.command("kill-leader")
def kill_leader(context: typer.Context) -> None:
    """Kill the leader with SIGKILL, and wait for the next leader."""
    from book.lab.kubernetes import subcommands

    subcommands.kill_leader(context.obj)


@kubernetes.command()
def restart(context: typer.Context) -> None:
    """Start the members that are down."""
    from book.lab.kubernetes import subcommands

    subcommands.restart(context.obj)


@kubernetes.command()
def record(
    program: Path | None = PROGRAM,
    save: bool = typer.Option(
        False, "--save", help="Update the tables in the book (chapters/measured/)."
    ),
) -> None:
    """Record what kube-apiserver sends to a temporary cluster."""
    from book.lab.kubernetes import command

    command.record(program and program.absolute(), save)
