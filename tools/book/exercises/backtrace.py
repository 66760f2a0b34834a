"""A small library, preloaded into a reader's program, that prints a backtrace after a crash."""

from functools import cache
from pathlib import Path

from book.common import process
from book.common.paths import BUILD
from weave.digests import digest
from weave.locks import exclusive

SOURCE = Path(__file__).with_name("backtrace.cpp")


@cache
def library() -> str:
    """Compiles the library once and returns its path, or an empty string if it does not compile."""
    library_file = BUILD / "setup" / f"backtrace-{digest(SOURCE.read_bytes())[:8]}.so"
    with exclusive(library_file.with_suffix(".lock")):
        if not library_file.exists():
            temporary = library_file.with_suffix(".tmp")
            flags = ["-std=c++23", "-O1", "-shared", "-fPIC"]
            if not process.run(["g++", *flags, SOURCE, "-o", temporary], timeout=60).ok:
                return ""
            temporary.replace(library_file)
    return str(library_file)
