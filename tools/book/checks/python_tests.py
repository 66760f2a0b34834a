"""The checks that run the tools' own tests with pytest."""

import sys
from dataclasses import dataclass
from pathlib import Path

from book.checks.outcome import Context, Outcome, broken, of_junit
from book.common import process
from book.common.paths import BUILD, BYTECODE, EXTENSIONS, ROOT

TOOLS = ROOT / "tools"
GRADING = TOOLS / "book" / "tests" / "grading"  # grades whole submissions, which takes minutes
RAFTKV = TOOLS / "book" / "tests" / "lab" / "cluster" / "raftkv"  # part of the check `cluster`
KUBEADM = TOOLS / "book" / "tests" / "lab" / "kubernetes" / "kubeadm"  # the check `kubeadm`
RAFTCHECK = TOOLS / "book" / "tests" / "raftcheck"  # has checks of its own
PROJECT_CLASS = TOOLS / "book" / "tests" / "project" / "design"  # the check `project-class`
COMMANDS = TOOLS / "book" / "tests" / "cli"


@dataclass(frozen=True)
class Suite:
    """The tests of one check."""

    folder: Path
    without: tuple[Path, ...] = ()

    def files(self) -> list[Path]:
        found = self.folder.rglob("*.py")
        return [path for path in found if not any(map(path.is_relative_to, self.without))]


SUITES = {
    "weave-tests": Suite(TOOLS / "weave" / "tests"),
    "command-tests": Suite(
        TOOLS / "book" / "tests", (GRADING, RAFTKV, KUBEADM, RAFTCHECK, PROJECT_CLASS, COMMANDS)
    ),
    "commands": Suite(COMMANDS),
    "cluster": Suite(RAFTKV),
    "kubeadm": Suite(KUBEADM),
    "grading": Suite(GRADING),
    "project-class": Suite(PROJECT_CLASS),
    "site-tests": Suite(EXTENSIONS / "tests"),
}


def _suite(name: str, env: dict[str, str] | None = None) -> Outcome:
    return _pytest(name, SUITES[name].folder, without=SUITES[name].without, env=env)


def _pytest(
    name: str, *paths: Path, without: tuple[Path, ...] = (), env: dict[str, str] | None = None
) -> Outcome:
    existing = [str(path) for path in paths if path.exists()]
    if not existing:
        return broken(f"{paths[0]} does not exist")
    report = BUILD / "test" / f"{name}.junit.xml"
    report.parent.mkdir(parents=True, exist_ok=True)
    report.unlink(missing_ok=True)
    BYTECODE.mkdir(exist_ok=True)  # the tests start ./book hundreds of times
    done = process.run(
        [
            sys.executable,
            "-m",
            "pytest",
            "-q",
            "-ra",
            "--color=no",
            "-p",
            "no:cacheprovider",
            f"--junitxml={report}",
            *(f"--ignore={path}" for path in without),
            *existing,
        ],
        cwd=ROOT,
        timeout=3600,
        env={"PYTHONDONTWRITEBYTECODE": "1", **(env or {})},
    )
    return of_junit(report, done)


def weave_tests(_: Context) -> Outcome:
    return _suite("weave-tests")


def command_tests(context: Context) -> Outcome:
    env = {"PYTEST_ADDOPTS": "-m 'not slow'"} if context.brief else {}
    outcome = _suite("command-tests", env)
    outcome.brief = context.brief
    return outcome


def commands(_: Context) -> Outcome:
    """Starts `./book` for every row of tools/book/tests/cli/table.py."""
    return _suite("commands")


def raftcheck_tests(
    name: str, program: Path, path: Path, without: tuple[Path, ...] = ()
) -> Outcome:
    return _pytest(name, path, without=without, env={"RAFTCHECK": str(program)})


def raftkv_tests(program: Path) -> Outcome:
    return _suite("cluster", {"RAFTKV": str(program)})


def kubeadm_tests(program: Path) -> Outcome:
    return _suite("kubeadm", {"RAFTETCD": str(program)})


def grading(_: Context) -> Outcome:
    return _suite("grading")


def worksheet(_: Context) -> Outcome:
    return _pytest("worksheet", *sorted(GRADING.glob("test_worksheet*.py")))


def project_class(context: Context) -> Outcome:
    """Grades eight generated projects, or all 30 with --only."""
    return _suite("project-class", {} if context.named else {"SMALL_CLASS": "1"})


def site_tests(_: Context) -> Outcome:
    return _suite("site-tests")
