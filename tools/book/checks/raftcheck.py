"""The checks of raftcheck: its unit tests, its behaviour as a program, its starters and its
parsers."""

import tempfile
from pathlib import Path

from book.checks import code, python_tests
from book.checks.outcome import Context, Outcome, broken, combined, of_junit
from book.common import process
from book.common.paths import BUILD
from book.common.refusal import Refusal
from book.cpp import cmake
from book.raftcheck import program

INPUTS = (
    *("tools/raftcheck", "tools/book/raftcheck", "tools/book/tests/raftcheck"),
    *("code/base", "code/rafttest", "code/sim/shrink.hpp", "tools/package/version.cmake"),
)
BUILD_DIR = BUILD / "test" / "raftcheck"
STARTERS = python_tests.RAFTCHECK / "test_starters.py"
GO_LAB = python_tests.RAFTCHECK / "test_go_lab.py"


def check(_: Context) -> Outcome:
    """The unit tests, and the tests that run the program with nodes that misbehave."""
    try:
        unit = _unit_tests("unit", "--gtest_filter=-DISABLED_*")
        built = _build("raftcheck")
    except Refusal as refusal:
        return broken(str(refusal))
    others = (STARTERS, GO_LAB)
    whole = python_tests.raftcheck_tests("raftcheck", built, python_tests.RAFTCHECK, others)
    return combined([unit, whole])


def detection(context: Context) -> Outcome:
    """The long runs of correct nodes, of which a tenth run without --only. The log has the seed
    that finds each planted mistake. Run it after you change how schedules are generated."""
    flags = ("--gtest_filter=DISABLED_*", "--gtest_also_run_disabled_tests")
    try:
        return _unit_tests("long", *flags, env=None if context.named else code.SHORT)
    except Refusal as refusal:
        return broken(str(refusal))


def _build(target: str) -> Path:
    return program.build(target, BUILD_DIR, cmake.options(werror=True, flags="-O1", plain=True))


def _unit_tests(name: str, *selection: str, env: dict[str, str] | None = None) -> Outcome:
    tests = _build("raftcheck_test")
    report = BUILD_DIR / f"{name}.xml"
    report.unlink(missing_ok=True)
    command: list[str | Path] = [tests, *selection, "--gtest_brief=1"]
    done = process.run([*command, f"--gtest_output=xml:{report}"], env=env, timeout=3000)
    return of_junit(report, done)


def starters(_: Context) -> Outcome:
    """Uses the build that readers get."""
    try:
        return python_tests.raftcheck_tests("raftcheck-starters", program.build(), STARTERS)
    except Refusal as refusal:
        return broken(str(refusal))


def go_lab(_: Context) -> Outcome:
    """Tests --go-lab with the Go on the PATH, unless that Go is missing or too old."""
    try:
        built = program.build()
    except Refusal as refusal:
        return broken(str(refusal))
    with tempfile.TemporaryDirectory() as empty:
        refused = process.run([built, "--go-lab", empty], timeout=600).output
    if "first on the PATH" in refused:
        return Outcome(skipped=refused.strip())
    return python_tests.raftcheck_tests("raftcheck-go-lab", built, GO_LAB)


def fuzz(context: Context) -> Outcome:
    if not (compiler := code.fuzzing_compiler()):
        return Outcome(skipped=code.NO_FUZZER)
    options = cmake.options(
        compiler=compiler,
        sanitize="address,undefined",
        flags=f"-O0 {code.TRACED}",
        fuzz=True,
        plain=True,
    )
    try:
        fuzzer = program.build("raftcheck_fuzz", BUILD_DIR.with_name("raftcheck-fuzz"), options)
    except Refusal as refusal:
        return broken(str(refusal))
    with tempfile.TemporaryDirectory() as corpus:
        seed = (program.SOURCE / "tests" / "fuzz_seed.txt").read_text(encoding="utf-8")
        lines = seed.partition("\n\n")[2].replace("@", "n0").replace("~", "n1").splitlines()
        for number, text in enumerate([seed, *lines]):
            Path(corpus, str(number)).write_text(text, encoding="utf-8")
        return code.run_fuzzer(fuzzer, context, corpus, runs=2000)
