"""The command line of `./book`. Each module defines the commands of one section of the help."""

import os
import sys
from pathlib import Path
from typing import Any

import typer

from book.cli import book, exercises, kubernetes, mutants, node, own, project, raftcheck, teachers
from book.cli.app import CONTEXT, app
from book.common import local_http, process, terminal
from book.common.refusal import Refusal
from book.setup import python_packages
from weave.errors import WeaveError, WeaveErrors

__all__ = [
    "book",
    "exercises",
    "kubernetes",
    "main",
    "mutants",
    "node",
    "own",
    "project",
    "raftcheck",
    "teachers",
]

# Typer bundles its own copy of Click. Take the class from that copy.
UsageError: Any = typer.BadParameter.__mro__[1]


def main() -> None:
    for stream in (sys.stdout, sys.stderr):
        terminal.speak(stream)
    process.heed_signals()
    process.drop_git_repository(os.environ)  # also for children that process.run does not start
    local_http.bypass_proxy(os.environ)
    try:
        Path.cwd()
    except FileNotFoundError:
        terminal.refuse("the current directory no longer exists — cd to an existing directory")
        sys.exit(1)
    try:
        _main()
    finally:
        process.end_all()


def _install_python_packages(words: list[str]) -> None:
    """Help needs no packages, and `./book read` installs its own while apt runs."""
    if words and words[0] != "read" and set(words).isdisjoint(CONTEXT["help_option_names"]):
        python_packages.ensure(python_packages.of_command(words[0]), terminal.step_before_output())


def _main() -> None:
    try:
        _install_python_packages(sys.argv[1:])
        sys.exit(app(sys.argv[1:] or ["--help"], prog_name="./book", standalone_mode=False) or 0)
    except UsageError as error:
        name = error.ctx.command_path if error.ctx else "./book"
        terminal.refuse(f"{error.format_message().rstrip('.')} — run {name} --help for usage")
        sys.exit(2)
    except typer.Abort:
        sys.exit(130)
    except Refusal as refusal:
        terminal.refuse(str(refusal))
        sys.exit(refusal.code)
    except (WeaveError, WeaveErrors) as error:
        terminal.refuse(str(error))
        sys.exit(1)
    except KeyboardInterrupt as stop:
        terminal.line()
        sys.exit(stop.code if isinstance(stop, process.Ended) else 130)
    except BrokenPipeError:
        os.dup2(os.open(os.devnull, os.O_WRONLY), sys.stdout.fileno())
        sys.exit(141)
    except OSError as error:
        prefix = f"{error.filename}: " if error.filename else ""
        terminal.refuse(
            f"{prefix}{error.strerror or error} — "
            "check the free disk space and the file permissions"
        )
        sys.exit(1)
