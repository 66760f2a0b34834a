"""Configures and builds a source tree with CMake and Ninja. If ccache is installed, stages share
the object files of identical sources."""

from __future__ import annotations

import json
import os
import re
import shutil
from collections.abc import Callable, Sequence
from contextlib import AbstractContextManager
from dataclasses import replace
from pathlib import Path

from book.common import process
from book.common.paths import BUILD
from book.cpp import headers, includes
from weave.files import write_if_changed
from weave.locks import exclusive
from weave.trees import emit
from weave.trees.cmake import same_everywhere

JOBS = max(2, min(os.cpu_count() or 2, 8))
PATIENCE = 1800  # seconds that a build may take
STEP = re.compile(r"^\[(\d+)/(\d+)\] (.*)")
Tell = Callable[[int, int, str], None]
# Stages, pictures, exercises and the pages' commands use the same flags, so that they share object
# files. Each module, and each module's tests, is a unity build: headers dominate the compile time,
# and a stage takes three times as long file by file. -O0 roughly halves the time; the check
# `optimised` finds the optimiser's warnings and missing includes. CMake's default -g is omitted,
# because debug information costs a fifth of the time and no check reads it.
AT_ONCE = ("-DCMAKE_UNITY_BUILD=ON", "-DCMAKE_UNITY_BUILD_BATCH_SIZE=0")
FLAGS = {"Debug": "-O0", "RelWithDebInfo": "-O2 -DNDEBUG", "Release": "-O3 -DNDEBUG"}
# CMake's default rule starts three processes for each library, two of them slow to start.
ARCHIVE = "-DCMAKE_CXX_CREATE_STATIC_LIBRARY=rm -f <TARGET> && <CMAKE_AR> qcs <TARGET> <OBJECTS>"
SWITCHES = Path(__file__).with_name("switches.cmake")  # implements the BOOK_… options
# These compile in half of g++'s time. `./book test` installs the first, `./book read` the second.
QUICK = ("clang++-16", "clang++-19")
LLD = "ld.lld-19"
WARNING = re.compile(r"^.+:\d+:(?:\d+:)? warning: ", re.MULTILINE)


def cache_env() -> dict[str, str]:
    """Returns the environment for a build. It configures ccache for our builds only, and leaves the
    location, size and settings of the user's cache alone.

    ccache hashes paths below build/ relative to the build directory. Each build directory is inside
    its tree, so a file has the same relative path in every stage and clone, and is cached once.

    ccache uses the compiler's dependency output instead of running the preprocessor.

    ccache ignores -Werror and -fmacro-prefix-map, which do not change an object file. A cache hit
    replays the warnings, so a caller that forbids warnings must check with `warned`."""
    return {
        "CCACHE_BASEDIR": str(BUILD),
        "CCACHE_NOHASHDIR": "1",
        "CCACHE_IGNOREOPTIONS": "-Werror -fmacro-prefix-map=*",
        "CCACHE_SLOPPINESS": "pch_defines,time_macros",
        "CCACHE_PCH_EXTSUM": "1",
        "CCACHE_DEPEND": "1",
        "NINJA_STATUS": "[%f/%t] ",
        "GTEST_COLOR": "no",
        "CLICOLOR_FORCE": "0",
    }


def _locked(where: Path) -> AbstractContextManager[None]:
    """Locks a build directory, so that only one build runs in it at a time."""
    return exclusive(where.with_name(where.name + ".lock"))


