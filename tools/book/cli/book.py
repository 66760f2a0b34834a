"""The commands that build, serve and test the book."""

from pathlib import Path

import typer

from book.cli.app import panel

command = panel("The book")


@command()
def read(
    serve: bool = typer.Option(
        True,
        "--serve/--no-serve",
        help="Serve the book locally, or build the complete site for publishing and exit.",
    ),
    port: int | None = typer.Option(
        None,
        show_default=False,
        help="Local port to serve the book on. Default: 8000, or the next free port.",
    ),
    language: str = typer.Option(
        "en",
        metavar="CODE",
        help="Language to build: en, or zh to add the Chinese edition at /zh/.",
    ),
) -> None:
    """Serve the book with live reload. Compiled parts are built in the background."""
    from book.serving import reading
    from book.site import editions

    editions.select(language)
    reading.read(serve, port)


@command()
def translate(
    files: list[Path] | None = typer.Argument(
        None,
        metavar="[FILE]...",
        show_default=False,
        help="Translation catalogues (.po files) to check. Default: all.",
    ),
    check: bool = typer.Option(
        False,
        "--check",
        help="Only check and format the catalogues; do not update them from the pages.",
    ),
) -> None:
    """Update the translation catalogues in locale/ from the English text, and check them."""
    from book.setup import install
    from book.translation import editions, report

    if not check:
        from book.site import editions as sites

        install.ensure("translate")
        sites.update_all()
    everything = [path for edition in editions.every() for path in edition.catalogues()]
    raise typer.Exit(report.print_reports(files or everything, show_warnings=bool(files)))


@command()
def repin(
    etcd: str = typer.Option("", metavar="REV", help="Tag, branch or full commit ID of etcd."),
    raft: str = typer.Option("", metavar="REV", help="The same for etcd's Raft library."),
    write: bool = typer.Option(False, "--write", help="Move the pins and renumber the references."),
    accept: list[str] | None = typer.Option(
        None,
        metavar="RANGE",
        show_default=False,
        help="Accept the changed text of a range, such as raft.go#L10-L20; may be repeated.",
    ),
) -> None:
    """List the book's references whose code differs in another etcd, by default in main."""
    from book.common.paths import ROOT
    from book.etcd_source.repin import run

    revisions = {key: name for key, name in (("etcd", etcd), ("raft", raft)) if name}
    run(ROOT, revisions, write, accept or [])


PARTS = typer.Option(
    None,
    "--part",
    metavar="N",
    show_default=False,
    help="Build only part N; may be repeated. Default: all parts.",
)
LANGUAGE = typer.Option(
    None,
    metavar="CODE",
    show_default=False,
    help="Language of the edition: en or zh. Default: every edition that is built.",
)
PAGES = typer.Option(
    None,
    "--site",
    metavar="DIR",
    show_default=False,
    help="Directory of an already built site to convert. Default: build/site, which is built "
    "first.",
)


@command()
def pdf(
    parts: list[int] | None = PARTS,
    language: str | None = LANGUAGE,
    site: Path | None = PAGES,
) -> None:
    """Build a printable PDF of each part of the book, in build/site/paper."""
    from book.paper import commands

    commands.make("pdf", parts or [], language, site)


@command()
def epub(
    parts: list[int] | None = PARTS,
    language: str | None = LANGUAGE,
    site: Path | None = PAGES,
) -> None:
    """Build an EPUB of each part of the book, in build/site/paper."""
    from book.paper import commands

    commands.make("epub", parts or [], language, site)


