"""Builds a student's Raft in the sandbox, and writes the script that starts one of its nodes.

Every start of a node gets a new sandbox, with an empty /tmp and a read-only view of the project.
"""

import os
import re
import shlex
import shutil
import tempfile
import time
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from dataclasses import dataclass, replace
from functools import cache
from pathlib import Path

from book.common import process
from book.common.refusal import Refusal
from book.grading import node_recipes, node_toolchains, prepared
from book.grading.attempt import SANDBOX_DIR
from book.grading.node_recipes import JVM, BuildError, Start
from book.grading.node_sources import CARGO, CMAKE, LIBRARIES, RUN, Project
from book.grading.sandbox import Limits, Mount, Sandbox, in_place
from book.setup import prefixes
from weave.digests import digest
from weave.locks import exclusive

BUILD_SECONDS = 300
# Threads count as processes. If root grades, the nodes of two runs share one user's limit.
BUILD_LIMITS = Limits(processes=256, seconds=BUILD_SECONDS)
NODE_LIMITS = Limits(processes=256, memory=2_000_000_000, file=16_000_000, seconds=300)
START = "start"  # the script's name
CACHE = Path("/cache")
NO_FOLDER = re.compile("No such file or directory|Directory nonexistent|can't cd")
GO_IMPORTS = ("bufio", "encoding/json", "fmt", "log", "math/rand", "os", "sort", "strings")
CPP_SAMPLE = b"#if __has_include(<nlohmann/json.hpp>)\nint main() {}\n#endif\n"
# The smallest program of each kind. If a sample fails, the grading machine is at fault.
SAMPLES = {
    "cpp": {"node.cpp": CPP_SAMPLE},
    "make": {"raft.cpp": CPP_SAMPLE, "Makefile": b"raft: raft.cpp\n"},
    "cmake": {"a.cpp": CPP_SAMPLE, CMAKE: b"project(a CXX)\nadd_executable(a a.cpp)\n"},
    "cargo": {"src/main.rs": b"fn main() {}\n", CARGO: b'[package]\nname="a"\nversion="1.0.0"\n'},
    "python": {"node.py": b"import json\n"},
    "java": {"Node.java": b"class Node { public static void main(String[] words) {} }\n"},
    "go": {
        "node.go": b"package main\n%s\nfunc main() {}\n"
        % "\n".join(f'import _ "{name}"' for name in GO_IMPORTS).encode()
    },
    "scripts": {RUN: b"true\n"},
}


@dataclass(frozen=True)
class Built:
    """The result of a build. `concern` says why the teacher should review the project if it fails
    a test."""

    done: process.Done
    concern: str = ""


@contextmanager
def scratch_folder() -> Iterator[Path]:
    work = prepared.CACHE_DIR / "work"
    work.mkdir(parents=True, exist_ok=True)
    with tempfile.TemporaryDirectory(dir=work) as name:
        Path(name).chmod(0o711)
        yield Path(name)


def build(project: Project, box: Sandbox, scratch: Path) -> Built:
    """Builds the project. If that succeeds, the script START in `scratch` runs a node."""
    if project.named(".go") and project.kind in ("go", "scripts"):
        shutil.copytree(_go_cache(box), scratch / "cache" / "go")
    return _build(project, box, scratch)


def prepare(box: Sandbox) -> None:
    """Compiles Go's standard library in advance. A failure is reported if a student uses Go."""
    with suppress(Refusal):
        _go_cache(box)


def require_toolchain(kind: str, box: Sandbox) -> None:
    """Raises a Refusal if this machine cannot run a project of this kind. No mark is affected."""
    if problem := _toolchain_problem(kind, box):
        raise _unusable(kind, problem)


@cache
def _toolchain_problem(kind: str, box: Sandbox) -> str:
    with scratch_folder() as scratch:
        done = build(Project(kind, SAMPLES[kind]), box, scratch).done
        if done.ok:
            done = process.run([scratch / START], timeout=60)
    return "" if done.ok else done.tail(1) or f"status {done.code}"


def _unusable(kind: str, problem: str) -> Refusal:
    return Refusal(
        f"this machine cannot build and run even an empty {kind} project: {problem}",
        "install the language's compiler for all users, and run the command again",
    )


