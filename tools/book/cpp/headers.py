"""Precompiles the common headers once for each build configuration. A small source otherwise spends
more than half of its compile time on them.

Both compilers use `x.hpp.gch` instead of `x.hpp`. If the flags differ, GCC falls back to the header
and clang fails. Precompiled headers hide missing includes, so the check `optimised` compiles the
modules without them."""

import json
import re
import shlex
import shutil
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from book.common import process
from book.common.paths import BUILD
from weave.digests import digest
from weave.locks import exclusive

CACHE_DIR = BUILD / "headers"
JOBS = 2  # headers that are compiled at once
SWITCHES = Path(__file__).with_name("switches.cmake")


def _listed(name: str) -> tuple[str, ...]:
    """Returns a list of switches.cmake. Plain CMake builds precompile the same headers."""
    found = re.search(rf"^set\({name} (.*?)\)", SWITCHES.read_text(encoding="utf-8"), re.M | re.S)
    assert found, f"{SWITCHES} sets no {name}"
    return tuple(found[1].split())


STANDARD, THREADS, NETWORK = map(_listed, ("standard_headers", "thread_headers", "network_headers"))
TESTS = ("gtest/gtest.h", *STANDARD, *THREADS)
# The headers that switches.cmake force-includes: for modules without exceptions, for modules with
# threads and all programs, for modules with networking, and for the tests of each. gmock is
# omitted, because one test in ten uses it and it slows down the others.
HEADERS = {
    "pure.hpp": STANDARD,
    "threaded.hpp": (*STANDARD, *THREADS),
    "network.hpp": (*STANDARD, *THREADS, *NETWORK),
    "pure_tests.hpp": TESTS,
    "tests.hpp": TESTS,
    "network_tests.hpp": (*TESTS, *NETWORK),
}
# The networking libraries are optional, so include only the headers that are installed.
OPTIONAL_INCLUDE = "#if __has_include(<{0}>)\n#include <{0}>\n#endif\n"
DEFINED = "#define CPPHTTPLIB_OPENSSL_SUPPORT\n"  # as code/rafthttp/http.hpp does
NODISCARD_ERROR = Path(__file__).with_name("nodiscard_error.hpp")


_seen: dict[Path, tuple[object, ...]] = {}  # the configuration last precompiled for each build


def folder(configuration: str) -> Path | None:
    """Returns the directory of the precompiled headers for one build configuration."""
    if not shutil.which("g++"):
        return None
    directory = CACHE_DIR / digest(configuration)[:10]
    first = NODISCARD_ERROR.read_text(encoding="utf-8") + DEFINED
    for name, included in HEADERS.items():
        text = first + "".join(map(OPTIONAL_INCLUDE.format, included))
        header = directory / name
        if not header.exists() or header.read_text(encoding="utf-8") != text:
            directory.mkdir(parents=True, exist_ok=True)
            header.write_text(text, encoding="utf-8")
        _discard_if_outdated(header)
    return directory


def _discard_if_outdated(header: Path) -> None:
    """Deletes a compiled header that clang would reject, for example after a package update.

    Some builds use the compiled headers without calling `precompile`. They read the header's text
    until another build compiles the header again."""
    stamp, compiled = header.with_suffix(".txt"), header.with_suffix(".hpp.gch")

    def is_outdated() -> bool:
        if not (compiled.exists() and stamp.exists()):
            return False
        known = stamp.read_text()
        return not known or known != _fingerprint(shlex.split(known.splitlines()[0]), header)

    if is_outdated():
        with exclusive(header.with_suffix(".lock")):
            if is_outdated():
                compiled.unlink()


def are_compiled(directory: Path) -> bool:
    """Returns whether the headers that every program uses have been precompiled."""
    return all((directory / f"{name}.hpp.gch").exists() for name in ("pure", "threaded"))


def precompile(
    build: Path, directory: Path, env: dict[str, str], tests: bool = True, target: str = ""
) -> None:
    """Precompiles each header with the flags of a source that includes it. The work is done once
    per process and CMake run. With a `target`, headers that it does not use are skipped."""
    commands = build / "compile_commands.json"
    try:
        known = (str(directory), commands.stat().st_mtime_ns, tests, target)
        if _seen.get(build) == known and directory.exists():
            return
        entries = json.loads(commands.read_text(encoding="utf-8"))
    except OSError, ValueError:
        return
    listing = ["ninja", "-C", str(build), "-t", "commands", *target.split()]
    used = process.run(listing).output if target else ""

    def precompile_if_wanted(name: str) -> None:
        wanted = tests or not name.endswith("tests.hpp")
        wanted = wanted and (not target or f"/{directory.name}/{name}" in used)
        if wanted and (command := _command(entries, directory / name)):
            _precompile(command, build, directory / name, env)

    with ThreadPoolExecutor(JOBS) as pool:
        list(pool.map(precompile_if_wanted, HEADERS))
    _seen[build] = known


def _precompile(command: list[str], build: Path, header: Path, env: dict[str, str]) -> None:
    stamp, compiled = header.with_suffix(".txt"), header.with_suffix(".hpp.gch")
    with exclusive(header.with_suffix(".lock")):
        known = _fingerprint(command, header)
        if compiled.exists() and stamp.exists() and stamp.read_text() == known:
            return
        compiled.unlink(missing_ok=True)
        temporary, read = header.with_suffix(".draft"), str(header.with_suffix(".d"))
        if process.run(
            [*command, "-x", "c++-header", str(header), "-o", str(temporary), "-MD", "-MF", read],
            cwd=build,
            env=env,
            timeout=300,
        ).ok:
            stamp.write_text(_fingerprint(command, header))
            # ccache hashes this checksum file instead of reading a hundred megabytes. It ignores
            # the files' times, so a package update that changes no header keeps the objects valid.
            contents = _fingerprint(command, header, lambda path: digest(path.read_bytes()))
            header.with_suffix(".hpp.gch.sum").write_text(digest(contents))
            temporary.replace(compiled)


def _fingerprint(
    command: list[str],
    header: Path,
    version_of: Callable[[Path], object] = lambda path: path.stat().st_mtime_ns,
) -> str:
    """Describes all inputs of a precompiled header. They include the system headers that it last
    read, because clang rejects a precompiled header after a package update."""
    read = header.with_suffix(".d")
    names = read.read_text(encoding="utf-8").split()[1:] if read.exists() else []
    compiler = Path(shutil.which(command[0]) or command[0]).resolve()
    # The header's own path differs between clones, so its text is used instead.
    files = [compiler, *(Path(name) for name in names if name not in ("\\", str(header)))]
    versions = (f"{path} {version_of(path)}" for path in files if path.exists())
    return "\n".join([shlex.join(command), header.read_text(encoding="utf-8"), *versions])


def _command(entries: list[dict[str, str]], header: Path) -> list[str]:
    """Returns the compiler and flags of the first source that includes the header."""
    for entry in entries:
        words = shlex.split(entry["command"])
        if str(header) in words:
            words = words[1:] if words[0].endswith("ccache") else words
            for flag in (*["-include"] * words.count("-include"), "-o", "-c"):
                at = words.index(flag)
                words = words[:at] + words[at + 2 :]
            # The tree's path and -Werror do not affect the system's headers. Dropping these flags
            # lets all builds share one precompiled header.
            ignored_flags = "-I|-Werror$|-fmacro-prefix-map="
            words = [word for word in words if not re.match(ignored_flags, word)]
            if "clang" in words[0]:  # a third of a test's time goes into GoogleTest's templates
                words.append("-fpch-instantiate-templates")
            return words
    return []
