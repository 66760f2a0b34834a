"""The commands for teachers: handouts, grading, exams and quizzes."""

from pathlib import Path

import typer

from book.cli.app import panel
from book.common.refusal import Refusal

command = panel("For teachers")


@command()
def course(
    name: str = typer.Argument(
        ...,
        metavar="NAME",
        show_default=False,
        help="Name of the syllabus, such as six-weeks or part-2.",
    ),
    directory: Path = typer.Argument(
        ..., metavar="DIR", show_default=False, help="Directory to write to; must be new or empty."
    ),
) -> None:
    """Generate the files for teaching a syllabus: a course.toml and its worksheets."""
    from book.grading import plans
    from book.setup import install

    install.ensure("exercise")
    plans.write(name, directory)


@command()
def handout(
    course: Path = typer.Argument(
        ...,
        metavar="FILE",
        show_default=False,
        help="The course.toml file that defines the course.",
    ),
    directory: Path = typer.Argument(
        ..., metavar="DIR", show_default=False, help="Directory to write to; must be new or empty."
    ),
) -> None:
    """Create a folder for students with a course's pages and exercises, without solutions."""
    from book.grading import handout as handouts
    from book.site import build

    handouts.write(course, directory, build.build_course)


@command()
def grade(
    exercises: list[str] | None = typer.Argument(
        None,
        metavar="[EXERCISE]...",
        show_default=False,
        help="IDs of the exercises to grade. Default: all.",
    ),
    form: str = typer.Option(
        "table",
        "--format",
        metavar="FORMAT",
        help="Output format: table, gradescope (results.json), junit (results.xml) or github.",
    ),
    out: Path | None = typer.Option(
        None,
        "--out",
        show_default=False,
        help="Write the results to this file (with --submissions, to this directory) instead of "
        "the default location.",
    ),
    hidden: Path | None = typer.Option(
        None,
        "--hidden",
        metavar="DIR",
        show_default=False,
        help="Directory of hidden tests, laid out as CHAPTER/EXERCISE/test.cpp.",
    ),
    submissions: Path | None = typer.Option(
        None,
        "--submissions",
        metavar="DIR",
        show_default=False,
        help="Grade a class. DIR contains one folder, zip or tar file per student.",
    ),
    course: Path | None = typer.Option(
        None,
        "--course",
        metavar="FILE",
        show_default=False,
        help="With --submissions: the course.toml file that sets exercises, points and deadlines.",
    ),
    jobs: int | None = typer.Option(
        None,
        "--jobs",
        min=1,
        show_default=False,
        help="With --submissions: number of submissions to grade in parallel. Default: one per "
        "CPU.",
    ),
    moodle: Path | None = typer.Option(
        None,
        "--moodle",
        metavar="FILE",
        show_default=False,
        help="With --submissions: a Moodle assignment's grading worksheet (CSV) to fill in.",
    ),
    overwrite_marks: bool = typer.Option(
        False,
        "--overwrite-marks",
        help="With --moodle: also replace marks that were set by hand and feedback that was "
        "edited. review.csv lists every replaced mark.",
    ),
    mark: list[str] | None = typer.Option(
        None,
        "--mark",
        metavar="NAME=POINTS",
        show_default=False,
        help="With --submissions: set a submission's total by hand, which releases a withheld "
        "mark. Can be repeated.",
    ),
    similarity: Path | None = typer.Option(
        None,
        "--similarity",
        metavar="DIR",
        show_default=False,
        help="With --submissions: directory to export the answers to, for the plagiarism checkers "
        "JPlag and Moss.",
    ),
) -> None:
    """Grade the exercises in practice/, or a class. Exits with 0 regardless of the scores."""
    from book.exercises import grading
    from book.grading import batch

    if overwrite_marks and not moodle:
        raise Refusal("--overwrite-marks requires --moodle", "add --moodle FILE")
    if mark and not submissions:
        raise Refusal("--mark requires --submissions", "add --submissions DIR")
    if submissions:
        if form not in ("table", "github") or hidden:
            batch.reject_formats()
        named, github = list(exercises or []), form == "github"
        graded = batch.run(
            submissions,
            named,
            course,
            out,
            jobs,
            github,
            moodle,
            similarity,
            overwrite_marks,
            mark or (),
        )
        raise typer.Exit(not graded)
    if course or jobs or moodle or similarity:
        raise Refusal(
            "--course, --jobs, --moodle and --similarity require --submissions",
            "add --submissions DIR",
        )
    grading.run(list(exercises or []), form, out, hidden)


@command()
def exam(
    directory: Path = typer.Argument(
        ..., metavar="DIR", show_default=False, help="Directory to write to; must be new or empty."
    ),
    questions: list[str] | None = typer.Argument(
        None,
        metavar="[QUESTION]...",
        show_default=False,
        help="Names of the questions to include. Default: a random selection.",
    ),
    seed: int = typer.Option(
        1, "--seed", min=0, help="Random seed that selects the questions and the numbers in them."
    ),
    count: int = typer.Option(6, "--count", min=1, help="Number of questions to select at random."),
    chapters: list[str] | None = typer.Option(
        None,
        "--chapter",
        metavar="CHAPTER",
        help="Select questions only from this chapter; may be repeated.",
    ),
) -> None:
    """Generate an exam paper, and an answer key with a grading rubric."""
    from book.setup import install

    install.ensure("stage")
    from book.teaching import paper

    paper.write(directory, list(questions or []), seed, count, chapters or [])


@command()
def quiz(
    chapters: list[str] | None = typer.Argument(
        None,
        metavar="[CHAPTER]...",
        show_default=False,
        help="Chapters whose questions to export. Default: all.",
    ),
    out: Path = typer.Option(
        Path("questions.txt"), "--out", metavar="FILE", help="File to write, in GIFT format."
    ),
) -> None:
    """Export the chapters' questions for Moodle's question bank."""
    from book.quiz import command

    command.write(list(chapters or []), out)


@command()
def gradescope(
    course: Path = typer.Argument(
        ...,
        metavar="FILE",
        show_default=False,
        help="The course.toml file that defines the course.",
    ),
    archive: Path = typer.Argument(
        ...,
        metavar="ZIP",
        show_default=False,
        help="New zip file to write, such as autograder.zip.",
    ),
) -> None:
    """Build a Gradescope autograder for a course."""
    from book.grading import gradescope as generator

    generator.write(course, archive)


@command(hidden=True)
def autograder(
    prepare: bool = typer.Option(
        False, "--prepare", help="Build the exercises in advance instead of grading."
    ),
) -> None:
    """Grade one submission inside Gradescope. The generated autograder runs this command."""
    from book.grading import gradescope as runner

    (runner.prepare if prepare else runner.grade_submission)()


@command()
def incidents(
    directory: Path = typer.Argument(
        ..., metavar="DIR", show_default=False, help="Directory to write to; must be new or empty."
    ),
    names: list[str] | None = typer.Argument(
        None,
        metavar="[INCIDENT]...",
        show_default=False,
        help="Names of the incidents to include. Default: all.",
    ),
    through: str | None = typer.Option(
        None,
        "--through",
        metavar="CHAPTER",
        show_default=False,
        help="Include only the incidents that the book has explained by the end of this chapter.",
    ),
) -> None:
    """Generate a worksheet of incidents to diagnose, and an answer key with causes and points."""
    from book.teaching import incident_sheets

    incident_sheets.write(directory, list(names or []), through)