def options(
    kind: str = "Debug",
    werror: bool = False,
    sanitize: str = "",
    compiler: str = "",
    exercise: str = "",
    flags: str = "",
    fuzz: bool = False,
    toolchain: str = "",
    page: str = "",
    alone: str = "",
    only_tests: Sequence[str] = (),
    precompiled: bool = True,
    plain: bool = False,
    at_once: bool = True,
    batch: int = 0,
) -> list[str]:
    """Returns the CMake options for a build.

    `flags` replace the default flags of the build type `kind`. The files in `alone` change often,
    so they are excluded from their module's unity build. Test programs contain all test files, or
    only those in `only_tests`. Without `precompiled`, precompiled headers are used only if they
    already exist, which suits a single program.

    Without `at_once`, each source is compiled separately. A `plain` build also omits precompiled
    headers, like a reader's own build. A `batch` above 0 limits the number of sources in one
    translation unit."""
    flags = flags or FLAGS[kind]
    if not (compiler or toolchain) and kind == "Debug":
        compiler = next(filter(shutil.which, QUICK), "")
    given = [
        f"-DCMAKE_BUILD_TYPE={kind}",
        f"-DCMAKE_CXX_FLAGS_{kind.upper()}={flags}",
        f"-DBOOK_SWITCHES={SWITCHES}",
        f"-DBOOK_WERROR={'ON' if werror else 'OFF'}",
        f"-DBOOK_SANITIZE={sanitize}",
        f"-DBOOK_EXERCISE={exercise}",
    ]
    if fuzz:
        given.append("-DBOOK_FUZZ=ON")
    if page:
        given.append(f"-DBOOK_PAGE={page}")
    if alone:
        given.append(f"-DBOOK_ALONE={alone}")
    if only_tests:
        given.append(f"-DBOOK_TESTS={';'.join(only_tests)}")
    if at_once and not plain:
        given += [*AT_ONCE, *([f"-DCMAKE_UNITY_BUILD_BATCH_SIZE={batch}"] if batch else [])]
    if toolchain:
        given.append(f"-DCMAKE_TOOLCHAIN_FILE={toolchain}")
    else:
        given.append(ARCHIVE)
        if linker := _linker_flags(compiler, kind):
            given.append(f"-DCMAKE_EXE_LINKER_FLAGS={linker}")
    if compiler:
        # Give the full path: CMake discards its cache if the compiler appears to have changed.
        given.append(f"-DCMAKE_CXX_COMPILER={shutil.which(compiler) or compiler}")
    how = f"{compiler} {kind} {flags} {sanitize}"
    before = None if plain else headers.folder(how)
    if before and (precompiled or headers.are_compiled(before)):
        given.append(f"-DBOOK_HEADERS={before}")
    if shutil.which("ccache"):
        given.append("-DCMAKE_CXX_COMPILER_LAUNCHER=ccache")
    return given


def _linker_flags(compiler: str, kind: str) -> str:
    """Selects the fastest installed linker that works for this build.

    lld is for clang only, because g++ 12 cannot be given a linker's path. Release builds use
    link-time optimisation, and lld cannot read the intermediate code of g++ or of a newer clang.
    lld gets one thread because grading sandboxes limit threads and address space."""
    if "clang" in Path(compiler).name and kind != "Release" and (lld := shutil.which(LLD)):
        return f"--ld-path={lld} -Wl,--threads=1"
    return "-fuse-ld=gold" if shutil.which("ld.gold") else ""


def configure(
    tree: Path, build: Path, tests: bool = True, target: str = "", **how: object
) -> process.Done:
    """Runs CMake, unless the build directory already has this configuration. Without `tests`, the
    tests' headers are not precompiled. With a `target`, only its headers are precompiled."""
    given = options(**how)  # type: ignore[arg-type]
    rules = Path(str(how["toolchain"])).read_text() if how.get("toolchain") else ""
    with _locked(build):
        done = _configure(
            ["cmake", "-S", str(tree), "-B", str(build), "-G", "Ninja", *given], tree, build, rules
        )
        before = [text.split("=", 1)[1] for text in given if text.startswith("-DBOOK_HEADERS=")]
        if done.ok and before:
            headers.precompile(build, Path(before[0]), cache_env(), tests, target)
    return done


