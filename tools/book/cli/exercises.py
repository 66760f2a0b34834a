"""The commands for solving and checking exercises."""

from pathlib import Path

import typer

from book.cli.app import panel

command = panel("Exercises")

EXERCISE = typer.Argument(
    None,
    metavar="[EXERCISE]",
    show_default=False,
    help="Exercise ID, as shown by ./book list. Default: the most recently used exercise.",
)


@command("list")
def list_() -> None:
    """List the exercises with their kind, difficulty, estimated time and your progress."""
    from book.exercises import loop

    loop.list_exercises()


def _select_and_install(name: str | None):  # type: ignore[no-untyped-def]
    """Selects the exercise, and installs the packages that its checker needs."""
    from book.exercises import loop
    from book.setup import install

    exercise = loop.pick(name)
    install.ensure("exercise")
    return exercise


@command()
def start(
    exercise: str = typer.Argument(
        ..., metavar="EXERCISE", show_default=False, help="Exercise ID, as shown by ./book list."
    ),
    carry_over: bool = typer.Option(
        False,
        "--carry-over",
        help="Bring your changes to earlier steps of the tutorial into this started step. Your "
        "file is kept as .bak.",
    ),
) -> None:
    """Copy an exercise's starter files into practice/."""
    from book.exercises import loop, step_files

    action = step_files.carry_over if carry_over else loop.start
    action(_select_and_install(exercise))


@command()
def check(
    exercise: str | None = EXERCISE,
    only: str = typer.Option(
        "",
        "--filter",
        help="Run only the tests that match this pattern, such as 'Suite.*'. Your progress is not "
        "updated.",
    ),
    gdb: bool = typer.Option(False, "--gdb", help="Run the first failing test in gdb."),
    for_editor: bool = typer.Option(
        False,
        "--for-editor",
        help="Build the exercise for the debugger configured in .vscode/launch.json.",
    ),
) -> None:
    """Check your answer to an exercise and explain any failures."""
    from book.exercises import loop

    chosen = _select_and_install(exercise)
    passed = loop.debug(chosen, only, for_editor) if gdb or for_editor else loop.check(chosen, only)
    raise typer.Exit(0 if passed else 1)


@command()
def watch(exercise: str | None = EXERCISE) -> None:
    """Check an exercise every time you save one of its files."""
    from book.exercises import loop

    loop.watch(_select_and_install(exercise))


@command()
def hint(
    exercise: str | None = EXERCISE,
    everything: bool = typer.Option(False, "--all", help="Show all hints at once."),
) -> None:
    """Show the next hint for an exercise."""
    from book.exercises import loop

    loop.hint(loop.pick(exercise), everything)


@command()
def reset(
    exercise: str | None = EXERCISE,
    yes: bool = typer.Option(False, "--yes", "-y", help="Do not ask for confirmation."),
) -> None:
    """Restore an exercise's starter files. Your files are kept as .bak."""
    from book.exercises import loop

    loop.reset(_select_and_install(exercise), yes)


@command()
def solution(
    exercise: str | None = EXERCISE,
    print_only: bool = typer.Option(
        False, "--print", help="Print the solution without changing any file."
    ),
) -> None:
    """Replace your answer with the solution. Your files are kept as .bak."""
    from book.exercises import loop

    loop.solution(_select_and_install(exercise), print_only)


@command()
def export(
    file: Path | None = typer.Argument(
        None,
        metavar="[FILE.zip]",
        show_default=False,
        help="Zip file to write. Default: practice/raft-work.zip.",
    ),
) -> None:
    """Save your answers and progress as a zip file, to open in the browser or to submit."""
    from book.setup import install
    from book.work import archive

    install.ensure("exercise")
    archive.write(file)


@command("import")
def import_(
    file: Path = typer.Argument(
        ...,
        metavar="FILE.zip",
        show_default=False,
        help="Zip file saved from a page of the book or by ./book export.",
    ),
) -> None:
    """Load answers and progress from a zip file. Local files that differ are kept as .bak."""
    from book.setup import install
    from book.work import archive

    install.ensure("exercise")
    archive.read(file)
