"""Builds a single program of a source tree."""

from pathlib import Path

from book.common.refusal import Refusal
from book.cpp import cmake


def build(
    tree: Path,
    build_dir: Path,
    target: str,
    on_progress: cmake.Tell | None = None,
    **options: str | bool,
) -> Path:
    """Builds `target` in `build_dir`. `options` go to `cmake.configure`. Returns its path."""
    done = cmake.configure(tree, build_dir, **options)  # type: ignore[arg-type]
    if done.ok:
        done = cmake.build(build_dir, [target], on_progress)
    if not done.ok:
        raise Refusal(
            f"the program {target} does not build:\n" + cmake.error_excerpt(done.output),
            "fix the code",
        )
    return build_dir / target
