"""Compose exercises whose answer is a script for the etcdctl prompt. tools/site/prompt/README.md
describes their checker, which needs the server as a WebAssembly module."""

from __future__ import annotations

from functools import cache
from pathlib import Path

from book.common import sources, terminal
from book.common.refusal import Refusal
from book.exercises import page
from book.exercises.checker import CheckerFailed, send_request
from book.exercises.model import Exercise
from book.setup import install
from book.wasm import prompt

SOURCES = ("code", "tools/site/prompt", "tools/book/wasm/prompt.py")


@cache
def module() -> Path:
    """Builds the module. Its tools are installed here, so that no other exercise needs them."""
    if prompt.absent():
        install.ensure("prompt")
    if why := prompt.absent():
        raise CheckerFailed(
            f"the exercises at the prompt cannot be checked, because {why}",
            "install it, and run the command again",
        )
    try:
        prompt.place()
    except Refusal as refusal:
        raise CheckerFailed(refusal.message, refusal.remedy) from None
    return prompt.MODULE


def prepare(exercises: list[Exercise]) -> None:
    """Builds the module as a step of its own, if one of the exercises needs it."""
    if not any(exercise.task for exercise in exercises):
        return
    if prompt.absent():
        install.ensure("prompt")  # its messages cannot be part of a step
    with terminal.Step("Building the server for the prompt"):
        module()


@cache
def checker_digest() -> str:
    return sources.digest(SOURCES)


def varied(exercise: Exercise, texts: list[str], answers: list[str]) -> list[str]:
    """Returns `texts` and then `answers` for the exercise's seed, as the page would vary them."""
    request = {"way": "vary", "exercise": page.data(exercise), "texts": texts, "answers": answers}
    return send_request(request).lines
