"""The book itself: reading it, and proving it."""

# Debian's typer reads Optional[List[str]], and does not yet read list[str] | None.
# ruff: noqa: UP006, UP035, UP045
from __future__ import annotations

from pathlib import Path
from typing import List, Optional

import typer

from book.cli.app import panel

command = panel("The book")


@command()
def read(
    serve: bool = typer.Option(
        True, "--serve/--no-serve", help="serve it, or build all for publishing"
    ),
    port: Optional[int] = typer.Option(
        None, show_default=False, help="of the local address; default: 8000, or the next free one"
    ),
    language: str = typer.Option(
        "en", metavar="CODE", help="zh builds the Chinese edition too, at /zh/"
    ),
) -> None:
    """Serve the book with live reload. Compiled parts are built in the background."""
    from book.serving import reading
    from book.site import editions

    editions.ask(language)
    reading.read(serve, port)


@command()
def translate(
    files: Optional[List[Path]] = typer.Argument(
        None, metavar="[FILE]...", show_default=False, help="catalogues to check; default: all"
    ),
    check: bool = typer.Option(False, "--check", help="only check and tidy them; read no page"),
) -> None:
    """Bring the catalogues below locale/ up to the English, and check the translations."""
    from book.setup import install
    from book.translation import editions, report

    if not check:
        from book.site import editions as sites

        install.ensure("translate")
        sites.update_all()
    everything = [path for edition in editions.every() for path in edition.catalogues()]
    raise typer.Exit(report.tell(files or everything, remarks=bool(files)))


PARTS = typer.Option(
    None, "--part", metavar="N", show_default=False, help="this part only; may be repeated"
)
LANGUAGE = typer.Option(
    None, metavar="CODE", show_default=False, help="en or zh; default: every one that is built"
)
PAGES = typer.Option(
    None,
    "--site",
    metavar="DIR",
    show_default=False,
    help="built pages to take as they are; default: build/site, which is built first",
)


@command()
def pdf(
    parts: Optional[List[int]] = PARTS,
    language: Optional[str] = LANGUAGE,
    site: Optional[Path] = PAGES,
) -> None:
    """Make the book for paper: a PDF of each part, in build/site/paper."""
    from book.paper import commands

    commands.make("pdf", parts or [], language, site)


@command()
def epub(
    parts: Optional[List[int]] = PARTS,
    language: Optional[str] = LANGUAGE,
    site: Optional[Path] = PAGES,
) -> None:
    """Make the book for e-readers: an EPUB of each part, in build/site/paper."""
    from book.paper import commands

    commands.make("epub", parts or [], language, site)


@command()
def test(
    deep: bool = typer.Option(
        False,
        "--deep",
        help="run the rest of CI: every stage, linters, sanitizers, a cluster, changed chapters, "
        "and the checks whose turn it is",
    ),
    everything: bool = typer.Option(
        False, "--all", help="run every check; reuse results that passed in this clone"
    ),
    quick: bool = typer.Option(
        False,
        "--quick",
        help="run the stages, exercises, pages and linters that changed since they last passed; "
        "with --deep, the other checks that changed",
    ),
    only: Optional[List[str]] = typer.Option(
        None,
        "--only",
        metavar="NAME",
        show_default=False,
        help="run only this check or group, such as chapter-log; may be repeated",
    ),
    since: Optional[str] = typer.Option(
        None,
        metavar="REF",
        show_default=False,
        help="with --deep: changes after this commit count as recent; default: 40 commits back",
    ),
    shard: Optional[str] = typer.Option(
        None, metavar="I/N", show_default=False, help="with --all: run part I of N, such as 2/8"
    ),
    restart: bool = typer.Option(False, "--restart", help="with --all: discard earlier results"),
    listed: bool = typer.Option(False, "--list", help="list all checks with their depth and cost"),
    plan: bool = typer.Option(False, "--plan", help="print the selected checks; run none"),
    rewrite: bool = typer.Option(
        False,
        "--rewrite",
        help="with --only scenes, state-pictures, outputs, exercises, exam, incidents or "
        "conformance: update the expected output; with a linter: fix what it can",
    ),
    record_costs: bool = typer.Option(
        False, "--record-costs", help="copy the measured CPU seconds to .ci/costs.json; run nothing"
    ),
) -> None:
    """Test the finished node, the pages and two chapters. --deep and --all test more."""
    from book.checks.command import Options, run

    options = Options(
        quick=quick,
        deep=deep,
        everything=everything,
        only=only or (),
        since=since,
        shard=shard,
        restart=restart,
        rewrite=rewrite,
        listed=listed,
        plan=plan,
        record_costs=record_costs,
    )
    raise typer.Exit(run(options))


@command()
def package(
    tried: bool = typer.Option(
        False, "--try", help="and try them, FetchContent and find_package in a bare Debian 12"
    ),
    language: str = typer.Option("en", metavar="CODE", help="zh packs the Chinese edition too"),
) -> None:
    """Make a .deb and a tarball of the programs, the libraries and the book."""
    from book.packing import command
    from book.site import editions

    editions.ask(language)
    command.package(tried)


@command()
def stage(
    name: str = typer.Argument(
        ..., metavar="NAME", show_default=False, help="as FRONT_DOOR or front-door"
    ),
    directory: Optional[Path] = typer.Argument(
        None, metavar="[DIR]", show_default=False, help="default: practice/stages/NAME"
    ),
) -> None:
    """Write the clean tree of a stage, buildable on its own with CMake."""
    from book.cpp import stage_trees

    stage_trees.write_for_reader(name, directory)


@command()
def scene(
    name: str = typer.Argument(
        ...,
        metavar="NAME",
        show_default=False,
        help="as a page's recording names it: rendezvous, figure_8_committed",
    ),
    svg: Optional[Path] = typer.Option(
        None, "--svg", metavar="OUT.svg", show_default=False, help="draw its picture here"
    ),
) -> None:
    """Run the program behind a picture, and tell what happened in it."""
    from book.scenes import commands
    from book.setup import install

    install.ensure("picture")
    commands.show_scene(name, svg)


@command()
def scenario(
    file: Path = typer.Argument(
        ..., metavar="FILE", show_default=False, help="a conversation with a cluster"
    ),
    trace: Optional[Path] = typer.Option(
        None,
        "--trace",
        metavar="OUT.json",
        show_default=False,
        help="write the events of its picture here",
    ),
    svg: Optional[Path] = typer.Option(
        None, "--svg", metavar="OUT.svg", show_default=False, help="draw its picture here"
    ),
    rewrite: bool = typer.Option(False, "--rewrite", help="write what was heard into the file"),
) -> None:
    """Play a scenario file; exits 1 if the nodes say something other than the file."""
    from book.scenes import commands
    from book.setup import install

    install.ensure("picture" if svg else "stage")
    raise typer.Exit(commands.play_scenario(file, trace, svg, rewrite))
