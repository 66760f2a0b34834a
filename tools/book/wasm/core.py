"""The pure core as WebAssembly: what is needed to build it, and the build.

One build serves the check `wasm` and the scenes that readers play on the pages.
"""

from __future__ import annotations

import shutil
from collections.abc import Sequence
from pathlib import Path

from book.common.paths import BUILD, ROOT
from book.common.refusal import Refusal
from book.cpp import cmake
from book.setup import apt, needs
from book.wasm import archive
from weave.locks import exclusive

HERE = ROOT / "tools" / "book" / "wasm"
NM = "llvm-nm-19"
FLAGS = "-Oz -flto -w -DNDEBUG"
MODULE = BUILD / "play" / "core.wasm"  # what the site takes
BRIDGE = ROOT / "tools" / "site" / "play" / "bridge.cpp"
COMMANDS = {"clang++-19": "clang-19", "wasm-ld-19": "lld-19"}
FILES = {
    "/usr/include/wasm32-wasi/stdio.h": "wasi-libc",
    "/usr/lib/llvm-19/include/wasm32-wasi/c++/v1/cstdio": "libc++-19-dev-wasm32",
    "/usr/lib/llvm-19/lib/wasm32-wasi/libc++abi.a": "libc++abi-19-dev-wasm32",
    "/usr/lib/llvm-19/lib/clang/19/lib/wasi/libclang_rt.builtins-wasm32.a": (
        "libclang-rt-19-dev-wasm32"
    ),
}


def absent() -> str:
    """What is missing to build, in a few words; or nothing."""
    missing = [package for command, package in COMMANDS.items() if not shutil.which(command)]
    missing += [package for file, package in FILES.items() if not Path(file).exists()]
    if not missing:
        return ""
    if not apt.has_apt():
        return needs.USE_CONTAINER
    return f"{', '.join(missing)} {'is' if len(missing) == 1 else 'are'} not installed"


def build(
    tree: Path, targets: Sequence[str], tell: cmake.Tell | None = None, bridge: Path = BRIDGE
) -> Path:
    """Builds targets of a clean tree, `page` from a bridge; returns where they stand."""
    where = tree / "t-wasm"
    done = cmake.configure(
        tree,
        where,
        toolchain=str(HERE / "toolchain.cmake"),
        flags=FLAGS,
        precompiled=False,
        page=str(bridge),
    )
    if not done.ok:
        raise Refusal(
            "CMake could not configure WebAssembly's build:\n" + done.tail(20),
            "fix the errors above",
        )
    done = cmake.build(where, targets, tell)
    if not done.ok:
        raise Refusal(
            "the core does not build for wasm32-wasi:\n" + cmake.error_excerpt(done.output),
            "fix the code",
        )
    return where


def place(tree: Path, tell: cmake.Tell | None = None) -> bool:
    """Puts the module for the pages where the site finds it; False, and none there, if it can't be
    built on this system."""
    if absent():
        MODULE.unlink(missing_ok=True)
        return False
    with exclusive(MODULE.with_suffix(".lock")):
        archive.place(MODULE, (build(tree, ["page"], tell) / "page").read_bytes())
    return True