@command()
def test(
    deep: bool = typer.Option(
        False,
        "--deep",
        help="Run the rest of CI: every stage, the chapters' examples, the prompt, the complete "
        "site, the tools' tests, the linters, a cluster under faults and a comparison with etcd's "
        "Raft.",
    ),
    everything: bool = typer.Option(
        False, "--all", help="Run every check, reusing results that already passed in this clone."
    ),
    quick: bool = typer.Option(
        False,
        "--quick",
        help="Run the stages, exercises, pages and linters that changed since they last passed. "
        "With --deep, run CI's other checks that changed.",
    ),
    only: list[str] | None = typer.Option(
        None,
        "--only",
        metavar="NAME",
        show_default=False,
        help="Run only this check or group, such as chapter-log, or text after a change of "
        "prose; may be repeated. A check with a long form then runs that form.",
    ),
    file: Path | None = typer.Option(
        None,
        "--file",
        metavar="FILE",
        show_default=False,
        help="Compile and run only this file of C++ tests, such as code/wal/wal_test.cpp.",
    ),
    shard: str | None = typer.Option(
        None, metavar="I/N", show_default=False, help="With --all: run shard I of N, such as 2/8."
    ),
    restart: bool = typer.Option(False, "--restart", help="With --all: discard earlier results."),
    listed: bool = typer.Option(
        False, "--list", help="List all checks with their depth and their expected seconds."
    ),
    plan: bool = typer.Option(
        False, "--plan", help="Print the selected checks without running them."
    ),
    rewrite: bool = typer.Option(
        False,
        "--rewrite",
        help="With --only scenes, state-pictures, outputs, exercises, exam, incidents, hashkv or "
        "conformance: update the expected output. With --only etcd-names: record the verified "
        "facts. With a linter: apply its automatic fixes.",
    ),
    record_costs: bool = typer.Option(
        False,
        "--record-costs",
        help="Copy the measured times to .ci/costs.json without running any check.",
    ),
) -> None:
    """Test the finished node, the pages and two chapters. --deep and --all test more."""
    from book.checks.command import Options, run

    options = Options(
        quick=quick,
        deep=deep,
        everything=everything,
        only=only or (),
        file=file,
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
        False,
        "--try",
        help="Also test the packages, FetchContent and find_package on a minimal Debian 12.",
    ),
    language: str = typer.Option(
        "en", metavar="CODE", help="Language to package: en, or zh to add the Chinese edition."
    ),
) -> None:
    """Build a .deb package and a tarball of the programs, the libraries and the book."""
    from book.packing import command
    from book.site import editions

    editions.select(language)
    command.package(tried)


@command()
def stage(
    name: str = typer.Argument(
        ...,
        metavar="NAME",
        show_default=False,
        help="Name of the stage, such as FRONT_DOOR or front-door.",
    ),
    directory: Path | None = typer.Argument(
        None,
        metavar="[DIR]",
        show_default=False,
        help="Directory to write to; must be new or empty. Default: practice/stages/NAME.",
    ),
) -> None:
    """Write the source code of one stage as a standalone CMake project."""
    from book.cpp import stage_trees

    stage_trees.write_for_reader(name, directory)


@command()
def scene(
    name: str = typer.Argument(
        ...,
        metavar="NAME",
        show_default=False,
        help="Name of the scene, such as rendezvous or figure_8_committed.",
    ),
    svg: Path | None = typer.Option(
        None,
        "--svg",
        metavar="OUT.svg",
        show_default=False,
        help="Write the scene's diagram to this SVG file.",
    ),
) -> None:
    """Run the program behind one of the book's diagrams and print its events."""
    from book.scenes import commands
    from book.setup import install

    install.ensure("picture")
    commands.show_scene(name, svg)


@command()
def example(
    chapter: str = typer.Argument(
        ..., metavar="CHAPTER", show_default=False, help="Name or number, such as log or 8."
    ),
    run: str | None = typer.Argument(
        None, metavar="[RUN]", show_default=False, help="One run of the example. Default: all."
    ),
    attempt: str | None = typer.Option(
        None,
        "--attempt",
        "--version",
        metavar="NAME",
        show_default=False,
        help="Use one of the chapter's attempts or intermediate versions.",
    ),
    tree: Path | None = typer.Option(
        None,
        metavar="DIR",
        show_default=False,
        help="Use your tree of the chapter's stage, and exit with 1 if a run goes wrong.",
    ),
) -> None:
    """Run a chapter's example with the book's code, with a first attempt, or with your code."""
    from book.scenes.example import play
    from book.setup import install

    install.ensure("stages")
    raise typer.Exit(0 if play(chapter, run, attempt, tree) else 1)


@command()
def scenario(
    file: Path = typer.Argument(
        ...,
        metavar="FILE",
        show_default=False,
        help="Scenario file: commands for a simulated cluster, each with its expected output.",
    ),
    trace: Path | None = typer.Option(
        None,
        "--trace",
        metavar="OUT.json",
        show_default=False,
        help="Write the scenario's events to this JSON file.",
    ),
    svg: Path | None = typer.Option(
        None,
        "--svg",
        metavar="OUT.svg",
        show_default=False,
        help="Write the scenario's diagram to this SVG file.",
    ),
    rewrite: bool = typer.Option(
        False, "--rewrite", help="Replace the expected output in FILE with the actual output."
    ),
) -> None:
    """Run a scenario file. Exits with 1 if the output differs from the expected output."""
    from book.scenes import commands
    from book.setup import install

    install.ensure("picture" if svg else "stage")
    raise typer.Exit(commands.play_scenario(file, trace, svg, rewrite))
