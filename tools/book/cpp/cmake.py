"""Configure and build a tree with CMake and Ninja; ccache, where there is one, shares the objects
of files that are the same in several stages."""

from __future__ import annotations

import json
import os
import re
import shlex
import shutil
from collections.abc import Callable, Sequence
from contextlib import AbstractContextManager
from contextvars import ContextVar
from dataclasses import replace
from pathlib import Path

from book.common import process
from book.common.paths import BUILD, ROOT
from book.cpp import headers, includes
from book.setup import gcc
from weave.files import write_if_changed
from weave.locks import exclusive
from weave.trees import emit
from weave.trees.cmake import same_everywhere

JOBS = max(2, min(os.cpu_count() or 2, 8))
PATIENCE = 1800  # seconds that a build may take
STEP = re.compile(r"^\[(\d+)/(\d+)\] (.*)")
Tell = Callable[[int, int, str], None]
# Receives the progress of this thread's builds if the caller of `build` passes no listener.
default_listener: ContextVar[Tell | None] = ContextVar("default_listener", default=None)
# One way of compiling for stages, pictures, exercises and pages' commands, so that they share their
# objects. Each room is compiled as one text, and so are its tests: headers are most of what a
# compiler reads here, and file by file a stage takes three times as long. Without the optimiser it
# takes a good half of the time; what the optimiser warns of, the check `optimised` looks for, and
# what a file forgets to include. CMake's own flags have -g besides: debug information costs a fifth
# of the time, and no check reads it.
AT_ONCE = ("-DCMAKE_UNITY_BUILD=ON", "-DCMAKE_UNITY_BUILD_BATCH_SIZE=0")
FLAGS = {"Debug": "-O0", "RelWithDebInfo": "-O2 -DNDEBUG", "Release": "-O3 -DNDEBUG"}
# CMake's own way starts three processes for each library, two of them slow to start.
ARCHIVE = "-DCMAKE_CXX_CREATE_STATIC_LIBRARY=rm -f <TARGET> && <CMAKE_AR> qcs <TARGET> <OBJECTS>"
SWITCHES = headers.SWITCHES  # what the options BOOK_… do
QUICK = "clang++-19"  # it compiles in half of g++'s time
LLD = "ld.lld-19"
# Huge pages for a compiler's heap save a tenth to a fifth of its CPU time.
HUGE_PAGES = {"GLIBC_TUNABLES": "glibc.malloc.hugetlb=1:glibc.malloc.top_pad=67108864"}
WARNING = re.compile(r"^.+:\d+:(?:\d+:)? warning: ", re.MULTILINE)
ERROR = re.compile(r"^.*(?:error: |undefined reference|multiple definition).*", re.MULTILINE)
# The line of our code, or of a reader's, that uses a template in which an error occurred.
TEMPLATE_USE = re.compile(
    r"^(?!/usr/|\S*/include/c\+\+/).+:\d+: .*(?:requested|required from) here$", re.MULTILINE
)
# Ninja's status lines, and the commands that it repeats. A space follows the compiler's name in a
# command, whereas a colon follows it in an error.
NOISE = re.compile(r"FAILED:|ninja: (?!error|fatal)|: && |(\S*ccache )?\S*[gc]\+\+(-[\d.]+)? ")
MAX_EXCERPT_CHARACTERS, MAX_LATER_ERRORS = 3000, 10


def quick_compiler() -> str:
    """Returns the installed clang that compiles unoptimised builds, or "" if there is none."""
    return QUICK if shutil.which(QUICK) else ""


def cache_env() -> dict[str, str]:
    """Objects lie in the user's own cache, which keeps its place, its size and its settings: what
    is said here is for our builds alone.

    Paths below build/ are told to ccache relative to the build directory. Build directories stand
    inside their trees, so one file in two stages, or in two clones, has one relative name, and one
    object.

    It reads what the compiler says that it has read, and preprocesses nothing itself.

    -Werror makes no difference to an object, nor does a tree's path that is cut off, so ccache is
    told to ignore both; it repeats the warnings of an object that it has, and whoever wants none
    looks for them: see `warned`."""
    return {
        "CCACHE_BASEDIR": str(BUILD),
        "CCACHE_NOHASHDIR": "1",
        "CCACHE_IGNOREOPTIONS": "-Werror -fmacro-prefix-map=*",
        "CCACHE_SLOPPINESS": "pch_defines,time_macros",
        "CCACHE_PCH_EXTSUM": "1",
        "CCACHE_DEPEND": "1",
        **HUGE_PAGES,
        "NINJA_STATUS": "[%f/%t] ",
        "GTEST_COLOR": "no",
        "CLICOLOR_FORCE": "0",
    }


def _alone(where: Path) -> AbstractContextManager[None]:
    """One build at a time in a build directory, whoever asks."""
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
    other_settings: str = "",
) -> list[str]:
    """What CMake is told about a build. `flags` stand in for the kind's own. The files
    `alone` change often, and are not compiled with the rest of their room. Programs of tests are
    made of all of them, or of the files `only_tests`. Headers are `precompiled` where many programs
    follow; one that somebody waits for takes them if they are there. Without `at_once`, each source
    is compiled by itself; a `plain` build does so without precompiled headers, too, as a reader's
    own does. A `batch` above 0 limits the number of sources in one translation unit. A tree
    with `other_settings` gets its own precompiled headers, because the shared ones do not fit.
    """
    flags = flags or FLAGS[kind]
    if not (compiler or toolchain) and kind == "Debug":
        compiler = quick_compiler()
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
        given += [ARCHIVE, *library_options(compiler, _linker_flags(compiler, kind))]
    if compiler:
        # By its whole path: when this seems to have changed, CMake forgets the rest.
        given.append(f"-DCMAKE_CXX_COMPILER={shutil.which(compiler) or compiler}")
    how = f"{compiler} {gcc.compile_flags(compiler)} {kind} {flags} {sanitize}{other_settings}"
    before = None if plain else headers.folder(how)
    if before and (precompiled or headers.are_compiled(before)):
        given.append(f"-DBOOK_HEADERS={before}")
    if shutil.which("ccache"):
        given.append("-DCMAKE_CXX_COMPILER_LAUNCHER=ccache")
    return given


