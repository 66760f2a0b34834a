"""Starts a failing test in gdb for `./book check --gdb`. For `--for-editor`, prepares the test for
the debugger that .vscode/launch.json configures."""

import shutil
import tempfile
from pathlib import Path
from shlex import quote

from book.common import memory, process
from book.common.paths import BUILD
from book.common.refusal import Refusal
from book.cpp import cmake
from book.exercises import step_check, step_programs, steps, workspace
from book.exercises.build_tree import SOURCE, ReadersTree, Recipe
from book.exercises.model import SCENARIO, Exercise
from book.scenes import scenario_files
from weave.files import write_if_changed

FOR_EDITORS = BUILD / "debugged"
# A failed allocation stops the test in gdb, whereas a killed test would leave nothing to inspect.
# The factor allows for memory that is only reserved, such as the stacks of threads.
LIMIT_MEMORY = f"set exec-wrapper prlimit --data={2 * memory.MAX_TEST_BYTES}"


def require_debuggable(exercise: Exercise) -> None:
    """Raises a Refusal if the exercise has no C++ code or gdb is not installed."""
    if exercise.kind in ("predict", "compose"):
        raise Refusal(f"{exercise.id} has no C++ code to debug", "omit --gdb")
    if not shutil.which("gdb"):
        raise Refusal("gdb is not installed", "apt-get install gdb, or omit --gdb")


def program(exercise: Exercise, files: dict[str, str], progress: cmake.Tell | None = None) -> Path:
    """Builds the exercise's test program with debug information."""
    tree = ReadersTree(exercise, progress, debugged=True)
    if exercise.kind == "kill":
        recipe = Recipe(files["answer.cpp"])
    elif exercise.plays:
        recipe = Recipe("", files, scenario_files.PLAYER)
    else:
        recipe = Recipe(exercise.text("test.cpp"), files)
    with tree.locked():
        done, executable = tree.build(recipe)
    if not done.ok:
        raise Refusal(cmake.error_excerpt(done.output), "fix the reported errors")
    return executable


def start(executable: Path, exercise: Exercise, test: str) -> int:
    """Runs the test in gdb until it fails, prints a backtrace, and leaves the reader at the
    prompt."""
    arguments: list[str | Path] = [
        f"--gtest_filter={test}",
        "--gtest_break_on_failure",
        "--gtest_catch_exceptions=0",
    ]
    if exercise.plays:
        arguments = [exercise.path / SCENARIO]
    with tempfile.TemporaryDirectory(prefix="book-") as scratch:
        gdb: list[str | Path] = [
            "gdb",
            "-q",
            "-ex",
            LIMIT_MEMORY,
            "-ex",
            "run",
            "-ex",
            "backtrace 12",
            "--args",
            executable,
        ]
        return process.hand_over([*gdb, *arguments], scratch, {"DEBUGINFOD_URLS": ""})


def start_step(exercise: Exercise, inputs: str) -> int:
    """Feeds a step's node the inputs of a failed run, up to its crash if it has one."""
    node = exercise.workspace / step_check.OUT / step_programs.PROGRAM
    arguments = " ".join([*steps.features(exercise), f"< {quote(inputs)} > /dev/null"])
    gdb: list[str | Path] = ["gdb", "-q", "-d", exercise.workspace, "-ex", f"set args {arguments}"]
    gdb += ["-ex", "run", "-ex", "backtrace 12", node]
    return process.hand_over(gdb, Path.cwd(), {"DEBUGINFOD_URLS": ""})


def prepare(executable: Path, exercise: Exercise, test: str) -> None:
    """Writes the files that .vscode/launch.json refers to: a link to the program, the test filter,
    and the rules that map the build tree's paths to the reader's files."""
    if exercise.plays:
        raise Refusal(f"{exercise.id} runs a scenario", f"./book check {exercise.id} --gdb")
    source = "answer.cpp" if exercise.kind == "kill" else "test.cpp"
    reader_paths = {path: path for path in workspace.starter(exercise)} | {SOURCE: source}
    roots = ReadersTree(exercise, debugged=True).roots()
    rules = ["set basenames-may-differ on"]  # test.cpp is compiled as exercise.cpp
    rules += [
        f"set substitute-path {quote(root + copy)} {quote(str(exercise.workspace / path))}"
        for copy, path in reader_paths.items()
        for root in roots
    ]
    rules.append(LIMIT_MEMORY)
    settings = {"GTEST_FILTER": test, "GTEST_BREAK_ON_FAILURE": 1, "GTEST_CATCH_EXCEPTIONS": 0}
    FOR_EDITORS.mkdir(parents=True, exist_ok=True)
    write_if_changed(FOR_EDITORS / "gdbinit", "".join(f"{rule}\n" for rule in rules))
    lines = [f"{name}={value}\n" for name, value in settings.items()]
    write_if_changed(FOR_EDITORS / "env", "".join(lines))
    link = FOR_EDITORS / "program"
    link.unlink(missing_ok=True)
    link.symlink_to(executable)
