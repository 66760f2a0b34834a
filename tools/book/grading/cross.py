"""Repeats commands of a native build for the other architecture that students' laptops have.

clang needs only the target's C and C++ libraries, which `toolchain.sh cross` installs. The headers
of all other libraries are the same on both architectures, and students link with their own copies.
"""

import platform
import shutil
import tempfile
from collections.abc import Sequence
from concurrent.futures import ThreadPoolExecutor
from itertools import pairwise
from pathlib import Path

from book.common import process
from book.common.refusal import Refusal
from book.cpp import cmake
from book.grading.at_home import MACHINES, SYSTEM_LIBRARY
from book.setup import gcc, toolchain

# Options that are dropped with their argument. The precompiled headers are for this machine.
DROPPED = ("-include", "-MF", "-o")
LIBRARIES = toolchain.PREFIX / "cross/lib/gcc"


def other_machine() -> str:
    """Returns the architecture that this machine can cross-compile for, or an empty string."""
    native = platform.machine()
    can_compile = cmake.quick_compiler() and shutil.which(cmake.LLD)
    if native not in MACHINES or not can_compile or toolchain.problem("cross"):
        return ""
    return next(name for name in MACHINES if name != native)


def flags_for(machine: str) -> list[str]:
    """Returns the flags with which clang compiles and links for that architecture."""
    triple, [folder] = f"{machine}-linux-gnu", LIBRARIES.glob("*/*")
    return [
        f"--target={triple}",
        f"{gcc.HEADERS_FLAG}{folder}",
        # The target's C library must follow its C++ library, and precede this machine's headers.
        "-nostdlibinc",
        *(f"-isystem{folder}/include/c++/{name}" for name in ("", folder.parent.name)),
        *(f"-idirafter/usr/{name}" for name in (f"{triple}/include", "include")),
    ]


def link_flags_for(machine: str) -> list[str]:
    libraries = f"/usr/{machine}-linux-gnu/lib"
    return [f"-B{libraries}", f"-L{libraries}", f"--ld-path={shutil.which(cmake.LLD)}", *gcc.STATIC]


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
            for previous, arg in pairwise(gcc.without_flags(command))
            if arg not in DROPPED and previous not in DROPPED
        ]
        # Debian keeps OpenSSL's configuration in a folder that is named after the architecture.
        flags.append(f"-idirafter/usr/include/{platform.machine()}-linux-gnu")
        launcher = ["ccache"] if shutil.which("ccache") else []
        with tempfile.TemporaryDirectory(prefix="book-") as scratch:
            files = ["-MF", f"{scratch}/dependencies", "-o", f"{scratch}/object.o"]
            _run([*launcher, *_compiler(machine), *flags, *files], build_dir)
            shutil.copyfile(f"{scratch}/object.o", compiled)

    with ThreadPoolExecutor(cmake.JOBS) as pool:
        list(pool.map(compile_one, commands))


def build_program(
    machine: str, commands: Sequence[list[str]], build_dir: Path, program: Path
) -> None:
    """Builds a whole program, which may use no library besides those of C and C++. It links the
    C++ library statically, so that the student needs no compiler."""
    with tempfile.TemporaryDirectory(prefix="book-") as name:
        scratch = Path(name)
        compile_objects(machine, [words for words in commands if "-c" in words], build_dir, scratch)
        for tool, *words in (portable(words) for words in commands if "-c" not in words):
            tools = [*_compiler(machine), *link_flags_for(machine)]
            _run([*([f"{machine}-linux-gnu-ar"] if tool == "ar" else tools), *words], scratch)
        program.parent.mkdir(parents=True, exist_ok=True)
        shutil.copy2(scratch / output_of(commands[-1]), program)


def portable(command: list[str]) -> list[str]:
    """Removes this machine's libraries and their paths from a command that links."""
    return [word for word in gcc.without_flags(command) if not SYSTEM_LIBRARY.match(word)]


def _compiler(machine: str) -> list[str]:
    return [cmake.QUICK, *flags_for(machine)]


def _run(command: list[str], build_dir: Path) -> None:
    done = process.run(command, cwd=build_dir, env=cmake.cache_env(), timeout=cmake.PATIENCE)
    if not done.ok:
        raise Refusal(f"the cross compiler failed:\n{done.tail(8)}")
