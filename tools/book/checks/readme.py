"""The check `readme`: the README's first commands succeed in a new minimal Debian 12.

They run in their order and as typed, so each one meets the packages that the earlier ones have
installed. The system starts with git, Python, CMake and a clone of the working tree, and with none
of this machine's caches. build/test/readme/ has each command's output, and after a failure also the
system.

The system gets this machine's hosts file, proxy variables and local certificates. It downloads
etcd's source only if BOOK_ETCD_SOURCE is set.
"""

from __future__ import annotations

import os
import re
import shutil
import signal
import subprocess
import time
from contextlib import suppress
from pathlib import Path

from book.checks.outcome import Context, Outcome, broken
from book.common import process
from book.common.paths import BUILD, ROOT
from book.common.refusal import Refusal
from book.packing.machines import IsolatedDebian, LocalMachine

FOLDER = BUILD / "test" / "readme"
TIMEOUT_SECONDS = 2 * 3600  # for each command
SERVING = re.compile(r"^Serving http", re.MULTILINE)  # ./book read has built everything
# The commands continue without an optional part, but on Debian 12 none may be missing.
INCOMPLETE = re.compile(
    r"^.*(?:could not be (?:built|installed)|npm\.log|Skipped \d+ check).*", re.MULTILINE
)


def check(_: Context) -> Outcome:
    if os.geteuid() != 0 or not process.run([*IsolatedDebian.namespaces, "true"]).ok:
        return Outcome(skipped="a minimal Debian system needs root and permission to use unshare")
    shutil.rmtree(FOLDER, ignore_errors=True)
    FOLDER.mkdir(parents=True)
    machine = IsolatedDebian(FOLDER / "debian")
    machine.install_packages("git")
    clone = _clone(machine)
    machine.run("sh", clone / "tools/toolchain.sh", "python", "cmake")
    outcome = run_in_order(machine, clone, commands(), FOLDER)
    if outcome.ok:
        shutil.rmtree(machine.root)
    return outcome


def commands() -> list[str]:
    """Returns the lines of the README's first block of shell commands."""
    text = (ROOT / "README.md").read_text(encoding="utf-8")
    return text.split("```sh\n")[1].split("```")[0].splitlines()


def _clone(machine: LocalMachine) -> Path:
    """Copies the files that git does not ignore, including uncommitted changes."""
    listed = process.run(["git", "ls-files", "-z", "-co", "--exclude-standard"], cwd=ROOT)
    if not listed.ok:
        raise Refusal(f"git cannot list the book's files:\n{listed.tail()}", "run it in a clone")
    clone = machine.home / "book"
    for name in listed.output.split("\0"):
        if (ROOT / name).is_file():
            copy = machine.local_path(clone / name)
            copy.parent.mkdir(parents=True, exist_ok=True)
            shutil.copy(ROOT / name, copy, follow_symlinks=False)
    machine.commit_all(clone)
    return clone


def run_in_order(machine: LocalMachine, clone: Path, lines: list[str], logs: Path) -> Outcome:
    """Runs shell commands in `clone` until one fails, and writes their output to `logs`."""
    report = ""
    for passed, line in enumerate(lines):
        log, started = logs / f"{passed + 1}.log", time.monotonic()
        code = _run(machine.command(["env", "-C", clone, "bash", "-c", line]), log)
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
    return child.wait()
