"""Builds a single program of a source tree."""

from __future__ import annotations

from pathlib import Path

from book.common.refusal import Refusal
from book.cpp import cmake


def build(
    tree: Path, where: Path, target: str, tell: cmake.Tell | None = None, **how: str | bool
) -> Path:
    """Builds `target` in the directory `where`, with the options `how`. Returns its path."""
    done = cmake.configure(tree, where, **how)  # type: ignore[arg-type]
    if done.ok:
        done = cmake.build(where, [target], tell)
    if not done.ok:
        raise Refusal(
            f"the program {target} does not build:\n" + cmake.complaints(done.output)[-3000:],
            "fix the code",
        )
    return where / target
