"""Runs etcd's own interaction tests on our core, and reports which pass byte for byte.

A page shows the report, and the check `conformance` keeps it up to date."""

from collections.abc import Mapping
from pathlib import Path

from book.common import process
from book.common.paths import ROOT

REPORT = ROOT / "chapters" / "measured" / "etcd_scripts.txt"
WIDTH = 96


def etcd_test_files(module: Path) -> list[Path]:
    """Returns the interaction tests in etcd's Go module."""
    done = process.run(["go", "list", "-m", "-f", "{{.Dir}}", "go.etcd.io/raft/v3"], cwd=module)
    return sorted(Path(done.output.strip(), "testdata").glob("*.txt"))


def outcome(program: Path, script: Path) -> str:
    """Returns the error, or an empty string if the test passes."""
    done = process.run([program, "--quiet", script])
    return "" if done.ok else done.tail(1) or f"exit status {done.code}"


def report(outcomes: Mapping[str, str]) -> str:
    """Returns the report that the page shows."""
    passed = [name for name, error in outcomes.items() if not error]
    heading = f"{len(passed)} of etcd's {len(outcomes)} files are played byte for byte:"
    return "\n".join([heading, *_wrapped(passed)]) + "\n"


def _wrapped(names: list[str]) -> list[str]:
    lines = [""]
    for name in (name.removesuffix(".txt") for name in names):
        if len(lines[-1]) + len(name) + 2 > WIDTH:
            lines.append("")
        lines[-1] += "  " + name
    return lines
