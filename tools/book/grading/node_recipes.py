"""The commands that build and start each kind of project."""

import re
from collections.abc import Callable, Collection
from contextlib import suppress
from dataclasses import dataclass
from pathlib import Path

from book.common import process
from book.grading.node_sources import BUILD, CMAKE, CPP, LIBRARIES, RUN, Project, is_test

PROGRAM = "raft"  # the program that a Makefile must build
OUTPUT = "node.out"  # the compiler's output for a project without a Makefile or scripts
# By default, a JVM reserves more address space than the limit allows.
JVM = (
    *("-Xmx256m", "-XX:CompressedClassSpaceSize=64m", "-XX:ReservedCodeCacheSize=32m"),
    *("-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-XX:-UsePerfData"),
)
JAVA_MAIN = re.compile(rb"\bstatic\s+(?:public\s+)?void\s+main\s*\(")
JAVA_PACKAGE = re.compile(rb"^\s*package\s+([^\s;]+)\s*;", re.MULTILINE)
JAVA_TEST = re.compile(rb"(?m)^\s*import\s+(static\s+)?(org\.)?(junit|testng|mockito|assertj)\b")
GO_MAIN = re.compile(rb"(?m)^package main\b")
CMAKE_TEST = re.compile(
    r"(?i)(?:add_test\s*\(\s*(?:NAME\s+)?\S+\s+(?:COMMAND\s+)?|discover_tests\s*\(\s*)([\w.+-]+)"
)
# The build has no network, so FetchContent must use the installed libraries.
CMAKE_OPTIONS = (
    "-DBUILD_TESTING=OFF",
    "-DCMAKE_POLICY_VERSION_MINIMUM=3.5",  # CMake 4 would reject a project for 2.8
    "-DFETCHCONTENT_TRY_FIND_PACKAGE_MODE=ALWAYS",
    "-DFETCHCONTENT_SOURCE_DIR_GOOGLETEST=/usr/src/googletest",
)
# Runs its arguments as a command in the sandbox, and returns the output or raises BuildError.
Run = Callable[..., str]


class BuildError(Exception):
    def __init__(self, cause: process.Done | str) -> None:
        self.done = process.Done(1, cause, 0.0) if isinstance(cause, str) else cause


@dataclass(frozen=True)
class Start:
    """The command that starts a node. `guess` says why it may be the wrong command."""

    argv: list[str]
    guess: str = ""


def build(project: Project, run: Run) -> Start:
    if project.environment:
        # The student's environment names the interpreter and the folders of another computer.
        folder = f"./{project.environment}"
        run("python3", "-I", "-m", "venv", "--without-pip", "--system-site-packages", folder)
        if project.libraries:
            run("sh", "-c", f'cp -r {LIBRARIES}/. "$0"/lib/python3*/site-packages', folder)
    return RECIPES[project.kind](project, run)


def _choose(programs: list[str], if_none: str, tests: Collection[str] = ()) -> tuple[str, str]:
    """Returns the path that most likely names the node, and a remark if there was a choice.
    `tests` names the programs that the build runs as tests."""

    def rank(path: str) -> tuple[bool, bool, bool, bool, str]:
        name = Path(path).stem.lower()
        is_tool = is_test(path) or bool(re.search("test|bench|cli|ctl|demo", name))
        is_plausible = re.search("raft|node|server|main|store|kv", name)
        is_usual = name in ("", "node", PROGRAM)
        return is_tool, not is_usual, Path(path).name in tests, not is_plausible, name

    if not programs:
        raise BuildError(if_none)
    chosen = min(programs, key=rank)
    has_rival = any(path != chosen and not is_test(path) for path in programs)
    return chosen, f"it has several programs, and {chosen} was started" if has_rival else ""


def _scripts(project: Project, run: Run) -> Start:
    def command(name: str) -> list[str]:
        return [f"./{name}"] if project.files.get(name, b"").startswith(b"#!") else ["bash", name]

    if BUILD in project.files:
        run(*command(BUILD))
    return Start(command(RUN))


def _make_or_cmake(project: Project, run: Run) -> Start:
    """A student who switches to CMake often leaves the starter's Makefile behind."""
    try:
        return _make(run)
    except BuildError as error:
        if CMAKE not in project.files:
            raise
        try:
            return _cmake(project, run)
        except BuildError as second:
            raise (second if "No rule to make" in error.done.output else error) from None


