"""What teachers hand out, collect, and ask."""

# Debian's typer reads Optional[List[str]], and does not yet read list[str] | None.
# ruff: noqa: UP006, UP035, UP045
from __future__ import annotations

from pathlib import Path
from typing import List, Optional

import typer

from book.cli.app import panel
from book.common.refusal import Refusal

command = panel("For teachers")


@command()
def course(
    name: str = typer.Argument(
        ..., metavar="NAME", show_default=False, help="of a syllabus: six-weeks, part-2, …"
    ),
    directory: Path = typer.Argument(
        ..., metavar="DIR", show_default=False, help="a new directory"
    ),
) -> None:
    """Write a syllabus as files to hand out and to mark by: a course.toml, and its sheets."""
    from book.grading import plans
    from book.setup import install

    install.ensure("exercise")
    plans.write(name, directory)


@command()
def handout(
    course: Path = typer.Argument(
        ..., metavar="FILE", show_default=False, help="course.toml, as grade takes it"
    ),
    directory: Path = typer.Argument(
        ..., metavar="DIR", show_default=False, help="a new directory"
    ),
) -> None:
    """Write a folder for students: a course's pages and exercises, without the answers."""
    from book.grading import handout as handing_out
    from book.site import build

    handing_out.write(course, directory, build.build_course)


@command()
def grade(
    exercises: Optional[List[str]] = typer.Argument(
        None, metavar="[EXERCISE]...", show_default=False, help="default: all of them"
    ),
    form: str = typer.Option(
        "table",
        "--format",
        metavar="FORMAT",
        help="table, gradescope (results.json), junit (results.xml), github",
    ),
    out: Optional[Path] = typer.Option(
        None, "--out", show_default=False, help="write the results here instead"
    ),
    hidden: Optional[Path] = typer.Option(
        None, "--hidden", metavar="DIR", show_default=False, help="a directory of hidden tests"
    ),
    submissions: Optional[Path] = typer.Option(
        None,
        "--submissions",
        metavar="DIR",
        show_default=False,
        help="what was handed in: a folder or a .zip for each student",
    ),
    course: Optional[Path] = typer.Option(
        None,
        "--course",
        metavar="FILE",
        show_default=False,
        help="course.toml: what counts, for how much, until when",
    ),
    jobs: Optional[int] = typer.Option(
        None,
        "--jobs",
        min=1,
        show_default=False,
        help="submissions at a time; default: one a processor",
    ),
    moodle: Optional[Path] = typer.Option(
        None,
        "--moodle",
        metavar="FILE",
        show_default=False,
        help="the grading worksheet of an assignment in Moodle, to be filled in",
    ),
    similarity: Optional[Path] = typer.Option(
        None,
        "--similarity",
        metavar="DIR",
        show_default=False,
        help="a directory for the answers, as JPlag and Moss compare them",
    ),
) -> None:
    """Grade practice/, or a class. Exits 0 when it graded, whatever the marks."""
    from book.exercises import grading
    from book.grading import batch

    if submissions:
        if form not in ("table", "github") or hidden:
            batch.refuse_formats()
        named, github = list(exercises or []), form == "github"
        judged = batch.run(submissions, named, course, out, jobs, github, moodle, similarity)
        raise typer.Exit(not judged)
    if course or jobs or moodle or similarity:
        raise Refusal(
            "--course, --jobs, --moodle and --similarity are for --submissions",
            "name the folder of them",
        )
    grading.run(list(exercises or []), form, out, hidden)


@command()
def exam(
    directory: Path = typer.Argument(
        ..., metavar="DIR", show_default=False, help="a new directory"
    ),
    questions: Optional[List[str]] = typer.Argument(
        None, metavar="[QUESTION]...", show_default=False, help="by name; default: drawn"
    ),
    seed: int = typer.Option(1, "--seed", min=0, help="which are drawn, and the numbers in them"),
    count: int = typer.Option(6, "--count", min=1, help="how many are drawn"),
    chapters: Optional[List[str]] = typer.Option(
        None, "--chapter", metavar="CHAPTER", help="only from these; name it once for each"
    ),
) -> None:
    """Write a sheet of exam questions, and one with the answers and what earns points."""
    from book.setup import install

    install.ensure("stage")
    from book.teaching import paper

    paper.write(directory, list(questions or []), seed, count, chapters or [])


@command()
def quiz(
    chapters: Optional[List[str]] = typer.Argument(
        None, metavar="[CHAPTER]...", show_default=False, help="default: all of them"
    ),
    out: Path = typer.Option(Path("questions.txt"), "--out", metavar="FILE", help="in GIFT"),
) -> None:
    """Write the questions of chapters for Moodle's question bank."""
    from book.quiz import command

    command.write(list(chapters or []), out)


@command()
def gradescope(
    course: Path = typer.Argument(
        ..., metavar="FILE", show_default=False, help="course.toml, as grade takes it"
    ),
    archive: Path = typer.Argument(
        ..., metavar="ZIP", show_default=False, help="a new file: autograder.zip"
    ),
) -> None:
    """Write a course's autograder for Gradescope."""
    from book.grading import gradescope as there

    there.write(course, archive)


@command(hidden=True)
def autograder(prepare: bool = typer.Option(False, "--prepare")) -> None:
    """What that autograder does, at Gradescope."""
    from book.grading import gradescope as here

    (here.prepare if prepare else here.judge)()
