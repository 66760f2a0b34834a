"""What the pages need to judge an exercise without the book command: read once, here, by both.

A Predict is compared with a committed text. A Compose that stands on a scenario file is played by
the node that is built for WebAssembly. A Fill, a Hunt or a Kill needs a compiler, and the page has
one where it was built (tools/book/wasm). A page has no threads: code that starts some runs on those
of the explorer, which need a browser whose programs can change stacks.
"""

from __future__ import annotations

import json
import re
from pathlib import Path
from typing import Any

from book.common.paths import PAGE_COMPILER
from book.common.refusal import Refusal
from book.exercises import headers, migration, solutions, steps, workspace
from book.exercises.model import Exercise
from weave import story

# Flags that Python writes at the front of an expression, and JavaScript elsewhere.
FLAGS = re.compile(r"^\(\?([a-zA-Z]+)\)")
SHARED = set("is")
LINKED = (
    "database-file/the-same-store-on-lmdb",
    "grpc/wait-for-the-reader",
    "tokens/the-token-that-stayed",
    "tokens/three-wrong-tokens",
    "joining-etcd/the-upgrade-that-never-ends",
    "simulation/check-liveness",  # the module sim links the whole server
    "simulation/three-blind-checkers",
)
UNTHREADED = "MESSAGES"  # from this stage on, exercises are about code that starts no thread
EXPLORER_STAGE = "EVERY_ORDER"  # the exception: its exercises are about the explorer itself


def compares(exercise: Exercise) -> bool:
    """Can a page give the verdict with nothing but a text?"""
    return exercise.kind == "predict"


def plays(exercise: Exercise) -> bool:
    """Can it with the node that plays scenes?"""
    return exercise.kind == "compose" and exercise.plays


def compiles(exercise: Exercise) -> bool:
    """Can it with a compiler?"""
    return exercise.kind in ("fill", "hunt", "kill") and not links(exercise)


def links(exercise: Exercise) -> bool:
    """Does it need a library that only the reader's machine has? Then it is for the terminal."""
    return exercise.id in LINKED


def performs(exercise: Exercise) -> bool:
    """Can it with a program that was compiled with the site, and reads the answer?"""
    return exercise.kind == "compose" and not exercise.plays and not exercise.task


def packed(exercise: Exercise) -> bool:
    """Does it need a pack: tools/book/wasm/packs.py?"""
    return compiles(exercise) or performs(exercise)


def pack_of(exercise: Exercise) -> str:
    """The pack's place, below the compiler's."""
    return f"exercises/{exercise.id.replace('/', '.')}.tar.gz"


def threads(exercise: Exercise) -> bool:
    """Is it about code that runs on threads?"""
    names = [stage.name for stage in story.load().stages]
    is_early = names.index(exercise.stage) < names.index(UNTHREADED)
    return is_early or exercise.stage == EXPLORER_STAGE


def judges(exercise: Exercise) -> bool:
    """Can it without a compiler?"""
    return compares(exercise) or plays(exercise) or bool(exercise.task)


def data(exercise: Exercise) -> dict[str, Any]:
    """All of it, for JSON; `files` are what the reader edits, in the order to show them, `reads`
    what stands beside them.
    """
    found: dict[str, Any] = {
        "id": exercise.id,
        "kind": exercise.kind,
        "title": exercise.title,
        "why": "" if exercise.kind == "hunt" else exercise.why_it_fails,  # it names the bug
        "files": workspace.starter(exercise),
    }
    if exercise.step:
        found |= steps.data(exercise)
    elif compares(exercise):
        found |= {
            "says": solutions.predicted(exercise),
            "whose": "the cluster" if exercise.plays else "the program",
        }
    elif exercise.task:
        found |= {"task": exercise.task, "varies": list(exercise.varies), "seed": exercise.seed}
    elif plays(exercise):
        found["expects"] = [
            {
                "name": e.name,
                "ask": e.ask,
                "finds": expression(exercise, e.finds),
                "lacks": expression(exercise, e.lacks),
            }
            for e in exercise.expects
        ]
    elif packed(exercise):
        found["reads"] = {
            name: text
            for name, text in workspace.companions(exercise).items()
            if name != workspace.BRIEF
        }
        if compiles(exercise):
            found["reads"] |= headers.needed(exercise)
            found["moved"] = _moved(exercise, found["files"])
        found["pack"] = f"compiler/{pack_of(exercise)}"
        found["threads"] = threads(exercise)
    return found


def _moved(exercise: Exercise, starter: dict[str, str]) -> dict[str, str]:
    """Returns the moves that can affect a saved answer: those of the starter's files, and those of
    the headers in the modules that the starter includes."""
    includes = (path for text in starter.values() for _, path in migration.INCLUDE.findall(text))
    modules = tuple({f"code/{path.partition('/')[0]}/" for path in includes})
    return {
        old: new
        for old, new in migration.moves(exercise.stage).items()
        if new in starter or (new.startswith(modules) and new.endswith(".hpp"))
    }


def sizes(exercise: Exercise, compiler: Path = PAGE_COMPILER) -> dict[str, int]:
    """What a reader downloads, in bytes: {"compiler", "pack"}; nothing where it was not built."""
    known = every_size(compiler)
    if exercise.id not in known["exercises"]:
        return {}
    return {"compiler": known["compiler"], "pack": known["exercises"][exercise.id]}


def every_size(compiler: Path = PAGE_COMPILER) -> dict[str, Any]:
    """The same for all exercises: {"compiler": bytes, "exercises": {id: bytes}}."""
    path = compiler / "sizes.json"
    try:
        known = json.loads(path.read_text(encoding="utf-8"))
        return {
            "compiler": int(known["compiler"]),
            "threads": int(known["threads"]),
            "exercises": dict(known["exercises"]),
        }
    except FileNotFoundError:
        return {"compiler": 0, "threads": 0, "exercises": {}}
    except (ValueError, KeyError, TypeError) as error:
        raise Refusal(
            f"{path}: is not valid JSON ({error})", "delete build/play/compiler"
        ) from None


def expression(exercise: Exercise, python: str) -> list[str]:
    """A regular expression as JavaScript takes it: its source and its flags, none for none."""
    if not python:
        return []
    found = FLAGS.match(python)
    flags = set(found[1]) if found else set()
    if not flags <= SHARED:
        raise Refusal(
            f"{exercise.toml}: `{python}` has flags that the in-browser checker does not support",
            "use only (?s) and (?i)",
        )
    return [python[found.end() :] if found else python, "m" + "".join(sorted(flags))]
