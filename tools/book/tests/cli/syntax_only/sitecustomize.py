"""Spares a `./book` process its expensive builds. Python imports this file at startup if its folder
is on PYTHONPATH.

The command configures an optimised build, or one with planted bugs, as usual. Its own compiler
commands then only check the syntax, and it continues with the program of the unoptimised stage
build. No stand-in is written to a build directory, so a later real build is not affected.
"""

import os
import re
import shlex
import sys
from collections.abc import Sequence
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any

from book.common import process
from book.cpp import cmake, headers, programs, shared_build
from book.cpp.stage_trees import stage_tree
from book.packing import packages
from book.site import build as site
from weave.digests import digest

# A syntax check cannot find errors of link-time optimisation. This small program is therefore
# really built, in the directory that `simulate` shares with the other optimised commands.
LINKED = "files"

real_build, real_program, real_packaged_program = cmake.build, programs.build, packages.program
real_precompile = headers.precompile


def _planted_modules(build_dir: Path) -> set[str]:
    code = build_dir.parent / "code"
    files = (file for file in code.rglob("*.?pp") if b'"planted.hpp"' in file.read_bytes())
    return {file.relative_to(code).parts[0] for file in files}


def _check_syntax(command: str, build_dir: Path, planted: set[str]) -> process.Done:
    """Runs a compiler command without output files, unless an earlier row has run it."""
    passed = Path(os.environ["SYNTAX_RESULTS"]) / digest(command, str(build_dir), *sorted(planted))
    if passed.exists():
        return process.Done(0, "", 0.0)
    words = shlex.split(re.sub(r"^\S*ccache | -MD| -(MT|MF|o) \S+", "", command))
    done = process.run([*words, "-fsyntax-only"], cwd=build_dir, env=cmake.cache_env())
    if done.ok:
        passed.touch()
    return done


def _selected(commands: list[str], targets: Sequence[str], planted: set[str]) -> list[str]:
    """Selects the commands that compile the planted modules, or else the programs' own sources. The
    stage build compiles the other libraries, and the check `optimised` does so with g++."""
    # explored_tests instantiates the templates of channels, in which bugs are planted.
    names = [*planted, "explored_tests"] if planted else targets
    pattern = "|".join(rf"/{name}\.dir/" for name in names) or r"_main\.cpp$"
    return [command for command in commands if " -c " in command and re.search(pattern, command)]


def _build(where: Path, targets: Sequence[str] = (), *args: Any, **options: Any) -> process.Done:
    if where == shared_build.directory(stage_tree()):
        return real_build(where, targets, *args, **options)
    for arguments in (["build.ninja"], ["-t", "commands", *targets]):
        if not (listed := process.run(["ninja", "-C", where, *arguments])).ok:
            return listed
    planted = _planted_modules(where)
    commands = _selected(listed.output.splitlines(), targets, planted)
    assert commands, f"{where} compiles nothing for {targets}"
    with ThreadPoolExecutor(cmake.JOBS) as pool:
        for done in pool.map(lambda command: _check_syntax(command, where, planted), commands):
            if not done.ok:
                return done
    if "simulate" in targets and not planted and not (linked := real_build(where, [LINKED])).ok:
        return linked
    name = " ".join(targets) or "all"
    print(f"The syntax of {name} is correct.", flush=True)
    if os.environ["SYNTAX_LAST_TARGET"] in name.split():
        sys.exit(0)
    return listed


def _precompile(build: Path, *args: Any, **options: Any) -> None:
    """Precompiling takes longer than checking a few sources."""
    if build == shared_build.directory(stage_tree()):
        real_precompile(build, *args, **options)


def _stand_in(program: Path) -> Path:
    return shared_build.program(stage_tree(), program.name)


if sys.orig_argv[1].endswith("book/__main__.py"):
    cmake.build = _build
    headers.precompile = _precompile
    programs.build = lambda *args, **options: _stand_in(real_program(*args, **options))
    packages.program = lambda *args, **options: _stand_in(real_packaged_program(*args, **options))
    site.build_site = lambda *args, **options: None  # the complete site has a check of its own