def library_options(compiler: str, linker_flags: Sequence[str] = ()) -> list[str]:
    """Returns the options with which `compiler` uses the required GCC's C++ library."""
    linking = [*linker_flags, *gcc.link_flags("g++")]  # CMake also links with the compiler's flags
    return [
        f"-DCMAKE_CXX_FLAGS={shlex.join(gcc.compile_flags(compiler))}",
        f"-DCMAKE_EXE_LINKER_FLAGS={shlex.join(linking)}",
    ]


def _linker_flags(compiler: str, kind: str) -> list[str]:
    """Selects lld, which is faster than the default linker, where that is possible.

    Only clang can be given a linker's path. Release builds use link-time optimisation, and lld
    cannot read the intermediate code of a newer clang. lld gets one thread because grading
    sandboxes limit threads and address space."""
    if "clang" in Path(compiler).name and kind != "Release" and (lld := shutil.which(LLD)):
        return [f"--ld-path={lld}", "-Wl,--threads=1"]
    return []


def configure(
    tree: Path, build: Path, tests: bool = True, target: str = "", key: str = "", **how: object
) -> process.Done:
    """Runs CMake unless the build directory is configured in just this way already. Without
    `tests`, none will be compiled there. With a `target`, or several separated by spaces, only
    their headers are precompiled. A changed `key` makes CMake start from an empty directory."""
    given = options(other_settings=_other_settings(tree), **how)  # type: ignore[arg-type]
    rules = Path(str(how["toolchain"])).read_text() if how.get("toolchain") else ""
    rules += key
    with _alone(build):
        done = _configure(
            ["cmake", "-S", str(tree), "-B", str(build), "-G", "Ninja", *given], tree, build, rules
        )
        before = [text.split("=", 1)[1] for text in given if text.startswith("-DBOOK_HEADERS=")]
        if done.ok and before:
            headers.precompile(build, Path(before[0]), cache_env(), tests, target)
    return done


def _other_settings(tree: Path) -> str:
    """Returns the tree's C++ standard and its macros for the C++ library if they are not the
    book's, as in an earlier release's tree."""

    def settings_of(folder: Path) -> str:
        path = folder / "CMakeLists.txt"
        text = path.read_bytes() if path.exists() else b""
        return b" ".join(re.findall(rb"CMAKE_CXX_STANDARD\s+\d+|_GLIBCXX_\w+", text)).decode()

    return "" if (settings := settings_of(tree)) == settings_of(ROOT) else settings


def _configure(command: list[str], tree: Path, build: Path, rules: str) -> process.Done:
    stamp = build / "configured.json"
    switches = SWITCHES.read_text(encoding="utf-8")
    wanted = json.dumps([*command, rules, switches])
    if (build / "build.ninja").exists() and stamp.exists() and stamp.read_text() == wanted:
        return process.Done(0, "", 0.0)
    if build.exists():
        shutil.rmtree(build)  # another compiler or another place: CMake's cache would be in the way
    # Ninja looks at all that CMake has read, also in a sandbox that holds nothing but the tree.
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
    has_deadline: bool = True,
) -> process.Done:
    """With `anew`, ccache is told what is compiled, and not asked. What is `debugged` names the
    folder that it was compiled in, so other clones' objects are not taken. Builds that are long
    even when they are healthy pass `has_deadline=False`."""
    tell = tell or default_listener.get()

    def hear(text: str) -> None:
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
    timeout = PATIENCE if has_deadline else None
    with _alone(where):
        _share_again(where, env)
        done = process.run(command, env=env, on_line=hear, timeout=timeout)
    if not done.timed_out:
        return done
    why = (
        f"the build was stopped after {PATIENCE // 60} minutes; run the command again to resume it"
    )
    return replace(done, output=f"{done.output.rstrip()}\n{why}\n")


def _share_again(where: Path, env: dict[str, str]) -> None:
    """When a file is born, CMake writes the rooms' texts anew, and names their sources in its way.
    What is wrong with the tree, the build itself will say."""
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
    """The build's complaints, if there is a warning among them."""
    return complaints(output) if WARNING.search(output) else ""


def complaints(output: str) -> str:
    """A build's output without its progress lines and without the command lines."""
    kept = [text for text in output.splitlines() if not (STEP.match(text) or NOISE.match(text))]
    return "\n".join(kept)


def error_excerpt(output: str) -> str:
    """Shortens a failed build's output for a message. Warnings and notes can fill many screens, so
    a long output is shown from its first error on, followed by the next error lines."""
    text = complaints(output)
    first = ERROR.search(text)
    if len(text) <= MAX_EXCERPT_CHARACTERS or not first:
        return text[-MAX_EXCERPT_CHARACTERS:]
    shown = text[first.start() :][:MAX_EXCERPT_CHARACTERS]
    later = [line for line in ERROR.findall(text) if line not in shown]
    uses = [line for line in TEMPLATE_USE.findall(text)[:2] if line not in shown]
    return "\n".join([shown, *uses, *later[:MAX_LATER_ERRORS]])
