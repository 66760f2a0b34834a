"""Carries the reader's raft.cpp from one step of the tutorial to the next. The edits are made by
tools/judge/steps.js."""

from __future__ import annotations

from book.common import terminal
from book.common.paths import shown
from book.common.refusal import Refusal
from book.exercises import steps, workspace
from book.exercises.checker import send_request
from book.exercises.model import Exercise
from book.exercises.steps import SOURCE


def origin(exercise: Exercise) -> str:
    """Returns a description of the code from which `first_files` starts."""
    latest = _latest_started(exercise)
    return shown(latest.workspace / SOURCE) if latest else "the book's code"


def first_files(exercise: Exercise) -> dict[str, str]:
    """Returns the file of the last step that the reader started, plus this step's new members."""
    latest = _latest_started(exercise)
    if latest is None:
        return workspace.starter(exercise)
    texts = {latest.id: workspace.readers_files(latest)[SOURCE]}
    edited = send_request({"way": "carry", "exercise": steps.data(exercise), "texts": texts})
    if not edited.passed:
        raise Refusal(
            f"cannot continue from {latest.id}: {edited.text()}",
            f"./book check {latest.id} shows the error, and ./book solution {latest.id} repairs it",
        )
    return {SOURCE: edited.text()}


def solved(exercise: Exercise) -> dict[str, str]:
    """The reader's file with the book's version of this step's functions."""
    exists = (exercise.workspace / SOURCE).exists()
    files = workspace.readers_files(exercise) if exists else first_files(exercise)
    edited = send_request({"way": "solve", "exercise": steps.data(exercise), "text": files[SOURCE]})
    if not edited.passed:
        terminal.warn(f"{edited.text()}, so the book's whole file replaces it")
        return {SOURCE: steps.solution(exercise.step)}
    return {SOURCE: edited.text()}


def _latest_started(exercise: Exercise) -> Exercise | None:
    earlier = reversed(steps.all_steps()[: exercise.step - 1])
    return next((step for step in earlier if step.workspace.exists()), None)