def _make(run: Run) -> Start:
    try:
        run("make")
    except BuildError as error:
        try:
            run("make", PROGRAM)  # the default target may also build or run tests
        except BuildError:
            raise error from None
    if not run("find", ".", "-maxdepth", "1", "-name", PROGRAM, "-xtype", "f"):
        raise BuildError(f"make succeeded, but built no program named {PROGRAM}")
    return Start([f"./{PROGRAM}"])


def _cmake(project: Project, run: Run) -> Start:
    run("cmake", "-S", ".", "-B", OUTPUT, "-G", "Ninja", *CMAKE_OPTIONS)
    targets = run("ninja", "-C", OUTPUT, "-t", "targets", "all")
    programs = re.findall(r"(?m)^(.+): \w+_EXECUTABLE_LINKER", targets)
    text = b"\n".join(project.files[path] for path in project.named(CMAKE)).decode(errors="replace")
    program, guess = _choose(programs, f"{CMAKE} adds no executable", CMAKE_TEST.findall(text))
    run("ninja", "-C", OUTPUT, "-j", "2", program)
    return Start([str(Path(OUTPUT, program))], guess)


def _cargo(_: Project, run: Run) -> Start:
    run("cargo", "build", "--release", "--target-dir", "target")
    listed = run("find", "target/release", "-maxdepth", "1", "-type", "f", "-executable")
    program, guess = _choose(listed.splitlines(), "cargo built no program")
    return Start([program], guess)


def _cpp(project: Project, run: Run) -> Start:
    sources = [f"./{path}" for path in project.named(*CPP) if not is_test(path)]
    run("g++", "-std=c++23", "-O1", "-I.", *sources, "-o", OUTPUT)
    return Start([f"./{OUTPUT}"])


def _go(project: Project, run: Run) -> Start:
    packages: dict[str, list[str]] = {}
    for path in project.named(".go"):
        text = project.files[path]
        is_ignored = path.endswith("_test.go") or b"//go:build ignore" in text
        if GO_MAIN.search(text) and not is_ignored and not path.startswith("vendor/"):
            packages.setdefault(str(Path(path).parent), []).append(f"./{path}")
    folder, guess = _choose(list(packages), "no Go file belongs to the package main")
    sources = [f"./{folder}"] if "go.mod" in project.files else packages[folder]
    run("go", "build", "-o", OUTPUT, *sources)
    return Start([f"./{OUTPUT}"], guess)


def _java(project: Project, run: Run) -> Start:
    sources = [
        path
        for path in project.named(".java")
        if not re.match(r"(?i)(src/)?tests?/", path) and not JAVA_TEST.search(project.files[path])
    ] or project.named(".java")
    mains = [path for path in sources if JAVA_MAIN.search(project.files[path])]
    mains = [path for path in mains if Path(path).stem == "Node"] or mains
    file, guess = _choose(mains, "no Java class has a static main method")
    package = JAVA_PACKAGE.search(project.files[file])
    main = (f"{package[1].decode()}." if package else "") + Path(file).stem
    libraries = ["-cp", ":".join([OUTPUT, *project.named(".jar")])]
    compiler = ["javac", *(f"-J{option}" for option in JVM), "-encoding", "UTF-8", "-d", OUTPUT]
    run(*compiler, *libraries, *(f"./{path}" for path in sources))
    return Start(["java", *JVM, *libraries, main], guess)


def _python(project: Project, run: Run) -> Start:
    scripts = [path for path in project.named(".py") if "/" not in path]
    mains = [path for path in scripts if b"__main__" in project.files[path] and not is_test(path)]
    main, guess = "node.py", ""
    if main not in scripts:
        main, guess = _choose(mains or scripts, "its top folder has no Python file")
    python = f"./{project.environment}/bin/python3" if project.environment else "python3"
    # A mark takes hundreds of starts, which cannot cache bytecode in the read-only folder. Python
    # uses the main file's bytecode only with -m. An unused file may have a syntax error.
    with suppress(BuildError):
        run("python3", "-I", "-m", "compileall", "-qq", "-x", re.escape(LIBRARIES), ".")
    is_module = main == "node.py" and "node/__init__.py" not in project.files
    return Start([python, *(["-m", "node"] if is_module else [f"./{main}"])], guess)


RECIPES: dict[str, Callable[[Project, Run], Start]] = {
    "scripts": _scripts,
    "make": _make_or_cmake,
    "cmake": _cmake,
    "cargo": _cargo,
    "cpp": _cpp,
    "go": _go,
    "java": _java,
    "python": _python,
}
