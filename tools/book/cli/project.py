"""The student's commands for the project "Design your own Raft"."""

from pathlib import Path

import typer

from book.cli.app import CONTEXT, RegistrationOrder, app

project = typer.Typer(
    cls=RegistrationOrder,
    help="Build a Raft of your own design, in any language, as a term project.",
    context_settings=CONTEXT,
    no_args_is_help=True,
)
app.add_typer(project, name="project", rich_help_panel="Exercises")


@project.command("show")
def project_show(
    name: str = typer.Argument(
        "", metavar="[MILESTONE]", help="Name of a milestone. Default: list the milestones."
    ),
) -> None:
    """Print a milestone's task, estimated hours and rubric."""
    from book.common import terminal
    from book.common.tables import aligned
    from book.teaching import milestones

    if name:
        terminal.line(milestones.find(name).handout().rstrip())
        return
    rows = [(m.name, m.title, f"about {m.hours} hours") for m in milestones.load_all().values()]
    for line in aligned(rows, left=(0, 1, 2)):
        terminal.line(line)


@project.command("mark")
def project_mark(
    name: str = typer.Argument(
        ..., metavar="MILESTONE", show_default=False, help="Milestone to grade, such as commit."
    ),
    place: Path = typer.Argument(
        ..., metavar="DIR", show_default=False, help="Your Raft's folder, or an archive of it."
    ),
    seeds: str = typer.Option(
        "",
        "--seeds",
        metavar="SEEDS",
        help="Seeds for fault injection: a count, or a range such as 501..600. Default: 100.",
    ),
    out: Path = typer.Option(
        Path("raftcheck-out"), "--out", metavar="DIR", help="Directory for a failure's page."
    ),
) -> None:
    """Grade your Raft as your teacher's grader does. Exits with 1 if a test fails."""
    from book.project import design

    raise typer.Exit(not design.mark(name, place, seeds, out))
