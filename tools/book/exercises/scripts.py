"""Compose exercises whose answer is a script for the etcdctl prompt. tools/site/prompt/README.md
describes their checker, which needs the server as a WebAssembly module."""

import sys
from functools import cache
from pathlib import Path

from book.common import process, sources, terminal
from book.common.paths import PAGE_SERVER, ROOT
from book.cpp import cmake
from book.exercises import page
from book.exercises.checker import CheckerFailed, send_request
from book.exercises.model import Exercise
from book.setup import install

SOURCES = ("code", "tools/site/prompt", "tools/book/wasm")
WORKER = ROOT / "tools" / "site" / "prompt" / "worker.mjs"


def _run_builder(*arguments: str) -> str:
    """The builder is a program of its own, because its package depends on the exercises."""
    done = process.run(
        [sys.executable, "-m", "book.wasm.prompt", *arguments],
        env={"PYTHONPATH": str(ROOT / "tools")},
        timeout=cmake.PATIENCE,
    )
    if not done.ok:
        why = "the build took too long" if done.timed_out else done.tail(20)
        raise CheckerFailed(f"the exercises at the prompt cannot be checked: {why}")
    return done.output.strip()


@cache
def install_tools() -> None:
    """Installs what builds the module. No other exercise needs these tools."""
    if not _run_builder("--absent"):
        return
    install.ensure("prompt")
    if why := _run_builder("--absent"):
        raise CheckerFailed(
            f"the exercises at the prompt cannot be checked, because {why}",
            "install what is missing, and run the command again",
        )


@cache
def module() -> Path:
    """Builds the module, unless it is up to date."""
    install_tools()
    _run_builder()
    return PAGE_SERVER


def prepare(exercises: list[Exercise]) -> None:
    """Builds the module as a step of its own, if one of the exercises needs it."""
    if not any(exercise.task for exercise in exercises):
        return
    install_tools()  # its messages cannot be part of a step
    with terminal.Step("Building the server for the prompt"):
        module()


@cache
def checker_digest() -> str:
    return sources.digest(SOURCES)


def varied(exercise: Exercise, texts: list[str], answers: list[str]) -> list[str]:
    """Returns `texts` and then `answers` for the exercise's seed, as the page would vary them."""
    request = {"way": "vary", "exercise": page.data(exercise), "texts": texts, "answers": answers}
    return send_request(request).lines
