"""The command that tests a Raft of the reader's own design."""

import typer

from book.cli.exercises import command


@command(
    add_help_option=False,
    context_settings={
        "allow_extra_args": True,
        "ignore_unknown_options": True,
        "allow_interspersed_args": False,
    },
)
def raftcheck(context: typer.Context) -> None:
    """Test a Raft of your own design, in any language, and watch it fail."""
    from book.raftcheck import program

    program.run(context.args)
