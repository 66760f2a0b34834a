"""Runs one GoogleTest test in a process of its own, with or without a mutant."""

import signal
import tempfile
from array import array
from dataclasses import dataclass
from pathlib import Path

from book.common import process
from book.common.refusal import Refusal

PASSED, FAILURE, CRASH, TIMEOUT = "passed", "failure", "crash", "timeout"
MAX_MEMORY_BYTES, MAX_FILE_BYTES = 4 << 30, 1 << 30
MAX_MUTANTS = 4000
REACHED_SLOTS = 4 * MAX_MUTANTS  # the size of the hash set in mutant.cpp
UNKNOWN_SECONDS = 30.0  # the duration that is assumed for a test that has not been timed
# A mutant may compute any path, address or process ID. In this sandbox, all files are read-only,
# the network has only a loopback interface, and no other process is visible.
SANDBOX = (
    "bwrap --die-with-parent --unshare-net --unshare-pid --unshare-ipc --ro-bind / / --dev /dev "
    "--proc /proc --tmpfs /run --as-pid-1"
).split()
# Process 1 of the sandbox. bwrap does not wait for its built-in init process, so with that process
# the test's CPU time would not be counted.
INIT = ("sh", "-c", '"$@"; exit $?', "sh")


@dataclass(frozen=True)
class Case:
    """One test of one program."""

    program: Path
    name: str

    def __str__(self) -> str:
        return f"{self.program.name}:{self.name}"


@dataclass(frozen=True)
class Run:
    outcome: str  # PASSED, FAILURE, CRASH or TIMEOUT
    seconds: float
    # The numbers of the mutants that the test reached; set only in a run without a mutant.
    reached: frozenset[int] = frozenset()
    output: str = ""


def has_sandbox() -> bool:
    return process.run([*SANDBOX, "true"], timeout=60).ok


def cases_of(program: Path) -> list[Case]:
    done = process.run([program, "--gtest_list_tests"], timeout=120)
    if not done.ok:
        raise Refusal(f"{program.name} cannot list its tests: {done.tail(1)}", "fix the program")
    cases, suite = [], ""
    for line in done.output.splitlines():
        name = line.partition("#")[0].strip()
        if not line.startswith(" "):
            suite = name
        elif "DISABLED_" not in suite + name:
            cases.append(Case(program, suite + name))
    return cases


def outcome_of(done: process.Done) -> str:
    """A program that exits before GoogleTest prints its summary has crashed, even with code 0."""
    if done.timed_out or done.code in (-signal.SIGXCPU, 128 + signal.SIGXCPU):
        return TIMEOUT
    if "[  PASSED  ]" not in done.output:
        return CRASH
    return {0: PASSED, 1: FAILURE}.get(done.code, CRASH)


@dataclass(frozen=True)
class Runner:
    tree: Path  # holds the programs, and the scenario files that tests read
    is_sandboxed: bool = True

    def __call__(self, case: Case, mutant: int = 0, seconds: float = UNKNOWN_SECONDS) -> Run:
        """Runs a test that takes `seconds` without a mutant. Mutant 0 is no mutant.

        The CPU limit ends a busy loop early, and does not depend on the machine's load. The
        wall-clock limit, which ends a deadlock, can therefore be generous."""
        limits = [f"--cpu={3 + round(6 * seconds)}:{5 + round(6 * seconds)}", "--core=0"]
        limits += [f"--data={MAX_MEMORY_BYTES}", f"--fsize={MAX_FILE_BYTES}"]
        with tempfile.TemporaryDirectory(prefix="mutant-", ignore_cleanup_errors=True) as name:
            scratch = Path(name)
            inside = Path("/tmp") if self.is_sandboxed else scratch
            env = [f"{variable}={inside}" for variable in ("HOME", "TMPDIR")]
            env += ["PATH=/usr/bin:/bin", "LC_ALL=C.UTF-8", f"MUTANT={mutant}"]
            if not mutant:
                (scratch / "reached").write_bytes(bytes(8 * REACHED_SLOTS))
                env.append(f"MUTANT_REACHED={inside / 'reached'}")
            test = [str(case.program), f"--gtest_filter={case.name}", "--gtest_color=no"]
            done = process.run(
                [*self._sandbox(scratch), "prlimit", *limits, "env", "-i", *env, *test],
                cwd=scratch,
                timeout=20 + 5 * seconds,
            )
            slots = array("Q", b"" if mutant else (scratch / "reached").read_bytes())
        return Run(outcome_of(done), done.seconds, frozenset(slots) - {0}, done.tail(20))

    def _sandbox(self, scratch: Path) -> list[str]:
        if not self.is_sandboxed:
            return []
        tree = ["--ro-bind", str(self.tree), str(self.tree)]  # the tree may be below /tmp
        return [*SANDBOX, "--bind", str(scratch), "/tmp", *tree, "--chdir", "/tmp", *INIT]
