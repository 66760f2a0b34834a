"""The command for mutation testing."""

import typer

from book.cli.node import command
from book.common.refusal import Refusal


@command()
def mutants(
    seed: int = typer.Option(1, "--seed", min=0, help="Seed of the sample."),
    count: int | None = typer.Option(
        None, "--count", min=1, max=4000, help="Number of mutants in a new sample. Default: 100."
    ),
    at_least: int | None = typer.Option(
        None, "--at-least", min=0, help="Minimum number of mutants per module in a new sample."
    ),
    modules: list[str] | None = typer.Option(
        None, "--module", metavar="NAME", help="Use only this module's mutants. May be repeated."
    ),
    operator: str | None = typer.Option(
        None, "--operator", metavar="NAME", help="Draw a new sample with only this operator."
    ),
    explained: bool = typer.Option(
        False, "--explained", help="Draw a new sample from the functions that the chapters explain."
    ),
    only: list[str] | None = typer.Option(
        None, "--only", metavar="ID", help="Run this mutant; fail if it survives. May be repeated."
    ),
    survivors: bool = typer.Option(
        False, "--survivors", help="Use only the mutants that the last run did not kill."
    ),
    tests: list[str] | None = typer.Option(
        None,
        "--tests",
        metavar="FILE",
        help="Compile and run only this test file, and store no verdicts. May be repeated.",
    ),
    seconds: int = typer.Option(
        60, "--seconds", min=1, help="Seconds of tests after which a mutant counts as a survivor."
    ),
    jobs: int = typer.Option(4, "--jobs", min=1, help="Number of tests that run at once."),
    no_sandbox: bool = typer.Option(
        False, "--no-sandbox", help="Run mutants without isolation, in a disposable container."
    ),
    listing: bool = typer.Option(False, "--list", help="Print the mutants without building."),
    table: bool = typer.Option(False, "--table", help="Print the stored scores without building."),
    save: bool = typer.Option(False, "--save", help="Update the sample and its table in the book."),
) -> None:
    """Generate small bugs in the C++ code, and report per module how many the tests detect."""
    from book.lab.mutation import command as mutation
    from book.lab.mutation.selection import Options
    from book.setup import install

    if save and (tests or listing):
        raise Refusal("--save cannot be combined with --tests or --list", "omit --save")
    draws = count or at_least or operator or explained
    if table and (listing or draws or modules or only or survivors or tests):
        raise Refusal("--table takes only --seed and --save", "omit the other options")
    if table:
        mutation.print_table(seed, save)
        return
    chosen = modules or (), only or (), survivors, sorted(set(tests or ()))
    options = Options(
        seed, count, at_least, *chosen, seconds, jobs, not no_sandbox, operator, explained
    )
    install.ensure("mutants")
    if listing:
        mutation.list_sample(options)
    else:
        mutation.run(options, save)
