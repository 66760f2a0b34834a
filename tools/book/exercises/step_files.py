"""Carries the reader's raft.cpp from one step of the tutorial to the next. The edits are made by
tools/judge/carry.js."""

import json
from contextlib import suppress
from typing import Any

from book.common import terminal
from book.common.paths import shown
from book.common.refusal import Refusal
from book.exercises import progress, steps, workspace
from book.exercises.checker import send_request
from book.exercises.model import Exercise
from book.exercises.steps import SOURCE

BASE = ".base.json"  # beside raft.cpp: the text from which that file started


class Unbalanced(Refusal):
    """A file cannot be edited, because its braces do not match."""


def origin(exercise: Exercise) -> str:
    """Returns a description of the code from which `first_files` starts."""
    latest = _latest_started(exercise)
    return shown(latest.workspace / SOURCE) if latest else "the book's code"


def first_files(exercise: Exercise) -> dict[str, str]:
    """Returns the file of the last step that the reader started, plus this step's new members."""
    latest = _latest_started(exercise)
    if latest is None:
        return workspace.starter(exercise)
    workspace.readers_files(latest)  # refuses a file that is missing or is not text
    try:
        start = _ask("carry", number=exercise.step, saved=_saved())
    except Unbalanced as error:
        raise Refusal(
            f"cannot continue from {latest.id}: {error.message}",
            f"./book check {latest.id} shows the error, and ./book solution {latest.id} repairs it",
        ) from None
    if progress.state(latest) == "started":
        terminal.line(
            f"{latest.id} has not passed its check. To skip it, run ./book solution {latest.id}, "
            f"and then ./book start {exercise.id} --carry-over."
        )
    if names := ", ".join(start["filled"]):
        terminal.line(f"The book supplies the functions that you skipped: {names}.")
    return {SOURCE: start["text"]}


def solved(exercise: Exercise) -> dict[str, str]:
    """The reader's file with the book's version of this step's functions."""
    exists = (exercise.workspace / SOURCE).exists()
    files = workspace.readers_files(exercise) if exists else first_files(exercise)
    try:
        return {SOURCE: _ask("solve", number=exercise.step, text=files[SOURCE])}
    except Unbalanced as error:
        terminal.warn(f"{error.message}, so the book's whole file replaces it")
        return {SOURCE: steps.solution(exercise.step)}


def record_bases(replaced: Exercise | None = None) -> None:
    """Gives a base to each step that lacks one, and to a step whose file was just replaced."""
    if replaced:
        (replaced.workspace / BASE).unlink(missing_ok=True)
    saved = _saved()
    if all(file.get("base") for file in saved.values()):
        return
    bases = _ask("bases", saved=saved)
    for step in steps.all_steps():
        if step.id in bases:
            workspace.write(step.workspace, {BASE: json.dumps(bases[step.id])})


def offer_changes(exercise: Exercise) -> None:
    """Says so if the step's file lacks a change that the reader has made in an earlier step."""
    record_bases()
    if _latest_started(exercise) is None:
        return
    try:
        if _ask("update", number=exercise.step, saved=_saved())["isChanged"]:
            terminal.warn(
                "You changed an earlier step, and this file lacks the change. To bring it over: "
                f"./book start {exercise.id} --carry-over"
            )
    except Unbalanced as error:
        terminal.warn(f"changes cannot be carried over: in an earlier step, {error.message}")


def carry_over(exercise: Exercise) -> None:
    """Merges the changes to earlier steps into this step's file, and keeps a backup."""
    if not exercise.step:
        raise Refusal(f"{exercise.id} is not a step of the tutorial", "leave out --carry-over")
    workspace.readers_files(exercise)  # refuses a step that is not started
    try:
        update = _ask("update", number=exercise.step, saved=_saved())
    except Unbalanced as error:
        raise Refusal(f"in an earlier step, {error.message}", "repair that file first") from None
    file = exercise.workspace / SOURCE
    if not update["isChanged"]:
        terminal.line(f"{shown(file)} already has your changes to earlier steps.")
        return
    backup = file.rename(workspace.spare(file))
    workspace.write(exercise.workspace, {SOURCE: update["text"], BASE: json.dumps(update["base"])})
    terminal.line(f"Updated {shown(file)}. Your previous file is kept as {shown(backup)}.")
    if update["hasConflicts"]:
        terminal.warn(
            'Both steps changed the same lines. Finish the change at the comment "TODO, by hand".'
        )


def _ask(way: str, **question: Any) -> Any:
    answer = send_request({"way": way, "tutorial": steps.tutorial(), **question})
    if not answer.passed:
        raise Unbalanced(answer.text())
    return json.loads(answer.text())


def _saved() -> dict[str, dict[str, Any]]:
    """Returns the steps whose files can be read. A damaged base counts as missing."""
    saved: dict[str, dict[str, Any]] = {}
    for step in steps.all_steps():
        with suppress(Refusal, OSError, ValueError):
            text = workspace.readers_files(step)[SOURCE]
            saved[step.id] = {"text": text, "state": progress.state(step)}
            saved[step.id]["base"] = json.loads((step.workspace / BASE).read_bytes())
    return saved


def _latest_started(exercise: Exercise) -> Exercise | None:
    earlier = reversed(steps.all_steps()[: exercise.step - 1])
    return next((step for step in earlier if step.workspace.exists()), None)
