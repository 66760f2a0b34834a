"""Calls tools/toolchain.sh, which defines the required compilers and interpreters."""

from collections.abc import Sequence
from functools import cache
from pathlib import Path

from book.common import process, terminal
from book.common.paths import ROOT
from book.common.refusal import Refusal

SCRIPT = ROOT / "tools" / "toolchain.sh"
PREFIX = Path("/opt/raft-step-by-step")  # where the script installs


@cache
def problem(*names: str) -> str:
    """Returns a line that names the missing or old programs and the remedy, or else ""."""
    done = process.run(["sh", SCRIPT, "--check", *names], timeout=60) if names else None
    return done.output.strip() if done and not done.ok else ""


def require(*names: str) -> None:
    if line := problem(*names):
        raise Refusal(line)


def install(name: str, as_root: Sequence[str]) -> str:
    """Installs one of the script's names. Returns the last line of the error, or else ""."""
    with terminal.Step(f"Setting up: toolchain.sh {name}") as step:
        done = process.run([*as_root, "sh", SCRIPT, name], timeout=1800)
        step.ok = done.ok
    problem.cache_clear()
    return "" if done.ok else done.tail(1)
