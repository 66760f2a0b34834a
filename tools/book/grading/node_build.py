"""Builds a student's Raft in the sandbox, and writes the script that starts one of its nodes.

Every start of a node gets a new sandbox, with an empty /tmp and a read-only view of the project.
"""

from __future__ import annotations

import os
import re
import shlex
import shutil
import tempfile
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from dataclasses import dataclass, replace
from functools import cache
from pathlib import Path

from book.common import process
from book.common.refusal import Refusal
from book.grading import prepared
from book.grading.attempt import SANDBOX_DIR
from book.grading.node_sources import BUILD, CPP, RUN, Project
from book.grading.sandbox import Limits, Mount, Sandbox
from weave.digests import digest
from weave.locks import exclusive

BUILD_SECONDS = 300
# Threads count as processes. If root grades, the nodes of two runs share one user's limit.
BUILD_LIMITS = Limits(processes=256, seconds=BUILD_SECONDS)
NODE_LIMITS = Limits(processes=256, memory=2_000_000_000, file=16_000_000, seconds=300)
START = "start"  # the script's name
PROGRAM = "raft"  # the program that a Makefile must build
OUTPUT = "node.out"  # the compiler's output for a project without a Makefile or scripts
CACHE = Path("/cache")
# By default, a JVM reserves more address space than the limit allows.
JVM = (
    *("-Xmx256m", "-XX:CompressedClassSpaceSize=64m", "-XX:ReservedCodeCacheSize=32m"),
    *("-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-XX:-UsePerfData"),
)
JAVA_MAIN = re.compile(rb"\bstatic\s+(?:public\s+)?void\s+main\s*\(")
JAVA_PACKAGE = re.compile(rb"^\s*package\s+([^\s;]+)\s*;", re.MULTILINE)
GO_IMPORTS = ("bufio", "encoding/json", "fmt", "log", "math/rand", "os", "sort", "strings")
CPP_SAMPLE = b"#if __has_include(<nlohmann/json.hpp>)\nint main() {}\n#endif\n"
# The smallest program of each kind. If a sample fails, the grading machine is at fault.
SAMPLES = {
    "cpp": {"node.cpp": CPP_SAMPLE},
    "make": {"raft.cpp": CPP_SAMPLE, "Makefile": b"raft: raft.cpp\n"},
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
    to build or to pass."""

    done: process.Done
    concern: str = ""


@dataclass(frozen=True)
class Toolchains:
    """The mounts and environment variables with which Go and Java find their files in a sandbox,
    which has no /proc."""

    mounts: tuple[Mount, ...]
    settings: tuple[str, ...]


@cache
def toolchains() -> Toolchains:
    toolchain_dirs, settings = (
        [],
        ["PYTHONHASHSEED=0", "PYTHONDONTWRITEBYTECODE=1", "MALLOC_ARENA_MAX=2"],
    )
    if (go := process.run(["go", "env", "GOROOT"], cwd="/", errors_too=False)).ok:
        toolchain_dirs.append(Path(go.output.strip()).resolve())
        settings += [
            f"GOROOT={toolchain_dirs[-1]}",
            "GOPROXY=off",
            "GOTOOLCHAIN=local",
            "GOMAXPROCS=2",
        ]
        settings += ["GOFLAGS=-buildvcs=false", "CGO_ENABLED=0"]
    if javac := shutil.which("javac"):
        toolchain_dirs.append(Path(javac).resolve().parents[1])
        settings += [f"JAVA_HOME={toolchain_dirs[-1]}", f"LD_LIBRARY_PATH={toolchain_dirs[-1]}/lib"]
    path = ":".join(
        [
            *(f"{toolchain_dir}/bin" for toolchain_dir in toolchain_dirs),
            "/usr/bin",
            "/usr/local/bin",
            "/bin",
        ]
    )
    needed = [
        toolchain_dir
        for toolchain_dir in toolchain_dirs
        if not toolchain_dir.is_relative_to("/usr")
    ]
    needed += sorted(Path("/etc").glob("java-*"))  # Debian's JDK links to these folders
    return Toolchains(tuple(Mount(each, each) for each in needed), (*settings, f"PATH={path}"))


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
    cache_dir = prepared.CACHE_DIR / f"go-{digest(version, *toolchains().settings)[:12]}"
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
    for name, data in project.files.items():
        (folder / name).parent.mkdir(parents=True, exist_ok=True)
        (folder / name).write_bytes(data)
        (folder / name).chmod(0o755)  # zip files lose the execute bit
    build_argv, run_argv, concern = _commands(project)
    if not run_argv:
        return Built(process.Done(1, concern, 0.0), concern)
    done = process.Done(0, "", 0.0)
    if build_argv:
        _change_owner(box.user, folder, cached)
        inside = CACHE if box.uses_bubblewrap else cached
        mounts = [Mount(folder, SANDBOX_DIR, writable=True), Mount(cached, CACHE, writable=True)]
        settings = [f"GOCACHE={inside}/go", f"TMPDIR={inside}"]
        command = [*_sandboxed(project, box, mounts, BUILD_LIMITS), *settings, *build_argv]
        done = process.run(command, cwd=folder, timeout=BUILD_SECONDS)
    _remove_special_files(folder, box)
    if done.ok and project.kind == "make" and not (folder / PROGRAM).is_file():
        concern = f"make succeeded, but built no program named {PROGRAM}"
        return Built(process.Done(1, concern, 0.0), concern)
    # Without bubblewrap the nodes share /tmp, so they may not write into any file.
    limits = NODE_LIMITS if box.uses_bubblewrap else replace(NODE_LIMITS, file=0)
    argv = [*_sandboxed(project, box, [Mount(folder, SANDBOX_DIR)], limits), *run_argv]
    script = f"#!/bin/sh\ncd {shlex.quote(str(folder))} && exec {shlex.join(argv)}\n"
    (scratch / START).write_text(script, encoding="utf-8")
    (scratch / START).chmod(0o700)
    return Built(done, concern)


def _sandboxed(project: Project, box: Sandbox, mounts: list[Mount], limits: Limits) -> list[str]:
    tools = toolchains()
    java = [f"JAVA_TOOL_OPTIONS={' '.join(JVM)}"] if project.kind == "scripts" else []
    return [*box.command([*mounts, *tools.mounts], SANDBOX_DIR, limits), *tools.settings, *java]


def _commands(project: Project) -> tuple[list[str], list[str], str]:
    """Returns the build command, the start command, and a concern for the teacher if the commands
    may not fit the project."""
    if project.kind == "scripts":
        build_argv = _script(project, BUILD) if BUILD in project.files else []
        return build_argv, _script(project, RUN), ""
    if project.kind == "make":
        return ["make"], [f"./{PROGRAM}"], ""
    if project.kind == "cpp":
        sources = [f"./{path}" for path in project.named(*CPP)]
        return ["g++", "-std=c++20", "-O1", "-I.", *sources, "-o", OUTPUT], [f"./{OUTPUT}"], ""
    if project.kind == "go":
        return _go_commands(project)
    if project.kind == "java":
        return _java_commands(project)
    scripts = [path for path in project.named(".py") if "/" not in path]
    mains = [path for path in scripts if b"__main__" in project.files[path]]
    main = "node.py" if "node.py" in scripts else next(iter(mains or scripts), "node.py")
    return [], ["python3", f"./{main}"], ""


def _script(project: Project, name: str) -> list[str]:
    return [f"./{name}"] if project.files.get(name, b"").startswith(b"#!") else ["bash", name]


def _go_commands(project: Project) -> tuple[list[str], list[str], str]:
    sources = [p for p in project.named(".go") if "/" not in p and not p.endswith("_test.go")]
    if not any(re.search(rb"(?m)^package main\b", project.files[path]) for path in sources):
        return [], [], "its top folder has no Go file of the package main"
    packages = ["."] if "go.mod" in project.files else [f"./{path}" for path in sources]
    return ["go", "build", "-o", OUTPUT, *packages], [f"./{OUTPUT}"], ""


def _java_commands(project: Project) -> tuple[list[str], list[str], str]:
    sources = [path for path in project.named(".java") if not path.startswith("src/test/")]
    mains = [path for path in sources if JAVA_MAIN.search(project.files[path])]
    mains = [path for path in mains if Path(path).stem == "Node"] or mains
    if not mains:
        return [], [], "no Java class has a main method"
    package = JAVA_PACKAGE.search(project.files[mains[0]])
    main = (f"{package[1].decode()}." if package else "") + Path(mains[0]).stem
    libraries = ["-cp", ":".join([OUTPUT, *project.named(".jar")])]
    compiler = ["javac", *(f"-J{option}" for option in JVM), "-encoding", "UTF-8", "-d", OUTPUT]
    concern = f"several classes have a main method, and {main} was started" if mains[1:] else ""
    build_argv = [*compiler, *libraries, *(f"./{path}" for path in sources)]
    return build_argv, ["java", *JVM, *libraries, main], concern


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
