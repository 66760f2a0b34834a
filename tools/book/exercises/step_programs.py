"""Compiles a raft.cpp of the tutorial, together with the glue in exercises/evening/glue."""

import shutil
from collections.abc import Sequence
from pathlib import Path

from book.common import process
from book.common.paths import BUILD, in_repository
from book.common.refusal import Refusal
from book.cpp import cmake
from book.exercises import steps
from book.setup import gcc
from weave.digests import digest, digest_of_files
from weave.locks import exclusive

BUILD_DIR = BUILD / "evening"
GLUE = steps.STEPS_DIR / "glue"
PROGRAM = "raft"
NODE = ("protocol.cpp", "main.cpp")  # the sources that connect a reader's raft.cpp to raftcheck
COMPILE_TIMEOUT = 120  # seconds
# With the assertions, an index beyond the end of the log stops the node with a message.
FLAGS = ("-std=c++23", "-D_GLIBCXX_ASSERTIONS")


def compiler() -> str:
    return cmake.quick_compiler() or "c++"


def write_sources(folder: Path, text: str, glue: Sequence[str] = NODE) -> None:
    """Puts everything that `build` reads into a folder, so that a sandbox needs nothing else."""
    (folder / "glue").mkdir(parents=True, exist_ok=True)
    (folder / steps.SOURCE).write_text(text, encoding="utf-8")
    for name in (steps.HEADER, "glue/bind.cpp", "glue/bound_raft.hpp"):
        shutil.copyfile(steps.STEPS_DIR / name, folder / name)
    for source in glue:
        shutil.copyfile(_object_of(GLUE / source), folder / "glue" / f"{source}.o")


def build(folder: Path, step: int, sandbox: Sequence[str] = ()) -> process.Done:
    """Builds PROGRAM in a folder that `write_sources` has filled. `sandbox` precedes the
    command."""
    objects = sorted(str(path.relative_to(folder)) for path in folder.glob("glue/*.o"))
    # With DWARF 5 from clang, addr2line 2.40 can name bind.cpp for a line of raft.cpp.
    options = [*FLAGS, *steps.WARNINGS, "-gdwarf-4", f"-DSTEP={step}", "-I."]
    options += gcc.link_flags(compiler())
    command = [*sandbox, compiler(), *options, "glue/bind.cpp", *objects, "-o", PROGRAM]
    return process.run(command, cwd=folder, timeout=COMPILE_TIMEOUT)


def _object_of(source: Path) -> Path:
    """Returns the cached object file of a glue source. It is optimised, because the protocol takes
    most of a node's time."""
    inputs = [source, steps.STEPS_DIR / steps.HEADER, *sorted(GLUE.glob("*.hpp"))]
    start = [compiler(), *gcc.compile_flags(compiler()), *FLAGS]
    version = digest(digest_of_files(inputs, steps.STEPS_DIR), *start)[:16]
    object_file = BUILD_DIR / "glue" / f"{source.stem}-{version}.o"
    object_file.parent.mkdir(parents=True, exist_ok=True)
    with exclusive(object_file.with_name(f"{source.stem}.lock")):
        if not object_file.exists():
            temporary = object_file.with_suffix(".tmp")
            cached = ["ccache"] if shutil.which("ccache") else []
            command = [*cached, *start, "-O1", "-I.", "-c", f"glue/{source.name}"]
            done = process.run(
                [*command, "-o", temporary], cwd=steps.STEPS_DIR, timeout=cmake.PATIENCE
            )
            if not done.ok:
                raise Refusal(
                    f"{in_repository(source)} does not compile:\n"
                    + cmake.error_excerpt(done.output),
                    "undo any change with git checkout exercises/evening",
                )
            temporary.replace(object_file)
    return object_file