def _configure(command: list[str], tree: Path, build: Path, rules: str) -> process.Done:
    stamp = build / "configured.json"
    switches = SWITCHES.read_text(encoding="utf-8")
    wanted = json.dumps([*command, rules, switches])
    if (build / "build.ninja").exists() and stamp.exists() and stamp.read_text() == wanted:
        return process.Done(0, "", 0.0)
    if build.exists():
        shutil.rmtree(build)  # CMake's cache may refer to another compiler or path
    # Ninja checks every input of CMake, and a sandbox contains only the tree, so use a copy.
    write_if_changed(build / SWITCHES.name, switches)
    copy = f"-DBOOK_SWITCHES={build / SWITCHES.name}"
    _scan_includes(command, build)
    done = process.run([*command, copy], env=cache_env(), timeout=300)
    if done.ok:
        same_everywhere(tree, build)
        stamp.write_text(wanted)
    return done


def _scan_includes(command: Sequence[str], build: Path) -> None:
    """Updates the table that lets each target link only the modules that it includes.

    Only the book's own stage trees get a table. Exercise and grading builds keep all lower modules:
    a reader's code may use any of them, and a sandbox runs Ninja without updating the table."""
    tree = Path(command[2])
    defined = dict(word[2:].split("=", 1) for word in command if re.match(r"-D\w+=", word))
    if (tree / emit.MARKER).exists() and not defined.get("BOOK_EXERCISE"):
        page = defined.get("BOOK_PAGE")
        includes.write_table(tree, build, [Path(page)] if page else [])


def build(
    where: Path,
    targets: Sequence[str] = (),
    tell: Tell | None = None,
    keep_going: bool = False,
    jobs: int = JOBS,
    anew: bool = False,
    debugged: bool = False,
) -> process.Done:
    """Builds the targets. With `anew`, ccache recompiles and overwrites its entries. With
    `debugged`, other clones' object files are not reused, because debug information has paths."""

    def report_progress(text: str) -> None:
        if tell and (step := STEP.match(text)):
            tell(int(step[1]), int(step[2]), Path(step[3].split(" ")[-1]).name)

    command = ["cmake", "--build", str(where), "-j", str(jobs)]
    if targets:
        command += ["--target", *targets]
    if keep_going:
        command += ["--", "-k", "0"]
    env = cache_env() | ({"CCACHE_RECACHE": "1"} if anew else {})
    if debugged:
        del env["CCACHE_NOHASHDIR"]
    with _locked(where):
        _regenerate(where, env)
        done = process.run(command, env=env, on_line=report_progress, timeout=PATIENCE)
    if not done.timed_out:
        return done
    why = (
        f"the build was stopped after {PATIENCE // 60} minutes; run the command again to resume it"
    )
    return replace(done, output=f"{done.output.rstrip()}\n{why}\n")


def _regenerate(where: Path, env: dict[str, str]) -> None:
    """Lets Ninja rerun CMake, and makes the regenerated unity sources shareable again. CMake
    rewrites them when a file is added. Errors are left for the build to report."""
    stamp, made = where / "configured.json", where / "build.ninja"
    if not stamp.exists():
        return
    command = json.loads(stamp.read_text())
    _scan_includes(command, where)
    before = made.stat().st_mtime_ns
    process.run(["ninja", "-C", where, made.name], env=env, timeout=300)
    if made.exists() and made.stat().st_mtime_ns != before:
        same_everywhere(Path(command[2]), where)


def warned(output: str) -> str:
    """Returns the compiler's diagnostics if they include a warning, and otherwise ""."""
    return complaints(output) if WARNING.search(output) else ""


def complaints(output: str) -> str:
    """A build's output without its progress lines and without the command lines."""
    kept = [
        text
        for text in output.splitlines()
        if not STEP.match(text)
        and not text.startswith(("FAILED:", "ninja:"))
        and not re.match(r"(/\S+/)?(ccache )?\S*(g\+\+|clang\+\+|c\+\+)\S* ", text)
        and not text.startswith(": && ")
    ]
    return "\n".join(kept)
