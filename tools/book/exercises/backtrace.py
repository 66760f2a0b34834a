"""A small library, preloaded into a reader's program, that prints a backtrace after a crash."""

from __future__ import annotations

from functools import cache
from pathlib import Path

from book.common import process
from book.common.paths import BUILD
from weave.digests import digest
from weave.locks import exclusive

SOURCE = Path(__file__).with_suffix(".cpp")


@cache
def library() -> str:
    """Compiles the library once and returns its path, or an empty string if it does not compile."""
    place = BUILD / "setup" / f"backtrace-{digest(SOURCE.read_bytes())[:8]}.so"
    with exclusive(place.with_suffix(".lock")):
        if not place.exists():
            temporary = place.with_suffix(".tmp")
            flags = ["-std=c++20", "-O1", "-shared", "-fPIC"]
            if not process.run(["g++", *flags, SOURCE, "-o", temporary], timeout=60).ok:
                return ""
            temporary.replace(place)
    return str(place)
