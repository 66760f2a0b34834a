"""The checks `readme-…`: every way to start with the book works in a new minimal Debian 12.

Each check reads its commands from the file that declares them, and runs them in their order and as
written. The system has only what that file's image provides, a clone of the working tree, and none
of this machine's caches. build/test/NAME/ has each command's output, and after a failure also the
system."""

import json
import os
import re
import shutil
import signal
import subprocess
import time
import zipfile
from collections.abc import Callable, Sequence
from contextlib import suppress
from functools import wraps
from pathlib import Path

from book.checks import workflows
from book.checks.outcome import Context, Outcome, broken, combined
from book.common import process
from book.common.paths import BUILD, EXERCISES, ROOT
from book.common.refusal import Refusal
from book.exercises import model, solutions, workspace
from book.packing.machines import IsolatedDebian, LocalMachine

TIMEOUT_SECONDS = 2 * 3600  # for each command
SERVING = re.compile(r"^Serving http", re.MULTILINE)  # ./book read has built everything
# The commands continue without an optional part, but on Debian 12 none may be missing. No page
# links to such a part, so the link check of a build cannot notice its absence.
INCOMPLETE = re.compile(
    r"^.*(?:could not be (?:built|installed)|only replay|npm\.log|Skipped \d+ check).*",
    re.MULTILINE,
)
# The privileges that Docker withholds from a container, as far as the book's commands use them.
UNPRIVILEGED = ("setpriv", "--bounding-set=-sys_admin,-net_admin,-sys_ptrace")
EXERCISE = "majorities/the-middle-of-the-row"
# Debian 12's C++ library lacks this header, and the function that formats the number.
NEW_LIBRARY = (
    '#include <format>\n[[maybe_unused]] static const auto kNew = std::format("{}", 1.5);\n'
)

type Rehearsal = Callable[[IsolatedDebian, Path], Outcome]


def _on_new_system(rehearse: Rehearsal) -> Callable[[Context], Outcome]:
    """Makes a check from a function that takes the system and the folder for its logs."""

    @wraps(rehearse)
    def check(_: Context) -> Outcome:
        if os.geteuid() != 0 or not process.run([*IsolatedDebian.namespaces, "true"]).ok:
            return Outcome(skipped="a minimal Debian system needs root and permission to unshare")
        folder = BUILD / "test" / f"readme-{rehearse.__name__}"
        shutil.rmtree(folder, ignore_errors=True)
        folder.mkdir(parents=True)
        machine = IsolatedDebian(folder / "debian")
        outcome = rehearse(machine, folder)
        if outcome.ok:
            shutil.rmtree(machine.root)
        return outcome

    return check


@_on_new_system
def container(machine: IsolatedDebian, logs: Path) -> Outcome:
    """The dev container's commands, followed by the README's. Its image has git, and a user with
    sudo."""
    settings = json.loads((ROOT / ".devcontainer/devcontainer.json").read_text("utf-8"))
    machine.install_packages("git sudo")
    machine.run("useradd", "--create-home", "reader")
    machine.local_path(Path("/etc/sudoers.d/reader")).write_text("reader ALL=NOPASSWD: ALL\n")
    clone = _clone(machine, Path("/home/reader/book"))
    machine.run("chown", "-R", "reader:", clone)
    user = ["setpriv", "--reuid=reader", "--regid=reader", "--init-groups", "env"]
    lines = [settings["postCreateCommand"], settings["postAttachCommand"], *commands()]
    return run_in_order(machine, clone, lines, logs, [*user, f"HOME={clone.parent}"])


@_on_new_system
def publish(machine: IsolatedDebian, logs: Path) -> Outcome:
    """The steps of the publishing job, without privileges and without the deployment."""
    [job] = workflows.jobs("publish.yml")
    clone = _clone(machine, machine.home / "book")
    return run_in_order(machine, clone, job.commands, logs, [*UNPRIVILEGED, *job.prefix(clone)])


@_on_new_system
def jobs(machine: IsolatedDebian, logs: Path) -> Outcome:
    """The set-up of every other job works, and installs each program that its checks start. The
    jobs use copies of one system, so that none finds the packages of another."""
    clone = _clone(machine, machine.home / "book")
    outcomes: list[Outcome] = []
    prepared: dict[tuple[str, ...], IsolatedDebian] = {}  # by the commands of the set-up
    for job in workflows.jobs("book.yml", "all.yml", "simulate.yml"):
        set_up, prefix = tuple(job.set_up), job.prefix(clone)
        if set_up not in prepared:
            prepared[set_up] = machine.copy(logs / f"set-up-{len(prepared)}")
            outcomes.append(run_in_order(prepared[set_up], clone, set_up, logs, prefix))
        if job.selections and outcomes[-1].ok:
            copy = prepared[set_up].copy(logs / job.name)
            outcomes.append(run_in_order(copy, clone, job.installation(), logs, prefix))
            if outcomes[-1].ok:
                shutil.rmtree(copy.root)
        if not outcomes[-1].ok:
            return combined(outcomes)
    for each in prepared.values():
        shutil.rmtree(each.root)
    return combined(outcomes)