def _go_cache(box: Sandbox) -> Path:
    """Go's compiled standard library. Each build gets a copy, so students share no files."""
    version = process.run(["go", "version"], cwd="/").output
    cache_dir = prepared.CACHE_DIR / f"go-{digest(version, *node_toolchains.find().settings)[:12]}"
    with exclusive(cache_dir.with_suffix(".lock")):
        if not cache_dir.exists():
            with scratch_folder() as scratch:
                done = _build(Project("go", SAMPLES["go"]), box, scratch).done
                if not done.ok:
                    raise _unusable("go", done.tail(1))
                (scratch / "cache" / "go").rename(cache_dir)
    return cache_dir


def _build(project: Project, box: Sandbox, scratch: Path) -> Built:
    folder, cached = scratch / "project", scratch / "cache"
    for directory in (folder, cached):
        directory.mkdir(exist_ok=True)
    libraries = {f"{LIBRARIES}/{name}": data for name, data in project.libraries.items()}
    for name, data in (project.files | libraries).items():
        (folder / name).parent.mkdir(parents=True, exist_ok=True)
        (folder / name).write_bytes(data)
        (folder / name).chmod(0o755)  # zip files lose the execute bit
    _change_owner(box.user, folder, cached)
    try:
        start = _compile(project, box, folder, cached)
    except BuildError as error:
        return Built(error.done)
    finally:
        _remove_special_files(folder, box)
    # Without bubblewrap the nodes share /tmp, so they may not write into any file.
    limits = NODE_LIMITS if box.uses_bubblewrap else replace(NODE_LIMITS, file=0)
    argv = [*_sandboxed(project, box, [Mount(folder, SANDBOX_DIR)], limits), *start.argv]
    script = f"#!/bin/sh\ncd {shlex.quote(str(folder))} && exec {shlex.join(argv)}\n"
    (scratch / START).write_text(script, encoding="utf-8")
    (scratch / START).chmod(0o700)
    return Built(process.Done(0, "", 0.0), start.guess)


def _compile(project: Project, box: Sandbox, folder: Path, cached: Path) -> Start:
    inside = CACHE if box.uses_bubblewrap else cached
    mounts = [Mount(folder, SANDBOX_DIR, writable=True), Mount(cached, CACHE, writable=True)]
    # Rust's compiler and some builds of CMake need /proc, which a container may not allow.
    has_proc = bool(project.named(".rs", RUN, CMAKE)) and box.works(has_proc=True)
    prefix = _sandboxed(project, box, mounts, BUILD_LIMITS, has_proc)
    prefix += [f"GOCACHE={inside}/go", f"CARGO_HOME={inside}/cargo", f"TMPDIR={inside}"]
    deadline = time.monotonic() + BUILD_SECONDS

    def run(*argv: str) -> str:
        done = process.run([*prefix, *argv], cwd=folder, timeout=deadline - time.monotonic())
        if not done.ok:
            raise BuildError(done)
        return done.output

    try:
        return node_recipes.build(project, run)
    except BuildError as error:
        folders = [name for name in project.dropped if name.endswith("/")]
        if not folders or not NO_FOLDER.search(error.done.output):
            raise
        # The build may expect its output folders. They were not created in advance, because a
        # script's `mkdir build` would then fail.
        try:
            run("mkdir", "-p", "--", *folders)
            return node_recipes.build(project, run)
        except BuildError as second:
            raise (error if "File exists" in second.done.output else second) from None


def _sandboxed(
    project: Project, box: Sandbox, mounts: list[Mount], limits: Limits, has_proc: bool = False
) -> list[str]:
    tools = node_toolchains.find()
    # Each mount slows down every start of a node.
    mounts = [
        *mounts,
        *(in_place(prefixes.of_python()) if project.kind == "python" else tools.mounts),
    ]
    java = [f"JAVA_TOOL_OPTIONS={' '.join(JVM)}"] if project.kind == "scripts" else []
    return [*box.command(mounts, SANDBOX_DIR, limits, has_proc), *tools.settings, *java]


def _change_owner(user: int | None, *folders: Path) -> None:
    if user is None:
        return
    for folder in folders:
        for path in (folder, *folder.rglob("*")):
            os.chown(path, user, user, follow_symlinks=False)


def _remove_special_files(folder: Path, box: Sandbox) -> None:
    """Deletes pipes and sockets, through which nodes could communicate even on a read-only file
    system, and resets the permissions of all other files."""
    folder.chmod(0o755)
    for parent, folders, files in os.walk(folder):
        for path in (Path(parent, name) for name in (*folders, *files)):
            if path.is_symlink():
                continue
            if path.is_dir() or path.is_file():
                path.chmod(0o755)
            else:
                path.unlink()
    if box.user is not None:
        _change_owner(0, folder)
