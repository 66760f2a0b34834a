"""`./book raftcheck`: builds the program if it is out of date, and hands the process over to it."""

import os
import shutil
import sys
from collections.abc import Sequence
from contextlib import redirect_stdout
from pathlib import Path
from typing import NoReturn

from book.common import process, terminal
from book.common.paths import BUILD, EXTENSIONS, ROOT
from book.common.refusal import Refusal
from book.cpp import cmake
from book.setup import install
from weave.locks import exclusive

SOURCE = ROOT / "tools" / "raftcheck"
BUILD_DIR = BUILD / "raftcheck"
# A reader waits for the first build. -O2 takes longer to compile, and most of a run's time is
# spent in the nodes and the pipes.
READER = ("-DCMAKE_BUILD_TYPE=Release", "-DCMAKE_CXX_FLAGS_RELEASE=-O1")


def build(
    target: str = "raftcheck",
    path: Path = BUILD_DIR,
    options: Sequence[str] = READER,
    on_progress: cmake.Tell | None = None,
) -> Path:
    """Builds a program of tools/raftcheck in `path`, and returns its path."""
    command = ["cmake", "-S", str(SOURCE), "-B", str(path), "-G", "Ninja", *options]
    if shutil.which("ccache"):
        command.append("-DCMAKE_CXX_COMPILER_LAUNCHER=ccache")
    stamp = path / "command.txt"
    with exclusive(path.with_name(f"{path.name}.configure.lock")):
        # CMake's cache is of no use after the clone has moved or the options have changed.
        if not stamp.exists() or stamp.read_text(encoding="utf-8") != repr(command):
            shutil.rmtree(path, ignore_errors=True)
            _require(process.run(command, timeout=300), target)
            stamp.write_text(repr(command), encoding="utf-8")
    _require(cmake.build(path, [target], on_progress), target)
    return path / target


def _require(done: process.Done, target: str) -> None:
    if not done.ok:
        errors = cmake.error_excerpt(done.output)
        raise Refusal(f"{target} does not build:\n{errors}", "fix the errors above")


def environment() -> dict[str, str]:
    """Returns the environment for raftcheck and its nodes, without the book's Python modules."""
    variables = dict(os.environ, RAFTCHECK_CLONE=str(ROOT))
    ours = f"{ROOT / 'tools'}{os.pathsep}{EXTENSIONS}"
    if user_path := variables.pop("PYTHONPATH", "").removeprefix(ours).lstrip(os.pathsep):
        variables["PYTHONPATH"] = user_path
    return variables


def run(arguments: Sequence[str]) -> NoReturn:
    if list(arguments) in (["--help"], ["-h"]):  # needs no build
        terminal.line((SOURCE / "driver" / "help.txt").read_text(encoding="utf-8").rstrip())
        raise SystemExit(0)
    try:
        # Standard output belongs to raftcheck, which may have been asked for JSON.
        with redirect_stdout(sys.stderr):
            install.ensure("raftcheck")
        program = _build_for_reader()
    except Refusal as refusal:
        refusal.code = 2  # the exit code 1 means that the node broke a rule
        raise
    os.execve(program, [str(program), *arguments], environment())


def _build_for_reader() -> Path:
    if (BUILD_DIR / "raftcheck").exists():
        return build()
    with terminal.Aside("Building raftcheck") as step:
        return build(on_progress=step.at)