@_on_new_system
def gradescope(machine: IsolatedDebian, logs: Path) -> Outcome:
    """Gradescope's set-up, and a right answer that needs GCC 16's library. As in Ubuntu 22.04, apt
    offers no clang 19. The answer is graded without privileges, as in Gradescope, and then with
    them, which lets bubblewrap work."""
    top = Path("/autograder")
    (logs / "course.toml").write_text(f'[[exercise]]\nid = "{EXERCISE}"\n', "utf-8")
    done = process.run([ROOT / "book", "gradescope", "course.toml", "grader.zip"], cwd=logs)
    if not done.ok:
        return broken(done.output)
    with zipfile.ZipFile(logs / "grader.zip") as archive:
        archive.extractall(machine.local_path(top / "source"))
    solution = solutions.solution(model.load(EXERCISES / EXERCISE))
    answer = {path: NEW_LIBRARY + text for path, text in solution.items()}
    workspace.write(machine.local_path(top / "submission" / EXERCISE), answer)
    pin = "Package: clang-19\nPin: release *\nPin-Priority: -1\n"
    machine.local_path(Path("/etc/apt/preferences")).write_text(pin, "utf-8")
    grade = 'rm -rf results && sh source/run_autograder && grep \'"status": "passed"\' results/*'
    first = run_in_order(machine, top, ["sh source/setup.sh", grade], logs, UNPRIVILEGED)
    if not first.ok:
        return first
    return combined([first, run_in_order(machine, top, ["bwrap --bind / / true", grade], logs)])


def commands() -> list[str]:
    """Returns the lines of the README's first block of shell commands."""
    text = (ROOT / "README.md").read_text(encoding="utf-8")
    return text.split("```sh\n")[1].split("```")[0].splitlines()


def _clone(machine: LocalMachine, clone: Path) -> Path:
    """Copies the files that git does not ignore, including uncommitted changes. This machine's git
    commits them, because the system may have none yet."""
    listed = process.run(["git", "ls-files", "-z", "-co", "--exclude-standard"], cwd=ROOT)
    if not listed.ok:
        raise Refusal(f"git cannot list the book's files:\n{listed.tail()}", "run it in a clone")
    folder = machine.local_path(clone)
    for name in listed.output.split("\0"):
        if (ROOT / name).is_file():
            (folder / name).parent.mkdir(parents=True, exist_ok=True)
            shutil.copy(ROOT / name, folder / name, follow_symlinks=False)
    here = LocalMachine(folder)
    here.commit_all(folder)
    here.run("git", "-C", folder, "remote", "add", "origin", clone)
    return clone


def run_in_order(
    machine: LocalMachine, cwd: Path, lines: Sequence[str], logs: Path, prefix: Sequence[str] = ()
) -> Outcome:
    """Runs shell commands until one fails, and writes their output to new files in `logs`."""
    report = ""
    for passed, line in enumerate(lines):
        log, started = logs / f"{len(list(logs.glob('*.log'))) + 1}.log", time.monotonic()
        code = _run(machine.command([*prefix, "env", "-C", cwd, "sh", "-ec", line]), log)
        output = log.read_text(encoding="utf-8", errors="replace")
        report += f"$ {line}\n{output}exit code {code} after {time.monotonic() - started:.0f} s\n"
        if code != 0 or INCOMPLETE.search(output):
            return broken(
                "\n".join([report, *INCOMPLETE.findall(output), f"FAILED {line}"]), passed
            )
    return Outcome(len(lines), 0, report)


def _run(command: list[str], log: Path) -> int:
    """Returns the command's exit code. Once a server is ready, it gets Ctrl-C."""
    child = process.beside(command, log)
    deadline, is_interrupted = time.monotonic() + TIMEOUT_SECONDS, False
    try:
        while child.poll() is None and time.monotonic() < deadline:
            if not is_interrupted and SERVING.search(log.read_text("utf-8", "replace")):
                os.killpg(child.pid, signal.SIGINT)
                is_interrupted = True
            with suppress(subprocess.TimeoutExpired):
                child.wait(1)
    finally:
        with suppress(ProcessLookupError):
            os.killpg(child.pid, signal.SIGKILL)
        process.live.discard(child)
    code = child.wait()
    # Ctrl-C also ends the shell around the server, whose exit code then reports the signal.
    return 0 if is_interrupted and code in (-signal.SIGINT, 128 + signal.SIGINT) else code
