"""Repeats commands of a native build for the other architecture that students' laptops have.

Only the compiler and the target's C and C++ libraries are needed. The headers of all other
libraries are the same on both architectures, and students link with their own copies.
"""

from __future__ import annotations

import platform
import re
import shutil
import tempfile
from collections.abc import Sequence
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from book.common import process
from book.common.refusal import Refusal
from book.cpp import cmake
from book.grading.at_home import MACHINES, SYSTEM_LIBRARY

# Options that are dropped with their argument. The precompiled headers are for this machine.
DROPPED = ("-include", "-MF", "-o")
LINKER = re.compile(r"--ld-path=|-fuse-ld=|-Wl,--threads=")


def other_machine() -> str:
    """Returns the architecture that this machine can cross-compile for, or an empty string."""
    native = platform.machine()
    others = (name for name in MACHINES if name != native and native in MACHINES)
    return next((name for name in others if shutil.which(f"{name}-linux-gnu-g++")), "")


def output_of(command: Sequence[str]) -> str:
    """Returns the file that a command of the compiler writes."""
    return command[command.index("-o") + 1]


def compile_objects(
    machine: str, commands: Sequence[list[str]], build_dir: Path, out: Path
) -> None:
    """Runs compiler commands in `build_dir`, but writes the objects below `out`."""

    def compile_one(command: list[str]) -> None:
        compiled = out.resolve() / output_of(command)
        compiled.parent.mkdir(parents=True, exist_ok=True)
        flags = [
            arg
            for previous, arg in zip(command, command[1:], strict=False)
            if arg not in DROPPED and previous not in DROPPED
        ]
        # Debian keeps OpenSSL's configuration in a folder that is named after the architecture.
        flags.append(f"-idirafter/usr/include/{platform.machine()}-linux-gnu")
        launcher = ["ccache"] if shutil.which("ccache") else []
        with tempfile.TemporaryDirectory(prefix="book-") as scratch:
            files = ["-MF", f"{scratch}/dependencies", "-o", f"{scratch}/object.o"]
            _run([*launcher, *_compiler(machine, command[0]), *flags, *files], build_dir)
            shutil.copyfile(f"{scratch}/object.o", compiled)

    with ThreadPoolExecutor(cmake.JOBS) as pool:
        list(pool.map(compile_one, commands))


def build_program(
    machine: str, commands: Sequence[list[str]], build_dir: Path, program: Path
) -> None:
    """Builds a whole program, which may use no library besides those of C and C++."""
    with tempfile.TemporaryDirectory(prefix="book-") as name:
        scratch = Path(name)
        compile_objects(machine, [words for words in commands if "-c" in words], build_dir, scratch)
        for tool, *words in (words for words in commands if "-c" not in words):
            remaining_words = [w for w in words if not (LINKER.match(w) or SYSTEM_LIBRARY.match(w))]
            tools = [f"{machine}-linux-gnu-ar"] if tool == "ar" else _compiler(machine, tool)
            _run([*tools, *remaining_words], scratch)
        program.parent.mkdir(parents=True, exist_ok=True)
        shutil.copy2(scratch / output_of(commands[-1]), program)


def _compiler(machine: str, native: str) -> list[str]:
    triple = f"{machine}-linux-gnu"
    return [native, f"--target={triple}"] if "clang" in native else [f"{triple}-g++"]


def _run(command: list[str], build_dir: Path) -> None:
    done = process.run(command, cwd=build_dir, env=cmake.cache_env(), timeout=cmake.PATIENCE)
    if not done.ok:
        raise Refusal(f"the cross compiler failed:\n{done.tail(8)}")
