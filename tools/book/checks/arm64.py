"""The check `arm64`: the pure modules, raftcheck and handouts, cross-compiled and emulated."""

import re
import shutil
import sys
import tempfile
from collections.abc import Iterator
from pathlib import Path

from book.checks import emulation
from book.checks.code import SHORT
from book.checks.emulation import BUILD_DIR, CLANG, QEMU, TOOLCHAIN, TRIPLE
from book.checks.outcome import Context, Outcome, broken, combined, of_junit
from book.common import process
from book.common.paths import EXERCISES, ROOT
from book.common.refusal import Refusal
from book.cpp import cmake
from book.cpp.stage_trees import stage_tree
from book.exercises import model, solutions, workspace
from book.grading import prepared
from book.grading.handed_in import GIVEN
from book.raftcheck import program
from weave.lint.rooms import PURE

# One exercise of each kind that has compiled code, and both kinds of whole program.
HANDOUT_EXERCISES = (
    "channels/the-other-half",  # Fill, with threads and atomic operations
    "entries-and-messages/two-bytes",  # Hunt
    "entries-and-messages/wrong-readers",  # Kill
    "what-is-committed/three-have-it",  # Compose, with the scenario player
    "one-thread-owns-everything/both-hands-full",  # Compose, with a program of its own
)
# A crash must name its function, which the program finds in the registers of arm64.
CRASHES = {"entries-and-messages/two-bytes": r"crashed: .*raftpb::"}
FLAGS = f"-O0 --target={TRIPLE}"  # other flags than the native ones get other precompiled headers


def check(_: Context) -> Outcome:
    if why := emulation.unavailable_reason():
        return Outcome(skipped=why)
    try:
        emulation.prepare()
        with tempfile.TemporaryDirectory(prefix="book-") as scratch:
            parts = [*handouts(Path(scratch)), *raftcheck(Path(scratch)), *unit_tests()]
    except Refusal as refusal:
        return broken(str(refusal))
    return combined(parts)


def unit_tests() -> Iterator[Outcome]:
    tree = stage_tree()
    build_dir, programs = tree / "arm64", [f"{module}_test" for module in PURE]
    done = cmake.configure(tree, build_dir, compiler=CLANG, toolchain=str(TOOLCHAIN), flags=FLAGS)
    if done.ok:
        done = cmake.build(build_dir, programs)
    if not done.ok:
        raise Refusal(f"the tests do not build for arm64:\n{cmake.error_excerpt(done.output)}")
    for name in programs:
        report = build_dir / f"{name}.xml"
        report.unlink(missing_ok=True)
        command = [*QEMU, str(build_dir / name), "--gtest_brief=1", f"--gtest_output=xml:{report}"]
        outcome = of_junit(report, process.run(command, cwd=build_dir, env=SHORT, timeout=3000))
        outcome.log = f"$ {name}\n{outcome.log}"
        yield outcome


def raftcheck(scratch: Path) -> Iterator[Outcome]:
    """A correct node and the unfinished C++ starter get the same results as on this machine."""
    options = cmake.options(compiler=CLANG, toolchain=str(TOOLCHAIN), werror=True, plain=True)
    machines: dict[str, tuple[list[str], dict[str, str]]] = {
        "native": ([str(program.build())], {}),
        "arm64": (
            [*QEMU, str(program.build(path=BUILD_DIR / "raftcheck", options=options))],
            emulation.environment(),
        ),
    }
    for name, (tester, env) in machines.items():
        emulation.run([*tester, "--new", "cpp", scratch / name])
        emulation.run(["make", "-C", scratch / name, f"CXX={CLANG}", "CXXFLAGS=-std=c++23"], env)
        for file in ("tests/raft.py", "starters/python/glue.py"):
            shutil.copy(program.SOURCE / file, scratch / name)
    for label, code, arguments in (
        ("a correct node", 0, ["--", sys.executable, "raft.py"]),
        ("the C++ starter", 1, ["--until", "store", "--", "./raft"]),
    ):
        common = ["--json", "--runs", "5", "--timeout", "120", *arguments]
        native, emulated = (
            process.run([*tester, *common], cwd=scratch / name, timeout=1800, errors_too=False)
            for name, (tester, _) in machines.items()
        )
        # The command that replays a failure names the tester's own path.
        emulated_output = emulated.output.replace(
            machines["arm64"][0][-1], machines["native"][0][0]
        )
        same = native.code == emulated.code == code and native.output == emulated_output
        yield _outcome(same, f"raftcheck with {label}", f"{native.output}\n{emulated.output}")


def handouts(scratch: Path) -> Iterator[Outcome]:
    """On arm64, ./check rejects each starter for the expected reason, and accepts each solution."""
    for name in HANDOUT_EXERCISES:
        exercise, course = model.load(EXERCISES / name), scratch / "course.toml"
        sheet = scratch / name.replace("/", ".")
        course.write_text(f'[[exercise]]\nid = "{name}"\n', encoding="utf-8")
        emulation.run([ROOT / "book", "handout", course, sheet])
        if (whole := sheet / name / GIVEN / "aarch64" / prepared.PROGRAM).exists():
            emulation.wrap(whole)
        for label, files, code, expected in (
            ("the starter", workspace.starter(exercise), 1, CRASHES.get(name, exercise.fails_with)),
            ("the solution", solutions.solution(exercise), 0, "✓"),
        ):
            workspace.write(sheet / name, files)
            done = process.run([sheet / "check", name], env=emulation.environment(), timeout=1800)
            is_right = done.code == code and bool(re.search(expected, done.output))
            yield _outcome(is_right, f"./check {name} with {label}", done.output)
        shutil.rmtree(sheet)


def _outcome(is_right: bool, label: str, output: str) -> Outcome:
    return Outcome(1, 0, f"ok {label}") if is_right else Outcome(0, 1, f"FAILED {label}\n{output}")
