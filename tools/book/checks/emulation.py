"""An arm64 machine for the checks: clang builds its programs, and qemu-user runs them.

Nothing is registered with the kernel. Where another program must start an arm64 program, a shell
script that calls qemu takes the arm64 program's place.
"""

import os
import platform
import shlex
import shutil
import sys
from pathlib import Path

from book.common import process
from book.common.paths import BUILD
from book.common.refusal import Refusal
from book.cpp import cmake
from book.grading import cross
from weave.files import write_if_changed

BUILD_DIR = BUILD / "test" / "arm64"
TRIPLE = "aarch64-linux-gnu"
CLANG = cmake.QUICK
QEMU = ("qemu-aarch64", "-L", f"/usr/{TRIPLE}")
GOOGLETEST = Path("/usr/src/googletest")
LIBRARIES = BUILD_DIR / "lib"
COMMANDS = BUILD_DIR / "bin"
TOOLCHAIN = BUILD_DIR / "toolchain.cmake"
ARCHIVES = {
    "gtest": "googletest/src/gtest-all.cc",
    "gtest_main": "googletest/src/gtest_main.cc",
    "gmock": "googlemock/src/gmock-all.cc",
    "gmock_main": "googlemock/src/gmock_main.cc",
}
# Moves the arm64 program $1 aside, and leaves a script that runs it.
WRAP = f"""mv "$1" "$1.arm64"
printf '#!/bin/sh\\nulimit -c 0\\nexec {shlex.join(QEMU)} -0 "$0" "%s" "$@"\\n' \\
  "$(realpath "$1.arm64")" > "$1"
chmod +x "$1" "$1.arm64"
"""
LINK = """case " $* " in *" -c "* | *" -print-file-name="*) exit ;; esac
while [ "$1" != -o ]; do shift; done
exec wrap-arm64 "$2"
"""
# Must read the arm64 program instead of the script in its place.
ADDR2LINE = f"""for word; do
  shift
  if [ -e "$word.arm64" ]; then set -- "$@" "$word.arm64"; else set -- "$@" "$word"; fi
done
exec {TRIPLE}-addr2line "$@"
"""


def unavailable_reason() -> str:
    """Returns why arm64 cannot be emulated here, or an empty string."""
    if platform.machine() != "x86_64":
        return "arm64 is emulated only on x86-64; the other checks test this machine directly"
    lacking = [name for name in (QEMU[0], CLANG) if not shutil.which(name)]
    lacking += [] if cross.other_machine() else ["toolchain.sh cross"]
    lacking += [] if GOOGLETEST.is_dir() else [str(GOOGLETEST)]
    return f"not installed: {', '.join(lacking)}" if lacking else ""


def prepare() -> None:
    """Writes the toolchain file and the commands, and compiles GoogleTest once."""
    flags, link_flags = cross.flags_for("aarch64"), cross.link_flags_for("aarch64")
    write_if_changed(
        TOOLCHAIN,
        "set(CMAKE_SYSTEM_NAME Linux)\nset(CMAKE_SYSTEM_PROCESSOR aarch64)\n"
        f"set(CMAKE_CXX_COMPILER_TARGET {TRIPLE})\n"
        f'set(CMAKE_CXX_FLAGS_INIT "{shlex.join(flags)}")\n'
        f'set(CMAKE_EXE_LINKER_FLAGS_INIT "{shlex.join(link_flags)}")\n'
        f'set(CMAKE_PREFIX_PATH "{BUILD_DIR}")\n',
    )
    write_if_changed(
        COMMANDS / "sitecustomize.py", 'import platform\nplatform.machine = lambda: "aarch64"\n'
    )
    clang = shlex.join([str(shutil.which(CLANG)), f"-B{LIBRARIES}"])
    # The last flags count, so they replace those for this machine's GCC.
    target = shlex.join([*flags, *link_flags, "-Wno-unused-command-line-argument"])
    python = shlex.quote(sys.executable)
    scripts = {
        "wrap-arm64": WRAP,
        CLANG: f'{clang} "$@" {target}\n{LINK}',
        "python3.15": f'PYTHONPATH=$PYTHONPATH:{shlex.quote(str(COMMANDS))} exec {python} "$@"\n',
        **{name: f'exec {TRIPLE}-{name} "$@"\n' for name in ("ar", "nm")},
        "addr2line": ADDR2LINE,
    }
    for name, text in scripts.items():
        write_if_changed(COMMANDS / name, f"#!/bin/sh -e\n{text}")
        (COMMANDS / name).chmod(0o755)
    LIBRARIES.mkdir(exist_ok=True)
    for name, source in ARCHIVES.items():
        _archive(LIBRARIES / f"lib{name}.a", GOOGLETEST / source)


def _archive(archive: Path, source: Path) -> None:
    if archive.exists() and archive.stat().st_mtime > source.stat().st_ctime:
        return
    compiled = archive.with_suffix(".o")
    flags = [*cross.flags_for("aarch64"), f"-I{source.parents[1]}"]
    run([CLANG, *flags, "-c", source, "-o", compiled])
    run([f"{TRIPLE}-ar", "rcs", archive, compiled])


def environment() -> dict[str, str]:
    """With these variables, Python reports arm64, and the compiler and binutils work for it."""
    return {"PATH": f"{COMMANDS}{os.pathsep}{os.environ['PATH']}"}


def wrap(program: Path) -> None:
    """Makes an arm64 program executable on this machine."""
    run([COMMANDS / "wrap-arm64", program])


def run(command: list[str | Path], env: dict[str, str] | None = None) -> None:
    """Runs a command that must succeed."""
    if not (done := process.run(command, env=env, timeout=1800)).ok:
        raise Refusal(f"{shlex.join(map(str, command))} failed:\n{done.tail()}")
